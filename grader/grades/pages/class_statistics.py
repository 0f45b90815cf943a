"""What the overview says of each submission and test. The processes that write the
pages of students find it, each for its share of the class."""

from __future__ import annotations

import os
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Iterable, Sequence

from markupsafe import Markup

from grader.grades.class_results import Book, Entry, Row
from grader.grades.pages.templating import render
from grader.results.result import Result, TestResult
from grader.results.statuses import BuildStatus, Kind, Status, Verdict
from labs.course.lab import Lab


@dataclass
class Count:
    """How a test went, over many submissions."""

    passed: int = 0
    judged: int = 0
    kinds: Counter[Kind] = field(default_factory=Counter)
    ms: list[int] = field(default_factory=list)  # of those that ran to their end

    def add(self, test: TestResult) -> None:
        if test.passed:
            self.passed += 1
        elif test.kind:
            self.kinds[test.kind] += 1
        if test.verdict != Verdict.INFRA_ERROR:
            self.judged += 1
            if test.kind not in (Kind.BUILD, Kind.TIME):
                self.ms.append(test.ms)


def _counts(lab: Lab, results: list[Result]) -> dict[str, Count]:
    """Returns the statistics of each test of a lab, by test name."""
    counts = {test.name: Count() for test in lab.tests}
    for result in results:
        for test in filter(None, result.tests_of(lab)):
            counts[test.name].add(test)
    return counts


def attention(entry: Entry) -> list[str]:
    """Why an instructor should look at a submission that has a grade."""
    result, why = entry.result, []
    if result is None:
        return []
    if result.status == Status.REFUSED:
        why.append(f"refused, and counts as 0: {result.note}")
    kinds = Counter(test.kind for test in result.tests_of(entry.lab) if test)
    for kind, words in (
        (Kind.HANG, "hangs or is far too slow"),
        (Kind.TIME, "ran out of its total time"),
        (Kind.MEMORY, "ran out of memory"),
        (Kind.FLOOD, "floods its output"),
        (Kind.CHANNEL, "touched the judge's channel"),
        (Kind.FORBIDDEN, "made a forbidden system call"),
    ):
        if count := kinds[kind]:
            why.append(f"{words} ({count} test{'s' if count > 1 else ''})")
    if result.build is not None and result.build.status == BuildStatus.COMPILE_ERROR:
        why.append("does not build")
    if result.build is not None and result.build.status == BuildStatus.REFUSED:
        why.append(f"breaks a rule: {result.build.rule}")
    why += [
        f"the reference's {need.file} was used: {need.why}"
        for need in result.needs
        if need.log
    ]
    if result.untouched:
        why.append("handed in the starter as it was handed out")
    return why


@dataclass(frozen=True)
class Logs:
    """The students' logs of one lab."""

    folder: str  # where they are, seen from the overview, with a slash at the end
    names: frozenset[str]


def logs_of(lab: Lab, out: Path) -> Logs:
    """The results of one lab are in `out`, those of several in folders of it."""
    folder = "logs/" if (out / "results").is_dir() else f"{lab.id}/logs/"
    try:
        return Logs(folder, frozenset(os.listdir(out / folder)))
    except OSError:
        return Logs(folder, frozenset())


@dataclass(frozen=True)
class Table:
    """What the rows of the table of submissions need to know of the class."""

    slowest: int  # ms
    logs: dict[str, Logs]  # by lab


def table_context(
    students: Sequence[Row], books: Sequence[Book], out: Path | None
) -> Table:
    """With `out`, the folder of the overview, the table has links to the logs there."""
    slowest = max((row.spent_ms for row in students), default=0) or 1
    return Table(slowest, {b.lab.id: logs_of(b.lab, out) for b in books} if out else {})


@dataclass
class Facts:
    """What is found of some students."""

    # How tests went, by lab and name.
    counts: dict[str, dict[str, Count]] = field(default_factory=dict)
    # What is odd about submissions, by lab and the student's file name.
    odd: dict[tuple[str, str], list[str]] = field(default_factory=dict)
    rows: Markup = Markup()  # of the table of submissions


def collect_statistics(students: Sequence[Row], table: Table) -> Facts:
    found = Facts(rows=render("submissions.html", rows=students, table=table))
    graded: dict[Lab, list[Result]] = {}
    for row in students:
        for entry in row.entries:
            if entry.result is None:
                continue
            results = [r for r in (entry.result, *entry.others) if r.counts]
            graded.setdefault(entry.lab, []).extend(results)
            if why := attention(entry):
                found.odd[entry.lab.id, row.student.file] = why
    for lab, several in graded.items():
        found.counts[lab.id] = _counts(lab, several)
    return found


def together(parts: Iterable[Facts]) -> Facts:
    """The facts of all students, whose parts come in order."""
    whole = Facts()
    for part in parts:
        whole.odd.update(part.odd)
        whole.rows += part.rows
        for lab, counts in part.counts.items():
            sums = whole.counts.setdefault(lab, {})
            for name, count in counts.items():
                total = sums.setdefault(name, Count())
                total.passed += count.passed
                total.judged += count.judged
                total.kinds.update(count.kinds)
                total.ms += count.ms
    return whole
