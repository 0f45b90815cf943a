"""The interface between the sync command and a platform's web services."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from pathlib import Path
from typing import NamedTuple, Protocol

from grader.common.students import Source
from grader.common.text import Reason
from grader.exports.sync_state import SyncState
from grader.rosters.roster import Roster
from grader.scores.entries import Entries, Finding, LabResults, Row

EVERYBODY = "all"  # the value of --accept that accepts every lowered grade


class Request(NamedTuple):
    """The options of one run of sync, and the state that earlier runs have left."""

    state: SyncState
    login_command: str
    preview: bool
    start: bool
    publish: bool
    accept: Sequence[str]  # names the students whose changes the instructor accepts


class Received(NamedTuple):
    """The state of a student's submission on the platform."""

    files: list[tuple[str, int]]  # each name with its size in bytes
    time: datetime | None
    notice: str
    is_tested: bool  # whether the stored result describes this submission
    is_due: bool  # whether the student's deadline has passed


class Pages(Protocol):
    """Renders and recognizes students' reports."""

    def full(self, row: Row, grade: str) -> bytes: ...

    def provisional(self, row: Row, received: Received) -> bytes: ...

    def is_report(self, data: bytes) -> bool: ...

    def is_provisional(self, data: bytes) -> bool: ...


class Outcome(NamedTuple):
    updates: int  # the number of students who were updated, or would be in a preview
    held: list[Finding]
    notices: list[str]  # about the assignment's dates
    is_over: bool  # whether the class's deadline has passed
    is_published: bool
    has_failures: bool


class RemoteLab(Protocol):
    """One run of sync for one lab. The methods are called in this order."""

    title: str  # names the assignment
    roster: Roster
    token_file: Path
    is_new: bool  # whether this is the assignment's first run
    is_started: bool  # whether --start has run in any copy of the course folder
    is_owner: bool  # whether it has run in this copy
    is_preview: bool

    def save_roster(self) -> None:
        """Also records --accept and --publish, so that a killed run resumes them."""

    def download(self, folder: Path) -> list[Source]:
        """Downloads the submissions that need grading."""

    def record_graded(self, sources: Sequence[Source]) -> None: ...

    def deliver(
        self,
        lab_results: LabResults,
        entries: Entries,
        pages: Pages,
        outdated: Mapping[str, Reason],
    ) -> Outcome:
        """Updates the grades and reports. `outdated` has the results that need a
        regrade, by name."""
