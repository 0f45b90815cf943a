"""Checks the penalty for not implementing a part's main idea. In the six-week course,
it should be about half of the part's points or 20 points, whichever is less.

By default, only a few of the part's tests run, which gives a lower bound on the cost.
With THOROUGH=1, all of the part's tests run, and further mutants are checked.
"""

from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

import pytest

from grader.results.score import Outcome, Scheme, breakdown
from labs.course import course_file
from labs.course.lab import Lab
from labs.course.short_path import PATH
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import build_mutant, load
from tests.verdicts.workbench import Result

pytestmark = pytest.mark.thorough

LABS = {lab.id: lab for lab in course_file.recommended()["six-weeks"].chosen_labs()}
MAX_TARGET = 20
TOLERANCE = 0.2  # how far the cost may fall below the target, as a fraction of it


class Shortcut(NamedTuple):
    part: str
    mutant: str
    # Space-separated patterns for the tests to run by default. It is empty if they are
    # too slow. The mutant's `caught_by` tests are then assumed to fail.
    tests: str = ""
    share: float = 1 / 2  # the target cost, as a fraction of the part's points


SHORTCUTS = [
    Shortcut("tokens", "lab1-modulo-placement", "Churn.* RingLookup.* Preference*"),
    Shortcut("voting", "lab2-votes-only-counted", "Quorum.*"),
    Shortcut(
        "register",
        "lab2-register-wall-clock-versions",
        "*.PutSupersedes* *UnderReordering *WhileNodesCrash *WithDelayedMessages",
    ),
    Shortcut("register", "lab2-register-no-write-back", "Register.Get* *.Retries*"),
    Shortcut("clocks", "lab3-clock-compare-by-sum", "ClockOrder.*"),
    Shortcut("siblings", "lab3-siblings-last-write-wins", "Siblings*"),
    Shortcut(
        "coordinator",
        "lab3-coordinator-never-replicates",
        "Store.[GKN]* Forw* Put.* Quorums.*",
    ),
    Shortcut("dvv", "lab3-dvv-put-drops-all", "DottedPut.* DottedMerge.*"),
    Shortcut("carts", "lab3-cart-reconcile-takes-the-first", "CartReconcile.*"),
    Shortcut("detector", "lab4-detector-never-probes", "DetectorProbes.*"),
    Shortcut("sloppy", "lab4-sloppy-knows-owners-only", "Sloppy*"),
    Shortcut("handoff", "lab4-handoff-never-looks", "Handoff.Repairs*"),
    Shortcut(
        "merkle", "lab4-merkle-compare-asks-for-all", "*Differ* *Similar* *Tree *Model*"
    ),
    Shortcut("antientropy", "lab4-sync-without-trees"),
    Shortcut("shop", "lab5-shop-no-hedge"),
]
if is_thorough():
    SHORTCUTS += [
        Shortcut("antientropy", "lab4-sync-sends-whole-store"),
        # These implement the part's main idea, but skip a second one.
        Shortcut("coordinator", "lab3-coordinator-no-read-repair", share=1 / 3),
        Shortcut("detector", "lab4-detector-probes-at-one-pace", share=1 / 3),
        Shortcut("merkle", "lab4-merkle-hashes-anew", share=1 / 3),
    ]


def failures(shortcut: Shortcut, tests: list[str], out: Path) -> dict[str, Result]:
    mutant = load(shortcut.mutant)
    patterns = ["*"] if is_thorough() else shortcut.tests.split()
    if not patterns:
        caught = (test for test in tests if test in mutant.caught_by)
        return {test: Result(test, "failed", "", "", None) for test in caught}
    build_mutant(shortcut.mutant, out)
    selected = [t for t in tests if any(fnmatchcase(t, each) for each in patterns)]
    results = workbench.judge(mutant.lab, out, selected, shrink_s=0)
    return {test: r for test, r in results.items() if r.verdict == "failed"}


def cost(lab: Lab, failed: dict[str, Result]) -> float:
    outcomes = [
        Outcome(t.name, t.part, t.points, False, r.harm, r.cause, r.rule)
        if (r := failed.get(t.name))
        else Outcome(t.name, t.part, t.points, True)
        for t in lab.tests
    ]
    score = breakdown(outcomes, Scheme(lab)).score
    assert score is not None
    return lab.points - score


def test_every_part_of_the_path_has_a_shortcut() -> None:
    covered = {(load(each.mutant).lab.id, each.part) for each in SHORTCUTS}
    assert covered == {(lab, part) for lab, parts in PATH.items() for part in parts}


@pytest.mark.parametrize("shortcut", SHORTCUTS, ids=lambda each: each.mutant)
def test_skipping_an_idea_is_expensive(shortcut: Shortcut, tmp_path: Path) -> None:
    lab = LABS[load(shortcut.mutant).lab.id]
    (part,) = (each.id for each in lab.parts if each.name == shortcut.part)
    target = min(shortcut.share * lab.points_of(part=part), MAX_TARGET)
    failed = failures(shortcut, [test.name for test in lab.of(part=part)], tmp_path)
    assert cost(lab, failed) >= (1 - TOLERANCE) * target, sorted(failed)
