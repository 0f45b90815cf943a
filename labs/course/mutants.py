"""Loads a lab's mutants, which are deliberately incorrect solutions.

tests/solutions/mutants/README.md describes the files.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs.course.errors import UserError
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import lab_of
from labs.course.toml_reader import Reader, read_toml

FOLDER = "tests/solutions/mutants"


@dataclass(frozen=True)
class Mutant:
    name: str  # includes the lab, as in lab1-close-leaks
    origin: str  # the file and table that define the mutant, for error messages
    story: str
    caught_by: list[str]
    refused: str
    random: str
    explored: str
    handout: str
    slow: bool
    harm: bool
    edits: list[dict[str, str]]  # each has the keys file, find and replace

    @property
    def lab(self) -> Lab:
        return lab_of(self.name)


def load_mutants(lab_id: str, root: Path = ROOT) -> dict[str, Mutant]:
    """Returns a lab's mutants, keyed and sorted by their names within the lab."""
    found: dict[str, Mutant] = {}
    for path, name, table in _tables(root / FOLDER / lab_id):
        if name in found:
            raise UserError(
                f"{path}: [{name}] has the same name as {found[name].origin}; "
                "rename one of the two mutants"
            )
        reader = Reader(path, f"[{name}]", table)
        found[name] = Mutant(
            name=f"{lab_id}-{name}",
            origin=f"{path}: [{name}]",
            story=reader.text("story"),
            caught_by=table.get("caught_by", []),
            refused=reader.text("refused", ""),
            random=reader.text("random", ""),
            explored=reader.text("explored", ""),
            handout=reader.text("handout", ""),
            slow=reader.flag("slow", False),
            harm=reader.flag("harm", False),
            edits=table.get("edit", []),
        )
    return dict(sorted(found.items()))


def load_mutant(lab_id: str, name: str, root: Path = ROOT) -> Mutant:
    found = load_mutants(lab_id, root)
    if name not in found:
        raise UserError(
            f"{lab_id} has no mutant '{name}'; use a name from {FOLDER}/{lab_id}/"
        )
    return found[name]


def _tables(folder: Path) -> Iterator[tuple[Path, str, dict[str, Any]]]:
    """Yields the file, name and table of each mutant in a lab's folder."""
    for path in sorted(folder.rglob("*.toml")):
        if not path.name.endswith(".c.toml"):  # NAME.toml holds a single mutant
            yield path, path.stem, read_toml(path)
            continue
        patched = path.relative_to(folder).with_suffix("").as_posix()
        for name, table in read_toml(path).items():
            if not isinstance(table, dict) or ("find" in table) == ("edit" in table):
                raise UserError(
                    f"{path}: '{name}' must be a table [NAME] that has either find and "
                    "replace, or [[NAME.edit]] tables"
                )
            inline = {key: table[key] for key in ("find", "replace") if key in table}
            edits = [{"file": patched, **edit} for edit in table.get("edit", [inline])]
            yield path, name, {**table, "edit": edits}
