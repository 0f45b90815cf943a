"""Canvas.

download    reads the download of all submissions
groups      holds back the grades that Canvas would apply to a whole group
recipients  addresses the reports
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from grader.platforms.canvas.download import CanvasDownload
from grader.platforms.canvas.groups import GroupColumn, is_upload, looks_like_a_group
from grader.platforms.canvas.recipients import CanvasRecipients
from grader.platforms.interface import Platform
from grader.results.result import Result
from grader.rosters.identity import normalize_text
from grader.rosters.roster import FIRST, LAST, LOGIN, NAME, SECTION, SIS, USER, Roster
from grader.scores.entries import Entries, Finding, LabResults, Row

# Canvas recognizes these columns only in exactly this spelling.
_SPELLING = {
    normalize_text(title): title
    for title in (NAME, LAST, FIRST, USER, SIS, LOGIN, SECTION)
}


class CanvasLike(Platform):
    """The rules that also apply to a roster from an unknown platform, because it may be
    an edited export from Canvas."""

    column = GroupColumn

    def delimiter(self, roster: Roster, is_xls: bool) -> str:
        has_commas = roster.delimiter == "\t" and roster.decimal_comma
        return ";" if roster.delimiter == ";" or has_commas else ","


class Canvas(CanvasDownload, CanvasLike):
    header = (
        r"\A(Student|LastName\nFirstName)\nID(\nSIS User ID)?(\nSIS Login ID)?"
        r"(\nIntegration ID)?(\nRoot Account)?\nSection$"
    )
    import_step = "import {file} under Grades"
    feedback_step = "upload {file} with Re-Upload Submissions"
    recipients = CanvasRecipients

    def recognized(self, titles: list[str]) -> list[str] | None:
        return super().recognized([_SPELLING.get(normalize_text(t), t) for t in titles])

    def required_columns(self, roster: Roster) -> set[int]:
        return set(range(roster.columns[SECTION] + 1))  # all later ones are editable

    def is_origin(self, result: Result) -> bool:
        return is_upload(result)

    def identity_findings(self, entries: Entries) -> Iterator[Finding]:
        yield Finding(
            "Anonymous submissions",
            [
                (row, "")
                for row, e in entries
                if e.result and e.result.student.is_anonymous
            ],
            "Canvas cannot import grades for anonymous codes. Turn off anonymous "
            "grading for the assignment, then download and grade the submissions "
            "again.",
            needs_action=True,
        )

    def group_findings(
        self, lab_results: LabResults, entries: Entries, absent: Sequence[Row]
    ) -> Iterator[Finding]:
        team_sizes = Counter(entry.team for _, entry in entries if entry.result)
        single = [
            (row, entry.result.student)
            for row, entry in entries
            if entry.result and entry.lines and not entry.result.receipt.team
            if is_upload(entry.result) and team_sizes[entry.team] == 1
        ]
        yield Finding(
            "Possible group submissions",
            [
                (row, f'submission = "{author.file}"; named {author.name}')
                for row, author in single
                if absent and looks_like_a_group(author, row.student)
            ],
            "Canvas names only one member of a group. To give the others the same "
            "grade, add the submission line to their sections in "
            f"{lab_results.adjustments.path}.",
            needs_action=True,
        )
