"""Packs the students' reports into the zip file that a platform's bulk upload needs.

The platform finds each report's student from its path (see intake/name_patterns.py).
A report whose recipient is uncertain is omitted, and a report that several students may
receive shows only what they have in common. Moodle delivers a group's folder to the
group's current members, who may differ from the team that was graded.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Platform, Student
from grader.common.text import format_names
from grader.decisions.adjustments import Adjustment
from grader.exports import moodle_rows
from grader.exports.freshness import FEEDBACK_ZIP
from grader.intake.name_patterns import moodle_feedback_name
from grader.report.pages.report_formats import converted, zipped
from grader.report.pages.student_page import student_page
from grader.results import attempt_log
from grader.results.result import write_shared
from grader.rosters.identity import flatten_name, name_key
from grader.rosters.matching import Groups, looks_like_a_group
from grader.rosters.participants import Numbers
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults, Row

OMITTED = "cannot deliver these students' reports, so send them their pages yourself"
REDACTED = "omits personal adjustments and marks from these students' shared reports"
WITHHELD = "omits these students' reports, because of withhold = true"
MISNAMED = (
    "has plain text for these students, who may need to rename the file to end in .txt"
)


def _is_own(submitter: Student, student: Student, on_canvas: bool) -> bool:
    """Returns whether a submission is the student's, not a group's or a partner's."""
    if not submitter.canvas:
        words = map(name_key, submitter.name.split())
        return all(word in name_key(student.name) for word in words)
    if submitter.canvas != student.canvas or looks_like_a_group(submitter, student):
        return False
    # Canvas derives the file name from the name in its gradebook, so further letters
    # indicate a group that is named after a member.
    name = flatten_name(student.name)
    extra = Counter(flatten_name(submitter.name)) - Counter(name)
    return not (on_canvas and name and name.isascii() and extra)


class _Packer:
    def __init__(self, lab_results: LabResults, index: int, pages: Path | None) -> None:
        self.roster, self.index, self.pages = lab_results.roster, index, pages
        self.platform = self.roster.platform if self.roster else Platform.UNKNOWN
        self.groups = Groups(self.roster)
        self.listed: dict[str, list[str]] = {}  # the students named in each warning
        self.by_participant = self.uses_participant_numbers(lab_results)
        self.current_members: dict[str, list[Entry]] = {}  # by Moodle group
        self.unlisted: dict[str, list[str]] = {}  # other authors' names, by path

    def uses_participant_numbers(self, lab_results: LabResults) -> bool:
        """Returns whether Moodle expects the worksheet's numbers. For a group
        assignment, it reads them as group IDs unless its download uses them too."""
        numbered = [r.student for r in lab_results.results if r.student.participant]
        if self.roster is None or not numbered:
            return not self.groups.participants
        if self.groups.participants and any(map(self.groups.is_team, numbered)):
            return False
        numbers = {student.participant for student in self.roster.students.values()}
        updated = map(Numbers(self.roster).updated, numbered)
        return any(student.participant in numbers for student in updated)

    def group_address(self, entry: Entry) -> tuple[str, int]:
        """Like address(), for a Moodle group. The student must be a current member, and
        all current members must be graded on the group's submission."""
        assert self.roster is not None
        team = entry.result.student if entry.result else Student("", "")
        group = self.roster.current_team(entry.lines[0])
        if not team.participant or self.groups.named(team.name) != {group}:
            return "", 0
        members = self.current_members[group]
        for each in members:
            if each.result is not entry.result or moodle_rows.omission(
                each, self.roster
            ):
                return "", 0
        path = moodle_feedback_name(team.name, team.participant)
        # A member who is no longer listed may just be hidden by the group selector.
        self.unlisted[path] = [s.name for s in self.roster.former if s.group == group]
        return path, len(members) + len(self.unlisted[path])

    def address(self, row: Row, entry: Entry) -> tuple[str, int]:
        """Returns the path of a student's report, or "" if it cannot be uploaded, and
        the minimum number of students who must be assumed to receive it."""
        listed = self.roster.students[entry.lines[0]] if self.roster else None
        if listed and listed.participant:
            if self.by_participant:
                return moodle_feedback_name(row.student.name, listed.participant), 1
            return self.group_address(entry)
        # Canvas needs a file ID from the newest submission, even if that was refused.
        uploads = list(filter(None, (entry.newer, entry.result, *entry.others)))
        if entry.is_chosen:
            uploads.sort(key=attempt_log.last_upload, reverse=True)
        for result in (*uploads, *entry.overruled):
            if path := result.receipt.feedback:
                if result.receipt.upload and path.endswith(".html"):  # of unknown type
                    path = path.removesuffix("html") + "txt"
                    self.listed.setdefault(MISNAMED, []).append(row.name)
                on_canvas = self.platform == Platform.CANVAS
                return path, 1 if _is_own(result.student, row.student, on_canvas) else 2
        return "", 0

    def page(self, members: list[Row], recipients: int, path: str) -> bytes:
        student, entries = members[0].student, [m.entries[self.index] for m in members]
        personal = len(members) == recipients == 1
        if personal and self.pages:
            return (self.pages / f"{student.file}.html").read_bytes()
        entry = entries[0].with_tests()
        if not personal:
            adjustments = {
                replace(e.adjustment, submission="", due=None) for e in entries
            }
            if len(adjustments) > 1 or len(members) < recipients:
                entry = replace(entry, adjustment=Adjustment())
            marks = (m for m in entry.marks if all(m in e.marks for e in entries))
            entry = replace(entry, marks=tuple(m for m in marks if m.shared))
            shown = entry.marks, entry.adjustment_notes
            for member, own in zip(members, entries):
                if (own.marks, own.adjustment_notes) != shown:
                    self.listed.setdefault(REDACTED, []).append(member.name)
        names = [member.student.name for member in members]
        name = " and ".join(names + self.unlisted.get(path, []))
        return student_page(Row(replace(student, name=name), (entry,))).encode("utf-8")

    def is_withheld(self, row: Row) -> bool:
        return row.entries[self.index].adjustment.withhold

    def files(self, rows: Sequence[Row]) -> Iterator[tuple[str, bytes]]:
        members: dict[str, list[Row]] = {}
        recipients: dict[str, int] = {}
        for entry in (row.entries[self.index] for row in rows):
            if self.roster and entry.lines:
                team = self.roster.current_team(entry.lines[0])
                self.current_members.setdefault(team, []).append(entry)
        for row in rows:
            entry = row.entries[self.index]
            has_report = entry.result or entry.adjustment_notes or entry.has_marks
            if moodle_rows.omission(entry, self.roster):
                continue
            if has_report and (entry.lines or self.roster is None):
                path, count = self.address(row, entry)
                members.setdefault(path, []).append(row)
                recipients[path] = max(count, recipients.get(path, 0))
        omitted = members.pop("", [])
        for row in omitted if members or self.platform == Platform.MOODLE else ():
            warning = WITHHELD if self.is_withheld(row) else OMITTED
            self.listed.setdefault(warning, []).append(row.name)
        for path, group in members.items():
            if any(map(self.is_withheld, group)):
                self.listed.setdefault(WITHHELD, []).extend(row.name for row in group)
                continue
            yield path, converted(self.page(group, recipients[path], path), path)


def write(
    course_results: Sequence[LabResults], index: int, pages: Path | None
) -> list[str]:
    """Writes the zip file for the lab at `index`, and returns warnings. `pages` is a
    folder with current pages for only this lab, which saves rendering them again."""
    packer = _Packer(course_results[index], index, pages)
    target = course_results[index].folder / FEEDBACK_ZIP
    data = zipped(packer.files(class_results.everybody(course_results)))
    if data == zipped([]):
        target.unlink(missing_ok=True)
    else:
        write_shared(target, data)
    return [
        f"{target} {warning}: {format_names(names, limit=None)}"
        for warning, names in packer.listed.items()
    ]
