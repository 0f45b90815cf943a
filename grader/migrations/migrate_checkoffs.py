"""Records whether a lab's exported grades included its check-off.

Up to version 2.4.0, this was stored only with each exported cell.
"""

import os
import re
from collections import Counter
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Protocol

from grader.decisions import adjustments
from grader.decisions.adjustments import CHECKOFF_COLUMN, Adjustments
from grader.results.reader import results_in
from grader.results.result import write_shared
from labs.course.course_file import Course


class Grade(Protocol):
    @property
    def total(self) -> float | None: ...

    @property
    def marks(self) -> Sequence[float | None]: ...

    @property
    def mark_maximums(self) -> Sequence[float]: ...


def _included_checkoff(exported: list[Grade], typed: Adjustments, out: Path) -> bool:
    """Returns whether the exported grades included a check-off. Their marks are
    unlabelled, and the written questions may have changed since the export."""
    if any(g.total is not None and None in g.marks for g in exported):
        return True  # only an upcoming check-off counts without a mark
    if not all(re.match(r"1\.|2\.[0-4]\.", each.grader) for each in results_in(out)):
        return False  # later versions migrate a folder before they grade in it
    questions = Counter(t.blank.max for t in typed.tables if t is not typed.checkoff)
    maximums = [g.mark_maximums for g in exported]
    if typed.checkoff and typed.checkoff.has_marks:
        extra = any(Counter(each) - questions for each in maximums)
    else:
        extra = any(len(each) > sum(questions.values()) for each in maximums)
    return extra or not exported  # the oldest versions recorded only the cells' values


def record_checkoff_column(
    course: Course, out: Path, last_grades: Callable[[Path], Sequence[Grade | None]]
) -> None:
    """Creates CHECKOFF_COLUMN for a lab whose exported grades included the check-off.
    `last_grades` reads each student's last exported grade from a results folder."""
    if (out / CHECKOFF_COLUMN).exists() or not os.access(out, os.W_OK):
        return
    if not (any(out.glob("written.json*")) or (out / "deliveries.jsonl").exists()):
        return
    typed = adjustments.load(course, out)
    last = last_grades(out) if typed.has_checkoff else ()
    if last and _included_checkoff([each for each in last if each], typed, out):
        write_shared(out / CHECKOFF_COLUMN, b"")
