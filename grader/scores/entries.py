"""The data model of the reports: a row per student, with an entry for each lab."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from enum import Enum, auto
from functools import cached_property
from pathlib import Path
from typing import Any

from grader.common.paths import IMPLICIT_COURSE
from grader.common.students import Student, describe
from grader.common.text import MAX_NAMES, format_names
from grader.decisions.adjustments import Adjustment, Adjustments
from grader.decisions.marks import Mark
from grader.decisions.waivers import Waivers
from grader.results import attempt_log
from grader.results.reader import with_tests
from grader.results.result import Result
from grader.results.score import Breakdown, Decisions, LateCredit, Scheme
from grader.results.statuses import Status
from grader.rosters.roster import TEST_STUDENT, Roster
from grader.scores.lateness import Lateness, Times
from grader.scores.rescoring import score_result, score_summary
from labs.course.course_file import Course
from labs.course.lab import Lab, total

# A student's result, paired with any newer attempt that has no grade.
Pair = tuple[Result, Result | None]
# Identifies an entry by the student's roster rows and the result's name.
EntryKey = tuple[tuple[int, ...], str]


@dataclass(frozen=True)
class LabResults:
    """Everything that is stored for one lab. `lab` has the frozen points."""

    lab: Lab
    pairs: list[Pair]
    roster: Roster | None = None
    adjustments: Adjustments = field(default_factory=Adjustments)
    waivers: Waivers = field(default_factory=dict)
    folder: Path = Path()
    course: Course = IMPLICIT_COURSE
    # The marks to exclude from scoring, as (entry, table) pairs. See stale_marks.py.
    withheld: frozenset[tuple[EntryKey, str]] = frozenset()
    # The roster's rows that may be older than the download that was just graded. Their
    # statuses still decide which reports are packed, but cause no warnings.
    old_rows: frozenset[int] = frozenset()
    confirmed: frozenset[str] = frozenset()  # see decisions/confirmations.py
    times: Times | None = None  # set only for a synced lab
    held_by_sync: frozenset[str] = frozenset()  # see class_results.held_by_sync()

    @property
    def results(self) -> list[Result]:
        return [result for result, _ in self.pairs]

    @cached_property
    def scheme(self) -> Scheme:
        credit = self.course.late_credit.get(self.lab.id, ())
        return Scheme(self.lab, self.waivers, credit)

    @cached_property
    def with_other_points(self) -> set[str]:
        """The file names of the grades that await a regrade with the current points."""
        grades = [r for r in self.results if r.stored and r.status == Status.GRADED]
        versions = {
            version
            for version, each in {r.lab_version: r for r in grades}.items()
            if not each.has_points_of(self.lab)
        }
        return {r.student.file for r in grades if r.lab_version in versions}

    @property
    def marks(self) -> tuple[Mark, ...]:
        """The marks that every student needs, without values."""
        return tuple(table.blank for table in self.adjustments.tables)

    @property
    def points(self) -> float:
        """The lab's maximum, including the marks."""
        return Entry(self.scheme, None, marks=self.marks).max


@dataclass(frozen=True)
class Entry:
    """A student's results for one lab."""

    scheme: Scheme
    result: Result | None  # None if the student did not submit this lab
    newer: Result | None = None
    # the student's other submissions, which do not count
    others: tuple[Result, ...] = ()
    adjustment: Adjustment = Adjustment()
    lines: tuple[int, ...] = ()  # the student's rows in the lab's roster
    late: bool | None = False  # None if an extension cannot be checked
    # Equal for students who submitted together, and different for all others.
    team: str = ""
    marks: tuple[Mark, ...] = ()  # one for each table of marks that has points
    overruled: tuple[Result, ...] = ()  # replaced by a `submission` line
    separate_checkoff: bool = False  # only the platform has the check-off's mark
    is_confirmed: bool = False  # the instructor accepts a score that was cut short
    lateness: Lateness | None = None  # set only in a synced lab

    def with_tests(self) -> Entry:
        """Returns a copy with all tests in memory."""
        result = with_tests(self.result) if self.result is not None else None
        return replace(self, result=result, others=tuple(map(with_tests, self.others)))

    @property
    def lab(self) -> Lab:
        return self.scheme.lab

    @property
    def key(self) -> EntryKey:
        return self.lines, self.result.student.file if self.result else ""

    @property
    def written_work(self) -> Result | None:
        """The submission whose answers are marked. A newer attempt takes precedence
        even if it has no grade, because it might contain only answers.md."""
        known = (self.newer, self.result, *reversed(self.others))
        return next((r for r in known if r and (r.answers or r.attachments)), None)

    @property
    def decisions(self) -> Decisions:
        own, marks = self.adjustment, [(mark.value, mark.max) for mark in self.marks]
        late = self.lateness.credit if self.lateness else LateCredit()
        written = total(mark.value or 0 for mark in self.marks if mark.shared)
        typed = own.score, own.bonus, own.excused, marks, own.total
        return Decisions(*typed, late, written)

    @cached_property
    def breakdown(self) -> Breakdown:
        return self.breakdown_of(self.result)

    def breakdown_of(self, result: Result | None) -> Breakdown:
        """Returns the student's score if `result` were the one that counts."""
        return score_result(result, self.scheme, self.decisions)

    def earlier_breakdown(self, summary: dict[str, Any]) -> Breakdown:
        """Recomputes a past grade with the instructor's current decisions."""
        return score_summary(summary, self.result, self.scheme, self.decisions)

    @cached_property
    def fell_from(self) -> dict[str, Any] | None:
        """The summary of the best earlier grade, if it is better than the current one.
        A lower score does not count if the maximum is lower by at least as much."""
        now, history = self.breakdown, self.result.history if self.result else []
        if not history or now.tests is None:
            return None
        best = max(history, key=lambda summary: float(summary["score"]))
        before = self.earlier_breakdown(best)
        removed = max(0, before.code_max - now.code_max)
        return best if total([before.tests or 0, -now.tests, -removed]) > 0 else None

    @property
    def code_score(self) -> float | None:
        """The score after adjustments but without marks, or None if there is none."""
        return self.breakdown.code

    @property
    def unmarked(self) -> list[Mark]:
        """The missing marks that prevent a student from having a score."""
        missing = [mark for mark in self.marks if mark.value is None]
        return missing if self.code_score is not None and self.score is None else []

    @property
    def score(self) -> float | None:
        """The score with adjustments and marks, or None if there is none yet."""
        return self.breakdown.score

    @property
    def max(self) -> float:
        return self.breakdown.max

    @property
    def is_open(self) -> bool:
        """Whether a submission is still waiting for a grade from the tests."""
        decided = self.code_score is not None or self.adjustment.excused
        return self.result is not None and not decided

    @property
    def is_cut_short(self) -> bool:
        """Whether the score may be too low because of the time limit, and the
        instructor has neither confirmed nor replaced it."""
        score, own = self.breakdown, self.adjustment
        if self.is_confirmed or own.is_scored or own.excused:
            return False
        is_full = score.tests is None or score.tests >= score.code_max
        return bool(self.result and self.result.out_of_time) and not is_full

    @property
    def final_code_score(self) -> float | None:
        """`code_score`, or None while the score is withheld from the gradebook."""
        return None if self.is_cut_short else self.code_score

    @property
    def final_score(self) -> float | None:
        """`score`, or None while the score is withheld from the gradebook."""
        return None if self.is_cut_short else self.score

    @property
    def is_chosen(self) -> bool:
        """Whether the instructor chose the attempt that counts."""
        return bool(self.result and attempt_log.current(self.result).chosen)

    @property
    def is_zeroed(self) -> bool:
        """Whether the score for the code comes from --zero-refused."""
        decided = self.adjustment.is_scored or self.adjustment.excused
        return bool(self.result and self.result.zero) and not decided

    @property
    def has_marks(self) -> bool:
        return any(mark.typed is not None for mark in self.marks)

    @property
    def has_withheld_marks(self) -> bool:
        return any(mark.withheld is not None for mark in self.marks)

    @property
    def adjustment_notes(self) -> list[str]:
        notes = self.adjustment.notes(self.breakdown)
        if self.lateness and any(self.breakdown.late):
            notes.insert(0, f"Late upload: {self.lateness.text}.")
        return notes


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
    def is_test_student(self) -> bool:
        """Whether this is the account behind a platform's student view. Its name
        differs between gradebooks and downloads."""
        name = self.student.name
        variants = "Test Student", "studenttest"
        return name == TEST_STUDENT or bool(self.student.canvas) and name in variants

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
    def is_final(self) -> bool:
        """Whether the total may be exported."""
        return self.counts and not any(entry.is_cut_short for entry in self.entries)

    @property
    def score(self) -> float:
        return total(entry.score or 0 for entry in self.entries)

    @property
    def spent_ms(self) -> int:
        return sum(result.spent_ms for result in self.results)

    @property
    def max(self) -> float:
        return total(e.max for e in self.entries if not e.adjustment.excused)


Entries = list[tuple[Row, Entry]]  # each student's entry for one lab


class Overlap(Enum):
    """Specifies which students in a finding are already reported by
    accounting.summary(). `collect` prints that summary, so it omits those students from
    the finding."""

    NONE = auto()  # the finding adds information that the summary lacks
    UNSCORED = auto()  # those who are on the roster but have no score
    ALL = auto()  # everyone on the roster, because the summary gives the same reason


@dataclass(frozen=True)
class Finding:
    """A list of students who are in the same situation in one lab."""

    title: str
    students: list[tuple[Row, str]]  # each with a detail, which may be empty
    advice: str = ""
    needs_action: bool = False
    overlap: Overlap = Overlap.UNSCORED

    @property
    def text(self) -> str:
        return self.listing(MAX_NAMES)

    def listing(self, limit: int | None = None) -> str:
        names = (
            f"{row.name} ({detail})" if detail else row.name
            for row, detail in self.students
        )
        return f"{self.title}: {format_names(names, limit)}. {self.advice}".strip()
