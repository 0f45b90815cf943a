"""Builds each report's path, which Moodle matches by participant number or group ID."""

import shlex
from collections.abc import Sequence

from grader.common.students import Student, describe
from grader.common.text import format_names
from grader.platforms.moodle import file_names, progress
from grader.platforms.moodle.download import feedback_path
from grader.platforms.recipients import Address, Recipients
from grader.rosters import departures
from grader.rosters.matching import Groups
from grader.rosters.participants import Numbers
from grader.scores.entries import Entry, LabResults, Row


class MoodleRecipients(Recipients):
    replaces_reports = True
    needs_upload = False

    def __init__(self, lab_results: LabResults, entries: Sequence[Entry]) -> None:
        super().__init__(lab_results, entries)
        self.groups = Groups(self.roster)
        self.by_participant = self.uses_participant_numbers(lab_results)
        worksheet = progress.load(lab_results.folder).worksheet
        self.is_partial = bool(file_names.selected_group(worksheet.name))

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

    def group_address(self, entry: Entry) -> Address:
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
            feedback_path(team.name, team.participant),
            len(self.current_members.get(group, ())) + hidden,
            is_member and self.has_one_work(group, entry.result),
            unlisted,
        )

    def listed_address(self, row: Row, entry: Entry) -> Address | None:
        assert self.roster is not None
        participant = self.roster.students[entry.lines[0]].participant
        if not participant:
            return None
        if not self.by_participant:
            return self.group_address(entry)
        return Address(feedback_path(row.student.name, participant))

    def obstacle(self) -> str:
        if self.roster is None or self.by_participant or not self.groups.participants:
            return ""
        lab, out = self.lab_results.lab, self.lab_results.folder
        missing = departures.missing(lab, out, self.roster)
        return _missing_warning(missing) if missing else ""


def _missing_warning(missing: Sequence[Student]) -> str:
    names = format_names(map(describe, missing), limit=None)
    options = (f"--left={s.email or s.login or s.id or s.name}" for s in missing)
    return (
        "omits the groups' reports, because these students are missing from the "
        f"worksheet, and could be in any group: {names}. Set the group selector to All "
        "participants, and download the worksheet again. If they have left the course, "
        f"add this to collect instead: {shlex.join(options)}"
    )
