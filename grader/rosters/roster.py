"""A roster, and the interface through which a platform describes its gradebook."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.common.text import FORMULA_STARTS, Reason, parse_number
from grader.decisions.adjustments import Adjustment
from grader.results.result import Result
from grader.rosters.identity import normalize_text
from labs.course.lab import Lab

# The keys of Roster.columns.
NAME, LAST, FIRST = "Student", "LastName", "FirstName"
USER, SIS, LOGIN, SECTION = "ID", "SIS User ID", "SIS Login ID", "Section"
EMAIL, GROUP, ACCOUNT, PARTICIPANT = "Email", "Group", "GitHub", "Identifier"
STATUS, LATE, SUBMITTED = "Status", "Late submission", "Last modified (submission)"
TEST_STUDENT = "Student, Test"  # the row of a platform's preview account
_MAXIMUM = re.compile(r"(?:MaxPoints:|\[Total Pts:)\s*(\d+(?:[.,]\d+)?)", re.IGNORECASE)
# Columns that hold a percentage or a letter instead of points.
_NOT_POINTS = re.compile(
    r"\[Total Pts:[\d.,\s]+(Percentage|Letter)|Scheme Symbol$", re.IGNORECASE
)


class GradebookFormat:
    """How a platform exports its gradebook. The defaults describe a roster from an
    unknown platform. In each method, `line` is the index of a student's row."""

    name = ""  # the platform's name
    header = ""  # a regular expression for the column titles, joined by newlines
    export_noun = "gradebook"  # what messages call the exported file
    export_step = "export its gradebook"  # tells the instructor what to download
    # The title of the grade column if each export covers one assignment, otherwise "".
    only_column = ""

    def recognized(self, titles: list[str]) -> list[str] | None:
        """Returns the titles in the platform's spelling, or None if they do not match
        the platform's header."""
        is_own = self.header and re.search(self.header, "\n".join(titles), re.MULTILINE)
        return titles if is_own else None

    def is_export(self, titles: Sequence[str]) -> bool:
        """Returns whether an unrecognized header comes from one of this platform's
        other exports, such as the gradebook of the whole course."""
        return False

    def is_import_file(self, roster: Roster) -> bool:
        """Returns whether the columns show that the grader wrote the file."""
        return False

    def check_unrecognized(self, roster: Roster, path: Path) -> None:
        """Called for a roster that matches no format. Raises GraderError if it appears
        to have been exported from this platform with the wrong settings."""

    def mismatch(
        self, roster: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
    ) -> str:
        """Returns the evidence, if any, that an export is for another assignment."""
        return ""

    def student(self, listed: Student, identifier: str) -> Student | None:
        """Adds platform-specific fields to the student parsed from a row. Returns None
        if the row does not describe a student."""
        return listed

    def team(self, student: Student) -> str:
        """Returns a student's group if it is known to be a team for this assignment,
        and not a tutorial group."""
        return ""

    def has_submission(self, roster: Roster, line: int) -> bool:
        """Returns whether the row states that the student has submitted."""
        return False

    def has_current_time(self, roster: Roster, line: int) -> bool:
        """Returns whether the row's time and late mark are those of a submission."""
        return True

    def omission(
        self, roster: Roster, line: int, result: Result | None, adjustment: Adjustment
    ) -> Reason | None:
        """Returns the reason, if any, why a grade may be wrong for this row."""
        return None

    def number(self, roster: Roster, text: str) -> str:
        """Formats a number for a cell."""
        return text.replace(".", ",") if roster.decimal_comma else text

    def maximum(self, roster: Roster, index: int) -> float | None:
        """Returns the points that a column is worth, if the roster states them. The
        default covers several platforms, because an edited export is not recognized."""
        if roster.points is not None:
            return parse_number(roster.rows[roster.points][index])
        title = roster.header[index]
        if _NOT_POINTS.search(title):
            raise GraderError(
                f"the column {title!r} does not hold points; set it to display points "
                "and export the gradebook again"
            )
        found = _MAXIMUM.search(title)
        return parse_number(found[1]) if found else None


Formats = Sequence[GradebookFormat]  # in the order in which they are tried


@dataclass
class Roster:
    header: list[str]
    rows: list[list[str]]  # padded to the length of the header
    students: dict[int, Student]  # by row index; not every row is a student
    points: int | None  # the index of the "Points Possible" row
    delimiter: str = ","
    bom: bool = False  # whether to write a byte order mark, which spreadsheets need
    decimal_comma: bool = False
    warnings: list[str] = field(default_factory=list)
    format: GradebookFormat = GradebookFormat()
    is_hand_made: bool = False  # the instructor's own list, which no platform imports
    columns: dict[str, int] = field(default_factory=dict)  # the recognized columns
    late: set[int] = field(default_factory=set)  # rows that the platform marks as late
    times: dict[int, str] = field(default_factory=dict)  # ISO 8601 submission times
    # The team in the export, by row index, where the lab's frozen team overrides it.
    new_teams: dict[int, str] = field(default_factory=dict)
    # Additional logins, and former identifiers and names, by row index.
    aliases: dict[int, list[str]] = field(default_factory=dict)
    former: list[Student] = field(default_factory=list)  # only on earlier rosters
    # The rosters of the class's other sections, and the rows that were added for them.
    sections: list[Roster] = field(default_factory=list)
    added: set[int] = field(default_factory=set)

    @property
    def platform(self) -> str:
        """The name of the platform that exported the roster, or "" if it is unknown."""
        return self.format.name

    def number(self, text: str) -> str:
        return self.format.number(self, text)

    def cell(self, line: int, title: str) -> str:
        """Returns a row's cell in the named column, or "" if there is none."""
        titles, title = list(map(normalize_text, self.header)), normalize_text(title)
        return unwrap(self.rows[line][titles.index(title)]) if title in titles else ""

    def current_team(self, line: int) -> str:
        """Returns the team in the latest export, even if the lab has frozen another."""
        return self.new_teams.get(line, self.students[line].group)

    def maximum(self, index: int) -> float | None:
        return self.format.maximum(self, index)

    @cached_property
    def without_grades(self) -> bytes:
        """A CSV file with the header and the cells that describe the students."""
        kept, text = set(self.columns.values()), io.StringIO(newline="")
        writer = csv.writer(text)
        writer.writerow(self.header)
        for line in sorted(self.students.keys() - self.added):
            cells = enumerate(self.rows[line])
            writer.writerow(cell if i in kept else "" for i, cell in cells)
        return text.getvalue().encode()


def unwrap(cell: str) -> str:
    """Removes the markup that stops spreadsheets from interpreting a cell, which is
    either an ="..." wrapper or an apostrophe before a formula."""
    quoted = re.fullmatch(r'\s*="(.*)"\s*', cell, re.DOTALL)
    if quoted:
        return quoted[1].replace('""', '"').strip()
    escaped = cell.startswith("'") and cell[1:].startswith(FORMULA_STARTS)
    return (cell[1:] if escaped else cell).strip()
