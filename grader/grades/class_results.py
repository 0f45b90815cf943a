"""Combines the results of one or more labs by student."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Iterable, Optional, Sequence

from grader.common.errors import GraderError
from grader.common.paths import PRODUCTS
from grader.common.students import Student
from grader.grades import identity
from grader.results.reader import everything, with_tests
from grader.results.result import Measure, Result
from grader.results.statuses import Status
from labs.course.lab import ROOT, Lab

# A student's result, paired with any newer attempt that has no grade.
Pair = tuple[Result, Optional[Result]]


@dataclass(frozen=True)
class LabResults:
    """All results for one lab."""

    lab: Lab
    pairs: list[Pair]

    @property
    def results(self) -> list[Result]:
        return [result for result, _ in self.pairs]


class CourseResults(tuple[LabResults, ...]):
    """The results of several labs. Caches the matching of students across the labs."""

    @cached_property
    def people(self) -> identity.People:
        return _people(self)

    @cached_property
    def rows(self) -> list["Row"]:
        return _rows(self)


@dataclass(frozen=True)
class Entry:
    """A student's results for one lab."""

    lab: Lab
    result: Result | None  # None if the student did not submit this lab
    newer: Result | None = None
    # the student's other submissions, which do not count
    others: tuple[Result, ...] = ()

    def with_tests(self) -> Entry:
        """Returns a copy with all tests in memory."""
        result = with_tests(self.result) if self.result is not None else None
        return replace(self, result=result, others=tuple(map(with_tests, self.others)))


@dataclass(frozen=True)
class Row:
    """A student's entries, one per lab."""

    student: Student
    entries: tuple[Entry, ...]

    def with_tests(self) -> Row:
        """Returns a copy with all tests in memory."""
        return Row(self.student, tuple(entry.with_tests() for entry in self.entries))

    @property
    def results(self) -> list[Result]:
        return [entry.result for entry in self.entries if entry.result is not None]

    @property
    def counts(self) -> bool:
        """Returns whether the total is a valid grade. Labs that were not submitted add
        zero points."""
        return bool(self.results) and all(result.counts for result in self.results)

    @property
    def score(self) -> float:
        return sum(result.score for result in self.results)

    @property
    def spent_ms(self) -> int:
        return sum(result.spent_ms for result in self.results)

    @property
    def measures(self) -> list[Measure]:
        """Returns the measurements of all passed tests, in test order."""
        tests = [test for result in self.results for test in result.tests]
        return [measure for test in tests for measure in test.measures]

    @property
    def max(self) -> float:
        return sum(entry.lab.points for entry in self.entries)


def label(labs: Sequence[Lab]) -> str:
    return " and ".join(lab.label for lab in labs)


def folder(labs: Sequence[Lab], out: str | None) -> Path:
    """Returns the output folder for the pages and the gradebook of these labs."""
    if out:
        return Path(out)
    grades = PRODUCTS / "grades"
    return grades / labs[0].id if len(labs) == 1 else grades


def flags(labs: Sequence[Lab], out_dir: Path) -> list[str]:
    """Returns the command-line options that select these labs and their results."""
    args = []
    for lab in labs:
        builtin = lab.home.is_relative_to(ROOT / "labs")
        args += ["--lab", lab.id if builtin else str(lab.origin or lab.path)]
    default = out_dir.resolve() == folder(labs, None).resolve()
    return args if default else [*args, "--out", str(out_dir)]


def results_folder(labs: Sequence[Lab], lab: Lab, out_dir: Path) -> Path:
    """Returns the folder that holds the results for `lab`, which is one of `labs`."""
    return out_dir if len(labs) == 1 else out_dir / lab.id


def graded_labs(
    labs: Sequence[Lab], out_dir: Path, named: bool = True
) -> list[tuple[Lab, Path]]:
    """Returns each lab with its results folder. If `named` is false (the user did not
    specify the labs), omits labs without results, unless no lab has any."""
    folders = [(lab, results_folder(labs, lab, out_dir)) for lab in labs]
    existing = [
        (lab, path) for lab, path in folders if named or (path / "results").is_dir()
    ]
    if not existing and (out_dir / "results").is_dir():
        raise GraderError(
            f"{out_dir} contains the results of a single lab; specify the lab with "
            "--lab"
        )
    return existing or folders


def read(
    labs: Sequence[Lab], out_dir: Path, named: bool = True, zero_refused: bool = False
) -> Sequence[LabResults]:
    """Loads the stored results. With `zero_refused`, refused submissions count as 0."""
    course_results = [
        LabResults(lab, everything(path))
        for lab, path in graded_labs(labs, out_dir, named)
    ]
    if zero_refused:
        course_results = [
            LabResults(
                lab_results.lab,
                [(_zero(result), newer) for result, newer in lab_results.pairs],
            )
            for lab_results in course_results
        ]
    return CourseResults(course_results)


def _zero(result: Result) -> Result:
    return replace(result, zero=True) if result.status == Status.REFUSED else result


def entry(lab: Lab, pairs: Sequence[Pair]) -> Entry:
    """Builds a student's entry for a lab. A student has several results only if they
    submitted through different channels. In that case the best result counts,
    regardless of the order of the submissions."""
    if not pairs:
        return Entry(lab, None)
    if len(pairs) == 1:
        return Entry(lab, *pairs[0])
    ranked = sorted(
        pairs, key=lambda pair: (pair[0].counts, pair[0].score, pair[0].graded_at)
    )
    others = tuple(result for result, _ in ranked[:-1])
    return Entry(lab, *ranked[-1], others)


def student(known: Iterable[Student]) -> Student:
    """Merges several records of the same student into one."""
    people = list(dict.fromkeys(known))
    # prefer a full name to Canvas's "okoroada"
    with_full_name = [s for s in people if " " in s.name]
    identifiers = {
        kind: next((v for s in people if (v := getattr(s, kind))), "")
        for kind in identity.KINDS
    }
    return replace(people[0], name=(with_full_name or people)[0].name, **identifiers)


def people(course_results: Sequence[LabResults]) -> identity.People:
    return (
        course_results.people
        if isinstance(course_results, CourseResults)
        else _people(course_results)
    )


def _people(course_results: Sequence[LabResults]) -> identity.People:
    return identity.join(
        [[r.student for r in lab_results.results] for lab_results in course_results]
    )


def rows(course_results: Sequence[LabResults]) -> list[Row]:
    """Returns one row per student, sorted by `student.file`."""
    return (
        course_results.rows
        if isinstance(course_results, CourseResults)
        else _rows(course_results)
    )


def _rows(course_results: Sequence[LabResults]) -> list[Row]:
    found = [row_of(course_results, group) for group in people(course_results).groups]
    return sorted(found, key=lambda row: row.student.file)


def row_of(
    course_results: Sequence[LabResults], group: identity.Group, first: int = 0
) -> Row:
    """Builds a student's row. `first` is the Member.list_index of the first lab."""
    entries = [
        entry(
            lab_results.lab,
            [lab_results.pairs[m.index] for m in group if m.list_index == list_index],
        )
        for list_index, lab_results in enumerate(course_results, first)
    ]
    return Row(
        student(m.student for m in group if m.list_index >= first), tuple(entries)
    )


def row(lab: Lab, result: Result) -> Row:
    """Builds a row from a single result."""
    return Row(result.student, (Entry(lab, result),))
