"""Formats a filled-in gradebook as the file that a platform imports.

The file omits the columns of all other assignments. A platform leaves an absent column
alone, whereas importing a copy of it would undo every mark entered since the export.
For the same reason, it omits the students whose cells do not change. An empty cell
would even delete a grade.
"""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Collection, Mapping
from typing import NamedTuple

from grader.common.students import Platform
from grader.common.text import FORMULA_STARTS
from grader.rosters.roster import (
    EMAIL,
    FIRST,
    GROUP,
    LAST,
    LOGIN,
    NAME,
    PARTICIPANT,
    SECTION,
    SIS,
    SUBMITTED,
    Roster,
)
from grader.rosters.roster_formats import (
    BRIGHTSPACE_LAST,
    MOODLE_GRADE,
    MOODLE_MAX,
    MOODLE_MODIFIED,
)

Table = list[list[str]]  # the header, followed by the rows


class ImportFile(NamedTuple):
    text: str
    grades: int
    students: int
    lab: str = ""  # the ID of its lab, if each lab has its own file


def _escaped_row(roster: Roster, line: int) -> list[str]:
    """Escapes the students' own text, to prevent formula injection in spreadsheets."""
    row = list(roster.rows[line])
    for title, index in roster.columns.items():
        is_formula = row[index].startswith(FORMULA_STARTS)
        is_harmless = re.fullmatch(r'-|="[^"]*"', row[index])
        if title in (NAME, LAST, FIRST, GROUP) and is_formula and not is_harmless:
            row[index] = "'" + row[index]
    return row


def _worksheet(roster: Roster, changed: Collection[int]) -> Table:
    """Also omits the unchanged rows and the comments. Moodle exports rounded grades and
    plain text, and would store them in place of the originals.

    "Last modified (grade)" must stay as exported. Moodle skips a row if its grade is
    newer than that time, which protects the grades that TAs have entered since.
    """
    omitted = PARTICIPANT, SUBMITTED
    names = [i for title, i in roster.columns.items() if title not in omitted]
    titles = [MOODLE_GRADE, MOODLE_MAX, MOODLE_MODIFIED]
    table = [[PARTICIPANT, *(roster.header[i] for i in names), *titles]]
    for line in sorted(changed):
        row = _escaped_row(roster, line)
        table.append(
            [f"Participant {roster.students[line].participant}"]
            + [row[i] for i in names]
            + [roster.cell(line, title) for title in titles]
        )
    return table


def _required_columns(roster: Roster) -> set[int]:
    """Returns the columns that identify students or that the format requires."""
    if roster.is_hand_made:  # this may be the instructor's only copy
        return set(range(len(roster.header)))
    if roster.platform == Platform.CANVAS:  # all later columns are editable
        return set(range(roster.columns[SECTION] + 1))
    if roster.platform == Platform.UNKNOWN:
        return set(roster.columns.values())
    identifying = {NAME, LAST, FIRST, SIS, LOGIN, EMAIL}
    if roster.platform == Platform.BRIGHTSPACE and {SIS, LOGIN} & roster.columns.keys():
        identifying = {SIS, LOGIN}  # its help says not to import names or addresses
    titles = [title.casefold() for title in roster.header]
    return {i for title, i in roster.columns.items() if title in identifying} | {
        i for i, title in enumerate(titles) if title == BRIGHTSPACE_LAST.casefold()
    }


def _gradebook(
    roster: Roster, filled: Collection[int], changed: Collection[int]
) -> Table:
    kept = sorted(_required_columns(roster).union(filled))
    omitted = () if roster.is_hand_made else roster.students.keys() - set(changed)
    lines = (line for line in range(len(roster.rows)) if line not in omitted)
    rows = (_escaped_row(roster, line) for line in lines)
    table = ([row[i] for i in kept] for row in (roster.header, *rows))
    return [row for row in table if any(row)]


def _delimiter(roster: Roster, tabs: bool) -> str:
    """Only Canvas detects semicolons as delimiters."""
    if tabs and roster.platform == Platform.BLACKBOARD:
        return "\t"
    semicolons = roster.delimiter == ";" or (
        roster.delimiter == "\t" and roster.decimal_comma
    )
    like_canvas = roster.platform in (Platform.CANVAS, Platform.UNKNOWN)
    return ";" if semicolons and like_canvas else ","


def _text(
    roster: Roster, filled: Collection[int], changed: Collection[int], tabs: bool
) -> str:
    """Returns the CSV text. `filled` and `changed` are the indexes of the labs' columns
    and of the rows in which all of them change. `tabs` requests Blackboard's .xls
    format."""
    is_moodle, out = roster.platform == Platform.MOODLE, io.StringIO(newline="")
    if is_moodle:
        table = _worksheet(roster, changed)
    else:
        table = _gradebook(roster, filled, changed)
    is_blackboard = roster.platform == Platform.BLACKBOARD
    csv.writer(
        out,
        delimiter=_delimiter(roster, tabs),
        lineterminator="\r\n",
        quoting=csv.QUOTE_ALL if is_blackboard else csv.QUOTE_MINIMAL,
    ).writerows(table)
    # Canvas does not accept a byte order mark before LastName.
    return ("\ufeff" if roster.bom and table[0][0] != LAST else "") + out.getvalue()


def files(
    roster: Roster,
    labs: Mapping[int, str],
    changed: Mapping[int, set[int]],
    grades: int,
    tabs: bool,
) -> list[ImportFile]:
    """Returns one file for all labs if the same rows change in each. Otherwise some
    cells would be empty or stale, so each lab gets its own file. `labs` and `changed`
    are keyed by column. `grades` counts all current grades, whether or not they change.
    """
    if roster.is_hand_made:
        return [ImportFile(_text(roster, labs, (), tabs), grades, len(roster.students))]
    if len({frozenset(rows) for rows in changed.values()}) > 1:
        return [
            ImportFile(_text(roster, [i], rows, tabs), len(rows), len(rows), labs[i])
            for i, rows in changed.items()
        ]
    rows = set().union(*changed.values())
    text = _text(roster, changed or labs, rows, tabs)
    return [ImportFile(text, len(rows) * len(changed), len(rows))]
