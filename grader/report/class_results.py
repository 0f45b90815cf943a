"""Combines the stored results with the roster and the instructor's decisions, and gives
one row per student. Gradebooks, pages and exports are generated from these rows."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any, Optional, Sequence

from grader.common.errors import GraderError, StoreError
from grader.common.paths import IMPLICIT_COURSE, enclosing_course
from grader.common.students import Student, safe_name
from grader.common.text import format_names
from grader.legacy import old_scoring
from grader.legacy.migrate_names import superseded
from grader.report import adjustments as adjustments_file
from grader.report import matching, stored_roster, teams, waivers
from grader.report.adjustments import Adjustment, Adjustments
from grader.report.directory import Directory, describe
from grader.report.identity import first_last
from grader.report.marks import WRITTEN, Mark, check_same
from grader.report.matching import Person
from grader.report.roster import TEST_STUDENT, Roster
from grader.report.stored_answers import answer_code, answers_of
from grader.report.waivers import Waivers
from grader.results import attempt_log, attempts, settings
from grader.results.reader import everything, results_in, with_tests
from grader.results.result import Measure, Result, parse_rerun
from grader.results.score import Breakdown, Decisions, Outcome, Scheme, breakdown
from grader.results.settings import StoredOptions
from grader.results.statuses import Status
from labs.course import questions
from labs.course.course_file import Course
from labs.course.lab import ROOT, Lab, Test, total

# A student's result, paired with any newer attempt that has no grade.
Pair = tuple[Result, Optional[Result]]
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

    @property
    def results(self) -> list[Result]:
        return [result for result, _ in self.pairs]

    @cached_property
    def scheme(self) -> Scheme:
        return Scheme(self.lab, self.waivers)

    @cached_property
    def with_other_points(self) -> set[str]:
        """The file names of the grades that await a regrade with the current points."""
        points = {test.name: round(test.points, 6) for test in self.lab.tests}
        grades = [r for r in self.results if r.stored and r.status == Status.GRADED]
        versions = {
            version
            for version, each in {r.lab_version: r for r in grades}.items()
            if {self.lab.current_name(o.name): o.points for o in each.outcomes}
            != points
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


class CourseResults(tuple[LabResults, ...]):
    """The results of several labs. Caches the matching of students across the labs."""

    @cached_property
    def everybody(self) -> list[Row]:
        return _everybody(self)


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
        return Decisions(own.score, own.bonus, own.excused, marks)

    @cached_property
    def breakdown(self) -> Breakdown:
        return self.breakdown_of(self.result)

    def breakdown_of(self, result: Result | None) -> Breakdown:
        """Returns the student's score if `result` were the one that counts."""
        if result is None or not result.counts:
            return breakdown(None, self.scheme, self.decisions)
        others = old_scoring.alternatives(self.lab, result)
        return breakdown(result.outcomes, self.scheme, self.decisions, others)

    def earlier_breakdown(self, summary: dict[str, Any]) -> Breakdown:
        """Recomputes a past grade with the instructor's current decisions."""
        lab, harms = self.lab, summary.get("harms", {})
        causes, rules = summary.get("causes", {}), summary.get("rules", {})
        others = old_scoring.alternatives(lab, self.result)
        outcomes = [
            Outcome(
                name,
                test.part,
                test.points,
                points > 0,
                harms.get(name, ""),
                causes.get(name, ""),
                rules.get(name, ""),
                name in summary.get("minor", ()),
                parse_rerun(summary.get("reruns", {}).get(name)),
            )
            for name, points in summary["tests"].items()
            if (test := lab.by_name.get(lab.current_name(name)))
        ]
        score, maximum = summary["score"], summary.get("max", lab.points)
        plain = breakdown(outcomes, Scheme(lab), alternatives=others)
        if (plain.score, plain.max) == (score, maximum):
            return breakdown(outcomes, self.scheme, self.decisions, others)
        # It was graded with other points, of which only the sums are known.
        sums = [Outcome("", "", score, True), Outcome("", "", maximum - score, False)]
        scheme = Scheme(lab.with_tests([Test("", "", "", maximum)]))
        return breakdown(sums, scheme, self.decisions)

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
        return missing if self.code_score is not None else []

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
    def is_chosen(self) -> bool:
        """Whether the instructor chose the attempt that counts."""
        return bool(self.result and attempt_log.current(self.result).chosen)

    @property
    def is_zeroed(self) -> bool:
        """Whether the score for the code comes from --zero-refused."""
        decided = self.adjustment.score is not None or self.adjustment.excused
        return bool(self.result and self.result.zero) and not decided

    @property
    def has_marks(self) -> bool:
        return any(mark.typed is not None for mark in self.marks)

    @property
    def has_withheld_marks(self) -> bool:
        return any(mark.withheld is not None for mark in self.marks)

    @property
    def adjustment_notes(self) -> list[str]:
        return self.adjustment.notes(self.breakdown)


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
        """Whether this is the account behind Canvas's Student View. Its name differs
        between gradebooks and downloads."""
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
    def score(self) -> float:
        return total(entry.score or 0 for entry in self.entries)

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
        return total(e.max for e in self.entries if not e.adjustment.excused)


def label(labs: Sequence[Lab]) -> str:
    return " and ".join(lab.label for lab in labs)


def folder(course: Course, labs: Sequence[Lab], out: str | None) -> Path:
    """Returns the output folder for the pages and the gradebook of these labs."""
    if out:
        return Path(out)
    grades = course.folder / "grades"
    return grades / labs[0].id if len(labs) == 1 else grades


def flags(course: Course, labs: Sequence[Lab], out_dir: Path) -> list[str]:
    """Returns the command-line options that select these labs and their results."""
    args = []
    for lab in labs:
        builtin = lab.home.is_relative_to(ROOT / "labs")
        args += ["--lab", lab.id if builtin else str(lab.origin or lab.path)]
    if not course.is_implicit and enclosing_course(Path()) != course.folder:
        args += ["--course", str(course.folder)]
    default = out_dir.resolve() == folder(course, labs, None).resolve()
    return args if default else [*args, "--out", str(out_dir)]


def results_folder(labs: Sequence[Lab], lab: Lab, out_dir: Path) -> Path:
    """Returns the folder that holds the results for `lab`, which is one of `labs`."""
    return out_dir if len(labs) == 1 else out_dir / lab.id


def locate(lab: Lab, folder: Path) -> Path:
    """Returns a lab's results folder, given that folder itself, the results folder of
    several labs, or a course folder."""
    inside = (folder / "grades" / lab.id, folder / lab.id)
    return next((path for path in inside if path.is_dir()), folder)


def with_results(labs: Sequence[Lab], folder: Path) -> dict[Lab, Path]:
    """Returns the results folder of each lab that has results under `folder`."""
    located = {lab: locate(lab, folder) for lab in labs}
    return {
        lab: path
        for lab, path in located.items()
        if any(result.lab == lab.id for result in results_in(path))
    }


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
    """Loads the stored results without applying any course's deadlines. With
    `zero_refused`, refused submissions count as 0."""
    return CourseResults(
        read_lab(IMPLICIT_COURSE, lab, path, zero_refused)
        for lab, path in graded_labs(labs, out_dir, named)
    )


def read_lab(
    course: Course, lab: Lab, out: Path, zero_refused: bool = False
) -> LabResults:
    pairs = everything(out)
    obsolete = superseded([result for result, _ in pairs])
    pairs = [pair for pair in pairs if pair[0].student.file not in obsolete]
    if zero_refused or (settings.load(out).options or StoredOptions()).zero_refused:
        pairs = [(_zero(result), newer) for result, newer in pairs]
    return with_decisions(course, lab, out, pairs)


def read_leniently(course: Course, lab: Lab, out: Path) -> CourseResults:
    """Reads one lab, and skips the decisions about students who are not known yet."""
    found = read_lab(course, lab, out)
    typed = replace(found.adjustments, skip_unknown=True)
    return CourseResults([replace(found, adjustments=typed)])


def with_decisions(
    course: Course, lab: Lab, out: Path, pairs: list[Pair]
) -> LabResults:
    """Combines results with the roster and the decisions that are stored in `out`.
    A course's other results folders, such as one for a final ranking, fall back on the
    roster, the adjustments and the waivers of the course."""
    roster, typed = stored_roster.load(lab, out), adjustments_file.load(course, out)
    home, waived = course.results(lab.id), settings.load(out).waivers
    if not course.is_implicit and out.resolve() != home.resolve():
        waived = settings.load(home).waivers | waived
        roster = roster or stored_roster.load(lab, home)
        inherited = adjustments_file.load(course, home)
        typed = replace(
            typed,
            students=inherited.students | typed.students,
            sources=inherited.sources | typed.sources,
            skip_unknown=bool(inherited.students),
        )
    return LabResults(
        lab,
        pairs,
        roster and teams.applied(roster, (result for result, _ in pairs)),
        typed,
        waivers.updated(lab, waived, {}),
        out,
        course,
    )


def _zero(result: Result) -> Result:
    return replace(result, zero=True) if result.status == Status.REFUSED else result


def is_ordered(results: Sequence[Result]) -> bool:
    """Returns whether all submissions are from one platform and have a known order."""
    receipts = [result.receipt for result in results]
    return all(
        attempts.order(r) and r.platform == receipts[0].platform for r in receipts
    )


def _ranked(pairs: list[Pair], scheme: Scheme) -> list[Pair]:
    """Sorts a student's results so that the one that counts comes last. That is the
    attempt that the instructor chose, or any later upload. If none was chosen, it is
    the latest attempt, or the best one if their order is unknown."""
    if len(pairs) < 2:
        return pairs
    results = [result for result, _ in pairs]
    known = is_ordered(results)
    grades = [each for each in results if each.status == Status.GRADED]
    preferred = {each.student.file for each in attempt_log.preferred(grades)}

    def rank(pair: Pair) -> tuple[bool, bool, float, float, str]:
        result = pair[0]
        is_preferred = result.student.file in preferred
        order = attempts.order(result.receipt) if known else 0
        score = Entry(scheme, result).score or 0
        return result.counts, is_preferred, order, score, result.graded_at

    return sorted(pairs, key=rank)


def _entry(lab_results: LabResults, person: Person, index: int) -> Entry:
    """Builds a student's entry for one lab. `index` is the lab's position in the
    course."""
    scheme, roster = lab_results.scheme, lab_results.roster
    lines = tuple(person.lines.get(index, ()))
    adjustment = person.adjustments.get(index, Adjustment())
    pairs = [lab_results.pairs[i] for i in person.submissions.get(index, ())]
    if not pairs:
        entry = Entry(scheme, None, adjustment=adjustment, lines=lines)
        return _with_marks(entry, lab_results, person, index)
    *rest, (result, newer) = _ranked(pairs, scheme)
    others = tuple(other for other, _ in rest)
    flagged = result.receipt.late or bool(roster and roster.late.intersection(lines))
    time = result.receipt.time
    if adjustment.due and roster and lines:
        time = time or roster.times.get(lines[0], "")
    late = lab_results.adjustments.is_late(adjustment, time, flagged)
    group = matching.team_of(result.student, roster, lines)
    entry = Entry(scheme, result, newer, others, adjustment, lines, late, group)
    if own := person.overruled.get(index):
        entry = replace(entry, overruled=tuple(lab_results.pairs[i][0] for i in own))
    return _with_marks(entry, lab_results, person, index)


def _answer_codes(entry: Entry, out: Path) -> dict[str, str]:
    """For each table of marks, returns the hash of the student's current answer."""
    source = entry.written_work
    try:
        text = answers_of(out, source) if source else None
    except StoreError:  # answers.html reports this
        text = None
    answers = questions.parse_answers(entry.lab, text or "")
    return {
        f"{WRITTEN}.{number}": answer_code(question, answers, source)
        for number, question in enumerate(questions.assigned(entry.lab), 1)
    }


def _with_marks(
    entry: Entry, lab_results: LabResults, person: Person, index: int
) -> Entry:
    """Adds the student's own marks. A line for the current answer, or one without a
    code, takes priority over the lines for other answers."""
    marks = []
    codes: dict[str, str] = {}
    for mark in lab_results.marks:
        given = person.marks.get((index, mark.table), {})
        if any(given) and not codes:
            codes = _answer_codes(entry, lab_results.folder)
        current = [code for code in (codes.get(mark.table, ""), "") if code in given]
        if len(current) > 1:
            check_same(mark.table, person.student, *(given[code] for code in current))
        if given:
            code = current[0] if current else list(given)[-1]
            value = given[code].value
            mark = replace(mark, value=value, answer=code, stale=not current)
        elif (index, mark.table) in person.pending_marks:
            mark = replace(mark, pending=True)
        marks.append(mark)
    return replace(entry, marks=tuple(marks)) if marks else entry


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
    """Gives a student without a mark for written work the best mark in the team. The
    remaining students who have a score get the table's default, unless their mark was
    left blank."""
    pending = {
        (entry.team, mark.table)
        for entry in entries
        for mark in entry.marks
        if entry.team and mark.shared and mark.pending
    }
    best: dict[tuple[str, str], Mark] = {}
    for entry in entries:
        for mark in entry.marks:
            if entry.team and mark.shared and mark.value is not None:
                key = entry.team, mark.table
                rivals = mark, best.get(key, mark)
                best[key] = max(rivals, key=lambda m: (not m.stale, m.value))

    def filled(mark: Mark, entry: Entry) -> Mark:
        shared = best.get((entry.team, mark.table))
        if mark.value is not None:
            return shared if mark.stale and shared and not shared.stale else mark
        is_pending = mark.pending or (entry.team, mark.table) in pending
        default = None if is_pending or entry.code_score is None else mark.default
        return shared or replace(mark, value=default)

    return [
        replace(e, marks=tuple(filled(m, e) for m in e.marks)) if e.marks else e
        for e in entries
    ]


def _with_withheld_marks(entry: Entry, lab_results: LabResults) -> Entry:
    marks = tuple(
        replace(mark, value=None, withheld=mark.value)
        if (entry.key, mark.table) in lab_results.withheld
        else mark
        for mark in entry.marks
    )
    return replace(entry, marks=marks)


def _entries(lab_results: LabResults, people: list[Person], index: int) -> list[Entry]:
    """Returns each student's entry for one lab."""
    entries = [_entry(lab_results, person, index) for person in people]
    entries = _with_shared_marks(_with_teams(entries))
    if lab_results.withheld:
        return [_with_withheld_marks(entry, lab_results) for entry in entries]
    return entries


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
    columns = [_entries(each, people, i) for i, each in enumerate(course_results)]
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


def named(among: Sequence[Row], names: Sequence[str]) -> list[Row]:
    """Returns the rows of the students whom the instructor named in an option."""
    if not names:
        return []
    directory = Directory(
        [[row.student, *(result.student for result in row.results)] for row in among]
    )
    # The members of a group share a result, so prefer a student's own identifiers.
    personal = Directory([[row.student] for row in among])
    chosen: set[int] = set()
    for name in names:
        found = personal.find(name) or directory.find(name)
        if not found:
            raise GraderError(
                f"there is no student {name!r}; {directory.suggestion(name)}"
            )
        if len(found) > 1:
            raise GraderError(
                f"{name!r} matches {format_names(among[i].name for i in found)}; use a "
                "login, ID or email address"
            )
        chosen.update(found)
    return [among[index] for index in sorted(chosen)]


def row(lab: Lab, result: Result) -> Row:
    """Builds a row from a single result."""
    return Row(result.student, (Entry(Scheme(lab), result),))
