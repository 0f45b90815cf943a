"""Prepares a blank file of check-off marks, if the platform has no column for them."""

from collections.abc import Sequence

from grader.decisions.decision_files import FOLDER
from grader.decisions.marks import CHECKOFF, LEGACY_FILE
from grader.report.pages.marks_table import table_to_paste
from grader.results.result import write_shared
from grader.scores.entries import LabResults, Row

HEADER = """\
# Check-off marks for {label}
# Replace each "" with a mark. Write 0 for a missed check-off.
# points is the maximum on the sheets. To change the weight, edit only course.toml.
"""


def _text(lab_results: LabResults, points: float, rows: Sequence[Row]) -> str:
    """Lists the students in the roster's order, followed by those who are not on it."""
    lab = lab_results.lab
    rows = sorted(
        rows, key=lambda row: (not row.entries[0].lines, row.entries[0].lines)
    )
    table = table_to_paste(CHECKOFF, points, rows, lab=lab.id)
    return HEADER.format(label=lab.label) + table


def prepare_marks(lab_results: LabResults, rows: Sequence[Row]) -> str:
    """Writes the file if it may be needed, but never overwrites one. Returns a
    description of where to enter the marks, or "" if the check-off has no points."""
    lab, typed = lab_results.lab, lab_results.adjustments
    column = "the check-off's own column on your platform"
    if typed.separate_checkoff and typed.is_checkoff_decided:
        return column
    path = lab_results.folder / FOLDER / LEGACY_FILE
    if not path.exists():
        path = path.with_name(f"{CHECKOFF}-{lab.id}.toml")
    if typed.checkoff is None or not typed.checkoff.blank.upcoming:
        return str(path) if path.exists() and typed.checkoff in typed.tables else ""
    if not path.exists():
        write_shared(path, _text(lab_results, typed.sheet_points, rows).encode())
    if typed.separate_checkoff:
        return f"{column} or, if it has none, in {path}"
    return str(path)
