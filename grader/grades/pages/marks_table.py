"""Formats marks as a table that the instructor can paste into adjustments.toml."""

from __future__ import annotations

from collections.abc import Iterable

from grader.common.students import Student
from grader.common.text import one_line
from grader.grades.class_results import Row
from grader.grades.marks import OTHERS, POINTS, Mark
from labs.course.syllabus import toml_value


def table_to_paste(
    name: str, points: float, rows: Iterable[Row], index: int = 0
) -> str:
    """Formats a table for adjustments.toml, with a line for each student, or for each
    team if it shares the mark. Existing marks and their maximum are kept. `index` is
    the lab's position in each row's entries."""
    lines: dict[str, str] = {}
    teams: set[tuple[str, float | None]] = set()
    for row in rows:
        entry, who = row.entries[index], _identifier(row.student)
        mark = next((m for m in entry.marks if m.table == name), Mark(name, points))
        if mark.shared and entry.team and (entry.team, mark.value) in teams:
            continue
        teams.add((entry.team, mark.value))
        points = mark.max
        value = '""' if mark.value is None else f"{mark.value:g}"
        comment = "" if who == row.name else f"  # {one_line(row.name)}"
        lines[who] = f"{toml_value(who)} = {value}{comment}"
    return "\n".join([f"[{name}]", f"{POINTS} = {points:g}", *lines.values(), ""])


def _identifier(student: Student) -> str:
    known = student.login or student.email or student.id or student.canvas
    known = known or student.participant or student.file
    return (
        known.upper() if known in (POINTS, OTHERS) else known
    )  # lookups ignore the case
