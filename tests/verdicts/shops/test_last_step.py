"""Checks the claims in the last step of lab 5's handout, with the handout's numbers."""

import re
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.shops.designs import LAB
from tests.verdicts.shops.edited_shops import NO_BUDGET, REFERENCE, edited, play

pytestmark = pytest.mark.thorough

HANDOUT = " ".join((ROOT / "handouts/lab5.md").read_text().split())
DEFAULT_SETTINGS = {
    "settings->retry_ms = 50;": "",
    "settings->give_up_ms = SHOP_DEADLINE_MS;": "",
}


def number_after(words: str) -> int:
    (number,) = re.findall(rf"{words} (\d+)", HANDOUT.partition("{#sales-day}")[2])
    return int(number)


def hedging_after(ms: int) -> dict[str, str]:
    return DEFAULT_SETTINGS | {"HEDGE_MS = 40": f"HEDGE_MS = {ms}"}


def test_a_shop_without_a_budget_fails_after_the_blackout() -> None:
    edits = hedging_after(number_after("a delay of")) | NO_BUDGET
    card = play("blackout", edits, "blackout")
    assert not card["meets_goal"] and "a budget" in card["causes"][0]["advice"]
    assert card["goal"]["slow"]["result"] == "does not apply"


def test_a_shop_that_hedges_once_survives_the_blackout_without_a_budget() -> None:
    once = {"task->timer = env": "if (task->attempts == 1) task->timer = env"}
    edits = hedging_after(number_after("a delay of")) | NO_BUDGET | once
    assert play("hedges once", edits, "blackout")["meets_goal"]


@pytest.mark.thorough(only=True)
def test_aggressive_hedging_collapses_the_full_day() -> None:
    edits = hedging_after(number_after("say every")) | NO_BUDGET
    card = play("aggressive", edits, "full")
    assert card["figures"]["collapsed_ms"]
    assert any("flash sale" in cause["when"] for cause in card["causes"])


def test_the_suggested_budget_passes_with_the_default_settings(tmp_path: Path) -> None:
    edits = hedging_after(number_after("a delay of")) | {
        "HEDGE_COST = 5": f"HEDGE_COST = {number_after('a price of')}",
        "10 * HEDGE_COST": str(number_after("a cap of")),
    }
    files = {"shop.c": edited(REFERENCE, edits)}
    assert workbench.build_texts(LAB, files, tmp_path) == (0, "")
    tests = [test.name for test in LAB.of(part="I")]
    if not is_thorough():
        tests = [name for name in tests if re.search("Blackout|Outage|Stall", name)]
    results = workbench.judge(LAB, tmp_path, tests)
    assert {n: r.verdict for n, r in results.items()} == dict.fromkeys(tests, "passed")
