"""Writes the gradebook as CSV, in the format that Canvas exports and imports.

The columns are Student, ID, SIS User ID, SIS Login ID, Section and one column per lab.
With several labs, a last column named "Final Points" holds the total, and Canvas
ignores it on import. If any score includes a deduction, one more column explains it.
The header is followed by a "Points Possible" row and one row per student.

A student who has no grade or did not submit a lab gets an empty cell, never a zero.

If a roster is given (see roster.py), the grades are written into the roster's column
for each lab, and cells without a grade are left unchanged. Students who are not on the
roster cause a warning and get no row, because Canvas could match such a row to the
wrong student.
"""

from __future__ import annotations

import csv
import io
import re
import shlex
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable, Iterable, Sequence

from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.common.text import Advice, number, one_line, visible
from grader.grades import class_results, identity
from grader.grades.class_results import LabResults, Row
from grader.grades.identity import normalize_text
from grader.grades.roster import Roster, importable
from grader.results.result import Result
from labs.course.lab import Lab

COLUMNS = ("Student", "ID", "SIS User ID", "SIS Login ID", "Section")
TOTAL_COLUMN = "Final Points"
NOTES_COLUMN = "Final Points Notes"  # Canvas ignores titles that contain "Final Points"
NAME_WIDTH = 40  # warnings truncate names to 2 * NAME_WIDTH characters
MAX_NAMES = 10  # maximum number of names in one warning


def format_names(names: Iterable[str]) -> str:
    """Joins the first few names with commas and appends the count of the rest."""
    all_names = [one_line(name, 2 * NAME_WIDTH) for name in names]
    more = len(all_names) - MAX_NAMES
    return ", ".join(all_names[:MAX_NAMES]) + (f" and {more} more" if more > 0 else "")


# ---- Cells ----

_FORMULA = (
    "=",
    "+",
    "-",
    "@",
    "\t",
    "\r",
    "\n",
    "\uff1d",
    "\uff0b",
    "\uff0d",
    "\uff20",
)


def cell(text: str) -> str:
    """Escapes a cell so that spreadsheets never interpret it as a formula."""
    text = visible(text) if not text.startswith(_FORMULA) else "'" + visible(text)
    return "'" + text if text.startswith(_FORMULA) else text


# ---- Without a roster ----


def score_cell(result: Result | None) -> str:
    return number(result.score) if result is not None and result.counts else ""


def scores(row: Row) -> list[str]:
    """Returns a student's score cells: one per lab, and the total if there are several
    labs."""
    cells = [score_cell(entry.result) for entry in row.entries]
    if len(cells) > 1:
        cells.append(number(row.score) if row.counts else "")
    return cells


def _notes(row: Row) -> str:
    """Returns the explanations of a student's deductions."""
    several = len(row.entries) > 1
    return " ".join(
        (f"{result.lab}: " if several else "") + result.deduction_reason
        for result in row.results
        if result.deduction_reason
    )


def rows(course_results: Sequence[LabResults]) -> list[list[str]]:
    table = []
    students = class_results.rows(course_results)
    with_notes = any(map(_notes, students))
    for row in students:
        student = row.student
        # Fall back to the name, because a folder name is usually a login. This does not
        # apply to names parsed from Canvas file names.
        login = student.login or ("" if student.canvas else student.name)
        known = [student.name, student.canvas, student.id, login, ""]
        table.append(known + scores(row) + [_notes(row)] * with_notes)
    return table


def to_csv(course_results: Sequence[LabResults], column: str | None = None) -> str:
    text = io.StringIO(newline="")
    writer = csv.writer(text, lineterminator="\r\n")
    titles = [column or lab_results.lab.label for lab_results in course_results]
    possible = [lab_results.lab.points for lab_results in course_results]
    if len(course_results) > 1:
        titles.append(TOTAL_COLUMN)
        possible.append(sum(possible))
    with_notes = any(map(_notes, class_results.rows(course_results)))
    writer.writerow([*COLUMNS, *map(cell, titles), *[NOTES_COLUMN] * with_notes])
    blank = [""] * (len(COLUMNS) - 1)
    writer.writerow(
        ["    Points Possible", *blank, *map(number, possible), *[""] * with_notes]
    )
    for row in rows(course_results):
        writer.writerow([cell(value) for value in row])
    return text.getvalue()


def student_warnings(course_results: Sequence[LabResults]) -> list[str]:
    """Returns warnings about duplicate submissions and uncertain student matches."""
    found = [
        f"{a} and {b}"
        for a, b in map(_names, class_results.people(course_results).uncertain)
    ]
    return [
        *_duplicate_warnings(course_results),
        *(
            [
                "listed separately, but possibly the same student: "
                f"{format_names(found)}"
            ]
            if found
            else []
        ),
    ]


def _names(pair: tuple[identity.Group, identity.Group]) -> tuple[str, str]:
    one, other = (f"'{group[0].student.name}'" for group in pair)
    return one, other


def _duplicate_warnings(course_results: Sequence[LabResults]) -> list[str]:
    """Returns a warning about students with several submissions for one lab, if any."""
    found = [
        f"{row.student.name} ({entry.lab.id})"
        for row in class_results.rows(course_results)
        for entry in row.entries
        if entry.others
    ]
    return [
        "these students submitted more than once, and their best score counts: "
        f"{format_names(found)}"
    ] * bool(found)


def canvas_instructions(labs: Sequence[Lab], out_dir: Path) -> Advice:
    """Returns instructions for importing the grades into Canvas. Canvas deletes a score
    when it imports an empty cell, so the import must start from Canvas's own export."""
    args = [*COMMAND, "collect", *class_results.flags(labs, out_dir)]
    command = shlex.join([*args, "--roster", "canvas.csv", "--to", "import.csv"])
    return Advice(
        "To import the grades into Canvas, export its gradebook as canvas.csv, run "
        f"{command}, and import import.csv (not gradebook.csv).",
        [command],
    )


# ---- With a roster ----


def _without_id(title: str) -> str:
    """Returns a column title without the assignment ID that Canvas appends."""
    return re.sub(r"\s*\(\d+\)\s*$", "", title)


def find_column(roster: Roster, lab: Lab, wanted: str | None = None) -> int | None:
    """Returns the index of the lab's column, or None. Looks for `wanted` if it is
    given, and otherwise for the lab's title or number."""
    titles = {i: title for i, title in enumerate(roster.header) if title}
    number_ = lab.id.removeprefix("lab")
    short = {
        normalize_text(lab.title),
        normalize_text(lab.id),
        normalize_text(lab.slug),
    }
    steps: list[Callable[[str], bool]] = [
        lambda title: title == (wanted or lab.label),
        lambda title: normalize_text(_without_id(title))
        == normalize_text(wanted or lab.label),
    ]
    if wanted is None:
        steps += [
            lambda title: normalize_text(_without_id(title)) in short,
            lambda title: bool(
                number_.isdigit()
                and re.match(rf"lab\s*0*{number_}\s*[:\u2013\u2014-]", title.casefold())
            ),
        ]
    for matches in steps:
        found = [i for i, title in titles.items() if matches(title)]
        if len(found) > 1:
            names = " or ".join(repr(titles[i]) for i in found)
            raise GraderError(
                f"the roster has several columns for {lab.label}: {names}; choose "
                f"one with --lab {lab.id} --column"
            )
        if found:
            return found[0]
    return None


@dataclass
class Filled:
    """A roster with the grades filled in."""

    text: str = ""
    written: int = 0  # the number of grades
    warnings: list[str] = field(default_factory=list)


class _RosterWriter:
    def __init__(
        self, roster: Roster, course_results: Sequence[LabResults], keep: bool
    ) -> None:
        self.roster, self.course_results, self.keep = roster, course_results, keep
        self.result = Filled(warnings=list(roster.warnings))
        self.columns: list[int] = []
        self.replaced: list[str] = []
        self.kept: list[str] = []

    def add_column(self, lab: Lab, title: str) -> int:
        roster = self.roster
        roster.header.append(title)
        for row in roster.rows:
            row.append("")
        if roster.points is not None:
            roster.rows[roster.points][-1] = roster.number(number(lab.points))
        self.result.warnings.append(
            f"the roster has no column for {lab.label}, so Canvas will offer to "
            "create an assignment; if the assignment already exists, specify its "
            "column with --column"
        )
        return len(roster.header) - 1

    def find_columns(self, wanted: str | None) -> None:
        for lab in (lab_results.lab for lab_results in self.course_results):
            index = find_column(self.roster, lab, wanted)
            if index is None:
                index = self.add_column(lab, wanted or lab.label)
            self.columns.append(index)
            row = self.roster.points
            possible = value(self.roster.rows[row][index]) if row is not None else None
            if possible is not None and possible != lab.points:
                self.result.warnings.append(
                    f"{self.roster.header[index]!r} is worth {number(possible)} points "
                    f"in the roster, but {lab.label} is worth {number(lab.points)}; "
                    "change the points in Canvas"
                )

    def write(self, line: int, row: Row, name: str) -> None:
        cells = self.roster.rows[line]
        for index, entry in zip(self.columns, row.entries):
            new, old = score_cell(entry.result), cells[index]
            if not new:
                continue
            self.result.written += 1
            if value(old) == float(new):
                continue
            change = f"{name} ({old.strip()}, graded {new})"
            if old.strip() and self.keep:
                self.kept.append(change)
                continue
            if old.strip():
                self.replaced.append(change)
            cells[index] = self.roster.number(new)


def value(text: str) -> float | None:
    """Parses a number with a decimal point or comma. Returns None if it is invalid."""
    try:
        return float(text.strip().replace(",", "."))
    except ValueError:
        return None


def fill(
    roster: Roster,
    course_results: Sequence[LabResults],
    column: str | None = None,
    keep: bool = False,
) -> Filled:
    """Writes all grades into the roster. With `keep`, fills only empty cells."""
    filler = _RosterWriter(roster, course_results, keep)
    filler.find_columns(column)
    lines = list(roster.students)
    lists = [list(roster.students.values())]
    lists += [
        [result.student for result in lab_results.results]
        for lab_results in course_results
    ]
    people = identity.join(lists, roster=0)
    unlisted = []
    for group in people.groups:
        if group[-1].list_index == 0:
            continue  # on the roster, but has no submissions
        row = class_results.row_of(course_results, group, first=1)
        own_lines = [lines[member.index] for member in group if member.list_index == 0]
        for line in own_lines:
            filler.write(line, row, roster.students[line].name)
        if not own_lines and any(result.counts for result in row.results):
            candidates = [
                _possible_match(pair, group)
                for pair in people.uncertain
                if group in pair
            ]
            maybe = " or ".join(sorted({name for name in candidates if name}))
            known = [score_cell(entry.result) or "-" for entry in row.entries]
            details = [", ".join(known), *([f"maybe {maybe}"] if maybe else [])]
            unlisted.append(f"{row.student.name} ({'; '.join(details)})")
    warnings = filler.result.warnings
    for message, names in (
        ("these students are not on the roster and were omitted", unlisted),
        ("existing values were overwritten for these students", filler.replaced),
        (
            "existing values were kept for these students despite a different grade",
            filler.kept,
        ),
    ):
        if names:
            warnings.append(f"{message}: {format_names(names)}")
    warnings += _duplicate_warnings(course_results)
    if not importable(roster.header):
        warnings.append(
            "Canvas cannot import this roster, because it does not start with "
            "Canvas's own columns (Student, ID, ..., Section)"
        )
    filler.result.text = roster.text()
    return filler.result


def _possible_match(
    pair: tuple[identity.Group, identity.Group], group: identity.Group
) -> str:
    """Given an uncertain match that involves `group`, returns the other student's name
    if that student is on the roster, or an empty string otherwise."""
    other = pair[1] if pair[0] == group else pair[0]
    return other[0].student.name if other[0].list_index == 0 else ""
