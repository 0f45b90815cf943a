"""Remembers what earlier runs of sync have seen and reported for one lab.

The grades that were written are recorded in exports/written_cells.py instead, so that
the collect command recognizes them too.
"""

import json
import time
from dataclasses import asdict, dataclass, field
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.common.text import Reason
from grader.results.result import read_json, write_shared

NAME = ".moodle-sync.json"
UNKNOWN = -1  # a value of Record.modified that forces the report to be read again
NOT_OURS = "not ours"  # the value of Record.report if somebody else uploaded that file


@dataclass
class Record:
    """The state of one student."""

    due: int = 0  # a cached copy of Member.due
    due_key: str = ""  # a hash of the state in which `due` was read
    report: str = ""  # the hash of the report in Moodle, or "" if there is none
    modified: int = UNKNOWN  # the value of Feedback.modified when `report` was read
    has_seen_full_report: bool = False
    released: str = ""  # identifies the attempt that their latest full report describes
    held: list[Reason] = field(default_factory=list)  # as of the latest run
    # These two lists contain the summaries of reasons.
    reported: list[str] = field(default_factory=list)
    accepted: list[str] = field(default_factory=list)


@dataclass
class Ledger:
    assignment: str = ""  # the site and the course module ID
    created: float = field(default_factory=time.time)
    is_started: bool = False
    # Maps each result's name to a hash of its submission and its stored attempt.
    graded: dict[str, str] = field(default_factory=dict)
    students: dict[str, Record] = field(default_factory=dict)  # by user ID

    def record(self, student: Student) -> Record:
        return self.students.setdefault(student.canvas, Record())

    def save(self, out: Path) -> None:
        write_shared(out / NAME, json.dumps(asdict(self), indent=1).encode())


def summary(reason: Reason) -> str:
    return f"{reason.title} ({reason.detail})" if reason.detail else reason.title


def load(out: Path) -> Ledger:
    try:
        ledger = Ledger(**read_json(out / NAME) or {})
        for user, stored in vars(ledger)["students"].items():
            held = [Reason(*each) for each in stored["held"]]
            ledger.students[user] = Record(**stored | {"held": held})
        return ledger
    except (GraderError, AttributeError, KeyError, TypeError):
        raise GraderError(
            f"cannot read {out / NAME}; delete it, and start sync again"
        ) from None
