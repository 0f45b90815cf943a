"""Decides where each report goes in a zip file of feedback, and who may receive it.

The platform finds a report's student from its path (see intake/name_patterns.py).
Moodle and Canvas deliver a group's report to the group's current members, who may
differ from the team that was graded.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from grader.common.students import Platform, Student
from grader.exports import canvas_groups, holds, moodle_names, moodle_progress
from grader.intake.name_patterns import moodle_feedback_name
from grader.results import attempt_log
from grader.results.result import Result
from grader.rosters import departures
from grader.rosters.identity import name_key
from grader.rosters.matching import Groups
from grader.rosters.participants import Numbers
from grader.scores.entries import Entry, LabResults, Row


class Address(NamedTuple):
    path: str = ""  # in the zip file, or "" if the platform cannot deliver the report
    recipients: int = 1  # the minimum number of students who may receive it
    is_safe: bool = True  # whether all of them were graded on the same work
    unlisted: tuple[str, ...] = ()  # the names of authors who are not on the roster
    is_misnamed: bool = False  # the platform may show it with the wrong extension


def _is_own(submitter: Student, student: Student, on_canvas: bool) -> bool:
    """Returns whether a submission is the student's, not a group's or a partner's."""
    if submitter.canvas:
        return canvas_groups.is_named_after(submitter, student, on_canvas)
    words = map(name_key, submitter.name.split())
    return all(word in name_key(student.name) for word in words)


class Recipients:
    def __init__(self, lab_results: LabResults, entries: Sequence[Entry]) -> None:
        self.lab_results, self.roster = lab_results, lab_results.roster
        self.platform = self.roster.platform if self.roster else Platform.UNKNOWN
        self.groups = Groups(self.roster)
        self.by_participant = self.uses_participant_numbers(lab_results)
        self.current_members: dict[str, list[Entry]] = {}  # by the roster's group
        self.canvas_teams: dict[str, str] = {}  # by Canvas user ID
        for entry in entries:
            if self.roster and entry.lines:
                team = self.roster.current_team(entry.lines[0])
                self.current_members.setdefault(team, []).append(entry)
                if canvas := self.roster.students[entry.lines[0]].canvas:
                    self.canvas_teams[canvas] = team
        self.shared_ids = canvas_groups.shared_file_ids(lab_results.results)
        self.shared_paths: dict[float, str] = {}  # by Canvas file ID
        worksheet = moodle_progress.load(lab_results.folder).worksheet
        self.is_partial = bool(moodle_names.selected_group(worksheet.name))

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

    def has_one_work(self, group: str, result: Result | None) -> bool:
        """Returns whether all current members of a group are graded on `result`."""
        return all(
            each.result is result and not holds.reason(each, self.lab_results)
            for each in self.current_members.get(group, ())
        )

    def group_address(self, entry: Entry) -> Address:
        """Like address(), for a Moodle group."""
        assert self.roster is not None
        team = entry.result.student if entry.result else Student("", "")
        names = self.groups.named(team.name)
        if not team.participant or len(names) != 1:
            return Address()
        (group,) = names
        unlisted = tuple(s.name for s in self.roster.former if s.group == group)
        # The group selector may hide members whom no worksheet has listed yet.
        hidden = len(unlisted) + self.is_partial
        is_member = self.roster.current_team(entry.lines[0]) == group
        return Address(
            moodle_feedback_name(team.name, team.participant),
            len(self.current_members.get(group, ())) + hidden,
            is_member and self.has_one_work(group, entry.result),
            unlisted,
        )

    def upload_address(self, row: Row, entry: Entry, upload: Result) -> Address:
        """Like address(), for a platform that names the report after an upload."""
        own = Address(upload.receipt.feedback)
        if upload.receipt.upload and own.path.endswith(".html"):  # of unknown type
            own = Address(own.path.removesuffix("html") + "txt", is_misnamed=True)
        if shared := canvas_groups.file_ids(upload) & self.shared_ids:
            # Canvas attaches the report to every copy of the file, so one is enough.
            path = self.shared_paths.setdefault(max(shared), own.path)
            return own._replace(path=path, recipients=2)
        if _is_own(upload.student, row.student, self.platform == Platform.CANVAS):
            return own
        # Canvas delivers the report to the current team of the uploader.
        group = upload.receipt.team and self.canvas_teams.get(upload.student.canvas)
        is_safe = not group or self.has_one_work(group, entry.result)
        return own._replace(recipients=2, is_safe=is_safe)

    def address(self, row: Row, entry: Entry) -> Address:
        listed = self.roster.students[entry.lines[0]] if self.roster else None
        if listed and listed.participant:
            if not self.by_participant:
                return self.group_address(entry)
            return Address(moodle_feedback_name(row.student.name, listed.participant))
        # Canvas needs a file ID from the newest submission, even if that was refused.
        uploads = list(filter(None, (entry.newer, entry.result, *entry.others)))
        if entry.is_chosen:
            uploads.sort(key=attempt_log.last_upload, reverse=True)
        for upload in (*uploads, *entry.overruled):
            if upload.receipt.feedback:
                return self.upload_address(row, entry, upload)
        return Address()

    def missing_students(self) -> list[Student]:
        """Returns the students who could be in any Moodle group by now."""
        if self.roster is None or self.by_participant or not self.groups.participants:
            return []
        lab_results = self.lab_results
        return departures.missing(lab_results.lab, lab_results.folder, self.roster)
