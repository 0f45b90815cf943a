"""Packs the students' reports into the zip file that a platform's bulk upload needs.

The platform finds each report's student from its path (see intake/name_patterns.py).
"""

from __future__ import annotations

import io
import zipfile
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from grader.grades.adjustments import Adjustment
from grader.grades.attention import FEEDBACK_ZIP
from grader.grades.class_results import Entry, LabResults, Row
from grader.grades.matching import looks_like_a_group
from grader.grades.pages.student_page import student_page
from grader.intake.name_patterns import moodle_feedback_name
from grader.results.result import write_shared


def _path(lab_results: LabResults, row: Row, entry: Entry) -> str:
    """Returns the path of a student's report, or "" if it cannot be uploaded."""
    roster = lab_results.roster
    if roster is not None and not entry.lines:
        return ""
    if roster is not None and (
        entry.result or entry.adjustment_notes or entry.has_marks
    ):
        if participant := roster.students[entry.lines[0]].participant:
            return moodle_feedback_name(row.student.name, participant)
    # Canvas needs a file ID from the newest submission, even if that was refused.
    results = filter(None, (entry.newer, entry.result))
    return next((r.receipt.feedback for r in results if r.receipt.feedback), "")


def _page(members: list[Row], index: int, pages: Path) -> bytes:
    row, result = members[0], members[0].entries[index].result
    # Canvas sends a group's report to all members, even those that we do not know of.
    is_group = result is not None and looks_like_a_group(result.student, row.student)
    if len(members) == 1 and len(row.entries) == 1 and not is_group:
        return (pages / f"{row.student.file}.html").read_bytes()
    entry = row.entries[index].with_tests()
    # The whole group sees this report, so it must not reveal one member's adjustments
    # or marks.
    shared = {replace(m.entries[index].adjustment, submission="") for m in members}
    if len(shared) > 1 or (is_group and len(members) == 1):
        entry = replace(entry, adjustment=Adjustment())
    marks = {member.entries[index].marks for member in members}
    if is_group or len(members) > 1:
        own = (m for m in entry.marks if m.shared and all(m in each for each in marks))
        entry = replace(entry, marks=tuple(own))
    name = " and ".join(member.student.name for member in members)
    return student_page(Row(replace(row.student, name=name), (entry,))).encode("utf-8")


def write(
    lab_results: LabResults, rows: Sequence[Row], index: int, pages: Path
) -> None:
    """Writes the zip file for one lab. `index` is the lab's position in each row's
    entries, and `pages` is the folder that contains the current student pages."""
    by_path: dict[str, list[Row]] = {}
    for row in rows:
        if path := _path(lab_results, row, row.entries[index]):
            by_path.setdefault(path, []).append(row)
    target = lab_results.folder / FEEDBACK_ZIP
    if not by_path:
        target.unlink(missing_ok=True)
        return
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for path, members in by_path.items():
            info = zipfile.ZipInfo(path.encode("utf-8", "replace").decode())
            info.compress_type, info.external_attr = zipfile.ZIP_DEFLATED, 0o644 << 16
            archive.writestr(info, _page(members, index, pages))
    write_shared(target, data.getvalue())
