"""Moodle.

download         reads the download of all submissions
worksheet        reads the grading worksheet, and writes the one to upload
worksheet_check  detects a worksheet for another assignment
file_names       detects the group selector in the name of a file
rows             reads the worksheet's statuses, and decides which rows get no grade
column           fills in the grades
rescale          converts the records of exported cells to a new maximum
import_check     checks whether exported grades have reached Moodle
progress         tracks whether a lab's grades in Moodle are final
findings         finds problems that the worksheet reveals
recipients       addresses the reports
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

from grader.common.students import Source, Student
from grader.platforms.interface import Platform
from grader.platforms.moodle import findings, progress, rows, worksheet_check
from grader.platforms.moodle.download import MoodleDownload
from grader.platforms.moodle.recipients import MoodleRecipients
from grader.platforms.moodle.worksheet import WorksheetFormat
from grader.results.result import Result
from grader.rosters.roster import Roster
from grader.scores.entries import Entries, Entry, Finding, LabResults
from labs.course.lab import Lab


class Moodle(MoodleDownload, WorksheetFormat, Platform):
    feedback_step = "upload {file} with Upload (multiple) feedback files in a zip"
    recipients = MoodleRecipients
    late_marks_expire = True  # late marks are part of a row's status

    def has_unknown_author(self, result: Result, roster: Roster | None) -> bool:
        return rows.is_shared_by_default_group(result, roster)

    def lab_of(
        self, export: Roster, targets: Sequence[tuple[Lab, Path]]
    ) -> tuple[Lab, Path]:
        return worksheet_check.lab_of(export, targets)

    def awaits_roster(self, entry: Entry, roster: Roster) -> bool:
        return findings.awaits_worksheet(entry, roster)

    def roster_findings(
        self, lab_results: LabResults, entries: Entries
    ) -> Iterable[Finding]:
        return findings.findings(lab_results, entries)

    def import_status(self, lab_results: LabResults, entries: Entries) -> str:
        state = progress.load(lab_results.folder)
        is_imported = progress.is_imported(state, lab_results, entries)
        return progress.status(state, lab_results.lab.id) if is_imported else ""

    def check_roster(
        self, roster: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
    ) -> None:
        worksheet_check.check_kind(roster, lab, out, submitters)

    def record_download(
        self, out: Path, path: Path, sources: Sequence[Source], is_chosen: bool
    ) -> list[str]:
        return progress.record_download(out, path, sources, is_chosen)
