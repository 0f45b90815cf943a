"""Blackboard."""

from grader.common.errors import GraderError
from grader.exports.import_format import IDENTIFYING, indexes
from grader.exports.lab_column import LabColumn
from grader.platforms.blackboard.download import BlackboardDownload
from grader.platforms.interface import Platform
from grader.rosters.roster import Roster


class _Column(LabColumn):
    ungraded = "", "-", "needs grading", "in progress"


class Blackboard(BlackboardDownload, Platform):
    header = (
        r"(?is)\ALast ?Name\nFirst ?Name\nUsername$"
        r".*(^Last Access$|^Availability$|\[Total Pts:)"
    )
    export_step = "download its Grade Center with Work Offline"
    import_step = "upload {file} with Work Offline"
    column = _Column
    quotes_all = True

    def add_title(self, header: list[str], title: str, points: str) -> int:
        raise GraderError(
            f"the export has no column {title!r}, and Blackboard would import a new "
            "one as text worth 0 points. Create the column there and export again, or "
            "pass its exact title to --column"
        )

    def required_columns(self, roster: Roster) -> set[int]:
        return indexes(roster, IDENTIFYING)

    def delimiter(self, roster: Roster, is_xls: bool) -> str:
        return "\t" if is_xls else ","
