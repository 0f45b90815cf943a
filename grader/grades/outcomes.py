"""How the tests of a lab went for one student, told by those that were not simply
passed.

A large class has millions of tests, and most were passed. So the file of a result is
compared with what it would be if all were passed, and only the other tests are parsed.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from functools import cache, lru_cache
from itertools import compress, count
from operator import ne
from typing import Any, NamedTuple, Sequence

from grader.results.reader import Stored
from grader.results.result import Measure, Result, TestResult, parse_test
from labs.course.lab import Lab, Test

# These begin a line, as no text in JSON does.
MS = b',\n   "ms": '
BEGIN, END = b"\n  {", b"\n  }"  # of a test
NO_MEASURES = b'\n   "measures": []\n  },'

SHARED_MOST = 1000  # bytes: longer texts are rarely those of others


class Went(NamedTuple):
    """How a test went."""

    verdict: str
    kind: str
    points: float
    message: str
    measures: tuple[Measure, ...]


@dataclass(frozen=True)
class Outcomes:
    # By place in the lab: the tests that were not simply passed. None: it has not run.
    others: dict[int, Went | None]
    ms: list[int]  # that each test of the lab took


def outcomes(result: Result, lab: Lab) -> Outcomes:
    if not isinstance(result, Stored) or "tests" in vars(result):
        return _from_tests(result.tests, lab)
    try:
        return _comparer(lab).outcomes(result.read())
    except (ValueError, TypeError):  # made with other tests, or written by others
        return _from_tests(result.parsed(), lab)


def _went(test: TestResult) -> Went:
    return Went(test.verdict, test.kind, test.points, test.message, test.measures)


def _plain(test: Test) -> tuple[Any, ...]:
    """How a test went that was simply passed."""
    return "passed", "", test.points, "", ()


def _from_tests(tests: list[TestResult], lab: Lab) -> Outcomes:
    by_name = {test.name: test for test in tests}
    others: dict[int, Went | None] = {}
    ms = []
    for place, test in enumerate(lab.tests):
        got = by_name.get(test.name)
        went = _went(got) if got is not None else None
        if went != _plain(test):
            others[place] = went
        ms.append(got.ms if got is not None else 0)
    return Outcomes(others, ms)


def _split(data: bytes) -> tuple[Sequence[bytes], Sequence[bytes]]:
    """The ms of each test in the file of a result, and the texts around these numbers:
    text N ends with the members of test N that come before its ms."""
    pieces = data.split(MS)
    pieces[0] = b"," + BEGIN + pieces[0].rpartition(BEGIN)[2]
    pieces[-1] = pieces[-1].partition(b"\n ]")[0] + b"," + BEGIN
    ms, _, texts = zip(*[piece.partition(b",") for piece in pieces])
    return ms[1:], texts


class _Comparer:
    """Compares files of results with that of a student who has passed all tests."""

    def __init__(self, lab: Lab) -> None:
        tests = [
            asdict(TestResult(t.name, t.part, t.suite, t.points, t.points, "passed"))
            for t in lab.tests
        ]
        self.tests = lab.tests
        _, self.usual = _split(json.dumps({"tests": tests}, indent=1).encode("ascii"))
        self.shared = lru_cache(5_000)(self.differences)

    def outcomes(self, data: bytes) -> Outcomes:
        ms, texts = _split(data)
        if len(texts) != len(self.usual):
            raise ValueError("other tests")
        others: dict[int, Went | None] = {}
        for place in compress(count(), map(ne, texts, self.usual)):
            text = texts[place]
            if len(text) < SHARED_MOST:
                measures, went = self.shared(place, text)
            else:
                measures, went = self.differences(place, text)
            if measures:
                members = texts[place - 1].rpartition(BEGIN)[2] + b"," + measures
                others[place - 1] = self.parsed(place - 1, members)
            if went is not None:
                others[place] = went
        return Outcomes(others, list(map(int, ms)))

    def differences(self, place: int, text: bytes) -> tuple[bytes, Went | None]:
        """What an unusual text says: the measures of the test before, if it has any,
        and how this test went, unless it was simply passed."""
        before, _, members = text.rpartition(BEGIN)
        measured = place > 0 and before != NO_MEASURES
        measures = before.rpartition(END)[0] if measured else b""
        if measured and not measures:
            raise ValueError("another layout")
        if self.usual[place].endswith(BEGIN + members):
            return measures, None
        went = self.parsed(place, members)  # it may only have had other points
        return measures, None if went == _plain(self.tests[place]) else went

    def parsed(self, place: int, members: bytes) -> Went:
        """How a test went, by the text of its members."""
        test = parse_test(json.loads(b'{%s, "ms": 0}' % members))
        if place == len(self.tests) or test.name != self.tests[place].name:
            raise ValueError("other tests")
        return _went(test)


_comparer = cache(_Comparer)
