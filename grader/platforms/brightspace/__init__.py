"""Brightspace."""

from grader.exports.import_format import IDENTIFYING, indexes
from grader.platforms.brightspace.download import BrightspaceDownload
from grader.platforms.interface import Platform
from grader.rosters.roster import LOGIN, SIS, Roster

LAST_COLUMN = "end-of-line indicator"


class Brightspace(BrightspaceDownload, Platform):
    header = rf"(?i)^{LAST_COLUMN}$"
    export_step = "export its grades as a CSV file with points"
    import_step = "import {file} under Grades"
    feedback_step = "upload {file} with Add Feedback Files"

    def add_title(self, header: list[str], title: str, points: str) -> int:
        header.insert(-1, f"{title} Points Grade <Numeric MaxPoints:{points}>")
        return len(header) - 2

    def required_columns(self, roster: Roster) -> set[int]:
        # Brightspace's help says not to import names or addresses.
        identifying = indexes(roster, (SIS, LOGIN)) or indexes(roster, IDENTIFYING)
        titles = enumerate(map(str.casefold, roster.header))
        return identifying | {i for i, title in titles if title == LAST_COLUMN}
