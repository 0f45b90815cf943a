"""The instructor's overview: what to do next, how the class did, and whom to check."""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass, replace
from math import ceil
from pathlib import Path
from statistics import mean, median
from typing import Any, Sequence

from grader.common.paths import INSTALLED
from grader.common.text import Advice, format_names, number, visible
from grader.decisions.waivers import Waivers
from grader.report import attention
from grader.report.pages.answers_page import AnswersLink
from grader.report.pages.class_statistics import (
    OutcomeCounts,
    Statistics,
    collect_statistics,
    table_context,
)
from grader.report.pages.similar_page import Similar
from grader.report.pages.templating import environment
from grader.results.result import Result
from grader.results.score import Breakdown
from grader.results.seeds import explicit_seed
from grader.results.statuses import Status
from grader.scores import attempt_list
from grader.scores.class_results import label, rows
from grader.scores.entries import Entry, LabResults, Row
from labs.course.file_url import file_url
from labs.course.lab import ROOT, Lab, Part

MAX_BARS = 13
MOST_FAILED = 5  # the number of tests in the list of most-failed tests
# The manual's instructions for grading a corrected file.
FIX_MANUAL, FIX_SECTION = ROOT / "grader/README.md", "#an-emailed-fix"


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
class MarkSummary:
    """The class's marks for one question or the check-off, or the totals with marks."""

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
    totals = [entry.score for entry in entries if entry.score is not None]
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
    fell: list[tuple[Row, Entry]]
    attempts: list[tuple[Row, list[attempt_list.Item]]]  # only if more than one
    waivers: Waivers
    marks: list[MarkSummary]


def _lab_summary(
    lab_results: LabResults,
    students: Sequence[Row],
    index: int,
    counts: dict[str, OutcomeCounts],
) -> LabSummary:
    """Summarizes one lab. `index` is the lab's position in each row's entries."""
    lab, worth = lab_results.lab, lab_results.scheme.worth
    lab = lab.with_tests(replace(t, points=worth(t.name, t.points)) for t in lab.tests)
    entries = [row.entries[index] for row in students]
    results = [entry.result for entry in entries if entry.result is not None]
    graded = sum(result.counts for result in results)
    scores = [entry.code_score for entry in entries if entry.code_score is not None]
    ran = [result.spent_ms / 1000 for result in results if result.build is not None]
    numbers = {
        "graded": graded,
        "all": len(results),
        "waiting": sum(entry.is_open for entry in entries),
        "mean": mean(scores) if scores else None,
        "median": median(scores) if scores else None,
        "seconds": median(ran) if ran else None,
    }
    table, waivers = rates(lab, counts, students), lab_results.waivers
    failed = [r for r in table if r.failed and r.name not in waivers]

    def part_mean(part: Part) -> float:
        earned = (
            rate.points * (rate.judged if rate.name in waivers else rate.passed)
            for rate in table
            if rate.part == part.id
        )
        return sum(earned) / graded

    return LabSummary(
        lab,
        numbers,
        histogram(scores, lab.points),
        table,
        sorted({explicit_seed(r) or "derived from each submission" for r in results}),
        sorted(
            {
                (r.provenance.kit if r.provenance else r.grader, r.lab_version[:12])
                for r in results
            }
        ),
        sorted(failed, key=lambda rate: -len(rate.failed))[:MOST_FAILED],
        [(part, part_mean(part)) for part in lab.parts if graded],
        [(row, entry) for row, entry in zip(students, entries) if entry.fell_from],
        [
            (row, items)
            for row, items in zip(students, map(attempt_list.items, entries))
            if len(items) > 1
        ],
        waivers,
        _mark_summaries(lab_results, entries),
    )


@dataclass(frozen=True)
class ReviewItem:
    """A submission that the instructor should review."""

    row: Row
    lab: Lab
    result: Result  # the newest result
    reasons: list[str]
    score: Breakdown  # may come from an earlier result
    costly: Sequence[str] = ()  # see class_statistics.costly_errors()


def _ungraded(rows: list[Row]) -> list[ReviewItem]:
    """Returns the submissions without a grade. Refused submissions come first, because
    they require action from the instructor."""
    found = []
    for row in rows:
        for entry in row.entries:
            decided = entry.adjustment.excused or entry.adjustment.score is not None
            for result in () if decided else (entry.result, entry.newer):
                if result is not None and (reason := _missing_grade_reason(result)):
                    found.append(
                        ReviewItem(row, entry.lab, result, [reason], entry.breakdown)
                    )
    order = (Status.REFUSED, Status.INFRA_ERROR, Status.PENDING)
    return sorted(found, key=lambda item: order.index(item.result.status))


def _identical(rows: list[Row]) -> dict[tuple[str, str], list[tuple[str, str]]]:
    """Groups the team and name of each student by lab ID and submission hash.
    Unmodified starters and refused submissions are ignored."""
    found: dict[tuple[str, str], list[tuple[str, str]]] = {}
    for row in rows:
        for entry in row.entries:
            result = entry.result
            if result and result.status == Status.GRADED and not result.untouched:
                key = entry.lab.id, result.submission
                found.setdefault(key, []).append((entry.team, row.name))
    return found


def _to_review(rows: list[Row], statistics: Statistics) -> list[ReviewItem]:
    """Returns the graded submissions that the instructor should review."""
    found = []
    identical = _identical(rows)
    for row in rows:
        for entry in row.entries:
            if entry.result is None or _missing_grade_reason(entry.result):
                continue
            key = entry.lab.id, row.student.file
            reasons = list(statistics.to_review.get(key, []))
            costly = statistics.costly.get(key, [])
            same = identical.get((entry.lab.id, entry.result.submission), [])
            if names := [name for team, name in same if team != entry.team]:
                reasons.append(f"submitted the same files as {format_names(names, 3)}")
            if reasons or costly:
                found.append(
                    ReviewItem(
                        row, entry.lab, entry.result, reasons, entry.breakdown, costly
                    )
                )
    return found


def _relative(text: str, base: Path) -> Advice:
    """Rewrites the paths and commands in a message to be relative to `base`."""
    course = re.escape(f" --course {shlex.quote(str(base))}")
    folder = re.escape(str(base))
    pattern = re.compile(rf"{course}(?!\.?[\w/-])|(?<![\w./-]){folder}/")
    commands = text.commands if isinstance(text, Advice) else ()
    return Advice(pattern.sub("", text), [pattern.sub("", each) for each in commands])


def overview_page(
    course_results: Sequence[LabResults],
    warnings: Sequence[str] = (),
    instructions: Sequence[str] = (),
    students: list[Row] | None = None,
    statistics: Statistics | None = None,
    similar: Sequence[Similar] = (),
    answers: Sequence[AnswersLink] = (),
) -> str:
    """Renders the overview. `instructions` are the last steps under "What to do next".
    The rows and statistics are computed unless the caller provides them."""
    students = rows(course_results) if students is None else students
    statistics = statistics or collect_statistics(
        students, table_context(students, course_results, None)
    )
    course = course_results[0].course
    base = course.folder if INSTALLED else ROOT  # python3 -m grader runs in the kit
    kind = "kit's " if not INSTALLED else "" if course.is_implicit else "course "
    return (
        environment()
        .get_template("overview.html")
        .render(
            title=label([lab_results.lab for lab_results in course_results]),
            course=course,
            base=f"the {kind}folder '{base.name}'",
            classes=[
                _lab_summary(each, students, i, statistics.counts.get(each.lab.id, {}))
                for i, each in enumerate(course_results)
            ],
            findings=[
                replace(each, advice=_relative(each.advice, base))
                for each in attention.findings(course_results)
            ],
            similar=similar,
            answers=answers,
            submissions=statistics.rows,
            levels=sorted(
                {r.level for b in course_results for r in b.results if r.level}
            ),
            ungraded=_ungraded(students),
            to_review=_to_review(students, statistics),
            fix_manual=file_url(FIX_MANUAL) + FIX_SECTION,
            warnings=[_relative(each, base) for each in warnings],
            instructions=[_relative(each, base) for each in instructions],
        )
    )
