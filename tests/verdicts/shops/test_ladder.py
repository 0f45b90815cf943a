"""Checks the designs of ladder.toml on one seed. `make bench-shop` tries twenty."""

from functools import cache

import pytest

from tests.thorough import is_thorough
from tests.verdicts.shops import designs

LADDER = {design.name: design for design in designs.ladder()}
# The other designs that must miss the goal are mutants too, or are tested below.
QUICK = ("the starter", "every call to every replica", "strategy 3")

pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("ladder")]


@cache
def scorecard(name):
    return designs.play(designs.build(LADDER[name]), seed=1)


def count(name, rule):
    return scorecard(name)["goal"][rule]["count"]


@pytest.mark.parametrize(
    "name",
    [n for n in LADDER if LADDER[n].meets_goal is not None] if is_thorough() else QUICK,
)
def test_design_meets_or_misses_the_goal(name):
    assert scorecard(name)["meets_goal"] == LADDER[name].meets_goal


def test_the_reference_meets_the_goal_with_a_margin():
    card = scorecard("the reference")
    assert all(2 * rule["count"] <= rule["limit"] for rule in card["goal"].values())
    assert card["figures"]["p999_ms"] < card["deadline_ms"] / 2


def test_the_starter_is_correct_and_is_told_why_it_misses():
    assert count("the starter", "lost") == 0
    assert (
        count("the starter", "wrong")
        < scorecard("the starter")["goal"]["wrong"]["limit"]
    )
    causes = [cause["name"] for cause in scorecard("the starter")["causes"]]
    assert set(causes[:4]) == {"down", "unreachable", "paused", "slow"}


def test_sending_to_every_replica_is_explained_as_overload():
    card = scorecard("every call to every replica")
    assert card["causes"][0]["name"] in ("overload", "collapse")


def test_direct_reads_halve_the_median_but_not_the_tail():
    direct, usual = (
        scorecard("direct reads with `client.c`"),
        scorecard("the reference"),
    )
    assert direct["meets_goal"]
    assert 2 * direct["figures"]["median_ms"] < usual["figures"]["median_ms"]
    assert direct["figures"]["p999_ms"] > 0.75 * usual["figures"]["p999_ms"]


def test_waiting_for_a_batch_misses_only_the_limit_on_the_median():
    command = designs.build(designs.tuned({"wait_ms": 30, "coalesce": 1}))
    goal = designs.play(command, 1, "crashes")["goal"]
    assert [name for name, r in goal.items() if r["count"] > r["limit"]] == ["slow"]


def test_strict_quorums_can_meet_the_goal():
    assert scorecard("tuned, with strict quorums and N=5")["meets_goal"]


@pytest.mark.thorough(only=True)
def test_a_weak_detector_causes_misses():
    name = "`detector.c` never suspects a node"
    assert count(name, "missed") > 10 + count("the reference", "missed")
    assert scorecard(name)["causes"][0]["name"] == "quorum"


@pytest.mark.thorough(only=True)
def test_a_weak_handoff_keeps_the_store_from_converging():
    assert scorecard("the reference")["figures"]["convergence_ms"] < 12000
    card = scorecard("`handoff.c` never starts a round")
    assert card["figures"]["convergence_ms"] is None


def test_a_weak_cart_loses_items():
    assert count("`cart.c` keeps only the first sibling", "lost") > 0
