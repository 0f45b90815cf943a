"""Checks that a mistake at a rare boundary costs only a few points."""

import pytest

from labs.course.syllabus import Syllabus, chosen
from tests.verdicts.mutants.mutant import (
    JudgeRequest,
    evaluate_cached,
    load,
    without_assertions,
)
from tests.verdicts.workbench import WORK

pytestmark = pytest.mark.thorough

# Without part B, as in the six-week course, each remaining test is worth more.
SHORT = Syllabus("core", ("A", "C"))


def cost(name: str, syllabus: Syllabus) -> float:
    """Returns the total points of the tests that a mutant fails."""
    mutant = load(name)
    points = {test.name: test.points for test in chosen(mutant.lab, syllabus).tests}
    request = JudgeRequest(mutant.lab, without_assertions(mutant), list(points))
    found = evaluate_cached(request, WORK / f"{name}-cost-{syllabus.track}")
    assert found.build_status == 0, found.build_output
    return sum(points[r.test] for r in found.results if r.verdict != "passed")


@pytest.mark.parametrize(
    ("name", "syllabus", "max_cost"),
    [
        ("lab1-lookup-strictly-after", SHORT, 13),
        ("lab1-lookup-strictly-after", Syllabus(), 13),
        ("lab1-list-ties-by-join", SHORT, 13),
        ("lab1-join-at-refuses-repeats", SHORT, 15),
        ("lab1-compare-hi-only", SHORT, 15),
        ("lab1-list-rejects-all-members", SHORT, 18),
        # The tests of the metrics and the real cluster always exercise wraparound.
        ("lab1-lookup-no-wrap", SHORT, 28),
    ],
)
def test_a_boundary_costs_little(name: str, syllabus: Syllabus, max_cost: int) -> None:
    assert 3 <= cost(name, syllabus) <= max_cost


def test_skipping_consistent_hashing_costs_at_least_half() -> None:
    assert cost("lab1-modulo-placement", SHORT) >= 50
