"""Remembers which values the grader wrote into a platform's gradebook.

A cell may be overwritten only if the grader wrote its current value. Only the values
written into the most recent export count, because the instructor may set a cell by hand
to a value that the grader wrote longer ago, such as 0.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.results.result import read_json, write_shared

NAME = "written.json"


@dataclass
class Cell:
    export: str  # identifies the exported gradebook that was last filled in
    before: str  # the cell's value in that export
    written: list[
        str
    ]  # the values that replaced it; any of them may have been imported


@dataclass
class WrittenCells:
    cells: dict[str, Cell] = field(default_factory=dict)  # by student

    def is_ours(self, student: Student, value: str, export: str) -> bool:
        cell = self.cells.get(_key(student))
        if cell is None:
            return False
        return value in cell.written or (export, value) == (cell.export, cell.before)

    def record(self, student: Student, before: str, after: str, export: str) -> None:
        cell = self.cells.get(_key(student))
        if cell is None or cell.export != export:
            cell = self.cells[_key(student)] = Cell(export, before, [])
        if after not in cell.written:
            cell.written.append(after)

    def forget(self, student: Student) -> None:
        """Records that the instructor has taken over a cell."""
        self.cells.pop(_key(student), None)


def _key(student: Student) -> str:
    kinds = ("canvas", "participant", "id", "login", "email", "name")
    values = (
        f"{kind} {getattr(student, kind)}" for kind in kinds if getattr(student, kind)
    )
    return next(values, "")


def load(out: Path) -> WrittenCells:
    try:
        table = read_json(out / NAME) or {}
        return WrittenCells({key: Cell(**cell) for key, cell in table.items()})
    except (GraderError, TypeError):
        raise GraderError(
            f"cannot read {out / NAME}; delete it, and use --overwrite to replace "
            "grades that you have already imported"
        ) from None


def save(out: Path, written: WrittenCells) -> None:
    write_shared(out / NAME, json.dumps(asdict(written)["cells"], indent=1).encode())
