"""A platform's export while the grades are being filled into it."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from grader.common.errors import GraderError
from grader.common.text import Reason
from grader.results.settings import StoredOptions
from grader.rosters.directory import Directory
from grader.rosters.roster import Roster
from labs.course.lab import Lab

EVERYBODY = "all"  # the value of --overwrite that selects every student


@dataclass(frozen=True)
class Choices:
    """The options of the collect command."""

    stored: Mapping[str, StoredOptions] = field(default_factory=dict)  # by lab ID
    has_typed_column: bool = False  # --column was passed explicitly
    keep_scores: bool = False  # fill in only empty cells
    overwrite: Sequence[str] = ()  # students whose cells may always be overwritten
    is_xls: bool = False  # the name that was passed to --to ends in .xls
    export: str = ""  # the path that was passed to --roster

    def of(self, lab: Lab) -> StoredOptions:
        return self.stored.get(lab.id, StoredOptions())


def _forced_lines(export: Roster, overwrite: Sequence[str]) -> set[int]:
    students = export.students
    if EVERYBODY in overwrite:
        return set(students)
    lines, directory = list(students), Directory([[s] for s in students.values()])
    forced = set()
    for who in overwrite:
        found = directory.find(who)
        if len(found) != 1:
            raise GraderError(
                f"--overwrite {who}: "
                + ("several students match" if found else "no student matches")
                + "; use a login, ID or email address from the roster"
            )
        forced.add(lines[found[0]])
    return forced


class Sheet:
    def __init__(self, export: Roster, choices: Choices) -> None:
        rows = [list(row) for row in export.rows]
        self.roster = replace(export, header=list(export.header), rows=rows)
        self.export = export  # without the new grades
        self.choices = choices
        self.forced = _forced_lines(export, choices.overwrite)
        # The reason why each cell is not updated, by lab ID and stored roster row.
        self.skipped: dict[tuple[str, int], Reason] = {}
        self.notes: list[str] = []
        self.warnings = list(export.warnings)
        self.listed: dict[str, list[str]] = {}  # the students named in each warning
        self.lacking: dict[str, list[str]] = {}  # the missing files of each student

    def mention(self, warning: str, name: str) -> None:
        self.listed.setdefault(warning, []).append(name)
