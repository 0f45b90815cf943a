"""Checks that following the scorecard's top hint removes the top cause of misses."""

from dataclasses import dataclass, field

import pytest

from tests.verdicts.shops.edited_shops import NO_BUDGET, play

pytestmark = pytest.mark.thorough

# Each mistake is an edit of the reference shop.
NO_RETRIES = {"task->attempts < ATTEMPTS_MAX": "false"}
ONLY_REPLICAS = {"return shop->view->nodes[i];": "break;"}
NO_HEDGES = {"env_timer(env, HEDGE_MS, 0, tag)": "0"}
LATE_HEDGES = {"env_timer(env, HEDGE_MS, 0, tag)": "env_timer(env, 350, 0, tag)"}
IGNORES_LOAD = {"shop->in_flight[node] < shop->in_flight[best]": "false"}
HASTY = {"HEDGE_MS = 40": "HEDGE_MS = 10"}
STALE_TIMER = {"    env_cancel(env, task->timer);\n    *task =": "    *task ="}
FULL_QUORUM = {"settings->r = 2": "settings->r = 3"}
STRICT_QUORUMS = {"settings->n = 3;": "settings->n = 3; settings->sloppy = 0;"}
SLOW_DETECTION = {"settings->retry_ms = 50": "settings->retry_ms = 500"}
EARLY_RETRANSMITS = {"settings->retry_ms = 50": "settings->retry_ms = 5"}
CHARGED_RETRIES = {
    "task->attempts < ATTEMPTS_MAX": "task->attempts < ATTEMPTS_MAX && "
    "shop->credit > HEDGE_COST && (shop->credit -= HEDGE_COST)"
}
WRONG_TIMER_ARG = {"HEDGE_MS, 0, tag)": "HEDGE_MS, 0, order->request.id)"}


@dataclass(frozen=True)
class Flaw:
    day: str
    mistake: dict  # undoing this edit is what the hint asks for
    cause: str
    advice: str  # the words of the hint that ask for it
    kept: dict = field(default_factory=dict)  # mistakes that remain afterwards


FLAWS = {
    "no retries": Flaw(
        "crashes", NO_RETRIES, "down", "replicas in turn", NO_HEDGES | IGNORES_LOAD
    ),
    "only replicas": Flaw("outage", ONLY_REPLICAS, "unreachable", "the other nodes"),
    "no hedges": Flaw("stalls", NO_HEDGES | IGNORES_LOAD, "paused", "Hedge a slow"),
    "late hedges": Flaw("stalls", LATE_HEDGES, "paused", "early enough"),
    "ignores load": Flaw("stalls", IGNORES_LOAD, "paused", "fewest calls in flight"),
    "no budget": Flaw("stalls", NO_BUDGET | HASTY, "hedges", "a budget", IGNORES_LOAD),
    "stale timer": Flaw(
        "stalls", STALE_TIMER, "stray-puts", "Cancel the timer", IGNORES_LOAD
    ),
    "full quorum": Flaw("stalls", FULL_QUORUM, "full-quorum", "below N"),
    "strict quorums": Flaw("outage", STRICT_QUORUMS, "quorum", "enable sloppy"),
    "slow detection": Flaw("outage", SLOW_DETECTION, "quorum", "100 or less"),
    "early retransmits": Flaw("outage", EARLY_RETRANSMITS, "quorum", "Raise retry_ms"),
    "charged retries": Flaw("outage", CHARGED_RETRIES, "untried", "needs no credit"),
    "wrong timer arg": Flaw("stalls", WRONG_TIMER_ARG, "paused", "the timer's arg"),
}


@pytest.mark.parametrize("name", FLAWS)
def test_following_the_top_hint_removes_the_top_cause(name):
    flaw = FLAWS[name]
    before = play(name, flaw.kept | flaw.mistake, flaw.day)
    top = before["causes"][0]
    assert not before["meets_goal"]
    assert top["name"] == flaw.cause and flaw.advice in top["advice"], before["causes"]
    after = play(f"{name}, fixed", flaw.kept, flaw.day)
    assert flaw.cause not in [cause["name"] for cause in after["causes"]]
    assert after["goal"]["missed"]["count"] < before["goal"]["missed"]["count"]


@pytest.mark.parametrize("attempts", [3, 4])
def test_a_shop_that_ignores_its_calls_in_flight_is_told_so(attempts):
    """With three attempts, the partition causes other misses, which keep their hint."""

    def causes(name, edits):
        limit = {"ATTEMPTS_MAX = 8": f"ATTEMPTS_MAX = {attempts}"}
        card = play(f"{name} {attempts}", limit | edits, "outage")
        return {cause["name"]: cause["count"] for cause in card["causes"]}

    before = causes("gives up early", {"else if (task->in_flight == 0)": "else"})
    assert before.pop("abandoned") > 0
    assert before == causes("waits", {})
