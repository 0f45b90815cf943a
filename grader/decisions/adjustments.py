"""Interprets the instructor's decisions about individual students. The grader creates
adjustments.toml once and never modifies it."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, tzinfo
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.common.text import number
from grader.decisions import decision_files, marks
from grader.decisions.decision_files import NAME, Key, Line
from grader.results.result import write_shared
from grader.results.score import Breakdown
from labs.course.course_file import Course, in_zone
from labs.course.typed_toml import due_date, read_text

CHECKOFF_COLUMN = ".checkoff-column"  # written by exports/checkoff_column.py
TEMPLATE = """\
# Your decisions for this lab. The grader never changes this file. Edits take effect the
# next time you run a command of the grader. Remove the # to use an example.
# Several markers can each have a file of their own, such as marks/ana.toml.
#
# Start each student's section with a login, ID, email address or name, in quotes.
# Use the lab's own points. A score is out of the full points, including dropped tests.
#
# ["jdoe"]
# score = 0                 # replaces the score from the tests
# bonus = 5                 # is added to the score; may be negative
# total = 0                 # replaces the sum of the score, the bonus and the marks
# due = 2030-10-07          # an extension of the deadline
# withhold = true           # keeps the report from the student
# comment = "Shown on the student's report."
# submission = "asmith"     # grade jdoe on this submission, such as a partner's
#
# ["bkhan"]
# excused = true            # the lab does not count for this student
#
# Marks need a table with points. The tables are written.1, written.2 and written.3,
# and checkoff for a check-off that has no column of its own on your platform.
#
# [written.1]
# points = 2                # the maximum, which is added to the lab's points
# "jdoe" = 1.5              # one line per student; write 0 for missing work
#
# [checkoff]
# points = 4
# "jdoe" = 4
"""
_POINTS = "a number, without quotes"
_KEYS: dict[str, tuple[tuple[type, ...], str]] = {
    "score": ((int, float), _POINTS),
    "bonus": ((int, float), _POINTS),
    "total": ((int, float), _POINTS),
    "excused": ((bool,), "true or false, without quotes"),
    "withhold": ((bool,), "true or false, without quotes"),
    "comment": ((str,), "text in quotes"),
    "submission": ((str, int), "the name of a submission or of a student, in quotes"),
}


@dataclass(frozen=True)
class Adjustment:
    """The instructor's decisions about one student in one lab."""

    score: float | None = None
    bonus: float = 0
    excused: bool = False
    comment: str = ""
    submission: str = ""
    due: datetime | None = None  # an extension
    withhold: bool = False  # omit the student's report from feedback.zip
    # Omitted from repr(), because existing labs have stored a hash of that string.
    total: float | None = field(default=None, repr=False)

    @property
    def is_scored(self) -> bool:
        """Whether the instructor has replaced the points from the tests."""
        return self.score is not None or self.total is not None

    @property
    def is_only_extension(self) -> bool:
        return bool(self.due) and replace(self, due=None, comment="") == Adjustment()

    def notes(self, score: Breakdown) -> list[str]:
        """Returns sentences that explain the adjustment to the student."""
        notes = []
        if self.excused:
            notes.append("The instructor excused you from this lab.")
        elif self.total is not None:
            notes.append(f"The instructor set the total to {number(score.score or 0)}.")
        elif score.override is not None:
            earned = score.tests
            tests = "" if earned is None else f" The tests gave {number(earned)}."
            notes.append(
                f"The instructor set the score to {number(score.override)}.{tests}"
            )
        if self.bonus and score.code is not None and self.total is None:
            verb = "added" if self.bonus > 0 else "subtracted"
            plural = "" if abs(self.bonus) == 1 else "s"
            points = f"{number(abs(self.bonus))} point{plural}"
            notes.append(f"The instructor {verb} {points}.")
        if self.comment:
            notes.append(f"Instructor's comment: {self.comment}")
        return notes


@dataclass(frozen=True)
class Adjustments:
    path: Path = Path(NAME)
    students: dict[str, Adjustment] = field(default_factory=dict)  # by identifier
    due: datetime | None = None
    tables: tuple[marks.Table, ...] = ()  # the marks that count
    # The first file that lists each student's section, for error messages.
    sources: dict[str, Path] = field(default_factory=dict)
    # Whether to skip the students who cannot be identified, instead of stopping.
    skip_unknown: bool = False
    zone: tzinfo | None = None  # the course's, or else that of the class's deadline
    checkoff: marks.Table | None = None  # whether or not its marks count
    # Whether the check-off's marks are entered on the platform instead of in the kit.
    separate_checkoff: bool = False
    # Whether course.toml or an earlier export has decided `separate_checkoff`.
    is_checkoff_decided: bool = False

    @property
    def sheet_points(self) -> float:
        """The maximum raw check-off mark, or 0 if unknown."""
        if self.checkoff is None:
            return 0
        table = self.checkoff
        return table.blank.max if self.separate_checkoff else table.scale

    @property
    def has_checkoff(self) -> bool:
        """Whether a check-off counts, either in the lab's column or in its own."""
        return self.separate_checkoff or self.checkoff in self.tables

    def with_checkoff(self, included: bool) -> Adjustments:
        """Returns a copy in which the lab's grade includes or excludes the
        check-off."""
        assert self.checkoff is not None
        tables = [each for each in self.tables if each is not self.checkoff]
        tables += [self.checkoff] * included
        return replace(self, tables=tuple(tables), separate_checkoff=not included)

    def deadline(self, own: Adjustment, platform: float) -> float:
        """Returns a student's latest deadline as a Unix time, given their deadline on
        the platform. A due date in the course folder lasts until the end of its
        minute."""
        typed = (
            in_zone(each, self.zone or UTC) for each in (own.due, self.due) if each
        )
        return max([platform, *(each.timestamp() + 60 for each in typed)])

    def is_late(self, own: Adjustment, submitted: str, flagged: bool) -> bool | None:
        """Returns whether a submission is late, or None if that is unknown. `submitted`
        is in ISO 8601, or empty. `flagged` is the platform's opinion, which does not
        know about extensions. A deadline includes its last minute."""
        dates = [each for each in (own.due, self.due) if each]
        if not dates or (flagged and own.due is None):
            return flagged
        zone = self.zone or dates[0].tzinfo or UTC
        due = max(in_zone(each, zone) for each in dates)
        try:
            time = in_zone(datetime.fromisoformat(submitted), zone)
            return time.replace(second=0, microsecond=0) > due
        except (ValueError, OverflowError):
            return None if flagged else False


def create(course: Course, out: Path) -> None:
    """Writes the template unless the file exists. A course also gets marks/."""
    marks = out / decision_files.FOLDER
    if not (course.is_implicit or any(marks.glob("[!.]*"))):
        write_shared(marks / ".gitkeep", b"")
    if not (out / NAME).exists():
        write_shared(out / NAME, TEMPLATE.encode())


def _value(key: Key, line: Line) -> Any:
    """Validates a line of a student's section."""
    who, name, (value, path) = ".".join(key[:-1]), key[-1], line
    if marks.POINTS in name.split("_"):
        raise GraderError(
            f"{path}: '{who or name}' is not a table of marks; put a line such as "
            f"points = 2 below {marks.TABLE_NAMES}"
        )
    if not who:
        raise GraderError(
            f"{path}: '{name}' is outside a student's section; put a line such as "
            '["jdoe"] above it'
        )
    if key[2:]:
        raise GraderError(
            f'{path}: a name that contains a dot needs quotes, as in ["{who}"]'
        )
    where = f'{path}: in ["{who}"],'
    if name == "due":
        return due_date(where, value)
    if name not in _KEYS:
        choices = get_close_matches(name, _KEYS, 1) or [*_KEYS, "due"]
        raise GraderError(f"{where} '{name}' is unknown; use {' or '.join(choices)}")
    types, description = _KEYS[name]
    if type(value) not in types or (float in types and not abs(value) < 1e6):
        raise GraderError(f"{where} {name} must be {description}")
    if name in ("score", "total") and value < 0:
        raise GraderError(f"{where} {name} is negative; use bonus to subtract points")
    return str(value) if name == "submission" else value


def _class_due(course: Course, out: Path, line: Line | None) -> datetime | None:
    """Returns the class's deadline from course.toml or the given line."""
    typed = line and due_date(f"{line.path}:", line.value)
    lab = out.resolve().name
    if course.results(lab).resolve() != out.resolve():
        return typed
    typed = typed and in_zone(typed, course.zone)
    if line and course.due.get(lab, typed) != typed:
        raise GraderError(
            f"{course.path} has another due date than {line.path}; delete the due line "
            "in the second file"
        )
    return course.due.get(lab, typed)


def _checkoff_points(course: Course, out: Path) -> Line | None:
    points = course.checkoff_points.get(course.lab_with_results(out))
    return Line(points, course.path) if points else None


def exported_with_checkoff(out: Path) -> bool | None:
    """Returns whether the lab's exported grades include its check-off, or None if the
    lab has not been exported since the check-off was added."""
    path = out / CHECKOFF_COLUMN
    return not read_text(path).strip() if path.is_file() else None


def _with_checkoff(typed: Adjustments, course: Course, out: Path) -> Adjustments:
    """Decides whether the lab's grade includes the check-off; see
    exports/checkoff_column.py."""
    table = next((t for t in typed.tables if t.blank.table == marks.CHECKOFF), None)
    if table is None:
        return typed
    typed = replace(typed, checkoff=table)
    if table.is_prepared and not (course.is_implicit or _checkoff_points(course, out)):
        # The check-off has been removed from course.toml.
        return replace(typed.with_checkoff(False), separate_checkoff=False)
    lab = course.lab_with_results(out)
    included = course.includes_checkoff.get(lab, exported_with_checkoff(out))
    if included is None:
        return typed.with_checkoff(not table.blank.upcoming)
    return replace(typed.with_checkoff(included), is_checkoff_decided=True)


def _check_consistent(who: str, own: Adjustment, lines: dict[Key, Line]) -> None:
    if own.excused and (own.is_scored or own.bonus):
        name = next(k for k in ("score", "total", "bonus") if (who, k) in lines)
        raise GraderError(
            f'["{who}"] is excused in {lines[who, "excused"].path}, but has a {name} '
            f"in {lines[who, name].path}; delete one of these lines"
        )


def load(course: Course, out: Path) -> Adjustments:
    """Reads a lab's adjustments and marks. Its files need not exist."""
    lines = decision_files.read(out)
    tables = marks.take_tables(lines, [*_KEYS, "due"], _checkoff_points(course, out))
    lines = {key: line for key, line in lines.items() if not line.is_blank}
    sources = {key[0]: line.path for key, line in reversed(lines.items())}
    due = _class_due(course, out, lines.pop(("due",), None))
    students: dict[str, Adjustment] = {}
    for key, line in lines.items():
        section = students.get(key[0], Adjustment())
        students[key[0]] = replace(section, **{key[-1]: _value(key, line)})
        _check_consistent(key[0], students[key[0]], lines)
    zone = course.zone or (due.tzinfo if due else None)
    typed = Adjustments(out / NAME, students, due, tables, sources, zone=zone)
    return _with_checkoff(typed, course, out)
