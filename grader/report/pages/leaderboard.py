"""Ranks the class by the values that tests measured, with one table per measure.

Values are comparable only between submissions that had the same random inputs, which
depend on the grading seed and the judge. After a partial regrade, submissions with
different inputs are ranked in a separate table.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from grader.common.text import number, one_line
from grader.platforms import registry
from grader.report.pages.templating import environment
from grader.results.result import Measure, Result
from grader.results.seeds import grading_seed_of
from grader.results.statuses import Waiver
from grader.rosters import sections, stored_roster
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults, Row
from labs.course.lab import Lab

NAME_WIDTH = 40  # width of the name column in the terminal
OTHER_INPUTS_NOTE = "with different random inputs (regrade the whole class to compare)"


@dataclass(frozen=True)
class Place:
    rank: int  # equal values share a rank
    who: str
    value: float


@dataclass(frozen=True)
class Board:
    measure: Measure  # any student's measure; provides the name, unit and direction
    # True if these students had different random inputs from the largest group.
    other_inputs: bool
    places: list[Place]


Entries = list[tuple[Measure, str]]  # (measure, student's name or code)


def _board(entries: Entries, other_inputs: bool) -> Board:
    sign = 1 if entries[0][0].best == "least" else -1
    values = sorted(sign * measure.value for measure, _ in entries)
    places = [
        Place(values.index(sign * measure.value) + 1, who, measure.value)
        for measure, who in entries
    ]
    return Board(
        entries[0][0], other_inputs, sorted(places, key=lambda p: (p.rank, p.who))
    )


def has_measures(results: Sequence[Result]) -> bool:
    """Returns whether any graded result has a measurement."""
    return any(t.measures for r in results if r.counts for t in r.tests)


def _enrolled(lab_results: LabResults) -> set[str] | None:
    """Returns the identifiers on the course's newest rosters, or None if they cannot
    be compared with this lab's roster."""
    own, course = lab_results.roster, lab_results.course
    if own is None or course.is_implicit:
        return None
    grades = course.results(lab_results.lab.id).parent
    newest = stored_roster.newest(grades, registry.PLATFORMS)
    students = [student for each in newest for student in each.students.values()]
    if not sections.are_comparable(students, own.students.values()):
        return None
    return set().union(*map(sections.identifiers, students))


def _exclusion(row: Row, entry: Entry, lab_results: LabResults) -> str:
    """Returns the reason for not ranking a student, or "" if there is none."""
    if row.is_test_student:
        return "test student"
    if entry.adjustment.excused:
        return "excused"
    if entry.code_score == 0:
        return "score 0"
    if entry.adjustment.withhold:
        return "report withheld"
    return "not on the roster" if lab_results.roster and not entry.lines else ""


def eligible(course_results: Sequence[LabResults]) -> tuple[list[Row], list[str]]:
    """Returns the rows to rank, and the excluded students' names with the reasons."""
    rows, omitted = [], []
    enrolled = list(map(_enrolled, course_results))
    for row in class_results.rows(course_results):
        entries = []
        for entry, lab_results, current in zip(row.entries, course_results, enrolled):
            reason = _exclusion(row, entry, lab_results)
            if current and current.isdisjoint(sections.identifiers(row.student)):
                reason = reason or "not on the newest roster"
            if not reason:
                entries.append(entry)
            elif entry.result and has_measures([entry.result]):
                omitted.append(f"{row.name} ({entry.lab.id}: {reason})")
        rows.append(replace(row, entries=tuple(entries)))
    return rows, omitted


def _unsafe_parts(entry: Entry, result: Result) -> set[str]:
    """Returns the parts with a safety failure, such as a lost write. A design with such
    a failure is not ranked."""
    waived, name = entry.scheme.waivers, entry.lab.current_name
    return {t.part for t in result.tests if t.harm and name(t.name) not in waived}


def rank(rows: Sequence[Row], codes: bool = False) -> list[Board]:
    """Returns one board per measure, in test order, with the best value first. With
    `codes`, students are identified by their submission hash instead of their name."""
    found: dict[str, dict[tuple[str, str], Entries]] = {}
    for row in rows:
        for entry in row.entries:
            if (result := entry.result) is None:
                continue
            who = result.submission[:12] if codes else row.name
            inputs = (result.lab_version, grading_seed_of(result))
            unsafe = _unsafe_parts(entry, result)
            for test in result.tests if result.counts else ():
                if test.part in unsafe:
                    continue
                waiver = entry.scheme.waivers.get(entry.lab.current_name(test.name))
                for measure in test.measures if waiver != Waiver.DROPPED else ():
                    by_inputs = found.setdefault(measure.title, {})
                    by_inputs.setdefault(inputs, []).append((measure, who))
    return [
        _board(entries, other_inputs=index > 0)
        for by_inputs in found.values()
        for index, entries in enumerate(
            sorted(by_inputs.values(), key=len, reverse=True)
        )
    ]


def text(boards: Sequence[Board]) -> Iterator[str]:
    for index, board in enumerate(boards):
        if index > 0:
            yield ""
        yield board.measure.title + (
            f", {OTHER_INPUTS_NOTE}" if board.other_inputs else ""
        )
        for place in board.places:
            who = one_line(place.who, NAME_WIDTH)
            yield f"  {place.rank:>4}  {who:<{NAME_WIDTH}}  {number(place.value):>10}"


def page(boards: Sequence[Board], labs: Sequence[Lab], codes: bool = False) -> str:
    template = environment().get_template("leaderboard.html")
    return template.render(
        title=class_results.label(labs),
        boards=boards,
        codes=codes,
        definitions={name: text for lab in labs for name, text in lab.measures.items()},
        other_inputs_note=OTHER_INPUTS_NOTE,
    )
