"""Decides where each report goes in a zip file of feedback, and who may receive it.

The platform finds a report's student from its path. It may deliver a group's report to
the group's current members, who can differ from the team that was graded.
"""

from collections.abc import Sequence
from typing import NamedTuple

from grader.common.students import Student
from grader.exports import holds
from grader.results.result import Result
from grader.rosters.identity import name_key
from grader.scores.entries import Entry, LabResults, Row


class Address(NamedTuple):
    path: str = ""  # in the zip file, or "" if the platform cannot deliver the report
    recipients: int = 1  # the minimum number of students who may receive it
    is_safe: bool = True  # whether all of them were graded on the same work
    unlisted: tuple[str, ...] = ()  # the names of authors who are not on the roster
    is_misnamed: bool = False  # the platform may show it with the wrong extension


class Recipients:
    replaces_reports = False  # a report replaces an earlier one with the same path
    needs_upload = True  # a report can be delivered only to the author of an upload

    def __init__(self, lab_results: LabResults, entries: Sequence[Entry]) -> None:
        self.lab_results, self.roster = lab_results, lab_results.roster
        self.current_members: dict[str, list[Entry]] = {}  # by the roster's group
        for entry in entries:
            if self.roster and entry.lines:
                team = self.roster.current_team(entry.lines[0])
                self.current_members.setdefault(team, []).append(entry)

    def has_one_work(self, group: str, result: Result | None) -> bool:
        """Returns whether all current members of a group are graded on `result`."""
        return all(
            each.result is result and not holds.reason(each, self.lab_results)
            for each in self.current_members.get(group, ())
        )

    def is_own(self, submitter: Student, student: Student) -> bool:
        """Returns whether an upload is the student's, not a group's or a partner's."""
        words = map(name_key, submitter.name.split())
        return all(word in name_key(student.name) for word in words)

    def listed_address(self, row: Row, entry: Entry) -> Address | None:
        """Returns a report's address if the roster determines it."""
        return None

    def upload_address(self, row: Row, entry: Entry, upload: Result) -> Address:
        """Returns the address of a report that is named after an upload."""
        is_own = self.is_own(upload.student, row.student)
        return Address(upload.receipt.feedback, 1 if is_own else 2)

    def obstacle(self) -> str:
        """Returns a warning if no report can be delivered safely, and "" otherwise."""
        return ""
