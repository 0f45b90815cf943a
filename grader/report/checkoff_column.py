"""Decides whether a lab's check-off has its own column on the platform.

If it does, TAs enter the marks there, and the lab's grade excludes the check-off. The
decision is stored with the results, so that reports agree with the exported grades even
if a later export omits the column.
"""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from grader.common.students import Platform
from grader.report import adjustments, columns, stored_roster, written_cells
from grader.report.adjustments import CHECKOFF_COLUMN
from grader.report.marks import CHECKOFF
from grader.report.roster import Roster
from grader.report.written_cells import WrittenCells
from grader.results.result import write_shared
from labs.course.course_file import Course
from labs.course.lab import Lab, total


def _includes_checkoff(written: WrittenCells, questions: Sequence[float]) -> bool:
    """Returns whether the last export may have included a check-off. `questions` has
    the points of the written questions, which are the only other marks."""
    last = (
        written.basis(key, each[-1]) for key, each in written.values.items() if each
    )
    return any(
        basis is None or Counter(basis.grade.mark_maximums) - Counter(questions)
        for basis in last
    )


def _choose(
    course: Course,
    lab: Lab,
    out: Path,
    export: Roster,
    titles: Sequence[str],
    overwrite: bool,
) -> str:
    """Returns the title of the check-off's column, or "" if it has none."""
    typed = adjustments.load(course, out)
    if typed.checkoff is None:
        return ""
    written, has_marks = written_cells.load(out), typed.checkoff.has_marks
    questions = [t.blank.max for t in typed.tables if t.blank.table != CHECKOFF]
    may_switch = typed.checkoff_column or (overwrite and not has_marks)
    if not may_switch and _includes_checkoff(written, questions):
        return ""
    if found := columns.find_checkoff(export.header, lab, [*titles, *written.columns]):
        return found
    if has_marks:
        return ""
    # A worksheet shows only one assignment, so its maximum is the only evidence.
    if export.platform == Platform.MOODLE:
        if export.worksheet_maximum in (lab.points, total([lab.points, *questions])):
            return columns.checkoff_title(lab.label)
    return typed.checkoff_column if written.values else ""


def update(
    course: Course,
    lab: Lab,
    out: Path,
    export: Roster | None,
    titles: Sequence[str],
    overwrite: bool,
) -> None:
    """Stores the decision. `titles` are the values of --column, and `overwrite` is set
    by --overwrite all. Without an export, the latest roster of any lab is used."""
    path = out / CHECKOFF_COLUMN
    if export is None and lab.id in course.checkoff_points and not path.exists():
        export = next(iter(stored_roster.of_all_sections(lab, out)), None)
    if export is None or not os.access(out, os.W_OK):
        return
    if title := _choose(course, lab, out, export, titles, overwrite):
        write_shared(path, f"{title}\n".encode())
    else:
        path.unlink(missing_ok=True)
