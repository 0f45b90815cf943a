"""Reads adjustments.toml, the file in which the instructor records decisions about
individual students. The grader creates the file once and never modifies it."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from datetime import date, datetime, time
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.common.text import number
from grader.grades import marks
from grader.intake.folder_reader import Refusal
from grader.intake.source_text import decode_source
from grader.results.result import write_shared
from labs.course.lab import parse_toml, total

NAME = "adjustments.toml"
TEMPLATE = """\
# Your decisions for this lab. The grader never changes this file. Edits take effect the
# next time you run collect, report, grade or regrade. Remove the # to use an example.
#
# Optional: mark later submissions as late, if the download records submission times.
# due = 2026-09-30 23:59:00
#
# Start each student's section with a login, ID, email address or name, in quotes.
# Use the lab's own points. A score is out of the full points, including dropped tests.
#
# ["jdoe"]
# score = 0                 # replaces the score from the tests
# bonus = 5                 # is added to the score; may be negative
# excused = true            # the lab does not count for this student
# comment = "Shown on the student's report."
# submission = "asmith"     # grade jdoe on this submission, such as a partner's
#
# Marks for written work and check-offs count only if they have a table with points.
# The tables are written.1, written.2, written.3 and checkoff.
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
    "excused": ((bool,), "true or false, without quotes"),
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

    def applied_to(self, earned: float | None, marked: float = 0) -> float | None:
        """Returns the final score, or None if there is none. `earned` is the score from
        the tests, or None if the student has no graded submission. `marked` is the sum
        of the student's marks."""
        base = earned if self.score is None else self.score
        if base is None or self.excused:
            return None
        return max(0, total([base, self.bonus, marked]))

    def notes(self, earned: float | None) -> list[str]:
        """Returns sentences that explain the adjustment to the student."""
        notes = []
        if self.excused:
            notes.append("The instructor excused you from this lab.")
        elif self.score is not None:
            tests = "" if earned is None else f" The tests gave {number(earned)}."
            notes.append(
                f"The instructor set the score to {number(self.score)}.{tests}"
            )
        if self.bonus and self.applied_to(earned) is not None:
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
    tables: tuple[marks.Table, ...] = ()

    def is_late(self, submitted: str) -> bool:
        """Returns whether an ISO 8601 time is after the due date. Times without an
        offset are taken to be in this machine's time zone."""
        if self.due is None or not submitted:
            return False
        try:
            return (
                datetime.fromisoformat(submitted).astimezone() > self.due.astimezone()
            )
        except (ValueError, OverflowError):
            return False


def create(out: Path) -> None:
    """Writes the template unless the file exists."""
    if not (out / NAME).exists():
        write_shared(out / NAME, TEMPLATE.encode())


def _adjustment(path: Path, who: str, table: Any) -> Adjustment:
    if marks.POINTS in (table if isinstance(table, dict) else who.split("_")):
        raise GraderError(
            f"{path}: '{who}' is not a table of marks; put a line such as points = 2 "
            f"below {marks.TABLE_NAMES}"
        )
    if not isinstance(table, dict):
        raise GraderError(
            f"{path}: '{who}' is outside a student's section; put a line such as "
            '["jdoe"] above it'
        )
    for key, value in table.items():
        if isinstance(value, dict):
            raise GraderError(
                f"{path}: a name that contains a dot needs quotes, as in "
                f'["{who}.{key}"]'
            )
        where = f'{path}: in ["{who}"],'
        if key == "due":
            raise GraderError(f"{where} move the due line above the first section")
        if key not in _KEYS:
            choices = get_close_matches(key, _KEYS, 1) or _KEYS
            raise GraderError(f"{where} '{key}' is unknown; use {' or '.join(choices)}")
        types, description = _KEYS[key]
        if type(value) not in types or (float in types and not abs(value) < 1e6):
            raise GraderError(f"{where} {key} must be {description}")
        if key == "score" and value < 0:
            raise GraderError(
                f"{where} score is negative; use bonus to subtract points"
            )
    adjustment = Adjustment(**table)
    return replace(adjustment, submission=str(adjustment.submission))


def _due(path: Path, value: Any) -> datetime:
    if isinstance(value, datetime):
        return value
    if isinstance(value, date):
        return datetime.combine(value, time.max)
    raise GraderError(
        f"{path}: write the due date without quotes, as in due = 2026-09-30 23:59:00"
    )


def load(out: Path) -> Adjustments:
    """Reads a lab's adjustments. Returns no adjustments if the file does not exist."""
    path = out / NAME
    try:
        text = decode_source(NAME, path.read_bytes()).decode()
    except (FileNotFoundError, NotADirectoryError):
        return Adjustments(path)
    except OSError as error:
        raise GraderError(f"cannot read {path}: {error.strerror}") from None
    except Refusal:
        raise GraderError(
            f"{path} is not text; save it as plain text (UTF-8)"
        ) from None
    try:
        table = parse_toml(text)
    except ValueError as error:
        raise GraderError(
            f"{path} is not valid TOML: {error}. Put names and comments in straight "
            "double quotes, give each student only one section and one line in each "
            "table of marks, and write each table only once"
        ) from None
    due = None
    if "due" in table and not isinstance(table["due"], dict):
        due = _due(path, table.pop("due"))
    tables = marks.take_tables(path, table, _KEYS)
    students = {who: _adjustment(path, who, each) for who, each in table.items()}
    return Adjustments(path, students, due, tables)
