"""Computes the overview's figures for one lab.

The means, the median and the histogram use exactly the scores in the gradebook.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from math import ceil
from statistics import mean, median
from typing import Any

from grader.common.text import number, visible
from grader.decisions.waivers import Waivers
from grader.report.pages.class_statistics import OutcomeCounts, Statistics
from grader.results.seeds import explicit_seed
from grader.scores import attempt_list, class_results
from grader.scores.entries import Entry, LabResults, Row
from labs.course.lab import Lab, Part, total

MAX_BARS = 13
MOST_FAILED = 5  # the number of tests in the list of most-failed tests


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
    failed: list[Row]

    __test__ = False

    @property
    def percent(self) -> int:
        return round(100 * self.passed / self.judged) if self.judged else 0


def rates(
    lab: Lab, counts: dict[str, OutcomeCounts], students: Sequence[Row]
) -> list[TestRate]:
    by_file = {row.student.file: row for row in students}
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
                [by_file[file] for file in count.failed],
            )
        )
    return table


@dataclass(frozen=True)
class MarkSummary:
    """The marks of the whole class for one question or for the check-off, or the total
    scores including marks."""

    title: str
    max: float
    values: list[float]


def _mark_summaries(lab_results: LabResults, entries: list[Entry]) -> list[MarkSummary]:
    if not lab_results.marks:
        return []
    marks = [mark for entry in entries for mark in entry.marks if not mark.upcoming]
    found = [
        MarkSummary(
            blank.title,
            blank.max,
            [m.value for m in marks if m.table == blank.table and m.value is not None],
        )
        for blank in lab_results.marks
    ]
    totals = [entry.final_score for entry in entries if entry.final_score is not None]
    return [*found, MarkSummary("Total with the code", lab_results.points, totals)]


@dataclass(frozen=True)
class LabSummary:
    """The overview's data for one lab."""

    lab: Lab
    numbers: dict[str, Any]
    bars: list[Bar]
    rates: list[TestRate]
    seeds: list[str]
    versions: list[tuple[str, str]]
    most_failed: list[TestRate]
    part_means: list[tuple[Part, float]]
    # The difference between the mean score and the sum of the per-part means. It comes
    # from instructor adjustments, scaling, and deductions that exceed a part's points.
    outside_parts: float
    fell: list[tuple[Row, Entry]]
    attempts: list[tuple[Row, list[attempt_list.Item]]]  # only if there are several
    waivers: Waivers
    marks: list[MarkSummary]


def _part_means(
    lab: Lab, sums: Mapping[str, float], count: int
) -> list[tuple[Part, float]]:
    return [(part, sums.get(part.id, 0) / count) for part in lab.parts if count]


def lab_summary(
    lab_results: LabResults, students: Sequence[Row], index: int, statistics: Statistics
) -> LabSummary:
    """Summarizes one lab. `index` is the position of the lab in `Row.entries`."""
    lab, worth = lab_results.lab, lab_results.scheme.worth
    lab = lab.with_tests(replace(t, points=worth(t.name, t.points)) for t in lab.tests)
    entries = [row.entries[index] for row in students]
    results = [entry.result for entry in entries if entry.result is not None]
    scores = class_results.code_scores(students, index)
    ran = [result.spent_ms / 1000 for result in results if result.build is not None]
    numbers = {
        "graded": sum(result.counts for result in results),
        "all": len(results),
        "waiting": sum(entry.is_open for entry in entries),
        "held": sum(entry.is_cut_short for entry in entries),
        "scored": len(scores),
        "mean": mean(scores) if scores else None,
        "median": median(scores) if scores else None,
        "seconds": median(ran) if ran else None,
    }
    table = rates(lab, statistics.counts.get(lab.id, {}), students)
    waivers = lab_results.waivers
    failed = [r for r in table if r.failed and r.name not in waivers]
    parts = _part_means(lab, statistics.part_sums.get(lab.id, {}), len(scores))
    return LabSummary(
        lab,
        numbers,
        histogram(scores, max([lab.points, *scores])),
        table,
        sorted({explicit_seed(r) or "derived from each submission" for r in results}),
        sorted(
            {
                (r.provenance.kit if r.provenance else r.grader, r.lab_version[:12])
                for r in results
            }
        ),
        sorted(failed, key=lambda rate: -len(rate.failed))[:MOST_FAILED],
        parts,
        total([numbers["mean"] or 0, *(-points for _, points in parts)]),
        [(row, entry) for row, entry in zip(students, entries) if entry.fell_from],
        [
            (row, items)
            for row, items in zip(students, map(attempt_list.items, entries))
            if len(items) > 1
        ],
        waivers,
        _mark_summaries(lab_results, entries),
    )
