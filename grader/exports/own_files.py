"""Recognizes the grader's own CSV files, which resemble a platform's export."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from grader.common.errors import GraderError
from grader.exports import freshness, gradebook
from grader.rosters.roster import SECTION, Roster
from grader.rosters.roster_formats import (
    MOODLE_GRADE,
    MOODLE_MAX,
    MOODLE_MODIFIED,
    format_of,
)
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs


def _is_gradebook(roster: Roster, labs: Sequence[Lab]) -> bool:
    """Recognizes gradebook.csv even after it was renamed or resaved. In Canvas's own
    export, assignments have an ID in their title, and students have a section."""
    width = len(gradebook.COLUMNS)
    return (
        tuple(roster.header[:width]) == gradebook.COLUMNS
        and roster.points is not None
        and not any(roster.cell(line, SECTION) for line in roster.students)
        and any(
            roster.cell(line, lab.label)
            for lab in (*labs, *all_labs())
            for line in roster.students
        )
    )


def is_moodle_import(roster: Roster) -> bool:
    """In Moodle's own worksheet, other columns lie between the last two of these."""
    return roster.header[-3:] == [MOODLE_GRADE, MOODLE_MAX, MOODLE_MODIFIED]


def check(path: Path, roster: Roster, labs: Sequence[Lab]) -> None:
    """Raises GraderError if the grader wrote the roster that was read from `path`."""
    has_our_name = path.name in (freshness.GRADEBOOK, freshness.IMPORT_FILE)
    has_our_columns = _is_gradebook(roster, labs) or is_moodle_import(roster)
    if has_our_name and freshness.recorded(path) or has_our_columns:
        raise GraderError(
            f"{path} was written by the grader, so it does not show which grades your "
            f"platform has; {format_of(roster.platform).export}, and pass that file "
            "to --roster"
        )
