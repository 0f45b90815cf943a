"""The interface between the grader and a course platform.

Each lower-level package defines the part of the interface that it needs, and receives
the platforms as an argument. A platform overrides only what differs from the defaults.

    Download         intake/downloads.py        finds the submissions in a download
    GradebookFormat  rosters/roster.py          reads an exported gradebook
    ImportFormat     exports/import_format.py   writes the file to import
    Platform         this module                delivers reports, and gives advice
    RemoteLab        remote.py                  uses the platform's web services
"""

from collections.abc import Iterable, Sequence
from pathlib import Path

from grader.common.students import Source, Student
from grader.exports.import_format import ImportFormat
from grader.intake.downloads import Download
from grader.platforms.recipients import Recipients
from grader.results.result import Result
from grader.rosters.roster import GradebookFormat, Roster
from grader.scores.entries import Entries, Entry, Finding, LabResults, Row
from labs.course.lab import Lab


class Platform(Download, GradebookFormat, ImportFormat):
    feedback_step = ""  # tells the instructor what to do with the zip file {file}
    recipients = Recipients  # or a subclass with the platform's rules for reports
    late_marks_expire = False  # a new download invalidates a roster's late marks

    # ---- Called for the platform that a result came from ----

    def is_origin(self, result: Result) -> bool:
        return result.receipt.platform == self.name

    def has_unknown_author(self, result: Result, roster: Roster | None) -> bool:
        """Returns whether it is unknown which student submitted a shared upload."""
        return False

    # ---- Called for the platform of the roster ----

    def lab_of(
        self, export: Roster, targets: Sequence[tuple[Lab, Path]]
    ) -> tuple[Lab, Path] | None:
        """Returns the lab and folder that an export is for, if it is for only one."""
        return None

    def is_synced(self, lab_results: LabResults) -> bool:
        """Returns whether the sync command delivers the lab's grades and reports."""
        return False

    def awaits_roster(self, entry: Entry, lab_results: LabResults) -> bool:
        """Returns whether only this lab's own export can identify a submission."""
        return False

    def roster_findings(
        self, lab_results: LabResults, entries: Entries
    ) -> Iterable[Finding]:
        """Returns the problems that the roster reveals."""
        return ()

    def import_status(self, lab_results: LabResults, entries: Entries) -> str:
        """Returns the next step if the lab's grades are known to have been imported."""
        return ""

    # ---- Called for every platform ----

    def check_roster(
        self, roster: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
    ) -> None:
        """Raises GraderError if the roster cannot identify this platform's uploads."""

    def with_known_names(
        self, sources: list[Source], out: Path, roster: Roster | None
    ) -> list[Source]:
        """Names a download's submissions after any results that sync has stored."""
        return sources

    def record_download(
        self, out: Path, path: Path, sources: Sequence[Source], is_chosen: bool
    ) -> list[str]:
        """Runs after a whole download has been graded, and returns warnings. If
        `is_chosen` is true, its attempts count even if newer ones are stored."""
        return []

    def identity_findings(self, entries: Entries) -> Iterable[Finding]:
        """Returns the uploads whose authors the platform conceals."""
        return ()

    def group_findings(
        self, lab_results: LabResults, entries: Entries, absent: Sequence[Row]
    ) -> Iterable[Finding]:
        """Returns the uploads that may also be the work of `absent` students."""
        return ()
