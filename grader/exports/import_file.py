"""Fills the grades into a gradebook that was exported from a course platform.

Students who are not on the roster get no row, because the platform could match such a
row to the wrong student.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from grader.common.errors import GraderError
from grader.common.text import format_names, number
from grader.exports import checkoff_advice, checkoff_column, import_format
from grader.exports.import_format import ImportFile, ImportFormat
from grader.exports.lab_column import LabColumn
from grader.exports.sheet import EVERYBODY, Choices, Sheet
from grader.exports.written_cells import WrittenCells
from grader.rosters import columns
from grader.rosters.roster import Roster
from grader.scores import class_results
from grader.scores.class_results import CourseResults
from grader.scores.entries import LabResults
from labs.course.lab import Lab


class Filled(NamedTuple):
    sheet: Sheet
    columns: list[LabColumn]  # one for each lab
    files: list[ImportFile]


def _chosen_titles(roster: Roster, lab: Lab, choices: Choices) -> Sequence[str]:
    only = roster.format.only_column
    return [only] if only else choices.of(lab).column


def _find_column(
    roster: Roster, lab_results: LabResults, choices: Choices, written: WrittenCells
) -> int | None:
    return columns.of_lab(
        roster.header,
        lab_results.lab,
        _chosen_titles(roster, lab_results.lab, choices),
        choices.has_typed_column,
        written.columns if written.values else None,
        lab_results.course.labs,
    )


def with_checkoffs_decided(
    roster: Roster,
    course_results: Sequence[LabResults],
    choices: Choices,
    written: Mapping[str, WrittenCells],
) -> Sequence[LabResults]:
    """Returns the results with or without each check-off, as the export requires."""
    found = CourseResults(
        checkoff_column.decided(
            each,
            roster,
            _find_column(roster, each, choices, written[each.lab.id]),
        )
        for each in course_results
    )
    is_same = all(new is old for new, old in zip(found, course_results))
    return course_results if is_same else found  # reuse the rows if possible


def _add_column(sheet: Sheet, lab_results: LabResults, platform: ImportFormat) -> int:
    roster, lab, points = sheet.roster, lab_results.lab, number(lab_results.points)
    title, *_ = _chosen_titles(roster, lab, sheet.choices) or [lab.label]
    index = platform.add_title(roster.header, title, points)
    for line, row in enumerate(roster.rows):
        row.insert(index, roster.number(points) if line == roster.points else "")
    sheet.warnings.append(
        f"the roster has no column {title!r}, so one was added, and the import will "
        "create a new assignment; if the assignment already exists, pass its exact "
        "title to --column"
    )
    return index


def _check_maximum(sheet: Sheet, column: LabColumn) -> None:
    if column.maximum or not column.scale:
        return
    problem = (
        f"the roster has no maximum (points possible) for the column {column.title!r}, "
        "so the scores cannot be scaled"
    )
    if sheet.roster.platform or sheet.roster.points is not None:
        raise GraderError(
            f"{problem}; use an unmodified export, or add --no-scale to write the "
            "lab's own points"
        )
    sheet.notes.append(f"Note: {problem}.")  # a hand-made list has none


def _fill_column(sheet: Sheet, column: LabColumn) -> None:
    lab_results, maximum, index = column.lab_results, column.maximum, column.index
    notes = []  # these matter only if there are grades to import
    if maximum and number(maximum) != number(lab_results.points):
        notes.append(
            f"{column.lab.label} is worth {number(lab_results.points)} points, and its "
            f"column is worth {number(maximum)}. The scores were "
            + ("scaled." if column.scale else "not scaled.")
        )
    notes += checkoff_advice.export_notes(lab_results, sheet.roster, index)
    sheet.warnings += checkoff_advice.export_warnings(lab_results, sheet.roster, index)
    column.fill()
    sheet.notes += notes if column.changed else []


def _check_inputs(lacking: Mapping[str, list[str]]) -> None:
    if paths := sorted({path for own in lacking.values() for path in own}):
        raise GraderError(
            f"the exported grades of {format_names(lacking)} came from files "
            f"that this copy of the folder lacks: {format_names(paths)}. Nothing was "
            "exported. Ask whoever ran collect to add and commit them. If you removed "
            f"them on purpose, add --overwrite STUDENT or --overwrite {EVERYBODY}"
        )


def fill(
    export: Roster,
    platform: ImportFormat,
    course_results: Sequence[LabResults],
    choices: Choices,
    written: Mapping[str, WrittenCells],
) -> Filled:
    """Writes the grades into an export, which must be the stored roster of all labs.
    Updates `written`, which has an item for each lab ID."""
    sheet, rows = Sheet(export, choices), class_results.everybody(course_results)
    filled: dict[int, LabColumn] = {}
    for position, lab_results in enumerate(course_results):
        lab, own = lab_results.lab, written[lab_results.lab.id]
        found = _find_column(sheet.roster, lab_results, choices, own)
        index = _add_column(sheet, lab_results, platform) if found is None else found
        title = sheet.roster.header[index]
        if index in filled:
            raise GraderError(
                f"{filled[index].lab.id} and {lab.id} would both fill the column "
                f"{title!r}; correct one of them with --lab and --column"
            )
        if not export.format.only_column:
            sheet.notes.append(f"{lab.id} fills the column {title!r}.")
        entries = [(row, row.entries[position]) for row in rows]
        filled[index] = platform.column(sheet, index, lab_results, entries, own)
        if found is not None:
            _check_maximum(sheet, filled[index])
        _fill_column(sheet, filled[index])
    _check_inputs(sheet.lacking)
    sheet.warnings += [
        f"{warning}: {format_names(names, limit=None)}"
        for warning, names in sheet.listed.items()
    ]
    labs = list(filled.values())
    return Filled(sheet, labs, import_format.files(sheet, labs, platform))
