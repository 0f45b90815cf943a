"""Formats a filled-in gradebook as the file that a platform imports.

The file omits the columns of all other assignments. A platform leaves an absent column
alone, whereas importing a copy of it would undo every mark entered since the export.
For the same reason, it omits the students whose cells do not change. An empty cell
would even delete a grade.
"""

import csv
import io
import re
from collections.abc import Collection, Sequence
from typing import NamedTuple

from grader.common.text import FORMULA_STARTS
from grader.exports.lab_column import LabColumn
from grader.exports.sheet import Sheet
from grader.rosters.roster import EMAIL, FIRST, GROUP, LAST, LOGIN, NAME, SIS, Roster

IDENTIFYING = NAME, LAST, FIRST, SIS, LOGIN, EMAIL
Table = list[list[str]]  # the header, followed by the rows


class ImportFile(NamedTuple):
    text: str
    grades: int
    students: int
    lab: str = ""  # the ID of its lab, if each lab has its own file


def escaped_row(roster: Roster, line: int) -> list[str]:
    """Escapes the students' own text, to prevent formula injection in spreadsheets."""
    row = list(roster.rows[line])
    for title, index in roster.columns.items():
        is_formula = row[index].startswith(FORMULA_STARTS)
        is_harmless = re.fullmatch(r'-|="[^"]*"', row[index])
        if title in (NAME, LAST, FIRST, GROUP) and is_formula and not is_harmless:
            row[index] = "'" + row[index]
    return row


def indexes(roster: Roster, titles: Collection[str]) -> set[int]:
    """Returns the indexes of the roster's recognized columns that are in `titles`."""
    return {i for title, i in roster.columns.items() if title in titles}


class ImportFormat:
    """How a platform imports grades."""

    import_step = "import {file}"  # tells the instructor what to do with the file
    column = LabColumn  # or a subclass with the platform's rules for cells
    quotes_all = False  # whether every cell needs quotation marks

    def add_title(self, header: list[str], title: str, points: str) -> int:
        """Adds the title of a column that the import creates, and returns its index."""
        header.append(title)
        return len(header) - 1

    def required_columns(self, roster: Roster) -> set[int]:
        """Returns the columns that identify students or that the format requires."""
        return set(roster.columns.values())

    def table(
        self, roster: Roster, filled: Collection[int], changed: Collection[int]
    ) -> Table:
        """`filled` and `changed` are the indexes of the labs' columns and of the rows
        in which all of them change."""
        kept = sorted(self.required_columns(roster).union(filled))
        omitted = roster.students.keys() - set(changed)
        if roster.is_hand_made:  # this may be the instructor's only copy
            kept, omitted = list(range(len(roster.header))), set()
        lines = (line for line in range(len(roster.rows)) if line not in omitted)
        rows = (escaped_row(roster, line) for line in lines)
        table = ([row[i] for i in kept] for row in (roster.header, *rows))
        return [row for row in table if any(row)]

    def delimiter(self, roster: Roster, is_xls: bool) -> str:
        """Returns the delimiter. `is_xls` is true if the file name ends in .xls."""
        return ","


def files(
    sheet: Sheet, columns: Sequence[LabColumn], platform: ImportFormat
) -> list[ImportFile]:
    """Returns one file for all labs if the same rows change in each. Otherwise some
    cells would be empty or stale, so each lab gets its own file."""
    roster, changed = sheet.roster, [each for each in columns if each.changed]

    def text(included: Sequence[LabColumn], rows: Collection[int]) -> str:
        table = platform.table(roster, [each.index for each in included], rows)
        out = io.StringIO(newline="")
        csv.writer(
            out,
            delimiter=platform.delimiter(roster, sheet.choices.is_xls),
            lineterminator="\r\n",
            quoting=csv.QUOTE_ALL if platform.quotes_all else csv.QUOTE_MINIMAL,
        ).writerows(table)
        # A byte order mark would stop the platform from recognizing the title LastName.
        return ("\ufeff" if roster.bom and table[0][0] != LAST else "") + out.getvalue()

    if roster.is_hand_made:
        grades = sum(each.current for each in columns)
        return [ImportFile(text(columns, ()), grades, len(roster.students))]
    if len({frozenset(each.changed) for each in changed}) > 1:
        return [
            ImportFile(text([c], c.changed), len(c.changed), len(c.changed), c.lab.id)
            for c in changed
        ]
    rows = changed[0].changed if changed else set()
    grades = len(rows) * len(changed)
    return [ImportFile(text(changed or columns, rows), grades, len(rows))]
