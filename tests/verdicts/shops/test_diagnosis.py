"""Checks which days the scorecard replays, and what it concludes from their results."""

from pathlib import Path

import pytest

from labs.experiments import lab5_blame, lab5_cost

OWN = Path("lab5-shop-own")
FILES = [Path(f"{name}.o") for name in ("antientropy", "coordinator", "ring")]


def card(day="full", meets_goal=False, timers_ms=1.0, collapsed_ms=None):
    parts = {name: {"ms": 1.0} for name in lab5_cost.PARTS} | {
        "timers": {"ms": timers_ms}
    }
    return {
        "day": day,
        "seed": "0x1",
        "real": False,
        "meets_goal": meets_goal,
        "timeline": {"due_ms": [0] * (10_000 if day == "full" else 1200)},
        "figures": {
            "cost_ms": 3 + timers_ms,
            "cost_parts": parts,
            "collapsed_ms": collapsed_ms,
        },
    }


@pytest.mark.parametrize(
    "fails, named",
    [
        (lambda own, seed: "coordinator" in own, "coordinator.c"),
        (lambda own, seed: "coordinator" in own and seed == 1, None),
        (lambda own, seed: "coordinator" in own or seed == 2, None),
        (lambda own, seed: {"coordinator", "ring"} <= own, None),
    ],
    ids=["always", "one seed", "the shop fails too", "two files together"],
)
def test_a_file_is_named_only_if_a_second_seed_confirms_it(monkeypatch, fails, named):
    def link(program, references):
        return {each.stem for each in FILES if each not in references}

    def play(own, day, seed):
        return card(meets_goal=not fails(own, int(seed.partition("=")[2])))

    monkeypatch.setattr(lab5_blame, "_link", link)
    monkeypatch.setattr(lab5_blame, "play", play)
    monkeypatch.setattr(
        lab5_blame, "replay", lambda _, day, seed: play(set(), day, f"={seed}")
    )
    text = lab5_blame.blame(card(), OWN, FILES)
    assert named in text if named else "does not know" in text and ".c" not in text
    assert "cost" not in text
    assert "reduce its cost" in lab5_blame.blame(card(), OWN, FILES, is_expensive=True)


@pytest.mark.parametrize(
    "run, replayed",
    [
        (card(), ["full"]),
        (card("stalls", meets_goal=True), ["stalls"]),
        (card(meets_goal=True), ["crashes", "crashes"]),
        (card(collapsed_ms=40_000), ["crashes", "crashes"]),
    ],
)
def test_the_full_day_is_replayed_only_to_explain_a_miss(monkeypatch, run, replayed):
    days = []
    monkeypatch.setattr(
        lab5_cost, "replay", lambda _, day, seed: days.append(day) or card(day)
    )
    comparison = lab5_cost.compare(run, OWN)
    assert days == replayed and comparison.own["day"] == comparison.reference["day"]


@pytest.mark.parametrize(
    "timers_ms, excess", [(0.5, None), (1.1, None), (2, "25% more")]
)
def test_only_a_more_expensive_store_is_reported(timers_ms, excess):
    own = card(timers_ms=timers_ms)
    text = lab5_cost.explanation(own, lab5_cost.Comparison(own, card()))
    assert excess in text and "in timers" in text if excess else text == ""
