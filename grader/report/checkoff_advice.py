"""Tells the instructor where check-off marks go, and warns about likely mistakes."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from grader.common.paths import COMMAND
from grader.common.students import Platform
from grader.common.text import Advice, number
from grader.report import class_results, columns
from grader.report.entries import LabResults
from grader.report.roster import Roster

# If the best mark is at most this share of the maximum, the scale is probably wrong.
LOW_SHARE = 0.25


def next_steps(lab_results: LabResults) -> Iterator[str]:
    lab, typed = lab_results.lab, lab_results.adjustments
    if typed.checkoff and typed.checkoff.blank.upcoming:
        flags = class_results.flags(lab_results.course, [lab], lab_results.folder)
        command = shlex.join([*COMMAND, "checkoffs", *flags])
        yield Advice(
            f"If you have not held the check-off of {lab.id} yet, run {command}, and "
            "print the sheets and keys.",
            [command],
        )


def mark_warnings(lab_results: LabResults) -> Iterator[str]:
    """Warns if a file's marks are ignored or appear to use a different scale."""
    typed, lab = lab_results.adjustments, lab_results.lab.id
    if (table := typed.checkoff) is None or not table.has_marks:
        return
    marks = f"the check-off marks in {table.path}"
    if typed.checkoff_column:
        yield (
            f"{marks} do not count, because the platform has the column "
            f"{typed.checkoff_column!r}; enter them there, and delete them here"
        )
    elif table not in typed.tables:
        yield (
            f"{marks} do not count, because [{lab}] in course.toml has no checkoff "
            "points; restore that line, or delete the marks"
        )
    elif 0 < (best := max(table.values)) <= LOW_SHARE * table.blank.max:
        yield (
            f"the best check-off mark for {lab} is only {number(best)} of "
            f"{number(table.blank.max)}; if the markers used another scale, set points "
            f"in {table.path} to its maximum"
        )


def export_notes(lab_results: LabResults, export: Roster, title: str) -> Iterator[str]:
    """Says whether the lab's column, which is named `title`, includes the check-off."""
    lab, typed, course = lab_results.lab, lab_results.adjustments, lab_results.course
    if (table := typed.checkoff) is None:
        return
    is_moodle = export.platform == Platform.MOODLE
    if typed.checkoff_column:
        where = f"has its own column, {typed.checkoff_column!r}"
        if is_moodle:
            where = "needs its own grade item in Moodle"
        yield (
            f"The check-off of {lab.id} {where}. Enter its marks there. The lab's "
            f"grades are out of {number(lab_results.points)}, and do not include them."
        )
    elif table.blank.upcoming:
        fix = f"create the column {columns.checkoff_title(title)!r}"
        if is_moodle:
            points = number(lab_results.points - table.blank.max)
            fix = f"add a grade item and set this assignment's maximum to {points}"
        yield (
            f"The check-off of {lab.id} has no marks yet, so the grades do not "
            "include its points. Run collect again after you have entered them."
        )
        if not columns.find_checkoff(export.header, lab, [title]):
            yield (
                f"To enter the marks on your platform instead, {fix} before you import "
                f"any grades. Then collect a new export with --lab {lab.id} "
                "--overwrite all."
            )
    elif (
        table in typed.tables and lab.id in course.labs.keys() - course.checkoff_points
    ):
        yield (
            f"The grades of {lab.id} include a check-off that course.toml does not "
            f"list. To remove it, delete the [checkoff] table from {table.path}."
        )


def export_warnings(
    lab_results: LabResults, export: Roster, title: str, scaled_to: float | None
) -> Iterator[str]:
    """Warns if the platform would count the check-off's points twice."""
    lab, typed, points = lab_results.lab, lab_results.adjustments, lab_results.points
    if (table := typed.checkoff) is None:
        return
    if typed.checkoff_column and scaled_to == points + table.blank.max:
        yield (
            f"the maximum of {title!r} seems to include the check-off, which is graded "
            f"separately; set it to {number(points)}, and collect a new export"
        )
    other = columns.find_checkoff(export.header, lab, [title])
    if other and table in typed.tables:
        move = f"move the marks there from {table.path}, " if table.has_marks else ""
        yield (
            f"{title!r} still includes the check-off, because {lab.id} was already "
            f"exported that way. To use {other!r} instead, {move}run collect with "
            f"--lab {lab.id} --overwrite all, and reapply any late penalties"
        )
