"""Stored grades that were made with other tests, points or seeds than today's, or by
another version of the grader, and the command that makes them again."""

from __future__ import annotations

import shlex
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import COMMAND, INSTALLED
from grader.common.text import Advice
from grader.grades import class_results
from grader.grades.class_results import Book
from grader.results import version
from grader.results.result import Result
from grader.results.statuses import Status
from labs.course.lab import Lab


@dataclass(frozen=True)
class Outdated:
    """The grades of a lab that are not today's, and why."""

    book: Book
    results: list[Result]
    why: list[str]
    graded: int  # of so many grades
    seed: str | None  # the one that was asked for, for most of them

    @property
    def lab(self) -> Lab:
        return self.book.lab

    @property
    def folders(self) -> dict[Path, set[str]]:
        """The folders of their submissions, with the students' file names."""
        found: dict[Path, set[str]] = {}
        for result in self.results:
            if result.folder:
                found.setdefault(Path(result.folder), set()).add(result.student.file)
        return {path: files for path, files in found.items() if path.exists()}


def _points(result: Result) -> dict[str, float]:
    return {test.name: test.max for test in result.tests}


def _today(lab: Lab, options: Options, grades: list[Result]) -> tuple[str, str]:
    """The versions of grader and lab; where nothing is built, those of the newest."""
    try:
        tested = version.lab_version(lab, options)
        return version.grader_version(), tested
    except GraderError:
        newest = max(grades, key=lambda result: result.graded_at)
        same = _points(newest) == {test.name: test.points for test in lab.tests}
        return newest.grader, newest.lab_version if same else ""


def _seed(result: Result, lab: Lab) -> str | None:
    """The seed that was asked for, if any was. Earlier versions of the grader gave all
    submissions the grading's own."""
    seed = version.chosen_seed(result)
    return None if seed == version.default_seed(lab, result.lab_version) else seed


def _changed(lab: Lab, grades: list[Result], today: str) -> dict[str, str]:
    """What is different about the tests of each other version of the lab."""
    points = {test.name: test.points for test in lab.tests}
    one_each = {result.lab_version: result for result in grades}
    return {
        tested: "other tests" if _points(result) == points else "other points"
        for tested, result in one_each.items()
        if tested != today
    }


def _why(
    result: Result, today: tuple[str, str], changed: dict[str, str], same_seed: bool
) -> str:
    if result.lab_version in changed:
        return changed[result.lab_version]
    if result.grader != today[0]:
        return "another version of the grader"
    return "" if same_seed else "another seed"


def find(book: Book, options: Options) -> Outdated:
    grades = [r for r in book.results if r.status == Status.GRADED]
    if not grades:
        return Outdated(book, [], [], 0, None)
    today = _today(book.lab, options, grades)
    seeds = [_seed(r, book.lab) for r in grades]
    asked = Counter(seeds)
    # The seed of most; of two that as many have, none in particular.
    seed = max(asked, key=lambda s: (asked[s], s is None, s or ""))
    changed = _changed(book.lab, grades, today[1])
    found = [(r, _why(r, today, changed, own == seed)) for r, own in zip(grades, seeds)]
    old = [result for result, why in found if why]
    return Outdated(
        book, old, sorted({why for _, why in found if why}), len(grades), seed
    )


def warning(old: Outdated, place: Path) -> Advice:
    """How many there are, why, and what to do; `place` holds the lab's results."""
    lab = old.lab
    flags = class_results.flags([lab], place)
    again = shlex.join([*COMMAND, "regrade", *flags])
    whole = f"make grade SUBMISSIONS=folder LAB={flags[1]}"
    if INSTALLED or "--out" in flags:
        whole = shlex.join([*COMMAND, "grade", *flags]) + " folder"
    known = sum(map(len, old.folders.values()))
    lost = len(old.results) - known
    fixes = [f"run: {again}"] if known else []
    if lost:
        fixes.append(
            (f"for {lost} of them " if known else "")
            + f"run: {whole}, where folder holds their submissions"
        )
    return Advice(
        f"{len(old.results)} of {old.graded} grades of {lab.label} are out of date: "
        f"they were made with {' or '.join(old.why)}. To grade them again, "
        + "; ".join(fixes),
        [again, whole],
    )
