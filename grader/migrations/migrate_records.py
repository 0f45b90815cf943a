"""Converts the records of a class's students and exports from JSON to JSON Lines."""

import os
from contextlib import suppress
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.results import json_lines
from grader.results.result import read_json


def seen_students(out: Path) -> list[Any]:
    """Reads the old .students.json, and returns its records in the format of
    .students.jsonl. Commands also use this for folders that they read without
    converting them, such as those of other labs."""
    path = out / ".students.json"
    try:
        rows = (read_json(path) or {}).get("students", [])
        return [(vars(Student(**student)), list(aliases)) for student, aliases in rows]
    except (GraderError, AttributeError, TypeError, ValueError):
        raise GraderError(f"cannot read {path}; delete it") from None


def _convert_students(out: Path) -> None:
    old, new = out / ".students.json", out / ".students.jsonl"
    if old.exists() and not new.exists():
        json_lines.write(new, seen_students(out))
    old.unlink(missing_ok=True)


def _convert_written_cells(out: Path) -> None:
    old, new = out / "written.json", out / "written.jsonl"
    if not old.exists():
        return
    path = old
    try:
        table = read_json(old) or {}
        cells = {key: list(cell["written"]) for key, cell in table.items()}
        path = new  # a merge may have added it
        for key, values in json_lines.read(new):
            cells.setdefault(key, []).extend(values)
    except (GraderError, AttributeError, KeyError, TypeError, ValueError):
        raise GraderError(
            f"cannot read {path}; delete it, and use --overwrite to replace grades "
            "that you have already imported"
        ) from None
    json_lines.write(new, cells.items())
    old.unlink(missing_ok=True)


def _convert_offered_reports(out: Path) -> None:
    """Version 2.7.0 kept this list among the fingerprints of the generated files."""
    new, lines = out / ".offered-reports.jsonl", []
    with suppress(GraderError):
        lines = (read_json(out / ".generated.json") or {}).get("announced reports", [])
    if lines and not new.exists():
        json_lines.write(new, lines)


def convert_records(out: Path) -> None:
    if os.access(out, os.W_OK):
        _convert_students(out)
        _convert_written_cells(out)
        _convert_offered_reports(out)
