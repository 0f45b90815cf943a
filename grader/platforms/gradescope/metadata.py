"""Reads submission_metadata.json, which Gradescope gives to the autograder."""

import json
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from grader.common.students import Student, safe_name
from grader.common.text import parse_number


@dataclass(frozen=True)
class Metadata:
    student: Student  # used only for logging
    total_points: float | None  # includes the points for manual grading
    # Whether the submitters can still submit after the class's last deadline.
    has_extension: bool


def _table(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _time(value: Any) -> float:
    """Returns a POSIX timestamp, or 0 if the value is not a time."""
    try:
        return datetime.fromisoformat(str(value)).timestamp()
    except ValueError:
        return 0


def _last_deadline(assignment: Any) -> float:
    dates = _table(assignment)
    return max(_time(dates.get("due_date")), _time(dates.get("late_due_date")))


def _student(users: list[dict[str, Any]]) -> Student:
    names = [str(user["name"]) for user in users if user.get("name")]
    if not names:
        return Student("submission", "submission")
    name, email = " and ".join(names), str(users[0].get("email") or "")
    return Student(name, safe_name(name), str(users[0].get("id") or ""), email, email)


def read(folder: Path) -> Metadata:
    """Gradescope may change the file's format, so every field is optional."""
    try:
        table = _table(json.loads((folder / "submission_metadata.json").read_bytes()))
    except (OSError, ValueError):
        table = {}
    assignment, listed = _table(table.get("assignment")), table.get("users")
    users = list(map(_table, listed)) if isinstance(listed, list) else []
    # Each user has a copy of the dates that includes extensions. That copy is not
    # documented, so a submission after the deadline also counts as an extension.
    times = [_last_deadline(user.get("assignment")) for user in users]
    times.append(_time(table.get("created_at")))
    return Metadata(
        _student(users),
        parse_number(str(assignment.get("total_points"))),
        0 < _last_deadline(assignment) < max(times),
    )
