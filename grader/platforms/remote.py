"""The interface between the sync command and a platform's web services."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from pathlib import Path
from typing import NamedTuple, Protocol

from grader.common.students import Source
from grader.common.text import Reason
from grader.rosters.roster import Roster
from grader.scores.entries import Entries, Finding, LabResults, Row

EVERYBODY = "all"  # the value of --accept that accepts every lowered grade


class Received(NamedTuple):
    """The state of a student's submission on the platform."""

    files: list[tuple[str, int]]  # each name with its size in bytes
    time: datetime | None
    notice: str
    is_tested: bool  # whether the stored result describes this submission


class Pages(Protocol):
    """Renders and recognizes students' reports."""

    def full(self, row: Row) -> bytes: ...

    def provisional(self, row: Row, received: Received) -> bytes: ...

    def is_report(self, data: bytes) -> bool: ...

    def is_provisional(self, data: bytes) -> bool: ...


class Outcome(NamedTuple):
    updates: int  # the number of students who were updated, or would be in a preview
    news: list[Finding]  # the held students whom no earlier run has reported
    reported: list[Finding]  # the other held students
    has_failures: bool


class RemoteLab(Protocol):
    """One run of sync for one lab. The methods are called in this order."""

    title: str  # names the assignment
    roster: Roster
    token_file: Path
    is_new: bool  # whether this is the assignment's first run
    is_started: bool  # whether the instructor has allowed writes

    def save_roster(self, accepted: Sequence[str]) -> None:
        """`accepted` names the students whose changes the instructor accepts."""

    def download(self, archive: Path) -> list[Source]:
        """Writes the submissions that need grading to a zip file."""

    def record_graded(self, sources: Sequence[Source]) -> None: ...

    def deliver(
        self,
        lab_results: LabResults,
        entries: Entries,
        pages: Pages,
        outdated: Mapping[str, Reason],
        is_preview: bool,
    ) -> Outcome:
        """Updates the grades and reports. Unless `is_preview`, also starts the lab.
        `outdated` has the results that need a regrade, by name."""

    def record_reported(self) -> None:
        """Records that the held students have been reported."""
