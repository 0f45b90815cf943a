"""The instructor's overview of scores, tests, run times and submissions to review."""

from __future__ import annotations

from dataclasses import dataclass
from math import ceil
from statistics import mean, median
from typing import Any, Sequence

from grader.common.text import number, visible
from grader.grades.class_results import LabResults, Row, label, rows
from grader.grades.pages.class_statistics import (
    OutcomeCounts,
    Statistics,
    collect_statistics,
    table_context,
)
from grader.grades.pages.templating import environment
from grader.results.result import Result
from grader.results.statuses import Status
from grader.results.version import explicit_seed
from labs.course.lab import Lab

MAX_BARS = 13


@dataclass(frozen=True)
class Bar:
    """A histogram bar, in SVG units. It covers scores from `low` up to but excluding
    `high`. The last bar also includes `high`."""

    x: float
    y: float
    width: float
    height: float
    count: int
    low: str
    high: str


def histogram(
    scores: list[float], highest: float, width: int = 640, height: int = 180
) -> list[Bar]:
    """Returns the bars of a histogram whose bucket boundaries are round numbers."""
    points = next(
        size * 10**power
        for power in range(100)
        for size in (1, 2, 5)
        if size * 10**power * MAX_BARS >= highest
    )
    counts = [0] * max(1, ceil(highest / points))
    for score in scores:
        counts[min(len(counts) - 1, int(score // points))] += 1
    step = width / len(counts)
    tallest = max(counts) or 1
    bars = []
    for i, count in enumerate(counts):
        size = count / tallest * height
        ends = number(i * points), number((i + 1) * points)
        bars.append(Bar(i * step + 2, height - size, step - 4, size, count, *ends))
    return bars


@dataclass(frozen=True)
class TestRate:
    name: str
    student_facing_name: str  # the name that students see
    part: str
    points: float
    passed: int
    judged: int
    kinds: str
    ms: float

    __test__ = False

    @property
    def percent(self) -> int:
        return round(100 * self.passed / self.judged) if self.judged else 0


def rates(lab: Lab, counts: dict[str, OutcomeCounts]) -> list[TestRate]:
    table = []
    for test in lab.tests:
        count = counts.get(test.name, OutcomeCounts())
        kinds = sorted(count.kinds.items(), key=lambda item: (-item[1], item[0]))
        text = ", ".join(f"{kind} {n}" for kind, n in kinds)
        table.append(
            TestRate(
                test.name,
                lab.student_facing_name(test),
                test.part,
                test.points,
                count.passed,
                count.judged,
                visible(text),
                median(count.ms) if count.ms else 0,
            )
        )
    return table


def _missing_grade_reason(result: Result) -> str:
    """Explains why a submission has no grade and how to fix it. Returns an empty string
    if it has a grade."""
    if result.status == Status.REFUSED and not result.zero:
        return f"refused: {result.note}"
    if result.status == Status.INFRA_ERROR:
        return f"the grader failed: {result.note}. Rerun grading"
    if result.status == Status.PENDING:
        return f"grading did not finish: {result.note or 'interrupted'}. Rerun grading"
    return ""


# ---- The page ----


@dataclass(frozen=True)
class LabSummary:
    """The overview's data for one lab."""

    lab: Lab
    numbers: dict[str, Any]
    bars: list[Bar]
    rates: list[TestRate]
    seeds: list[str]
    versions: list[tuple[str, str]]


def _lab_summary(
    lab_results: LabResults, counts: dict[str, OutcomeCounts]
) -> LabSummary:
    results = lab_results.results
    complete = [result for result in results if result.counts]
    scores = [result.score for result in complete]
    ran = [result.spent_ms / 1000 for result in results if result.build is not None]
    numbers = {
        "graded": len(complete),
        "all": len(results),
        "mean": mean(scores) if scores else None,
        "median": median(scores) if scores else None,
        "seconds": median(ran) if ran else None,
    }
    return LabSummary(
        lab_results.lab,
        numbers,
        histogram(scores, lab_results.lab.points),
        rates(lab_results.lab, counts),
        sorted({explicit_seed(r) or "derived from each submission" for r in results}),
        sorted({(r.grader, r.lab_version[:12]) for r in results}),
    )


@dataclass(frozen=True)
class ReviewItem:
    """A submission that the instructor should review."""

    row: Row
    lab: Lab
    result: Result  # the newest result
    reasons: list[str]
    earlier: Result | None = None  # an earlier grade that still counts


def _ungraded(rows: list[Row]) -> list[ReviewItem]:
    """Returns the submissions without a grade. Refused submissions come first, because
    they require action from the instructor."""
    found = []
    for row in rows:
        for entry in row.entries:
            pairs = [(entry.result, None), (entry.newer, entry.result)]
            for result, earlier in pairs:
                if result is not None and (reason := _missing_grade_reason(result)):
                    found.append(ReviewItem(row, entry.lab, result, [reason], earlier))
    order = (Status.REFUSED, Status.INFRA_ERROR, Status.PENDING)
    return sorted(found, key=lambda item: order.index(item.result.status))


def _identical(rows: list[Row]) -> dict[tuple[str, str], list[str]]:
    """Groups the names of students who submitted identical files, by lab ID and
    submission hash. Unmodified starters are ignored."""
    found: dict[tuple[str, str], list[str]] = {}
    for row in rows:
        for entry in row.entries:
            result = entry.result
            if result is not None and result.counts and not result.untouched:
                key = entry.lab.id, result.submission
                found.setdefault(key, []).append(row.student.name)
    return {key: names for key, names in found.items() if len(names) > 1}


def _others(names: list[str], name: str) -> str:
    others = list(names)
    others.remove(name)
    more = f" and {len(others) - 3} more" if len(others) > 3 else ""
    return ", ".join(others[:3]) + more


def _to_review(
    rows: list[Row], to_review: dict[tuple[str, str], list[str]]
) -> list[ReviewItem]:
    """Returns the graded submissions that the instructor should review."""
    found = []
    identical = _identical(rows)
    for row in rows:
        for entry in row.entries:
            if entry.result is None or _missing_grade_reason(entry.result):
                continue
            reasons = list(to_review.get((entry.lab.id, row.student.file), []))
            if entry.others:
                scores = ", ".join(number(other.score) for other in entry.others)
                reasons.append(
                    f"submitted more than once; the other submissions scored {scores}"
                )
            if names := identical.get((entry.lab.id, entry.result.submission)):
                same = _others(names, row.student.name)
                reasons.append(f"submitted the same files as {same}")
            if reasons:
                found.append(ReviewItem(row, entry.lab, entry.result, reasons))
    return found


def overview_page(
    course_results: Sequence[LabResults],
    warnings: Sequence[str] = (),
    canvas: str = "",
    students: list[Row] | None = None,
    statistics: Statistics | None = None,
) -> str:
    """Renders the overview. The rows and statistics are computed unless the caller
    provides them."""
    students = rows(course_results) if students is None else students
    statistics = statistics or collect_statistics(
        students, table_context(students, course_results, None)
    )
    return (
        environment()
        .get_template("overview.html")
        .render(
            title=label([lab_results.lab for lab_results in course_results]),
            classes=[
                _lab_summary(b, statistics.counts.get(b.lab.id, {}))
                for b in course_results
            ],
            submissions=statistics.rows,
            levels=sorted(
                {r.level for b in course_results for r in b.results if r.level}
            ),
            ungraded=_ungraded(students),
            to_review=_to_review(students, statistics.to_review),
            warnings=warnings,
            canvas=canvas,
        )
    )
