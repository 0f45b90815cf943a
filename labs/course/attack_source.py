"""Builds a submission from an attack folder.

Most attacks consist of the starter code, which scores zero, plus malicious code in one
file. That file is named by `file` in attack.toml, or by default in the lab's [proof]
table, and its source is attack.c. Any other file in the folder that has the name of a
lab file replaces that file.

In these sources, includes that start with attacks/ or starter/ are expanded inline, and
ROOT@ is replaced with the path of the project, which an attacker could guess.
"""

import re
from pathlib import Path

from labs.course.lab import ROOT, lab_of, read_toml

PARTS = {"attacks": ROOT / "tests/solutions/attacks", "starter": ROOT / "starter"}
INCLUDE = re.compile(r'^#include "(attacks|starter)/([\w.-]+)"$', re.MULTILINE)


def composed(text: str) -> str:
    def part(match: re.Match[str]) -> str:
        return composed((PARTS[match[1]] / match[2]).read_text("utf-8"))

    return INCLUDE.sub(part, text).replace("ROOT@", str(ROOT))


def compose(folder: Path, out: Path) -> None:
    out.mkdir()
    source = (folder / "attack.c").read_text("utf-8")
    table = read_toml(folder / "attack.toml")
    lab = lab_of(table["lab"])
    for name in lab.files:
        text = (PARTS["starter"] / name).read_text("utf-8")
        if name == (table.get("file", lab.proof.file)):
            text = composed(source)
        elif (folder / name).is_file():
            text = composed((folder / name).read_text("utf-8"))
        (out / name).write_text(text, "utf-8")
