"""Searches combinations of the decisions in tunable.c, for `make bench-shop`.

The search starts from random designs, and then changes up to three decisions of a good
design at a time. Its seed is fixed, so it always tries the same designs.
"""

import random
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from labs.course.jobs import default_jobs
from labs.course.lab import ROOT
from tests.verdicts.shops import designs

Choices = dict[str, int]

QUORUMS = "111 211 212 221 222 311 312 313 321 322 412 422".split()
# Repeated values are drawn more often.
VALUES = {
    "sloppy": (1, 1, 1, 1, 0),
    "sync_ms": (0, 500, 1000, 1000, 2000, 5000),
    "retry_ms": (30, 60, 100),
    "strategy": (1, 2, 3),
    "reads": (0, 1, 2),
    "hedge_ms": (0, 40, 80, 160),
    "limits": (1, 1, 1, 1, 0),
    "coalesce": (0, 1),
    "wait_ms": (0, 0, 0, 10, 150),
    "cache_ms": (0, 0, 50, 100, 250),
    "tombstones": (0, 1),
}
DAYS = "disks", "outage", "stalls", "crashes", "blackout", "full"  # the quickest first
BATCH = 8


@dataclass(frozen=True)
class Outcome:
    choices: Choices
    unplayed: int  # the number of days after the first one that missed the goal
    excess: float  # by how much that day exceeded its limits; 0 if there is none
    cost_ms: float  # of the last day that was played

    @property
    def rank(self) -> tuple[int, float, float]:
        return self.unplayed, self.excess, self.cost_ms


def _evaluate(choices: Choices, days: Sequence[tuple[int, str]]) -> Outcome:
    design = designs.tuned(choices)
    command, excess, cost_ms, left = designs.build(design), 0.0, 0.0, list(days)
    while left and not excess:
        try:
            card = designs.play(command, *left.pop(0))
        except subprocess.CalledProcessError:  # stopped for doing unbounded work
            excess = float("inf")
            break
        rules, cost_ms = card["goal"].values(), card["figures"]["cost_ms"]
        excess = sum(max(0, r["count"] - r["limit"]) / (r["limit"] + 1) for r in rules)
    shutil.rmtree(ROOT / designs.FOLDER / design.slug)
    verdict = (
        f"misses the goal on {days[-len(left) - 1]}" if excess else f"{cost_ms} ms"
    )
    print(f"{design.name}: {verdict}", file=sys.stderr)
    return Outcome(choices, len(left), excess, cost_ms)


def _redrawn(choices: Choices, names: Iterable[str], draw: random.Random) -> Choices:
    changed = dict(choices)
    for name in names:
        if name == "quorums":
            changed |= zip("nrw", map(int, draw.choice(QUORUMS)))
        else:
            changed[name] = draw.choice(VALUES[name])
    return changed


def _search(
    first: list[Choices],
    count: int,
    evaluate: Callable[[Choices], Outcome],
) -> list[Outcome]:
    """Tries at least `count` designs, and returns them with the best one first."""
    draw, tried = random.Random(1), list[Outcome]()
    batch = first
    while len(tried) < count:
        known = [each.choices for each in tried]
        distinct = {str(each): each for each in batch}.values()
        with ThreadPoolExecutor(default_jobs()) as pool:
            tried += pool.map(evaluate, [c for c in distinct if c not in known])
        tried.sort(key=lambda each: each.rank)
        batch = [
            _redrawn(parent.choices, draw.sample(["quorums", *VALUES], 3), draw)
            for parent in draw.choices(tried[:4], k=BATCH)
        ]
    return tried


def cheapest(count: int = 160) -> list[Outcome]:
    """Returns the designs that pass all days with seed 1, sorted by cost."""
    draw, days = random.Random(0), [(1, day) for day in DAYS]
    first = [_redrawn({}, ["quorums", *VALUES], draw) for _ in range(count // 2)]
    tried = _search(first, count, lambda choices: _evaluate(choices, days))
    passing = [each for each in tried if not each.excess]
    print(f"{len(passing)} of {len(tried)} designs meet the goal with seed 1.\n")
    return passing


def passes_second_seed(choices: Choices) -> bool:
    """Plays the second seed of the tests. cheapest() has played the first."""
    return not _evaluate(choices, [(2, day) for day in DAYS]).excess
