"""Renders a student's page for all labs. scores/visibility.py decides what it shows."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple

from grader.report.pages.templating import environment
from grader.results.statuses import Status
from grader.scores.causes import Cause, causes, points_lost
from grader.scores.class_results import label
from grader.scores.entries import Entry, Row
from grader.scores.part_scores import PartScore, part_scores
from grader.scores.visibility import ShownStatus, View, reason, view
from labs.course.lab import Lab


@dataclass
class LabView:
    """One lab on a student's page."""

    entry: Entry
    seen: View | None = None
    parts: list[PartScore] = field(default_factory=list)
    passed: int = 0  # the number of tests that passed
    lost: float | None = None  # the sum of the causes' points
    causes: list[Cause] = field(default_factory=list)
    refused: str = ""  # why a newer submission was refused


def _lab_view(entry: Entry) -> LabView:
    lab, result = entry.lab, entry.result
    shown = LabView(entry, lost=points_lost(entry))
    if result is None:
        shown.causes = causes(entry, [])
        return shown
    shown.seen = seen = view(entry)
    shown.passed = sum(test.status == ShownStatus.PASSED for test in seen.tests)
    shown.causes = causes(entry, seen.tests)
    shown.parts = part_scores(entry, seen.tests, shown.causes)
    if entry.newer is not None and entry.newer.status == Status.REFUSED:
        shown.refused = reason(entry.newer, lab)
    return shown


class StudentView(NamedTuple):
    """The contents of a student's page. The overview's statistics use them too."""

    row: Row
    labs: list[LabView]

    @classmethod
    def of(cls, row: Row) -> StudentView:
        return cls(row, [_lab_view(entry) for entry in row.entries])

    def render(self, grade: str = "") -> str:
        """`grade` is a sentence that states the grade on the course's platform."""
        title = label([entry.lab for entry in self.row.entries])
        template = environment().get_template("student.html")
        return template.render(title=title, row=self.row, labs=self.labs, grade=grade)


def student_page(row: Row, grade: str = "") -> str:
    return StudentView.of(row).render(grade)


def withheld_page(labs: list[Lab]) -> str:
    """Returns the notice that replaces a withheld report."""
    return environment().get_template("withheld.html").render(title=label(labs))
