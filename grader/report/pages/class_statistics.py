"""Computes the per-test and per-submission statistics for the overview. Each process
that writes student pages computes them for its own batch of students."""

import os
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from markupsafe import Markup

from grader.common.text import number
from grader.exports import holds
from grader.exports.freshness import REPORTS, WITHHELD_REPORTS
from grader.report.pages.failures_page import FailurePages
from grader.report.pages.student_page import LabView, StudentView
from grader.report.pages.templating import render
from grader.results.result import Result, TestResult
from grader.results.statuses import BuildStatus, Kind, Status, Verdict
from grader.scores.entries import Entry, LabResults, Row
from labs.course.lab import Lab, total

COSTLY_SHARE = 0.25


@dataclass
class OutcomeCounts:
    """The outcomes of one test across many submissions."""

    passed: int = 0
    judged: int = 0
    kinds: Counter[Kind] = field(default_factory=Counter)
    # Run times, excluding build failures and tests cut off by the total time limit.
    ms: list[int] = field(default_factory=list)
    # The file names of the students who failed the test, unless it failed because of a
    # build error, or they submitted the unmodified starter.
    failed: list[str] = field(default_factory=list)

    def add(self, test: TestResult) -> None:
        if test.passed:
            self.passed += 1
        elif test.kind:
            self.kinds[test.kind] += 1
        if test.verdict != Verdict.INFRA_ERROR:
            self.judged += 1
            if test.kind not in (Kind.BUILD, Kind.TIME):
                self.ms.append(test.ms)


def _count(counts: dict[str, OutcomeCounts], entry: Entry, student: str) -> None:
    """Adds a student's graded result to the statistics of each test."""
    result = entry.result
    if result is None or not result.counts:
        return
    unbuilt = set().union(*_lost_to_build_errors(result, entry.lab).values())
    for name, test in zip(entry.lab.by_name, result.tests_of(entry.lab)):
        if test is None or test.kind == Kind.UNWRITTEN:
            continue
        count = counts.get(name) or counts.setdefault(name, OutcomeCounts())
        count.add(test)
        has_build_error = test.kind == Kind.BUILD or name in unbuilt
        if not (test.passed or has_build_error or result.untouched):
            count.failed.append(student)


def _add_parts(sums: dict[str, float], shown: LabView) -> None:
    """Adds a student's score for each part to `sums`, using the scores shown on the
    student's page. Skips students who have no score in the gradebook."""
    if shown.entry.final_code_score is not None:
        _add(sums, {each.part.id: each.score for each in shown.parts})


def _add(sums: dict[str, float], points: dict[str, float]) -> None:
    for key, value in points.items():
        sums[key] = total([sums.get(key, 0), value])


def _lost_to_build_errors(result: Result, lab: Lab) -> dict[str, set[str]]:
    """Maps each file with a build error to the failed tests of the files that were
    replaced because of it, including the tests of other parts that use those files."""
    files_of = {part.id: part.files for part in lab.parts}
    lost = defaultdict(set)
    for need in (n for n in result.needs if n.log and n.file in lab.files):
        for test in (test for test in result.tests if not test.passed):
            blamed = test.rerun.files if test.rerun else ()
            if need.file in (*files_of.get(test.part, ()), *blamed):
                lost[need.cause or need.file].add(lab.current_name(test.name))
    return lost


def costly_errors(entry: Entry) -> list[str]:
    """Describes each source line at which a crash or a broken coding rule costs more
    than COSTLY_SHARE of the lab. Also describes each build error that costs as much, or
    that keeps other files from linking. Costs include hidden tests and other parts."""
    result, score = entry.result, entry.breakdown
    if result is None or score.charges is None or entry.adjustment.is_scored:
        return []
    charges, names_by_site = score.charges, defaultdict(set)
    for test in result.tests:
        if not test.passed and test.site:
            names_by_site[test.site].add(entry.lab.current_name(test.name))
    costs = {site: charges.cost(names) for site, names in names_by_site.items()}
    limit, causes = COSTLY_SHARE * score.code_max, {n.cause for n in result.needs}
    found = [
        f"one error, in {site}, costs {number(cost)} points"
        for site, cost in costs.items()
        if cost > limit
    ]
    for file, names in _lost_to_build_errors(result, entry.lab).items():
        if (cost := charges.cost(names)) > limit or file in causes:
            found.append(f"the build error in {file} costs {number(cost)} points")
    return found


def review_reasons(entry: Entry) -> list[str]:
    """Returns the reasons why an instructor should review a graded submission."""
    result, reasons = entry.result, []
    if result is None:
        return []
    if result.status == Status.REFUSED:
        reasons.append(f"refused and counted as 0: {result.note}")
    kinds = Counter(test.kind for test in result.tests_of(entry.lab) if test)
    for kind, description in (
        (Kind.HANG, "hangs or is far too slow"),
        (Kind.TIME, "exceeded the total time limit"),
        (Kind.MEMORY, "ran out of memory"),
        (Kind.FLOOD, "prints in an infinite loop"),
        (Kind.CHANNEL, "interfered with the channel to the judge"),
        (Kind.FORBIDDEN, "wrote to a global variable or made a forbidden call"),
    ):
        if count := kinds[kind]:
            reasons.append(f"{description} ({count} test{'s' if count > 1 else ''})")
    if result.build is not None and result.build.status == BuildStatus.COMPILE_ERROR:
        reasons.append("does not build")
    if result.build is not None and result.build.status == BuildStatus.REFUSED:
        reasons.append(f"breaks a rule: {result.build.rule}")
    reasons += [
        f"the {need.whose} version of {need.file} was used: {need.why}"
        for need in result.needs
        if need.log
    ]
    reasons += result.advice
    if result.untouched:
        reasons.append("submitted the unmodified starter")
    return reasons


@dataclass(frozen=True)
class Logs:
    """The students' log files for one lab."""

    folder: str  # relative to the overview, with a trailing slash
    names: frozenset[str]


def logs_of(lab: Lab, out: Path) -> Logs:
    """Lists a lab's log files. They are under `out` if it holds a single lab's results,
    and under the lab's subfolder otherwise."""
    folder = "logs/" if (out / "results").is_dir() else f"{lab.id}/logs/"
    try:
        return Logs(folder, frozenset(os.listdir(out / folder)))
    except OSError:
        return Logs(folder, frozenset())


@dataclass(frozen=True)
class TableContext:
    """Class-wide data needed to render the rows of the submissions table."""

    slowest: int  # the longest grading time, in ms
    logs: dict[str, Logs]  # by lab ID
    failures: dict[str, FailurePages]  # by lab ID
    withheld: set[str]  # the file names of the students whose reports are withheld

    def report_link(self, row: Row) -> str:
        """Returns the path of a student's full report, relative to the overview."""
        folder = WITHHELD_REPORTS if row.student.file in self.withheld else REPORTS
        return f"{folder}/{row.student.file}.html"

    def failures_link(self, entry: Entry) -> str:
        """Returns the path of the failures page for an entry, or "" if it has none."""
        pages = self.failures.get(entry.lab.id)
        return pages.link(entry.result) if pages and entry.result else ""


def table_context(
    students: Sequence[Row], course_results: Sequence[LabResults], out: Path | None
) -> TableContext:
    """Builds the context. If the output folder `out` is given, rows link to files."""
    slowest = max((row.spent_ms for row in students), default=0) or 1
    withheld = holds.withheld_reports(students, course_results)
    if out is None:
        return TableContext(slowest, {}, {}, withheld)
    logs = {each.lab.id: logs_of(each.lab, out) for each in course_results}
    failures = {
        each.lab.id: FailurePages(each, students, index, out)
        for index, each in enumerate(course_results)
    }
    return TableContext(slowest, logs, failures, withheld)


@dataclass
class Statistics:
    """The statistics for a set of students."""

    # Test outcomes, by lab ID and test name.
    counts: dict[str, dict[str, OutcomeCounts]] = field(default_factory=dict)
    # The sum of the students' scores for each part, by lab ID and part ID.
    part_sums: dict[str, dict[str, float]] = field(default_factory=dict)
    # Reasons to review a submission, by lab ID and the student's file name.
    to_review: dict[tuple[str, str], list[str]] = field(default_factory=dict)
    # The results of costly_errors(), with the same keys.
    costly: dict[tuple[str, str], list[str]] = field(default_factory=dict)
    rows: Markup = Markup()  # rendered rows of the submissions table


def collect_statistics(pages: Sequence[StudentView], table: TableContext) -> Statistics:
    students = [page.row for page in pages]
    found = Statistics(rows=render("submissions.html", rows=students, table=table))
    for row, labs in pages:
        for shown in labs:
            entry = shown.entry
            _count(found.counts.setdefault(entry.lab.id, {}), entry, row.student.file)
            _add_parts(found.part_sums.setdefault(entry.lab.id, {}), shown)
            if reasons := review_reasons(entry):
                found.to_review[entry.lab.id, row.student.file] = reasons
            if errors := costly_errors(entry):
                found.costly[entry.lab.id, row.student.file] = errors
    return found


def merge_statistics(parts: Iterable[Statistics]) -> Statistics:
    """Merges the statistics of several batches, which must be in row order."""
    merged = Statistics()
    for part in parts:
        merged.to_review.update(part.to_review)
        merged.costly.update(part.costly)
        merged.rows += part.rows
        for lab, points in part.part_sums.items():
            _add(merged.part_sums.setdefault(lab, {}), points)
        for lab, counts in part.counts.items():
            sums = merged.counts.setdefault(lab, {})
            for name, count in counts.items():
                summed = sums.setdefault(name, OutcomeCounts())
                summed.passed += count.passed
                summed.judged += count.judged
                summed.kinds.update(count.kinds)
                summed.ms += count.ms
                summed.failed += count.failed
    return merged
