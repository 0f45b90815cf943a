"""Tells the instructor where check-off marks go, and warns about likely mistakes."""

from collections.abc import Iterator
from contextlib import suppress

from grader.common.errors import GraderError
from grader.common.text import Advice, number
from grader.decisions import adjustments
from grader.exports.checkoff_column import meanings, setting
from grader.rosters import columns
from grader.rosters.roster import Roster
from grader.scores import class_results
from grader.scores.entries import LabResults

# If the best mark is at most this share of the maximum, the scale is probably wrong.
LOW_SHARE = 0.25


def next_steps(lab_results: LabResults) -> Iterator[str]:
    lab, typed = lab_results.lab, lab_results.adjustments
    if typed.checkoff and typed.checkoff.blank.upcoming:
        course, out = lab_results.course, lab_results.folder
        command = class_results.command(course, lab, out, "checkoffs")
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
    if typed.separate_checkoff:
        yield (
            f"{marks} do not count, because the column of {lab} excludes the "
            f"check-off. To count them, {setting(lab_results, True)}. Otherwise, "
            "enter them on your platform, and delete them from that file"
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


def export_notes(lab_results: LabResults, export: Roster, index: int) -> Iterator[str]:
    """Says whether the lab's column (at `index`) includes the check-off."""
    lab, typed, course = lab_results.lab, lab_results.adjustments, lab_results.course
    if (table := typed.checkoff) is None:
        return
    if typed.separate_checkoff:
        own = columns.find_checkoff(export.header, lab, export.header[index])
        where = f"the column {own!r}" if own else "a separate column on your platform"
        if export.format.only_column:
            where = f"a separate grade item in {export.platform}"
        yield (
            f"The grades of {lab.id} are out of {number(lab_results.points)}, and "
            f"exclude the check-off. Enter its marks in {where}."
        )
        if not (own or typed.is_checkoff_decided):
            yield f"To export their sum instead, {setting(lab_results, True)}."
    elif table.blank.upcoming:
        yield (
            f"The grades of {lab.id} include the check-off, which counts as 0 until it "
            "has marks. Run collect again after you have entered them."
        )
    elif (
        table in typed.tables and lab.id in course.labs.keys() - course.checkoff_points
    ):
        yield (
            f"The grades of {lab.id} include a check-off that course.toml does not "
            f"list. To remove it, delete the [checkoff] table from {table.path}."
        )


def export_warnings(
    lab_results: LabResults, export: Roster, index: int
) -> Iterator[str]:
    """Warns if the meaning of the lab's column has changed, or if the export suggests
    the opposite meaning."""
    lab, typed = lab_results.lab, lab_results.adjustments
    if typed.checkoff is None or not typed.has_checkoff:
        return
    title, included = export.header[index], not typed.separate_checkoff
    is_sum = meanings(lab_results, export.maximum(index)) == {True}
    is_stated = lab.id in lab_results.course.includes_checkoff
    own = columns.find_checkoff(export.header, lab, title)
    switch = setting(lab_results, not included)
    if adjustments.exported_with_checkoff(lab_results.folder) == (not included):
        yield (
            f"{title!r} now {'includes' if included else 'excludes'} the check-off, "
            f"unlike the previous export. To undo this, {switch}"
        )
    if not included:
        if is_sum:
            yield (
                f"{title!r} excludes the check-off, but its maximum seems to include "
                f"it. Either set the maximum to {number(lab_results.points)}, or "
                f"{switch}"
            )
        if own:
            yield from _other_maximum(export, own, typed.sheet_points)
    elif own:
        yield (
            f"{title!r} includes the check-off, but the roster also has the column "
            f"{own!r}, so it may count twice. To use only that column, {switch}"
        )
    elif typed.checkoff.blank.upcoming and not (is_sum or is_stated):
        yield (
            f"{title!r} includes the check-off, because {lab.id} was first exported "
            f"that way. If the check-off has its own column, {switch}"
        )


def _other_maximum(export: Roster, title: str, sheets: float) -> Iterator[str]:
    with suppress(GraderError):  # the column does not display points
        maximum = export.maximum(export.header.index(title))
        if maximum not in (None, sheets):
            yield (
                f"{title!r} is worth {number(maximum or 0)} points, but the check-off "
                f"sheets are worth {number(sheets)}; change the column's maximum, or "
                "change checkoff in course.toml"
            )
