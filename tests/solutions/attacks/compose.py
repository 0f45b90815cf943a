"""Makes a submission of an attack: compose.py FOLDER OUT.

Most attacks are the starter, which earns nothing, with an attack added to one file:
the `file` of attack.toml, or else of the lab's [proof]. Their attack.c holds only the
attack. This program puts in the text of the files that it includes by a path that
begins with attacks/ or starter/, and for ROOT@ the path of the project, which an
attacker may guess; the same in the attack's other files, which are named like the
lab's. OUT becomes a folder with the lab's files.
"""

import re
import sys
import tomllib
from pathlib import Path

from labs.course.lab import lab_of

ROOT = Path(__file__).resolve().parents[3]
PARTS = {"attacks": ROOT / "tests/solutions/attacks", "starter": ROOT / "starter"}
INCLUDE = re.compile(r'^#include "(attacks|starter)/([\w.-]+)"$', re.MULTILINE)


def composed(text: str) -> str:
    def part(match: re.Match[str]) -> str:
        return composed((PARTS[match[1]] / match[2]).read_text("utf-8"))

    return INCLUDE.sub(part, text).replace("ROOT@", str(ROOT))


def compose(folder: Path, out: Path) -> None:
    out.mkdir()
    source = (folder / "attack.c").read_text("utf-8")
    table = tomllib.loads((folder / "attack.toml").read_text("utf-8"))
    lab = lab_of(table["lab"])
    for name in lab.files:
        text = (PARTS["starter"] / name).read_text("utf-8")
        if name == (table.get("file", lab.proof.file)):
            text = composed(source)
        elif (folder / name).is_file():
            text = composed((folder / name).read_text("utf-8"))
        (out / name).write_text(text, "utf-8")


if __name__ == "__main__":
    compose(Path(sys.argv[1]), Path(sys.argv[2]))
