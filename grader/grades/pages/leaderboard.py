"""The class ranked by what tests have measured: a table for each kind of number.

Numbers are compared only between submissions with the same random inputs, which come
from the grading's seed and the judge. Submissions with other inputs, because not all
were graded again, get a table of their own.
"""

from dataclasses import dataclass
from typing import Iterator, Sequence

from grader.common.text import number, one_line
from grader.grades.class_results import Row
from grader.grades.pages.templating import environment
from grader.results.result import Measure, Result
from grader.results.version import grading_seed_of

SHOWN = 40  # characters of a name, in the terminal
APART = "with other random inputs: grade all again to compare"


@dataclass(frozen=True)
class Place:
    rank: int  # equal numbers have equal ranks
    who: str
    value: float


@dataclass(frozen=True)
class Board:
    measure: Measure  # of any student: name, unit and direction are the same
    apart: bool  # more students have had other luck
    places: list[Place]


Entries = list[tuple[Measure, str]]  # a measure and its student


def _board(entries: Entries, apart: bool) -> Board:
    sign = 1 if entries[0][0].best == "least" else -1
    values = sorted(sign * measure.value for measure, _ in entries)
    places = [
        Place(values.index(sign * measure.value) + 1, who, measure.value)
        for measure, who in entries
    ]
    return Board(entries[0][0], apart, sorted(places, key=lambda p: (p.rank, p.who)))


def has_measures(results: Sequence[Result]) -> bool:
    """Whether there is anything to rank by."""
    return any(t.measures for r in results if r.counts for t in r.tests)


def rank(rows: Sequence[Row], codes: bool = False) -> list[Board]:
    """One board a measure, in the order of the tests, each with the best first. By
    codes: of the submissions that it was measured on."""
    found: dict[str, dict[tuple[str, str], Entries]] = {}
    for row in rows:
        for result in row.results:
            who = result.submission[:12] if codes else row.student.name
            luck = (result.lab_version, grading_seed_of(result))
            for test in result.tests if result.counts else ():
                for measure in test.measures:
                    by_luck = found.setdefault(measure.title, {})
                    by_luck.setdefault(luck, []).append((measure, who))
    return [
        _board(entries, apart=index > 0)
        for by_luck in found.values()
        for index, entries in enumerate(sorted(by_luck.values(), key=len, reverse=True))
    ]


def text(boards: Sequence[Board]) -> Iterator[str]:
    for index, board in enumerate(boards):
        if index > 0:
            yield ""
        yield board.measure.title + (f", {APART}" if board.apart else "")
        for place in board.places:
            who = one_line(place.who, SHOWN)
            yield f"  {place.rank:>4}  {who:<{SHOWN}}  {number(place.value):>10}"


def page(boards: Sequence[Board], title: str) -> str:
    template = environment().get_template("leaderboard.html")
    return template.render(title=title, boards=boards, apart=APART)
