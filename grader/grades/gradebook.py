"""The gradebook as CSV, with the columns that Canvas exports and imports.

    Student, ID, SIS User ID, SIS Login ID, Section, "Lab 1: ...", "Lab 2: ...",
    Final Points
    Points Possible row, then one row a student

A student without a grade gets an empty cell, never a zero, and so does a student who
handed in nothing of a lab. The last column, of several labs only, is the sum; Canvas
passes over a column of that name when it imports.

With a roster (roster.py) its own table is filled: the lab's column is found, and a
cell changes only where there is a grade to write. Students who are not in the roster
get a warning and no row, since Canvas could take it for another student's.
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
from grader.grades.class_results import Book, Row
from grader.grades.identity import loose
from grader.grades.roster import Roster, importable
from grader.results.result import Result
from labs.course.lab import Lab

COLUMNS = ("Student", "ID", "SIS User ID", "SIS Login ID", "Section")
SUM = "Final Points"
NAME_SHOWN = 40  # characters of it
NAMED = 10  # in one sentence


def format_names(names: Iterable[str]) -> str:
    """The first of them, and how many more there are."""
    every = [one_line(name, 2 * NAME_SHOWN) for name in names]
    more = len(every) - NAMED
    return ", ".join(every[:NAMED]) + (f" and {more} more" if more > 0 else "")


# ---- cells ----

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
    """A spreadsheet cell that is never taken for a formula."""
    text = visible(text) if not text.startswith(_FORMULA) else "'" + visible(text)
    return "'" + text if text.startswith(_FORMULA) else text


# ---- without a roster ----


def score_cell(result: Result | None) -> str:
    return number(result.score) if result is not None and result.counts else ""


def scores(row: Row) -> list[str]:
    """The cells of a student: one a lab, and of several their sum."""
    cells = [score_cell(entry.result) for entry in row.entries]
    if len(cells) > 1:
        cells.append(number(row.score) if row.counts else "")
    return cells


def rows(books: Sequence[Book]) -> list[list[str]]:
    table = []
    for row in class_results.rows(books):
        student = row.student
        # A folder's name is best a login; a name that Canvas made of a file is none.
        login = student.login or ("" if student.canvas else student.name)
        known = [student.name, student.canvas, student.id, login, ""]
        table.append(known + scores(row))
    return table


def to_csv(books: Sequence[Book], column: str | None = None) -> str:
    text = io.StringIO(newline="")
    writer = csv.writer(text, lineterminator="\r\n")
    titles = [column or book.lab.label for book in books]
    possible = [book.lab.points for book in books]
    if len(books) > 1:
        titles.append(SUM)
        possible.append(sum(possible))
    writer.writerow([*COLUMNS, *(cell(title) for title in titles)])
    blank = [""] * (len(COLUMNS) - 1)
    writer.writerow(["    Points Possible", *blank, *map(number, possible)])
    for row in rows(books):
        writer.writerow([cell(value) for value in row])
    return text.getvalue()


def student_warnings(books: Sequence[Book]) -> list[str]:
    """Warnings about the students in the table, a sentence each."""
    found = [f"{a} and {b}" for a, b in map(_names, class_results.people(books).doubts)]
    return [
        *_several(books),
        *(
            [f"kept apart, but maybe one student: {format_names(found)}"]
            if found
            else []
        ),
    ]


def _names(pair: tuple[identity.Group, identity.Group]) -> tuple[str, str]:
    one, other = (f"'{group[0].student.name}'" for group in pair)
    return one, other


def _several(books: Sequence[Book]) -> list[str]:
    """Students who have several submissions to one lab."""
    found = [
        f"{row.student.name} ({entry.lab.id})"
        for row in class_results.rows(books)
        for entry in row.entries
        if entry.others
    ]
    return [f"handed in several times, the best counts: {format_names(found)}"] * bool(
        found
    )


def canvas_instructions(labs: Sequence[Lab], place: Path) -> Advice:
    """How the grades get there. Canvas deletes a score where a cell is empty, so it
    must not import the table that knows nothing of its scores."""
    words = [*COMMAND, "collect", *class_results.flags(labs, place)]
    command = shlex.join([*words, "--roster", "canvas.csv", "--to", "import.csv"])
    return Advice(
        "For Canvas: export its gradebook as canvas.csv, then run "
        f"{command}, and import import.csv, not gradebook.csv.",
        [command],
    )


# ---- with a roster ----


def bare(title: str) -> str:
    """An assignment's title without Canvas's number."""
    return re.sub(r"\s*\(\d+\)\s*$", "", title)


def find_column(roster: Roster, lab: Lab, wanted: str | None = None) -> int | None:
    """The column of a lab: the one asked for, or of its title, or of its number."""
    titles = {i: title for i, title in enumerate(roster.header) if title}
    number_ = lab.id.removeprefix("lab")
    short = {loose(lab.title), loose(lab.id), loose(lab.slug)}
    steps: list[Callable[[str], bool]] = [
        lambda title: title == (wanted or lab.label),
        lambda title: loose(bare(title)) == loose(wanted or lab.label),
    ]
    if wanted is None:
        steps += [
            lambda title: loose(bare(title)) in short,
            lambda title: bool(
                number_.isdigit()
                and re.match(rf"lab\s*0*{number_}\s*[:\u2013\u2014-]", title.casefold())
            ),
        ]
    for fits in steps:
        found = [i for i, title in titles.items() if fits(title)]
        if len(found) > 1:
            names = " or ".join(repr(titles[i]) for i in found)
            raise GraderError(
                f"the roster has several columns for {lab.label}: {names}; name one "
                f"with --lab {lab.id} --column"
            )
        if found:
            return found[0]
    return None


@dataclass
class Filled:
    """A roster's table with the grades in it."""

    text: str = ""
    written: int = 0  # grades
    warnings: list[str] = field(default_factory=list)


class _Filling:
    def __init__(self, roster: Roster, books: Sequence[Book], keep: bool) -> None:
        self.roster, self.books, self.keep = roster, books, keep
        self.result = Filled(warnings=list(roster.doubts))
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
            f"the roster has no column for {lab.label}, so Canvas will ask to make an "
            "assignment of it; if there is one, name its column with --column"
        )
        return len(roster.header) - 1

    def find_columns(self, wanted: str | None) -> None:
        for lab in (book.lab for book in self.books):
            at = find_column(self.roster, lab, wanted)
            if at is None:
                at = self.add_column(lab, wanted or lab.label)
            self.columns.append(at)
            row = self.roster.points
            possible = value(self.roster.rows[row][at]) if row is not None else None
            if possible is not None and possible != lab.points:
                self.result.warnings.append(
                    f"{self.roster.header[at]!r} has {number(possible)} points there, "
                    f"but {lab.label} gives {number(lab.points)}; change it in Canvas"
                )

    def write(self, line: int, row: Row, name: str) -> None:
        cells = self.roster.rows[line]
        for at, entry in zip(self.columns, row.entries):
            new, old = score_cell(entry.result), cells[at]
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
            cells[at] = self.roster.number(new)


def value(text: str) -> float | None:
    """A cell's number, with a decimal point or comma."""
    try:
        return float(text.strip().replace(",", "."))
    except ValueError:
        return None


def fill(
    roster: Roster,
    books: Sequence[Book],
    column: str | None = None,
    keep: bool = False,
) -> Filled:
    """Write all grades into the roster's table; with `keep` into empty cells only."""
    filling = _Filling(roster, books, keep)
    filling.find_columns(column)
    lines = list(roster.students)
    places = [list(roster.students.values())]
    places += [[result.student for result in book.results] for book in books]
    people = identity.join(places, roster=0)
    strangers = []
    for group in people.groups:
        if group[-1].place == 0:
            continue  # has handed in nothing
        row = class_results.row_of(books, group, first=1)
        mine = [lines[member.index] for member in group if member.place == 0]
        for line in mine:
            filling.write(line, row, roster.students[line].name)
        if not mine and any(result.counts for result in row.results):
            like = [_rival(pair, group) for pair in people.doubts if group in pair]
            maybe = " or ".join(sorted({name for name in like if name}))
            known = [score_cell(entry.result) or "-" for entry in row.entries]
            told = [", ".join(known), *([f"maybe {maybe}"] if maybe else [])]
            strangers.append(f"{row.student.name} ({'; '.join(told)})")
    said = filling.result.warnings
    for sentence, names in (
        ("not in the roster, and so not in the table", strangers),
        ("these cells held something else and were replaced", filling.replaced),
        ("these cells were left as they are, though there is a grade", filling.kept),
    ):
        if names:
            said.append(f"{sentence}: {format_names(names)}")
    said += _several(books)
    if not importable(roster.header):
        said.append(
            "Canvas imports only tables that begin with its own columns (Student, ID, "
            "..., Section), which this roster does not"
        )
    filling.result.text = roster.text()
    return filling.result


def _rival(pair: tuple[identity.Group, identity.Group], group: identity.Group) -> str:
    """The roster's student that a stranger may be."""
    other = pair[1] if pair[0] == group else pair[0]
    return other[0].student.name if other[0].place == 0 else ""
