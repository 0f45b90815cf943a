"""Builds each student's row: selects the result that counts, and adds the marks."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.errors import StoreError
from grader.common.students import Student, is_participant_file, safe_name
from grader.decisions import confirmations
from grader.decisions.adjustments import Adjustment
from grader.decisions.marks import WRITTEN, Mark, check_same
from grader.results import attempt_log, attempts
from grader.results.result import Result
from grader.results.score import Scheme
from grader.results.statuses import Status
from grader.rosters import matching
from grader.rosters.identity import first_last
from grader.rosters.matching import Person
from grader.scores import lateness
from grader.scores.entries import Entry, LabResults, Pair, Row
from grader.scores.lateness import Times
from grader.scores.stored_answers import answer_code, answers_of
from labs.course import questions


def has_zip_times(results: Sequence[Result]) -> bool:
    """Returns whether only the timestamps in a platform's zip files order the results.
    A student has several such results if their participant number has changed."""
    is_numbered = any(is_participant_file(r.student.file) for r in results)
    return is_numbered and all(
        r.receipt.zipped and r.student.participant for r in results
    )


def is_ordered(results: Sequence[Result]) -> bool:
    """Returns whether all submissions are from one platform and have a known order."""
    receipts = [result.receipt for result in results]
    return has_zip_times(results) or all(
        attempts.order(r) and r.platform == receipts[0].platform for r in receipts
    )


def _ranked(pairs: list[Pair], scheme: Scheme) -> list[Pair]:
    """Sorts a student's results so that the one that counts comes last. That is the
    attempt that the instructor chose, or any later upload. If none was chosen, it is
    the latest attempt, or the best one if their order is unknown."""
    if len(pairs) < 2:
        return pairs
    results = [result for result, _ in pairs]
    known, by_file_time = is_ordered(results), has_zip_times(results)
    grades = [each for each in results if each.status == Status.GRADED]
    preferred = {each.student.file for each in attempt_log.preferred(grades)}

    def rank(pair: Pair) -> tuple[bool, bool, float, str, float, str]:
        result = pair[0]
        is_preferred = result.student.file in preferred
        order = attempts.order(result.receipt) if known else 0
        time = result.receipt.file_time if by_file_time else ""
        score = Entry(scheme, result).score or 0
        return result.counts, is_preferred, order, time, score, result.graded_at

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
    if result.out_of_time and confirmations.of_score(result) in lab_results.confirmed:
        entry = replace(entry, is_confirmed=True)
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
    result or a platform's file ID, or belong to the same group."""
    groups = {e.result.student.file: e.team for e in entries if e.result and e.team}

    def team(result: Result) -> str:
        file, upload = result.student.file, result.receipt.upload
        return groups.get(file, f"//{upload}" if upload else f"/{file}")

    return [
        replace(e, team=e.team or team(e.result)) if e.result else e for e in entries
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


def _with_lateness(
    entries: list[Entry], people: list[Person], lab_results: LabResults, times: Times
) -> Iterator[Entry]:
    deadlines: dict[str, list[float]] = {}  # by team
    for entry, person in zip(entries, people):
        if entry.lines:
            on_site = times.deadline(person.student.user)
            own = lab_results.adjustments.deadline(entry.adjustment, on_site)
            deadlines.setdefault(entry.team, []).append(own)
    has_written_marks = any(mark.shared for mark in lab_results.marks)
    for entry in entries:
        if (result := entry.result) and entry.lines:
            uploads = times.uploads.get(result.student.file, ())
            due = max(deadlines[entry.team])
            if late := lateness.of(
                result, uploads, due, entry.scheme, has_written_marks
            ):
                entry = replace(entry, late=True, lateness=late)
        yield entry


def _entries(lab_results: LabResults, people: list[Person], index: int) -> list[Entry]:
    """Returns each student's entry for one lab."""
    entries = [_entry(lab_results, person, index) for person in people]
    entries = _with_shared_marks(_with_teams(entries))
    if lab_results.times:
        entries = list(_with_lateness(entries, people, lab_results, lab_results.times))
    if lab_results.adjustments.separate_checkoff:
        entries = [replace(entry, separate_checkoff=True) for entry in entries]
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


def build_rows(course_results: Sequence[LabResults]) -> list[Row]:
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
