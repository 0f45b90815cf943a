"""Recognizes the grader's own CSV files, which resemble a platform's export."""

from collections.abc import Sequence
from pathlib import Path

from grader.common.errors import GraderError
from grader.exports import freshness, gradebook
from grader.rosters.roster import SECTION, Roster
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs


def _is_gradebook(roster: Roster, labs: Sequence[Lab]) -> bool:
    """Recognizes gradebook.csv even after it was renamed or resaved. A platform's
    export may have the old header too, but its assignments have an ID in their title,
    and its students have a section."""
    columns = tuple(roster.header[: len(gradebook.COLUMNS)])
    return roster.points is not None and (
        columns == gradebook.COLUMNS
        or columns == gradebook.OLD_COLUMNS
        and not any(roster.cell(line, SECTION) for line in roster.students)
        and any(
            roster.cell(line, lab.label)
            for lab in (*labs, *all_labs())
            for line in roster.students
        )
    )


def check(path: Path, roster: Roster, labs: Sequence[Lab]) -> None:
    """Raises GraderError if the grader wrote the roster that was read from `path`."""
    has_our_name = path.name in (freshness.GRADEBOOK, freshness.IMPORT_FILE)
    has_our_columns = _is_gradebook(roster, labs) or roster.format.is_import_file(
        roster
    )
    if has_our_name and freshness.recorded(path) or has_our_columns:
        raise GraderError(
            f"{path} was written by the grader, so it does not show which grades your "
            f"platform has; {roster.format.export_step}, and pass that file "
            "to --roster"
        )
