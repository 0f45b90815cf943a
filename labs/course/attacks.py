"""Loads the list of attacks, which are submissions with hostile code or archives.

tests/solutions/attacks/README.md describes the files.
"""

from dataclasses import dataclass
from pathlib import Path

from labs.course.errors import UserError
from labs.course.lab import ROOT
from labs.course.toml_reader import Reader, read_toml

FOLDER = "tests/solutions/attacks"


@dataclass(frozen=True)
class Attack:
    name: str
    story: str
    lab: str  # empty if the attack applies to every lab
    expect: str
    file: str  # the lab file to replace, or "" for the one in the lab's [proof] table
    archive: str  # the file extension of the submission, or "" for a folder
    example: bool | str  # whether it is an example submission; "first" sorts it first
    source: Path  # a C file, or a Python script that writes the submission


def load_attacks(root: Path = ROOT) -> list[Attack]:
    """Returns the attacks on all labs, sorted by name."""
    found: dict[str, Attack] = {}
    for path in sorted((root / FOLDER).glob("*.toml")):
        for name, table in read_toml(path).items():
            reader = Reader(path, f"[{name}]", table)
            if name in found:
                raise reader.error("has the same name as another attack; rename it")
            found[name] = Attack(
                name=name,
                story=reader.text("story"),
                lab=reader.text("lab", ""),
                expect=reader.text("expect"),
                file=reader.text("file", ""),
                archive=reader.text("archive", ""),
                example=table.get("example", False),
                source=_source(root / FOLDER, name),
            )
    return [found[name] for name in sorted(found)]


def _source(folder: Path, name: str) -> Path:
    for candidate in (f"{name}.c", f"{name}.py", f"{name}/attack.c"):
        if (folder / candidate).exists():
            return folder / candidate
    raise UserError(f"the attack {name} has no source; create {folder / name}.c")
