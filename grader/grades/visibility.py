"""What a student may see of a result: the one place that decides it.

A hidden test shows a neutral name and its fixed hint: no name, no values, nothing
that the program printed. Names of hidden tests are also struck out of everything
else that is shown (messages of public tests, build logs).
"""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass
from functools import cache, lru_cache
from typing import Callable, NamedTuple

from grader.common.text import cut, number, visible
from grader.grades.outcomes import Outcomes, Went, outcomes
from grader.results.result import Need, Result
from labs.course.lab import ROOT, Lab

PASSED, FAILED, NOT_RUN = "passed", "failed", "not run"


class Shown(NamedTuple):
    """One test as its student sees it."""

    name: str
    number: str  # "A.3"
    part: str
    hidden: bool
    status: str  # "passed" | "failed" | "not run"
    points: float
    max: float
    message: str


@dataclass(frozen=True)
class View:
    tests: list[Shown]
    others: dict[int, Shown]  # by place: those that were not simply passed
    build_log: str
    note: str
    needs: list[Said]


@dataclass(frozen=True)
class Said:
    """How the files were taken, or whose file of an earlier lab was used and what the
    build said of the student's own."""

    sentence: str
    log: str


@cache
def passed(lab: Lab) -> list[Shown]:
    """What a student sees who has passed all tests."""
    counts: Counter[str] = Counter()
    found: list[Shown] = []
    for test in lab.tests:
        counts[test.part] += 1
        about = lab.known_as(test), f"{test.part}.{counts[test.part]}", test.part
        hidden, points = test.suite == "hidden", test.points
        found.append(Shown(*about, hidden, PASSED, points, points, ""))
    return found


@cache
def _look(lab: Lab) -> Callable[[int, Went | None], Shown]:
    """How students see a test of the lab that they have not simply passed."""
    strike = _striker(lab)

    @lru_cache(10_000)  # of a large class, many went alike
    def shown(place: int, got: Went | None) -> Shown:
        test, status = lab.tests[place], NOT_RUN
        if got is not None and got.verdict != "infra-error":
            status = PASSED if got.verdict == "passed" else FAILED
        message = got.message if got is not None else ""
        if test.suite == "hidden":
            message = ""
            if status == FAILED:
                message = f"Hint: {test.hint}"
                if got is not None and got.kind == "build":
                    message = "Not run, because your code did not build."
        elif got is not None and status == PASSED and got.measures:
            message = "\n".join(
                f"{m.name}: {number(m.value)} {m.unit}" for m in got.measures
            )
        if status == NOT_RUN:
            message = "Not graded yet: this is not your fault, it will be tried again."
        return passed(lab)[place]._replace(
            status=status,
            points=got.points if got is not None and status == PASSED else 0,
            message=strike(cut(visible(message))),
        )

    return shown


def view(result: Result, lab: Lab, known: Outcomes | None = None) -> View:
    """The outcomes of the tests are found here, unless they are known already."""
    strike = _striker(lab)
    known = known or outcomes(result, lab)
    look = _look(lab)
    others = {place: look(place, got) for place, got in known.others.items()}
    tests = passed(lab).copy()
    for place, test in others.items():
        tests[place] = test
    log = result.build.log if result.build is not None else ""
    note = {
        "refused": "Your submission was not taken"
        + (". " if result.zero else ", and has no grade. ")
        + result.note,
        "pending": "This submission is not graded to the end yet.",
        "infra-error": "The grader failed, not your code. "
        "It will try again; this is no grade.",
    }.get(result.status, "")
    if result.build is not None and result.build.status == "infra-error":
        log = ""
    return View(
        tests,
        others,
        log and strike(cut(visible(log))),
        note and strike(cut(visible(note))),
        [
            *built_from(result.files, lab),
            *(Said(strike(visible(remark)), "") for remark in result.remarks),
            *(
                Said(strike(whose(need)), strike(cut(visible(need.log))))
                for need in result.needs
                if need.file not in lab.given
            ),
        ],
    )


def reason(result: Result, lab: Lab) -> str:
    """Why a submission was refused."""
    return _striker(lab)(cut(visible(result.note)))


def built_from(files: list[str], lab: Lab) -> list[Said]:
    """Which files count, if the student has split some: only those are built that are
    needed."""
    if set(files) <= set(lab.sources):
        return []
    return [Said(visible(f"Graded: {', '.join(files)}."), "")]


def whose(need: Need) -> str:
    if need.whose == "own":
        return f"Your own {visible(need.file)} of an earlier lab was used."
    return visible(
        f"The reference's {need.file} of an earlier lab was used: {need.why}. "
        "That costs no points here."
    )


class _Striker:
    """Strikes the names of hidden tests and this machine's folders out of a text."""

    def __init__(self, lab: Lab) -> None:
        public = {word for test in lab.of("public") for word in test.name.split(".")}
        words = {test.name for test in lab.of("hidden")}
        for test in lab.of("hidden"):
            words |= {
                word
                for word in test.name.split(".")
                if word not in public and len(word) > 8
            }
        ordered = sorted(words, key=len, reverse=True)
        self.pattern = re.compile("|".join(map(re.escape, ordered)) or r"(?!)")

    def __call__(self, text: str) -> str:
        return self.pattern.sub("[hidden]", text.replace(f"{ROOT}/", ""))


@cache
def _striker(lab: Lab) -> _Striker:
    return _Striker(lab)
