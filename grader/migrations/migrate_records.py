"""Converts the records of a class's students from JSON to JSON Lines."""

import os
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
        return [
            (Student.parse(student).json(), list(aliases)) for student, aliases in rows
        ]
    except (GraderError, AttributeError, TypeError, ValueError):
        raise GraderError(f"cannot read {path}; delete it") from None


def convert_records(out: Path) -> None:
    old, new = out / ".students.json", out / ".students.jsonl"
    if old.exists() and os.access(out, os.W_OK):
        if not new.exists():
            json_lines.write(new, seen_students(out))
        old.unlink(missing_ok=True)
