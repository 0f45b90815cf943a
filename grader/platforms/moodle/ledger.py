"""Remembers what earlier runs of sync have seen and decided for one lab.

The grades that were written are recorded in exports/written_cells.py instead, so that
the collect command recognizes them too.
"""

import time
from dataclasses import dataclass, field
from pathlib import Path

from grader.common.students import Student
from grader.common.text import Reason
from grader.scores import delivery_log, lateness

UNKNOWN = -1  # a value of Record.modified that forces the report to be read again
NOT_OURS = "not ours"  # the value of Record.report if somebody else uploaded that file


@dataclass
class Record:
    """The state of one student."""

    due: int = 0  # a cached copy of Member.due
    due_key: str = ""  # a hash of the state in which `due` was read
    cell: str = ""  # a cached copy of the grade in the gradebook
    is_frozen: bool = False  # whether that grade was overridden or locked
    report: str = ""  # the hash of the report in Moodle, or "" if there is none
    modified: int = UNKNOWN  # the value of Feedback.modified when `report` was read
    has_seen_full_report: bool = False
    released: str = ""  # identifies the attempt that their latest full report describes
    held: list[Reason] = field(default_factory=list)  # as of the latest run
    is_report_held: bool = False  # whether a hold also blocks the full report
    shown: list[str] = field(default_factory=list)  # the holds that --accept would lift


@dataclass
class Ledger:
    assignment: str = ""  # the site and the course module ID
    created: float = field(default_factory=time.time)
    owner: str = ""  # the ID of the copy in which --start last ran
    is_published: bool = False
    # Maps each result's name to a hash of its submission and its stored attempt.
    graded: dict[str, str] = field(default_factory=dict)
    students: dict[str, Record] = field(default_factory=dict)  # by user ID
    # The keys of the accepted holds. They are stored apart from the records, so that
    # merging a colleague's preview cannot undo them.
    accepted: dict[str, list[str]] = field(default_factory=dict)
    times: lateness.Times = field(default_factory=lambda: lateness.Times({}, {}))

    def record(self, student: Student) -> Record:
        return self.students.setdefault(student.user, Record())

    def accept(self, student: Student, keys: list[str]) -> None:
        self.accepted[student.user] = sorted(
            {*self.accepted.get(student.user, ()), *keys}
        )

    def save(self, out: Path) -> None:
        # Omit unset values, so that they cannot override a colleague's after a merge.
        names = "assignment", "created", "owner", "is_published"
        delivery_log.save(
            out,
            sync={name: getattr(self, name) for name in names if getattr(self, name)},
            graded=self.graded,
            student={user: vars(record) for user, record in self.students.items()},
            accepted={user: keys for user, keys in self.accepted.items() if keys},
            uploads=self.times.uploads,
            deadline=self.times.deadlines,
        )


def _parse(records: delivery_log.Records) -> Ledger:
    students = {
        user: Record(**stored | {"held": [Reason(*each) for each in stored["held"]]})
        for user, stored in records("student")
    }
    return Ledger(
        **dict(records("sync")),
        graded=dict(records("graded")),
        students=students,
        accepted=dict(records("accepted")),
        times=lateness.parse(records),
    )


def load(out: Path) -> Ledger:
    return delivery_log.load(out, _parse)
