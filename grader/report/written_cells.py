"""Remembers which values the grader wrote into a platform's gradebook.

A cell may be overwritten only if the grader wrote its current value. An import file may
never be imported, so a value is remembered until an export shows a later one. It is
then forgotten, because the instructor may restore it by hand.
"""

from __future__ import annotations

from pathlib import Path

from grader.common.errors import GraderError
from grader.report import json_lines
from grader.results.result import read_json

NAME = "written.jsonl"
LEGACY_NAME = "written.json"

WrittenCells = dict[str, list[str]]  # the values for each Student.key, oldest first


def load(out: Path) -> WrittenCells:
    path = out / LEGACY_NAME
    try:
        legacy = read_json(path) or {}
        cells = {key: list(cell["written"]) for key, cell in legacy.items()}
        path = out / NAME
        for key, values in json_lines.read(path):  # a merge may repeat a key
            cells.setdefault(key, []).extend(map(str, values))
        return cells
    except (GraderError, KeyError, TypeError, ValueError):
        raise GraderError(
            f"cannot read {path}; delete it, and use --overwrite to replace "
            "grades that you have already imported"
        ) from None


def save(out: Path, written: WrittenCells) -> None:
    json_lines.write(out / NAME, written.items())
    (out / LEGACY_NAME).unlink(missing_ok=True)
