"""Combines the stored results with the roster and the instructor's decisions, and gives
one row per student. Gradebooks, pages and exports are generated from these rows."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property
from pathlib import Path
from typing import Any, Optional, Sequence

from grader.common.errors import GraderError
from grader.common.paths import PRODUCTS
from grader.common.students import Receipt, Student, safe_name
from grader.grades import adjustments as adjustments_file
from grader.grades import matching, settings, stored_roster
from grader.grades.adjustments import Adjustment, Adjustments
from grader.grades.directory import describe
from grader.grades.identity import first_last
from grader.grades.marks import Mark
from grader.grades.matching import Person
from grader.grades.roster import Roster
from grader.grades.waivers import Waivers, waived_lab, waived_result
from grader.intake.migrate_names import superseded
from grader.results.reader import everything, with_tests
from grader.results.result import Measure, Result
from grader.results.statuses import Status
from labs.course.lab import ROOT, Lab, Part, Test, total

# A student's result, paired with any newer attempt that has no grade.
Pair = tuple[Result, Optional[Result]]


@dataclass(frozen=True)
class LabResults:
    """Everything that is stored for one lab. Waivers and adjustments are not yet
    applied to `lab` and `pairs`."""

    lab: Lab
    pairs: list[Pair]
    roster: Roster | None = None
    adjustments: Adjustments = field(default_factory=Adjustments)
    waivers: Waivers = field(default_factory=dict)
    folder: Path = Path()
    earlier_packages: bool = True  # whether they get their allowance

    @property
    def results(self) -> list[Result]:
        return [result for result, _ in self.pairs]

    @property
    def withdrawn_allowances(self) -> bool:
        """Whether stored results have allowances that the instructor turned off."""
        return not self.earlier_packages and any(r.allowance for r in self.results)

    @cached_property
    def graded_lab(self) -> Lab:
        """The lab with the points that the class was graded with. If the tests or their
        points have changed since then, the grades keep the old ones until a regrade."""
        grades = [r for r in self.results if r.status == Status.GRADED]
        if len({r.max for r in grades}) != 1:
            return self.lab
        sample = with_tests(grades[0])
        current = {test.name: test.points for test in self.lab.tests}
        if {test.name: test.max for test in sample.tests} == current:
            return self.lab
        # With an unchanged maximum, only the versions reveal a partial regrade.
        mixed = len({r.lab_version for r in grades}) > 1
        if mixed and sample.max == self.lab.points:
            return self.lab
        return _as_graded(self.lab, sample)

    @cached_property
    def waived_lab(self) -> Lab:
        return waived_lab(self.graded_lab, self.waivers)

    @property
    def marks(self) -> tuple[Mark, ...]:
        """The marks that every student needs, without values."""
        return tuple(table.blank for table in self.adjustments.tables)

    @property
    def points(self) -> float:
        """The lab's maximum, including the marks."""
        return total([self.waived_lab.points, *(mark.max for mark in self.marks)])


def _as_graded(lab: Lab, result: Result) -> Lab:
    """Returns the lab with the tests and points of a result."""
    tests = tuple(
        replace(
            lab.by_name.get(test.name) or Test(test.name, "", "", 0),
            part=test.part,
            suite=test.suite,
            points=test.max,
        )
        for test in result.tests
    )
    known = {part.id: part for part in lab.parts}
    ids = sorted({test.part for test in tests})
    parts = tuple(known.get(each, Part(each, "", "")) for each in ids)
    return replace(lab, parts=parts, tests=tests, by_name={t.name: t for t in tests})


class CourseResults(tuple[LabResults, ...]):
    """The results of several labs. Caches the matching of students across the labs."""

    @cached_property
    def everybody(self) -> list[Row]:
        return _everybody(self)


@dataclass(frozen=True)
class Entry:
    """A student's results for one lab, with waivers applied."""

    lab: Lab
    result: Result | None  # None if the student did not submit this lab
    newer: Result | None = None
    # the student's other submissions, which do not count
    others: tuple[Result, ...] = ()
    adjustment: Adjustment = Adjustment()
    lines: tuple[int, ...] = ()  # the student's rows in the lab's roster
    late: bool = False
    # Equal for students who submitted together, and different for all others.
    team: str = ""
    # The summary of the best earlier grade, if it is better than the current one.
    fell_from: dict[str, Any] | None = None
    marks: tuple[Mark, ...] = ()  # one for each table of marks that has points

    def with_tests(self) -> Entry:
        """Returns a copy with all tests in memory."""
        result = with_tests(self.result) if self.result is not None else None
        return replace(self, result=result, others=tuple(map(with_tests, self.others)))

    @property
    def earned(self) -> float | None:
        """The score from the tests, or None if there is no grade."""
        return self.result.score if self.result and self.result.counts else None

    @property
    def code_score(self) -> float | None:
        """The score after adjustments but without marks, or None if there is none."""
        return self.adjustment.applied_to(self.earned)

    @property
    def code_max(self) -> float:
        """The maximum points in effect when `code_score` was computed."""
        graded = self.result is not None and self.result.status == Status.GRADED
        if self.result is None or not graded or self.adjustment.score is not None:
            return self.lab.points
        return round(self.result.max, 6)

    @property
    def unmarked(self) -> list[Mark]:
        """The missing marks that prevent a student from having a score."""
        missing = [mark for mark in self.marks if mark.value is None]
        return missing if self.code_score is not None else []

    @property
    def score(self) -> float | None:
        """The score with adjustments and marks, or None if there is none yet."""
        if self.unmarked:
            return None
        marked = total(mark.value or 0 for mark in self.marks)
        return self.adjustment.applied_to(self.earned, marked)

    @property
    def max(self) -> float:
        """The maximum of `score`."""
        return total([self.code_max, *(mark.max for mark in self.marks)])

    @property
    def class_max(self) -> float:
        """The class's maximum. It differs from `max` only while some students have been
        regraded with another maximum and this one has not."""
        return total([self.lab.points, *(mark.max for mark in self.marks)])

    @property
    def class_score(self) -> float | None:
        """The score out of `class_max`."""
        if self.score is None or self.max in (0, self.class_max):
            return self.score
        return round(self.score / self.max * self.class_max, 2)

    @property
    def is_open(self) -> bool:
        """Whether a submission is still waiting for a grade from the tests."""
        decided = self.code_score is not None or self.adjustment.excused
        return self.result is not None and not decided

    @property
    def has_marks(self) -> bool:
        return any(mark.value is not None for mark in self.marks)

    @property
    def adjustment_notes(self) -> list[str]:
        return self.adjustment.notes(self.earned)


@dataclass(frozen=True)
class Row:
    """A student's entries, one per lab."""

    student: Student
    entries: tuple[Entry, ...]
    has_namesake: bool = False
    # The students that this one may be identical to.
    candidates: tuple[Student, ...] = ()

    def with_tests(self) -> Row:
        """Returns a copy with all tests in memory."""
        return replace(self, entries=tuple(e.with_tests() for e in self.entries))

    @property
    def name(self) -> str:
        """The student's name, with an identifier if another student has that name."""
        student = self.student
        return describe(student) if self.has_namesake else student.name

    @property
    def has_page(self) -> bool:
        """Whether there is anything to report about this student."""
        return any(e.result or e.adjustment_notes or e.has_marks for e in self.entries)

    @property
    def results(self) -> list[Result]:
        return [entry.result for entry in self.entries if entry.result is not None]

    @property
    def counts(self) -> bool:
        """Returns whether the total is a valid grade. Labs that were not submitted add
        zero points."""
        scored = any(entry.score is not None for entry in self.entries)
        return scored and not any(e.is_open or e.unmarked for e in self.entries)

    @property
    def score(self) -> float:
        return total(entry.class_score or 0 for entry in self.entries)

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
        return total(e.class_max for e in self.entries if not e.adjustment.excused)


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
    return CourseResults(
        _read_lab(lab, path, zero_refused)
        for lab, path in graded_labs(labs, out_dir, named)
    )


def _read_lab(lab: Lab, out: Path, zero_refused: bool) -> LabResults:
    pairs = everything(out)
    obsolete = superseded([result for result, _ in pairs])
    pairs = [pair for pair in pairs if pair[0].student.file not in obsolete]
    if zero_refused:
        pairs = [(_zero(result), newer) for result, newer in pairs]
    stored = settings.load(out)
    found = LabResults(
        lab,
        pairs,
        stored_roster.load(lab, out),
        adjustments_file.load(out),
        folder=out,
        earlier_packages=stored.earlier_packages,
    )
    tests = found.graded_lab.by_name if stored.waivers else {}
    waivers = {name: each for name, each in stored.waivers.items() if name in tests}
    return replace(found, waivers=waivers)


def _zero(result: Result) -> Result:
    return replace(result, zero=True) if result.status == Status.REFUSED else result


def _order(receipt: Receipt) -> float:
    """Returns a number that is larger for later submissions to the same platform, or 0
    if the order is unknown."""
    if receipt.time:
        return datetime.fromisoformat(receipt.time).timestamp()
    return int(receipt.upload or 0)


def _ranked(pairs: list[Pair]) -> list[Pair]:
    """Sorts a student's results so that the one that counts comes last. That is the
    latest attempt if the order is known, and otherwise the best one."""
    if len(pairs) < 2:
        return pairs
    receipts = [result.receipt for result, _ in pairs]
    known = all(_order(r) and r.platform == receipts[0].platform for r in receipts)

    def rank(pair: Pair) -> tuple[bool, float, float, str]:
        result = pair[0]
        order = _order(result.receipt) if known else 0
        return result.counts, order, result.score, result.graded_at

    return sorted(pairs, key=rank)


def _entry(lab_results: LabResults, person: Person, index: int) -> Entry:
    """Builds a student's entry for one lab. `index` is the lab's position in the
    course."""
    lab, roster = lab_results.waived_lab, lab_results.roster
    lines = tuple(person.lines.get(index, ()))
    adjustment = person.adjustments.get(index, Adjustment())
    if adjustment.score is not None:  # dropping a test must not change its percentage
        score = adjustment.score * lab.points / lab_results.graded_lab.points
        adjustment = replace(adjustment, score=round(score, 6))
    pairs = _ranked([lab_results.pairs[i] for i in person.submissions.get(index, ())])
    marks = tuple(
        replace(mark, value=person.marks.get((index, mark.table)))
        for mark in lab_results.marks
    )
    if not pairs:
        return Entry(lab, None, adjustment=adjustment, lines=lines, marks=marks)
    *others, result = (
        waived_result(r, lab, lab_results.waivers, lab_results.earlier_packages)
        for r, _ in pairs
    )
    stored, newer = pairs[-1]
    late = (
        result.receipt.late
        or lab_results.adjustments.is_late(result.receipt.time)
        or (roster is not None and not roster.late.isdisjoint(lines))
    )
    group = matching.team_of(result.student, roster, lines)
    fell = _fell(stored)
    return Entry(
        lab, result, newer, tuple(others), adjustment, lines, late, group, fell, marks
    )


def _fell(result: Result) -> dict[str, Any] | None:
    """Returns the best earlier grade if it is better than the current one. A lower
    score does not count if the maximum is lower by at least as much."""
    best = max(result.history, key=lambda grade: float(grade["score"]), default=None)
    if best is None or not result.counts:
        return None
    removed = max(0, best.get("max", result.max) - result.max)
    return best if total([best["score"], -result.score, -removed]) > 0 else None


def _with_teams(entries: list[Entry]) -> list[Entry]:
    """Completes `team` for one lab's entries. Students are a team if they share a
    result or belong to the same group."""
    groups = {e.result.student.file: e.team for e in entries if e.result and e.team}
    return [
        replace(e, team=e.team or groups.get(file := e.result.student.file, f"/{file}"))
        if e.result
        else e
        for e in entries
    ]


def _with_shared_marks(entries: list[Entry]) -> list[Entry]:
    """Gives a student without a mark for written work the best mark in the team."""
    best: dict[tuple[str, str], float] = {}
    for entry in entries:
        for mark in entry.marks:
            if entry.team and mark.shared and mark.value is not None:
                key = entry.team, mark.table
                best[key] = max(mark.value, best.get(key, 0))

    def filled(mark: Mark, team: str) -> Mark:
        own = mark.value is not None
        return mark if own else replace(mark, value=best.get((team, mark.table)))

    return [
        replace(e, marks=tuple(filled(m, e.team) for m in e.marks)) if best else e
        for e in entries
    ]


def _unique_file(student: Student, taken: set[str]) -> str:
    """Returns a name for a student's page. If the student has no submission of their
    own, the page is named after one of their identifiers."""
    known = student.login or student.email or student.id or student.name
    file = student.file or safe_name(known)
    while file in taken:
        file = safe_name(f"{file} again")
    taken.add(file)
    return file


def _everybody(course_results: Sequence[LabResults]) -> list[Row]:
    people = matching.match(
        [
            matching.Assignment(
                [result.student for result in each.results],
                each.roster,
                each.adjustments,
            )
            for each in course_results
        ]
    )
    columns = [
        _with_shared_marks(
            _with_teams([_entry(lab_results, person, index) for person in people])
        )
        for index, lab_results in enumerate(course_results)
    ]
    students = {person: person.student for person in people}
    names = Counter(first_last(student.name) for student in students.values())
    taken: set[str] = set()
    files = {
        person: _unique_file(students[person], taken)
        for person in sorted(people, key=lambda person: not students[person].file)
    }
    found = [
        Row(
            replace(students[person], file=files[person]),
            entries,
            names[first_last(students[person].name)] > 1,
            tuple(students[candidate] for candidate in person.candidates),
        )
        for person, entries in zip(people, zip(*columns))
    ]
    return sorted(found, key=lambda row: (row.name.casefold(), row.student.file))


def everybody(course_results: Sequence[LabResults]) -> list[Row]:
    """Returns a row for each student who has submitted or is on a roster, by name."""
    if isinstance(course_results, CourseResults):
        return course_results.everybody
    return _everybody(course_results)


def rows(course_results: Sequence[LabResults]) -> list[Row]:
    """Returns the rows of the students who have a result or an adjustment."""
    return [row for row in everybody(course_results) if row.has_page]


def row(lab: Lab, result: Result) -> Row:
    """Builds a row from a single result."""
    return Row(result.student, (Entry(lab, result),))
