"""Decides whether a lab's column on the platform includes its check-off.

The first of these rules that applies decides:

1. course.toml states it.
2. The lab has been exported with a check-off, and keeps the meaning of that export.
3. If the column's maximum fits both meanings, collect stops, unless the lab has already
   been exported to that maximum without a check-off.
4. The column includes the check-off if its marks were entered in the kit, or if the
   column's maximum is the sum of both.
5. The column excludes the check-off, whose marks are entered on the platform.

decisions/adjustments.py applies the rules that need no export. Each export stores its
meaning in the file CHECKOFF_COLUMN, which holds a title for the check-off's own column,
or is empty if the lab's column includes the check-off.
"""

from dataclasses import replace

from grader.common.errors import GraderError
from grader.common.text import number
from grader.decisions.adjustments import CHECKOFF_COLUMN
from grader.decisions.marks import CHECKOFF
from grader.exports import written_cells
from grader.results.result import write_shared
from grader.rosters import columns
from grader.rosters.roster import Roster
from grader.scores.entries import LabResults
from labs.course.course_file import INCLUDES_CHECKOFF
from labs.course.lab import total


def meanings(lab_results: LabResults, maximum: float | None) -> set[bool]:
    """Returns the values of column_includes_checkoff that fit a column's maximum. The
    lab's points may be counted with or without written questions and dropped tests."""
    table = lab_results.adjustments.checkoff
    assert table is not None
    written = [m.max for m in lab_results.marks if m.table != CHECKOFF]
    extras = {
        True: [table.blank.max, table.blank.max + sum(written)],
        # Some of the three questions may not have a table of marks yet.
        False: [0, sum(written), *(n * each for each in written for n in (1, 2, 3))],
    }
    return {
        included
        for included, points in extras.items()
        for code in (lab_results.lab.points, lab_results.scheme.max)
        if maximum in {total([code, each]) for each in points}
    }


def setting(lab_results: LabResults, included: bool) -> str:
    """Returns instructions for including the check-off in the lab's column, or for
    excluding it."""
    line = f"{INCLUDES_CHECKOFF} = {str(included).lower()}"
    step = f"set {line} under [{lab_results.lab.id}] in course.toml"
    if lab_results.course.is_implicit:
        return f"create a course with init --adopt, and {step}"
    return step


def _check_unambiguous(lab_results: LabResults, export: Roster, index: int) -> None:
    """Raises GraderError if the column's maximum is ambiguous (rule 3)."""
    if len(meanings(lab_results, export.maximum(index))) < 2:
        return
    maximum = number(export.maximum(index) or 0)
    bases = written_cells.load(lab_results.folder).bases.values()
    exported = {basis.scale.split()[0] for own in bases for basis in own.values()}
    if not (maximum in exported and lab_results.adjustments.separate_checkoff):
        raise GraderError(
            f"cannot tell whether {export.header[index]!r} includes the check-off, "
            f"because its maximum of {maximum} fits both with and without it. Nothing "
            "was exported. If the check-off has its own column, "
            f"{setting(lab_results, False)}. Otherwise, set that key to true"
        )


def decided(lab_results: LabResults, export: Roster, index: int | None) -> LabResults:
    """Applies the rules that depend on the lab's column (at `index` in the export).
    Returns `lab_results` itself if nothing changes."""
    typed, lab = lab_results.adjustments, lab_results.lab
    if index is None or typed.checkoff is None or not typed.has_checkoff:
        return lab_results
    if typed.is_checkoff_decided:
        return lab_results
    _check_unambiguous(lab_results, export, index)
    is_sum = meanings(lab_results, export.maximum(index)) == {True}
    if not (is_sum and typed.checkoff.blank.upcoming):
        return lab_results
    if lab.id in lab_results.course.includes_checkoff:
        return lab_results
    included = typed.separate_checkoff
    return replace(lab_results, adjustments=typed.with_checkoff(included))


def save(lab_results: LabResults) -> None:
    """Records whether the grades that were just exported include the check-off."""
    typed = lab_results.adjustments
    if typed.has_checkoff:
        title = columns.checkoff_title(lab_results.lab.label)
        text = f"{title}\n" if typed.separate_checkoff else ""
        write_shared(lab_results.folder / CHECKOFF_COLUMN, text.encode())
