"""Fills the grades into a gradebook that was exported from a course platform.

Only the cells of students who have a score change, and only if they are empty or hold a
value that the grader wrote (see written_cells.py). Students who are not on the roster
get no row, because the platform could match such a row to the wrong student.
"""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field
from decimal import ROUND_HALF_UP, Decimal

from grader.common.errors import GraderError
from grader.common.students import Platform
from grader.common.text import FORMULA_STARTS, format_names, number
from grader.grades import class_results, roster_formats
from grader.grades.class_results import Entry, LabResults, Row
from grader.grades.directory import Directory
from grader.grades.identity import normalize_text
from grader.grades.roster import FIRST, GROUP, LAST, NAME, Roster
from grader.grades.roster_formats import value
from grader.grades.written_cells import WrittenCells
from labs.course.lab import Lab

EVERYBODY = "all"  # the value of --overwrite that selects every student


@dataclass(frozen=True)
class Choices:
    """The options of the collect command."""

    column: str | None = None
    keep_scores: bool = False  # fill in only empty cells
    overwrite: Sequence[str] = ()  # students whose cells may always be overwritten
    scale: bool = True
    tabs: bool = False  # separate cells with tabs, for a file named .xls
    export: str = ""  # identifies the exported file


@dataclass
class Filled:
    """A roster with the grades filled in."""

    text: str = ""
    written: int = 0  # the number of cells that hold the student's current grade
    notes: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def scaled(score: float, of: float, to: float) -> float:
    """Converts a score to another maximum, and rounds it half up to two decimals."""
    exact = Decimal(str(score)) * Decimal(str(to)) / Decimal(str(of))
    return float(exact.quantize(Decimal("0.01"), ROUND_HALF_UP))


def _canonical(cell: str) -> str:
    """Returns a form of a cell that does not depend on how numbers are formatted."""
    parsed = value(cell)
    return cell.strip().upper() if parsed is None else number(parsed)


class _Writer:
    def __init__(self, roster: Roster, choices: Choices) -> None:
        self.roster, self.choices = deepcopy(roster), choices
        self.format = roster_formats.format_of(roster.platform)
        self.filled = Filled(warnings=list(roster.warnings))
        self.listed: dict[str, list[str]] = {}  # the students named in each warning
        self.forced = self.forced_lines()

    def forced_lines(self) -> set[int]:
        students = self.roster.students
        if EVERYBODY in self.choices.overwrite:
            return set(students)
        lines, directory = list(students), Directory([[s] for s in students.values()])
        forced = set()
        for who in self.choices.overwrite:
            found = directory.find(who)
            if len(found) != 1:
                raise GraderError(
                    f"--overwrite {who}: "
                    + ("several students match" if found else "no student matches")
                    + "; use a login, ID or email address from the roster"
                )
            forced.add(lines[found[0]])
        return forced

    def column(self, lab: Lab, points: float) -> int:
        roster, wanted = self.roster, self.choices.column
        if roster.platform == Platform.MOODLE:
            wanted = wanted or roster_formats.MOODLE_GRADE
        index = roster_formats.find_column(roster.header, lab, wanted)
        if index is None:
            return self.add_column(lab, wanted or lab.label, number(points))
        return index

    def add_column(self, lab: Lab, title: str, points: str) -> int:
        roster = self.roster
        if not self.format.new_column:
            raise GraderError(f"the worksheet has no column {title!r}; omit --column")
        index = len(roster.header) - (roster.platform == Platform.BRIGHTSPACE)
        roster.header.insert(
            index, self.format.new_column.format(title=title, points=points)
        )
        for line, row in enumerate(roster.rows):
            row.insert(index, roster.number(points) if line == roster.points else "")
        self.filled.warnings.append(
            f"the roster has no column for {lab.label}, so one was added, and the "
            "import will create a new assignment; if the assignment already exists, "
            "specify its column with --column"
        )
        return index

    def maximum(self, index: int) -> float | None:
        """Returns the points that a column is worth, if the roster states them."""
        roster = self.roster
        if roster.platform == Platform.MOODLE:
            titles = list(map(normalize_text, roster.header))
            at = titles.index(normalize_text(roster_formats.MOODLE_MAX))
            return next(filter(None, (value(row[at]) for row in roster.rows)), None)
        if roster.points is not None:
            return value(roster.rows[roster.points][index])
        return roster_formats.maximum_in_title(roster.header[index])

    def mention(self, warning: str, name: str) -> None:
        self.listed.setdefault(warning, []).append(name)

    def new_value(self, entry: Entry, name: str, maximum: float | None) -> str:
        """Returns the text for a student's cell, or "" to leave the cell unchanged."""
        platform = self.roster.platform
        if entry.adjustment.excused and not self.format.excused:
            self.mention(
                f"{platform} cannot import exemptions, so excuse these students there",
                name,
            )
        if entry.adjustment.excused:
            return self.format.excused
        if entry.score is None:
            return ""
        target = maximum if maximum and self.choices.scale else entry.max
        score = scaled(entry.score, entry.max, target)
        if platform == Platform.MOODLE and maximum and score > maximum:
            self.mention(
                "these grades were capped, because Moodle allows no extra points",
                f"{name} ({number(score)})",
            )
            score = maximum
        return number(score)

    def write(
        self, line: int, index: int, new: str, name: str, written: WrittenCells
    ) -> None:
        student, cells = self.roster.students[line], self.roster.rows[line]
        old, export = _canonical(cells[index]), self.choices.export
        empty = old.lower() in self.format.ungraded
        ours = written.is_ours(student, old, export)
        change = f"{name} (kept {cells[index].strip()}, graded {new})"
        if not (empty or ours or line in self.forced):
            written.forget(student)
            if old != new:
                self.mention(
                    "these cells were kept, because they differ from what the grader "
                    "last wrote; to replace them, "
                    f"add --overwrite STUDENT or --overwrite {EVERYBODY}",
                    change,
                )
                return
        elif self.choices.keep_scores and not empty and old != new:
            self.mention("these cells were kept because of --keep-scores", change)
            return
        else:
            written.record(student, old, new, export)
            if old != new:
                cells[index] = self.roster.number(new)
            if old != new and not empty:
                self.mention("these grades were updated", f"{name} ({old} to {new})")
        self.filled.written += 1

    def fill_lab(
        self,
        lab_results: LabResults,
        entries: list[tuple[Row, Entry]],
        written: WrittenCells,
    ) -> None:
        lab, points = lab_results.lab, lab_results.points
        index = self.column(lab, points)
        maximum = self.maximum(index)
        if maximum and number(maximum) != number(points):
            self.filled.notes.append(
                f"{lab.label} is worth {number(points)} points, and its column is "
                f"worth {number(maximum)}. The scores were "
                + ("scaled." if self.choices.scale else "not scaled.")
            )
        for row, entry in entries:
            new = self.new_value(entry, row.name, maximum) if entry.lines else ""
            for line in entry.lines:
                old = _canonical(self.roster.rows[line][index])
                student, export = self.roster.students[line], self.choices.export
                if new:
                    self.write(line, index, new, row.name, written)
                elif entry.unmarked:
                    self.mention(
                        "these cells were left unchanged, because marks are missing",
                        row.name,
                    )
                elif old and written.is_ours(student, old, export):
                    self.mention(
                        "these students no longer have a grade, so clear the value "
                        "that you imported earlier",
                        f"{row.name} ({old})",
                    )

    def escape_names(self) -> None:
        """Stops spreadsheets from running text that students chose as a formula."""
        roster = self.roster
        titles = {NAME, LAST, FIRST, GROUP}
        columns = [index for title, index in roster.columns.items() if title in titles]
        columns += [
            i for i, title in enumerate(roster.header) if title == "Online text"
        ]
        for row in roster.rows:
            for index in columns:
                harmless = re.fullmatch(r'-|="[^"]*"', row[index])
                if row[index].startswith(FORMULA_STARTS) and not harmless:
                    row[index] = "'" + row[index]

    def text(self) -> str:
        """Returns the roster as CSV. Only Canvas detects semicolons as delimiters, and
        it does not accept a byte order mark before LastName."""
        roster, out = self.roster, io.StringIO(newline="")
        semicolons = roster.delimiter == ";" or (
            roster.delimiter == "\t" and roster.decimal_comma
        )
        like_canvas = roster.platform in (Platform.CANVAS, Platform.UNKNOWN)
        delimiter = ";" if semicolons and like_canvas else ","
        if self.choices.tabs and roster.platform == Platform.BLACKBOARD:
            delimiter = "\t"
        writer = csv.writer(out, delimiter=delimiter, lineterminator="\r\n")
        writer.writerows([roster.header, *roster.rows])
        bom = "\ufeff" if roster.bom and roster.header[0] != LAST else ""
        return bom + out.getvalue()


def fill(
    course_results: Sequence[LabResults],
    choices: Choices,
    written: Mapping[str, WrittenCells],
) -> Filled:
    """Writes the grades into the roster, which all labs must share. Updates `written`,
    which has an item for each lab ID."""
    roster = course_results[0].roster
    assert roster is not None
    writer, rows = _Writer(roster, choices), class_results.everybody(course_results)
    for index, lab_results in enumerate(course_results):
        entries = [(row, row.entries[index]) for row in rows]
        writer.fill_lab(lab_results, entries, written[lab_results.lab.id])
    writer.escape_names()
    filled = writer.filled
    filled.text = writer.text()
    filled.warnings += [
        f"{warning}: {format_names(names, limit=None)}"
        for warning, names in writer.listed.items()
    ]
    if roster.platform == Platform.UNKNOWN:
        filled.warnings.append(
            "this roster is not a gradebook from Canvas, Moodle, Brightspace or "
            "Blackboard with column titles in English, so they cannot import the result"
        )
    return filled
