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
known_names      matches a download with the results that sync has stored
ledger           remembers what earlier runs of sync have seen and decided
held             lists the students whom sync is holding
sync             grades through Moodle's web services
"""

from collections.abc import Iterable, Sequence
from contextlib import AbstractContextManager
from pathlib import Path

from grader.common.students import Source, Student
from grader.common.text import Advice
from grader.platforms.interface import Platform
from grader.platforms.moodle import (
    findings,
    held,
    known_names,
    progress,
    rows,
    worksheet_check,
)
from grader.platforms.moodle.download import MoodleDownload
from grader.platforms.moodle.recipients import MoodleRecipients
from grader.platforms.moodle.worksheet import WorksheetFormat
from grader.platforms.remote import RemoteLab, Request
from grader.results.result import Result
from grader.rosters.roster import Formats, Roster
from grader.scores import class_results
from grader.scores.entries import Entries, Entry, Finding, LabResults
from labs.course.course_file import Course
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

    def is_synced(self, lab_results: LabResults) -> bool:
        course, roster = lab_results.course, lab_results.roster
        students = roster.students.values() if roster else ()
        is_linked = course.lab_with_results(lab_results.folder) in course.assignments
        return is_linked and not any(student.participant for student in students)

    def awaits_roster(self, entry: Entry, lab_results: LabResults) -> bool:
        assert lab_results.roster is not None
        is_unmatched = findings.awaits_worksheet(entry, lab_results.roster)
        return is_unmatched and not self.is_synced(lab_results)

    def roster_findings(
        self, lab_results: LabResults, entries: Entries
    ) -> Iterable[Finding]:
        if self.is_synced(lab_results):
            return held.stored_findings(lab_results, entries)
        return findings.findings(lab_results, entries)

    def import_status(self, lab_results: LabResults, entries: Entries) -> str:
        if self.is_synced(lab_results):
            where = lab_results.course, lab_results.lab, lab_results.folder
            sync = class_results.command(*where, "sync")
            return Advice(f"After any change, run {sync} to update Moodle.", [sync])
        state = progress.load(lab_results.folder)
        is_imported = progress.is_imported(state, lab_results, entries)
        return progress.status(state, lab_results.lab.id) if is_imported else ""

    def check_roster(
        self, roster: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
    ) -> None:
        worksheet_check.check_kind(roster, lab, out, submitters)

    def with_known_names(
        self, sources: list[Source], out: Path, roster: Roster | None
    ) -> list[Source]:
        return known_names.applied(sources, out, roster)

    def record_download(
        self, out: Path, path: Path, sources: Sequence[Source], is_chosen: bool
    ) -> list[str]:
        return progress.record_download(out, path, sources, is_chosen)

    def log_in(self, addresses: Sequence[str], login_command: str) -> None:
        """Obtains a token for each site on which these assignments are."""
        from grader.platforms.moodle.sync import site, tokens

        for root in sorted({site.parse_address(each)[0] for each in addresses}):
            tokens.log_in(root, login_command)

    def connect(
        self, course: Course, lab: Lab, formats: Formats, request: Request
    ) -> AbstractContextManager[RemoteLab]:
        from grader.platforms.moodle.sync.lab_sync import connect

        return connect(course, lab, self, formats, request)
