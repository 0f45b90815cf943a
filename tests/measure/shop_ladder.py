"""Plays the sales day with each design of tests/solutions/shops/ladder.toml, and prints
the table for the answer key. Fails if a design has an unexpected result on any seed.

    python3 -m tests.measure.shop_ladder [--seeds 20] [--only WORD] [--day full]
"""

from __future__ import annotations

import argparse
import math
import os
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from statistics import median_low

from tests.verdicts.shops import designs
from tests.verdicts.shops.designs import Scorecard

HEADER = (
    "| Design | Meets the goal | Missed | 99.9% (ms) | Stale | Lost | Resurrected "
    "| Cost (ms) | Converges (s) |\n|:--|--:|--:|--:|--:|--:|--:|--:|--:|"
)


def figure(cards: list[Scorecard], name: str, show: Callable[[float], str]) -> str:
    """Formats the median of a figure, which is null if it was never reached."""
    values = [card["figures"][name] for card in cards]
    middle = median_low(math.inf if value is None else value for value in values)
    return "–" if middle == math.inf else show(middle)


def count(cards: list[Scorecard], rule: str, with_range: bool = False) -> str:
    counts = [card["goal"][rule]["count"] for card in cards]
    spread = f" ({min(counts):,} to {max(counts):,})"
    return f"{median_low(counts):,}" + (spread if with_range and any(counts) else "")


def row(name: str, cards: list[Scorecard]) -> str:
    cells = [
        name,
        f"{sum(card['meets_goal'] for card in cards)} of {len(cards)}",
        count(cards, "missed", with_range=True),
        figure(cards, "p999_ms", lambda ms: f"{ms:.0f}"),
        count(cards, "stale", with_range=True),
        count(cards, "lost"),
        count(cards, "resurrected"),
        figure(cards, "cost_ms", lambda ms: f"{ms:.1f}"),
        figure(cards, "convergence_ms", lambda ms: f"{ms / 1000:.1f}"),
    ]
    return f"| {' | '.join(cells)} |"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n\n")[0])
    parser.add_argument("--seeds", type=int, default=20, help="use seeds 1 to this")
    parser.add_argument("--only", default="", help="a part of the designs' names")
    parser.add_argument("--day", default="full")
    options = parser.parse_args()
    chosen = [each for each in designs.ladder() if options.only in each.name]
    if options.seeds < 1 or not chosen:
        parser.error("select at least one seed, and a design from ladder.toml")
    unexpected = []
    print(HEADER)
    for design in chosen:
        play = partial(designs.play, designs.build(design), day=options.day)
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            cards = list(pool.map(play, range(1, options.seeds + 1)))
        print(row(design.name, cards), flush=True)
        if design.meets_goal is not None and options.day == "full":
            unexpected += [
                f"{design.name}: unexpected result with seed {card['seed']}"
                for card in cards
                if card["meets_goal"] != design.meets_goal
            ]
    print(*unexpected, sep="\n", end="\n" if unexpected else "", file=sys.stderr)
    return 1 if unexpected else 0


if __name__ == "__main__":
    sys.exit(main())
