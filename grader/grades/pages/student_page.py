"""Renders a student's page for all labs. visibility.py decides what it may show."""

from __future__ import annotations

from dataclasses import dataclass, field

from grader.grades.class_results import Entry, Row, label
from grader.grades.pages.templating import environment
from grader.grades.visibility import ShownTest, ShownStatus, View, reason, view
from grader.results.result import Result
from grader.results.statuses import BuildStatus, Status
from labs.course.lab import Lab, Part

MAX_FAILED_NAMES = 10  # listed at the top of each lab


@dataclass(frozen=True)
class PartView:
    """One part of a lab, with the student's test results."""

    part: Part
    tests: list[ShownTest]

    @property
    def score(self) -> float:
        return sum(test.points for test in self.tests)

    @property
    def max(self) -> float:
        return sum(test.max for test in self.tests)


@dataclass
class LabView:
    """One lab on a student's page."""

    lab: Lab
    result: Result | None  # None if the student did not submit this lab
    seen: View | None = None
    parts: list[PartView] = field(default_factory=list)
    passed: int = 0  # the number of tests that passed
    built: bool = True  # False if the build failed
    failed: str = ""  # the names of the failed tests
    refused: str = ""  # why a newer submission was refused


def _failed_names(seen: View) -> str:
    names = [test.name for test in seen.tests if test.status == ShownStatus.FAILED]
    omitted = len(names) - MAX_FAILED_NAMES
    more = f" and {omitted} more" if omitted > 0 else ""
    return ", ".join(names[:MAX_FAILED_NAMES]) + more


def _lab_view(entry: Entry) -> LabView:
    lab, result = entry.lab, entry.result
    shown = LabView(lab, result)
    if result is None:
        return shown
    shown.seen = seen = view(result, lab)
    shown.parts = [
        PartView(part, [test for test in seen.tests if test.part == part.id])
        for part in lab.parts
    ]
    shown.passed = sum(test.status == ShownStatus.PASSED for test in seen.tests)
    shown.built = result.build is None or result.build.status == BuildStatus.OK
    if result.build is not None and shown.built:
        shown.failed = _failed_names(seen)
    if entry.newer is not None and entry.newer.status == Status.REFUSED:
        shown.refused = reason(entry.newer, lab)
    return shown


def student_page(row: Row) -> str:
    return (
        environment()
        .get_template("student.html")
        .render(
            title=label([entry.lab for entry in row.entries]),
            row=row,
            labs=[_lab_view(entry) for entry in row.entries],
        )
    )
