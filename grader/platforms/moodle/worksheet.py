"""Reads Moodle's grading worksheet, and writes the one to upload."""

import re
from collections.abc import Collection, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.common.text import Reason, parse_number
from grader.decisions.adjustments import Adjustment
from grader.exports.import_format import ImportFormat, Table, escaped_row
from grader.platforms.moodle import rows, worksheet_check
from grader.platforms.moodle.column import GradeColumn
from grader.platforms.moodle.rows import GRADE, MAXIMUM, MODIFIED
from grader.results.result import Result
from grader.rosters.roster import PARTICIPANT, SUBMITTED, GradebookFormat, Roster
from labs.course.lab import Lab

_IMPORTED = [GRADE, MAXIMUM, MODIFIED]  # the last columns of the file to upload


class WorksheetFormat(GradebookFormat, ImportFormat):
    header = rf"(?is)\A(?=.*^Identifier$)(?=.*^{GRADE}$)(?=.*^{MAXIMUM}$)"
    export_noun = "worksheet"
    export_step = "download the assignment's grading worksheet"
    import_step = "upload {file} with Upload grading worksheet"
    only_column = GRADE
    column = GradeColumn

    def is_export(self, titles: Sequence[str]) -> bool:
        return worksheet_check.is_gradebook(titles)

    def is_import_file(self, roster: Roster) -> bool:
        # In Moodle's own worksheet, other columns lie between the last two of these.
        return roster.header[-3:] == _IMPORTED

    def check_unrecognized(self, roster: Roster, path: Path) -> None:
        first = next((roster.rows[line] for line in roster.students), None)
        if first and _resembles_worksheet(roster.header, first):
            raise GraderError(
                f"the Moodle worksheet {path} has no columns 'Grade' and 'Maximum "
                "Grade'; switch Moodle's language to English, check that the "
                "assignment's grade type is Point, and download the worksheet again"
            )

    def mismatch(
        self, roster: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
    ) -> str:
        return worksheet_check.mismatch(roster, lab, out, submitters)

    def student(self, listed: Student, identifier: str) -> Student | None:
        if listed.canvas and not identifier:  # a roster that sync has stored
            return Student.parse(listed.json())
        participant = re.sub(r"\D", "", identifier)  # a row of totals has none
        return replace(listed, participant=participant) if participant else None

    def team(self, student: Student) -> str:
        return "" if student.group == rows.DEFAULT_GROUP else student.group

    def has_submission(self, roster: Roster, line: int) -> bool:
        is_submitted = rows.status(roster, line) == rows.STATUS_SUBMITTED
        return is_submitted or rows.has_submission_date(roster, line)

    def has_current_time(self, roster: Roster, line: int) -> bool:
        # Otherwise, the time and the late mark refer to the reopening.
        return rows.status(roster, line) != rows.STATUS_REOPENED

    def omission(
        self, roster: Roster, line: int, result: Result | None, adjustment: Adjustment
    ) -> Reason | None:
        return rows.omission(roster, line, result, adjustment)

    def number(self, roster: Roster, text: str) -> str:
        # Moodle accepts a decimal point in every locale, whereas its English locale
        # truncates a number at a decimal comma.
        return text

    def maximum(self, roster: Roster, index: int) -> float | None:
        cells = (roster.cell(line, MAXIMUM) for line in roster.students)
        return next(filter(None, map(parse_number, cells)), None)

    def table(
        self, roster: Roster, filled: Collection[int], changed: Collection[int]
    ) -> Table:
        """Omits the unchanged rows and the comments. Moodle exports rounded grades and
        plain text, and would store them in place of the originals.

        "Last modified (grade)" must stay as exported. Moodle skips a row if its grade
        is newer than that time, which protects the grades that TAs have entered since.
        """
        omitted = PARTICIPANT, SUBMITTED
        names = [i for title, i in roster.columns.items() if title not in omitted]
        table = [[PARTICIPANT, *(roster.header[i] for i in names), *_IMPORTED]]
        for line in sorted(changed):
            row = escaped_row(roster, line)
            table.append(
                [f"Participant {roster.students[line].participant}"]
                + [row[i] for i in names]
                + [roster.cell(line, title) for title in _IMPORTED]
            )
        return table


def _resembles_worksheet(header: Sequence[str], row: Sequence[str]) -> bool:
    """Recognizes a worksheet in any language, by its "Participant N" and its "Last
    modified (...)" columns."""
    return bool(re.fullmatch(r"\D{3,}\d+", row[0].strip())) and any(
        title.endswith((")", "\uff09")) and re.search(r"^'?-$|\d:\d\d", cell.strip())
        for title, cell in zip(header, row)
    )
