"""Plays the sales day with each design of tests/solutions/shops/ladder.toml, and prints
the table for the answer key. Fails if a design has an unexpected result on any seed.
Without --only, it first prints the cheapest designs that shop_search.py finds.

    python3 -m tests.measure.shop_ladder [--seeds 20] [--only WORD] [--day full]
"""

import argparse
import math
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import islice
from statistics import median_low

from labs.course.jobs import default_jobs
from tests.measure import shop_search
from tests.verdicts.shops import designs
from tests.verdicts.shops.designs import Design, Scorecard

HEADER = (
    "| Design | Meets the goal | Missed | Lost | Wrong | Median (ms) | 99.9% (ms) "
    "| Cost (ms) | Converges (s) |\n|:--|--:|--:|--:|--:|--:|--:|--:|--:|"
)


def figure(cards: list[Scorecard], name: str, show: Callable[[float], str]) -> str:
    """Formats the median of a figure, which is null if it was never reached."""
    values = [card["figures"][name] for card in cards]
    middle = median_low(math.inf if value is None else value for value in values)
    return "–" if middle == math.inf else show(middle)


def count(cards: list[Scorecard], rule: str, with_range: bool = False) -> str:
    counts = [c["goal"][rule]["count"] for c in cards if c["goal"][rule]["checked"]]
    if not counts:
        return "–"
    spread = f" ({min(counts):,} to {max(counts):,})"
    return f"{median_low(counts):,}" + (spread if with_range and any(counts) else "")


def row(name: str, cards: list[Scorecard]) -> str:
    cells = [
        name,
        f"{sum(card['meets_goal'] for card in cards)} of {len(cards)}",
        count(cards, "missed", with_range=True),
        count(cards, "lost", with_range=True),
        count(cards, "wrong"),
        figure(cards, "median_ms", lambda ms: f"{ms:.1f}"),
        figure(cards, "p999_ms", lambda ms: f"{ms:.0f}"),
        figure(cards, "cost_ms", lambda ms: f"{ms:.2f}"),
        figure(cards, "convergence_ms", lambda ms: f"{ms / 1000:.1f}"),
    ]
    return f"| {' | '.join(cells)} |"


def play_seeds(design: Design, seeds: int, day: str = "full") -> list[Scorecard]:
    play = partial(designs.play, designs.build(design), day=day)
    with ThreadPoolExecutor(default_jobs()) as pool:
        return list(pool.map(play, range(1, seeds + 1)))


def print_search(seeds: int) -> None:
    good = shop_search.cheapest()
    print(HEADER)
    passing = filter(shop_search.passes_second_seed, (each.choices for each in good))
    for design in map(designs.tuned, islice(passing, 5)):
        print(row(design.name, play_seeds(design, seeds)), flush=True)
    print()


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
    if not options.only and options.day == "full":
        print_search(options.seeds)
    print(HEADER)
    for design in chosen:
        try:
            cards = play_seeds(design, options.seeds, options.day)
        except subprocess.CalledProcessError:
            unexpected.append(f"{design.name}: a day was stopped; see above")
            continue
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
