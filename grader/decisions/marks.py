"""Marks for written work and check-offs, from the tables in the markers' files.

    [written.1]
    points = 2
    "jdoe" = 1.5
    "asmith, answer 3fa9c1" = 2

Each table is self-contained, so that it can be pasted at the end of a file. The lines
from answers.html include a code that identifies the answer which the marker saw.
"""

import re
from collections.abc import Collection
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.common.students import Student, describe
from grader.common.text import number, one_line, parse_number
from grader.decisions.decision_files import LAB, Key, Line, is_lab_id
from grader.results.score import scaled

CHECKOFF, WRITTEN = "checkoff", "written"
POINTS, OTHERS = "points", "everybody_else"  # the lines that do not name a student
TITLES = {
    **{f"{WRITTEN}.{n}": f"Written question {n}" for n in (1, 2, 3)},
    CHECKOFF: "Check-off",
}
LEGACY_FILE = "checkoff.toml"  # earlier releases prepared it without a lab line
UNMARKED, UPCOMING = "not marked", "not held yet"
TABLE_NAMES = "[written.1], [written.2], [written.3] or [checkoff]"


@dataclass(frozen=True)
class Mark:
    """One student's mark for a written question or the check-off."""

    table: str  # a key of TITLES
    max: float
    value: float | None = None  # None if the student is not marked yet
    default: float | None = None  # the value for students without a line
    answer: str = field(default="", compare=False)  # the code in the marker's line
    stale: bool = field(default=False, compare=False)  # that answer has been replaced
    withheld: float | None = None  # a value that does not count until it is confirmed
    pending: bool = field(default=False, compare=False)  # the marker left it blank
    # True for a check-off from course.toml that has no marks yet. It counts as 0 for
    # the whole class, so that the code's grades can be returned first.
    upcoming: bool = False

    @property
    def typed(self) -> float | None:
        """The value that the marker gave, whether or not it counts."""
        if self.upcoming:
            return None
        return self.withheld if self.value is None else self.value

    @property
    def title(self) -> str:
        return TITLES[self.table]

    @property
    def shared(self) -> bool:
        """Whether the mark applies to all students who submitted together."""
        return self.table != CHECKOFF

    @property
    def text(self) -> str:
        if self.upcoming:
            return UPCOMING
        if self.value is None:
            return UNMARKED
        return f"{number(self.value)} of {number(self.max)}"


@dataclass(frozen=True)
class Table:
    """The marks of a class for one written question or for the check-off."""

    blank: Mark
    lines: dict[str, Line]  # by the key in the marker's line
    scale: float  # the markers' maximum, from which the lines were scaled
    path: Path  # the first file that has the table
    names_lab: bool = False

    @property
    def values(self) -> list[float]:
        given = [line.value for line in self.lines.values() if not line.is_blank]
        return given if self.blank.default is None else [*given, self.blank.default]

    @property
    def has_marks(self) -> bool:
        return not self.blank.upcoming and bool(self.values)

    @property
    def is_prepared(self) -> bool:
        """Whether the checkoffs command wrote this table. A file that has marks but no
        `lab` line may have been written by hand, without any points in course.toml."""
        return self.names_lab or (self.path.name == LEGACY_FILE and not self.has_marks)


def check_same(table: str, student: Student, first: Line, *others: Line) -> None:
    """Raises GraderError if the lines for one student's mark contradict each other."""
    for other in others:
        if other.value != first.value:
            raise GraderError(
                f"[{table}] has two lines for {describe(student)}: {first.value:g} in "
                f"{first.path} and {other.value:g} in {other.path}; remove one"
            )


def join_key(who: str, answer: str) -> str:
    return f"{who}, answer {answer}" if answer else who


def split_key(key: str) -> tuple[str, str]:
    """Returns the student and the answer's code, which is "" if the key has none."""
    found = re.fullmatch(r"(.+?),\s*answer\s+([0-9a-f]{6})\s*", key, re.IGNORECASE)
    return (found[1], found[2].lower()) if found else (key, "")


def take_tables(
    lines: dict[Key, Line], student_keys: Collection[str], checkoff: Line | None = None
) -> tuple[Table, ...]:
    """Removes the marks tables from `lines` and returns them. A section with only
    `student_keys` is kept, because it belongs to a student whose name happens to match
    a table name. `checkoff` holds the check-off points from course.toml, if any."""
    found: dict[str, dict[Key, Line]] = {}
    for key, line in list(lines.items()):
        size = 2 if key[0] == WRITTEN and key[2:] else 1
        is_section = len(key) == 2 and key[1] in student_keys
        if key[0] not in (*TITLES, WRITTEN) or not key[1:]:
            continue
        name = ".".join(key[:size])
        if is_section and name not in found or line.is_blank and name not in TITLES:
            continue
        if name not in TITLES:
            raise GraderError(
                f"{line.path}: [{one_line(name)}] is unknown; use {TABLE_NAMES}"
            )
        table = found.setdefault(name, {})
        first = table.setdefault(key[size:], lines.pop(key))
        if first.is_blank:
            table[key[size:]] = line
        elif first != line and not line.is_blank:
            raise GraderError(f"{line.path} has two [{name}] tables; merge them")
    scheduled = [_scheduled(found.pop(CHECKOFF, {}), checkoff)] if checkoff else []
    used = {name for name in found if not all(e.is_blank for e in found[name].values())}
    return (*(_table(name, found[name]) for name in TITLES if name in used), *scheduled)


def _scheduled(lines: dict[Key, Line], points: Line) -> Table:
    """Returns the marks table for a check-off whose points are set in course.toml. The
    marks are scaled to those points from the table's own maximum."""
    if lines.setdefault((POINTS,), points).is_blank:
        lines[(POINTS,)] = points
    table = _table(CHECKOFF, lines, points.value)
    if table.has_marks:
        return table
    return replace(table, blank=replace(table.blank, default=0, upcoming=True))


def _is_number(value: Any) -> bool:
    return type(value) in (int, float) and abs(value) < 1e6


def _table(name: str, lines: dict[Key, Line], weight: float = 0) -> Table:
    first_path = next(iter(lines.values())).path
    if names_lab := (LAB,) in lines and is_lab_id(lines[(LAB,)].value):
        del lines[(LAB,)]
    maximum = lines.pop((POINTS,), Line(None, first_path))
    points, path = maximum.value, maximum.path
    if points and not _is_number(points):
        raise GraderError(
            f"{path}: in [{name}], points must be a number without quotes"
        )
    if not _is_number(points) or points <= 0:
        raise GraderError(
            f"{path}: in [{name}], the marks need a positive maximum; put a line such "
            f"as points = 2 below [{name}]"
        )
    weight = weight or points
    values, blank = {}, {}
    for key, (value, path) in lines.items():
        where, who = f"{path}: in [{name}],", ".".join(key)
        if value == "":
            blank[who] = Line(value, path)
            continue
        if key[1:]:
            raise GraderError(
                f'{where} a name that contains a dot needs quotes, as in "{who}" = 1'
            )
        if isinstance(value, str):
            value = parse_number(value)
        if not _is_number(value):
            raise GraderError(
                f'{where} the mark of "{who}" must be a number, or "" if it is not '
                "marked yet"
            )
        if not 0 <= value <= points:
            raise GraderError(
                f'{where} the mark of "{who}" is {value:g}; it must be from 0 to '
                f"points = {points}. For extra points, use bonus"
            )
        # The mark is rounded, so that the gradebook's columns add up.
        values[who] = Line(scaled(value, points, weight), path)
    if OTHERS not in values:  # a blank line is then equivalent to a missing one
        return Table(Mark(name, scaled(weight)), values, points, first_path, names_lab)
    mark = Mark(name, scaled(weight), default=values.pop(OTHERS).value)
    return Table(mark, blank | values, points, first_path, names_lab)
