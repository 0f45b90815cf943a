"""Packs the students' reports into the zip file that a platform's bulk upload needs.

A report whose recipient is uncertain is omitted, and a report that several students may
receive shows only what they have in common.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from zlib import crc32

from grader.common.text import format_names
from grader.decisions.adjustments import Adjustment
from grader.exports import holds, offered_reports
from grader.exports.freshness import FEEDBACK_ZIP
from grader.platforms import registry
from grader.platforms.recipients import Address
from grader.report.pages.report_formats import converted, zipped
from grader.report.pages.student_page import student_page, withheld_page
from grader.results import attempt_log
from grader.results.result import write_shared
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults, Row

_SEND = "so send them their pages yourself"
NO_UPLOAD = f"cannot deliver reports to students without a matching upload, {_SEND}"
OTHER_WORK = (
    "omits the reports of students whose current group has a member who was not "
    f"graded on the same work, {_SEND}"
)
OFFERED_BEFORE = (
    "omits the reports of these groups, whose members have changed. An earlier zip "
    "file had the same reports"
)
REDACTED = "omits personal adjustments and marks from these students' shared reports"
WITHHELD = "omits these students' reports, because of withhold = true"
STILL_VISIBLE = (
    "omits these students' reports, because of withhold = true. If you have already "
    "uploaded their reports, delete those on your platform"
)
REPLACED = (
    "replaces these students' earlier reports with a short notice, because of withhold "
    "= true"
)
MISNAMED = (
    "has plain text for these students, who may need to rename the file to end in .txt"
)


def _work(entry: Entry) -> object:
    """Returns a value that is equal for students whose reports show the same tests."""
    results = entry.result, entry.newer
    return [each and (each.submission, each.status, each.score) for each in results]


def _in_common(entries: Sequence[Entry], recipients: int) -> Entry:
    """Returns an entry with only the adjustments and marks that all recipients have."""
    entry = entries[0]
    adjustments = {replace(e.adjustment, submission="", due=None) for e in entries}
    if len(adjustments) > 1 or len(entries) < recipients:
        entry = replace(entry, adjustment=Adjustment())
    marks = (m for m in entry.marks if all(m in e.marks for e in entries))
    return replace(entry, marks=tuple(m for m in marks if m.shared))


class _Packer:
    def __init__(
        self, course_results: Sequence[LabResults], index: int, pages: Path | None
    ) -> None:
        self.lab_results, self.index, self.pages = course_results[index], index, pages
        self.rows = class_results.everybody(course_results)
        entries = list(map(self.entry, self.rows))
        self.by_platform = {
            each: each.recipients(self.lab_results, entries)
            for each in (*registry.PLATFORMS, registry.UNKNOWN)
        }
        self.recipients = self.by_platform[registry.of_roster(self.lab_results.roster)]
        self.obstacle = self.recipients.obstacle()
        self.offered = offered_reports.load(self.lab_results.folder)
        self.listed: dict[str, list[str]] = {}  # the students named in each warning

    def entry(self, row: Row) -> Entry:
        return row.entries[self.index]

    def is_withheld(self, row: Row) -> bool:
        return self.entry(row).adjustment.withhold

    def mention(self, warning: str, rows: Iterable[Row]) -> None:
        for row in rows:
            self.listed.setdefault(warning, []).append(row.name)

    def address(self, row: Row, entry: Entry) -> Address:
        if listed := self.recipients.listed_address(row, entry):
            return listed
        # The platform may need a file ID from the newest upload, even a refused one.
        uploads = list(filter(None, (entry.newer, entry.result, *entry.others)))
        if entry.is_chosen:
            uploads.sort(key=attempt_log.last_upload, reverse=True)
        for upload in (*uploads, *entry.overruled):
            if upload.receipt.feedback:
                recipients = self.by_platform[registry.of_result(upload)]
                return recipients.upload_address(row, entry, upload)
        return Address()

    def report(self, members: list[Row], address: Address) -> tuple[bytes, list[Row]]:
        """Returns the file, and the members whose personal details it omits."""
        student, entries = members[0].student, list(map(self.entry, members))
        is_personal = len(members) == address.recipients == 1
        entry = entries[0] if is_personal else _in_common(entries, address.recipients)
        if is_personal and self.pages:
            page = (self.pages / f"{student.file}.html").read_bytes()
        else:
            names = [*(member.student.name for member in members), *address.unlisted]
            row = Row(replace(student, name=" and ".join(names)), (entry.with_tests(),))
            page = student_page(row).encode("utf-8")
        shown = entry.marks, entry.adjustment_notes
        return converted(page, address.path), [
            member
            for member, own in zip(members, entries)
            if (own.marks, own.adjustment_notes) != shown
        ]

    def withdrawn(self, path: str, rows: list[Row]) -> Iterator[tuple[str, bytes]]:
        """Yields a notice in place of a withheld report that may have been uploaded,
        if the platform replaces reports."""
        if path not in self.offered:
            self.mention(WITHHELD, rows)
        elif not self.recipients.replaces_reports:
            self.mention(STILL_VISIBLE, rows)
        else:
            self.mention(REPLACED, rows)
            yield path, withheld_page([self.lab_results.lab]).encode()

    def was_offered(self, team: list[Row], address: Address) -> bool:
        """Returns whether an earlier zip file had the current report of a team whose
        members have changed since."""
        if address.path not in self.offered:
            return False
        recipients = len(team) + len(address.unlisted)
        data, _ = self.report(team, address._replace(recipients=recipients))
        return crc32(data) == self.offered[address.path]

    def file_for(self, found: list[tuple[Row, Address]]) -> Iterator[tuple[str, bytes]]:
        """Yields at most one file for the students whose reports have the same path."""
        team = [row for row, _ in found]
        address = max((each for _, each in found), key=lambda each: each.recipients)
        safe = [row for row, each in found if each.is_safe]
        if any(_work(self.entry(row)) != _work(self.entry(safe[0])) for row in safe):
            safe = []
        if any(map(self.is_withheld, safe or team)):
            yield from self.withdrawn(address.path, safe or team)
            return
        if any(holds.reason(self.entry(row), self.lab_results) for row in team):
            safe = []
        if safe and not self.obstacle:
            data, redacted = self.report(safe, address)
            self.mention(REDACTED, redacted)
            yield address.path, data
        others = [row for row in team if row not in safe and self.is_due(row)]
        if others and self.was_offered(team, address):
            author = self.entry(team[0]).result or team[0]
            self.listed.setdefault(OFFERED_BEFORE, []).append(author.student.name)
        else:
            self.mention(OTHER_WORK, others)

    def is_due(self, row: Row) -> bool:
        """Returns whether a student should get a report now."""
        return not holds.withholds_report(self.entry(row), self.lab_results)

    def files(self) -> Iterator[tuple[str, bytes]]:
        by_path: dict[str, list[tuple[Row, Address]]] = {}
        for row, entry in zip(self.rows, map(self.entry, self.rows)):
            has_report = entry.result or entry.adjustment_notes or entry.has_marks
            if has_report and (entry.lines or self.lab_results.roster is None):
                address = self.address(row, entry)
                by_path.setdefault(address.path, []).append((row, address))
                self.mention(MISNAMED, [row] * address.is_misnamed)
        omitted = [row for row, _ in by_path.pop("", [])]
        if by_path or not self.recipients.needs_upload:
            self.mention(WITHHELD, filter(self.is_withheld, omitted))
            self.mention(NO_UPLOAD, filter(self.is_due, omitted))
        for found in by_path.values():
            yield from self.file_for(found)

    def warnings(self) -> Iterator[str]:
        if self.obstacle:
            yield self.obstacle
        for warning, names in self.listed.items():
            yield f"{warning}: {format_names(names, limit=None)}"


def write(
    course_results: Sequence[LabResults], index: int, pages: Path | None
) -> list[str]:
    """Writes the zip file for the lab at `index`, and returns warnings. `pages` is a
    folder with current pages for only this lab, which saves rendering them again."""
    lab_results = course_results[index]
    target = lab_results.folder / FEEDBACK_ZIP
    if registry.of_roster(lab_results.roster).is_synced(lab_results):
        target.unlink(missing_ok=True)
        return []
    packer = _Packer(course_results, index, pages)
    data = zipped(packer.files())
    if data == zipped([]):
        target.unlink(missing_ok=True)
    else:
        write_shared(target, data)
    return [f"{target} {warning}" for warning in packer.warnings()]
