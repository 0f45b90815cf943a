"""Marks for written work and check-offs, from the tables in adjustments.toml.

    [written.1]
    points = 2
    "jdoe" = 1.5

Each table is self-contained, so that it can be pasted at the end of the file.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.common.text import number, one_line

if TYPE_CHECKING:
    from grader.grades.class_results import Row

CHECKOFF, WRITTEN, POINTS = "checkoff", "written", "points"
TITLES = {
    **{f"{WRITTEN}.{n}": f"Written question {n}" for n in (1, 2, 3)},
    CHECKOFF: "Check-off",
}
UNMARKED = "not marked"
TABLE_NAMES = "[written.1], [written.2], [written.3] or [checkoff]"


@dataclass(frozen=True)
class Mark:
    """One student's mark for a written question or the check-off."""

    table: str  # a key of TITLES
    max: float
    value: float | None = None  # None if the student is not marked yet

    @property
    def title(self) -> str:
        return TITLES[self.table]

    @property
    def shared(self) -> bool:
        """Whether the mark applies to all students who submitted together."""
        return self.table != CHECKOFF

    @property
    def text(self) -> str:
        if self.value is None:
            return UNMARKED
        return f"{number(self.value)} of {number(self.max)}"


@dataclass(frozen=True)
class Table:
    """The marks of a class for one written question or for the check-off."""

    blank: Mark
    values: dict[str, float]  # by the identifier that the instructor typed


def take_tables(
    path: Path, file: dict[str, Any], student_keys: Collection[str]
) -> tuple[Table, ...]:
    """Removes the tables of marks from a parsed adjustments file, and returns them. A
    section with only `student_keys` is kept, because it belongs to a student whose name
    happens to match the name of a marks table."""
    found: dict[str, dict[str, Any]] = {}
    written = file.get(WRITTEN)
    if isinstance(written, dict):
        for key in [key for key, each in written.items() if isinstance(each, dict)]:
            found[f"{WRITTEN}.{key}"] = written.pop(key)
        if found and not written:
            del file[WRITTEN]
    for name in (*TITLES, WRITTEN):
        table = file.get(name)
        if isinstance(table, dict) and not set(table) <= set(student_keys):
            if name in found:
                raise GraderError(f"{path} has two [{name}] tables; merge them")
            found[name] = file.pop(name)
    for name in found.keys() - TITLES.keys():
        raise GraderError(f"{path}: [{one_line(name)}] is unknown; use {TABLE_NAMES}")
    tables = (_table(path, name, found[name]) for name in TITLES if name in found)
    return tuple(table for table in tables if table is not None)


def _is_number(value: Any) -> bool:
    return type(value) in (int, float) and abs(value) < 1e6


def _table(path: Path, name: str, lines: dict[str, Any]) -> Table | None:
    """Validates a table. Returns None if it has neither points nor marks."""
    where = f"{path}: in [{name}],"
    values = {who: value for who, value in lines.items() if value != ""}
    points = values.pop(POINTS, None)
    if points is None and not values:
        return None
    if points is None or not _is_number(points) or points <= 0:
        raise GraderError(
            f"{where} the marks need a positive maximum; put a line such as "
            f"points = 2 below [{name}]"
        )
    for who, value in values.items():
        if isinstance(value, dict):
            raise GraderError(
                f"{where} a name that contains a dot needs quotes, as in "
                f'"{who}.{next(iter(value), "")}" = 1'
            )
        if not _is_number(value):
            raise GraderError(
                f'{where} the mark of "{who}" must be a number without quotes, or "" '
                "if it is not marked yet"
            )
        if not 0 <= value <= points:
            raise GraderError(
                f'{where} the mark of "{who}" is {value}; it must be from 0 to '
                f"points = {points}. For extra points, use bonus"
            )
    return Table(Mark(name, points), values)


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
        # JSON's escapes are valid in TOML, which also needs one for DEL.
        key = json.dumps(who, ensure_ascii=False).replace("\x7f", "\\u007f")
        value = '""' if mark.value is None else f"{mark.value:g}"
        comment = "" if who == row.name else f"  # {one_line(row.name)}"
        lines[who] = f"{key} = {value}{comment}"
    return "\n".join([f"[{name}]", f"{POINTS} = {points:g}", *lines.values(), ""])


def _identifier(student: Student) -> str:
    known = student.login or student.email or student.id or student.canvas
    known = known or student.participant or student.file
    return known.upper() if known == POINTS else known  # lookups ignore the case
