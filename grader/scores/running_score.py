"""Scores results as they arrive, for the progress lines of a grading run."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Student
from grader.results.result import Result
from grader.results.score import Breakdown
from grader.results.statuses import Status
from grader.rosters.roster import Formats
from grader.scores import class_results
from grader.scores.entries import Entry, Pair
from labs.course.course_file import Course
from labs.course.lab import Lab


def scorer(
    course: Course, lab: Lab, out: Path, formats: Formats, submitters: Sequence[Student]
) -> Callable[[Result], Breakdown]:
    """Returns a function that applies the instructor's decisions to a result.

    It ignores decisions that differ between the members of a group. It also ignores the
    marks for written work, which may be for an answer that this download replaces,
    and the late credit, which depends on the time of the new upload.
    """
    pairs: list[Pair] = [
        (Result(lab.id, each, "", "", "", "", 0, status=Status.GRADED), None)
        for each in submitters
    ]
    pending = class_results.with_decisions(course, lab, out, formats, pairs)
    typed = replace(pending.adjustments, skip_unknown=True)
    neutral = Entry(pending.scheme, None, marks=pending.marks)
    entries: dict[str, Entry] = {}
    if typed.students or typed.tables:
        for each in class_results.everybody(
            [replace(pending, adjustments=typed, times=None)]
        ):
            (entry,) = each.entries
            if any(mark.shared for mark in entry.marks):
                entry = replace(entry, marks=pending.marks)
            file = entry.result.student.file if entry.result else ""
            if entries.setdefault(file, entry).decisions != entry.decisions:
                entries[file] = neutral
    return lambda result: entries.get(result.student.file, neutral).breakdown_of(result)
