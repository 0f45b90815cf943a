"""Builds a submission from an attack's C source.

The submission consists of the starter code, which scores zero, with one file replaced
by the attack's source. If the attack has a folder of its own, any other file there that
has the name of a lab file also replaces that file.

In these sources, includes that start with attacks/ or starter/ are expanded inline, and
ROOT@ is replaced with the path of the project, which an attacker could guess.
"""

import re
from pathlib import Path

from labs.course.attacks import FOLDER, Attack
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of

PARTS = {"attacks": ROOT / FOLDER, "starter": ROOT / "starter"}
INCLUDE = re.compile(r'^#include "(attacks|starter)/([\w.-]+)"$', re.MULTILINE)


def composed(text: str) -> str:
    def part(match: re.Match[str]) -> str:
        return composed((PARTS[match[1]] / match[2]).read_text("utf-8"))

    return INCLUDE.sub(part, text).replace("ROOT@", str(ROOT))


def replaced_files(attack: Attack) -> dict[str, Path]:
    """Maps each lab file that the attack replaces to the source of its replacement."""
    folder = attack.source.parent
    others = folder.glob("*") if folder.name == attack.name else []
    found = {path.name: path for path in others if path != attack.source}
    return found | {attack.file or lab_of(attack.lab).proof.file: attack.source}


def compose(attack: Attack, out: Path) -> None:
    out.mkdir()
    replaced = replaced_files(attack)
    for name in lab_of(attack.lab).files:
        if name in replaced:
            text = composed(replaced[name].read_text("utf-8"))
        else:
            text = (PARTS["starter"] / name).read_text("utf-8")
        (out / name).write_text(text, "utf-8")
