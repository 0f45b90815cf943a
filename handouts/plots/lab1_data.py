"""Parses and checks the output of lab1-figures: the data for Figures 6 and 8 of the
Dynamo paper, and the effect of losing a data centre."""

from __future__ import annotations

import csv
import io
import math
import subprocess
from dataclasses import dataclass
from pathlib import Path

from handouts.plots.common import output_of

STRATEGIES = (1, 2, 3)
# Load-balancing efficiency by metadata size, read from the paper's Figure 8.
SIZES = [30 * 2**k for k in range(1, 11)]
PAPER = {
    1: [0.521, 0.609, 0.690, 0.759, 0.821, 0.869, 0.909, 0.931, 0.950, 0.960],
    2: [0.532, 0.610, 0.701, 0.760, 0.822, 0.851, 0.881, 0.870, 0.851, 0.841],
    3: [0.861, 0.869, 0.901, 0.920, 0.941, 0.960, 0.971, 0.981, 0.981, 0.990],
}
# Absolute tolerance for an efficiency. The values above are accurate to about 0.005.
TOLERANCE = 0.02
# Points with fewer trials are not compared. A slow ring may complete only one trial at
# the largest size.
TRIALS_MIN = 3
CHECK_TRIALS = 12  # about 5 s with the reference solution; the seeds are fixed
# Figure 6: the fractions of out-of-balance nodes that section 6.2 reports.
PAPER_LOW, PAPER_HIGH = 0.20, 0.10
# Output prefixes for an incorrect and a missing ring_list_across_places.
WRONG, UNWRITTEN = "wrong: ", "unwritten"


@dataclass(frozen=True)
class Point:
    """One data point of Figure 8."""

    strategy: int
    metadata: int
    trials: int
    first_seed: int
    last_seed: int
    mean: float
    deviation: float

    @property
    def error(self) -> float:
        """The standard error of the mean."""
        return self.deviation / math.sqrt(self.trials)


@dataclass(frozen=True)
class Window:
    """One 30-minute window of Figure 6."""

    strategy: int
    hour: float
    load: float
    trials: int
    mean: float


@dataclass(frozen=True)
class Left:
    """The fraction of keys with a given number of replicas left after a data centre is
    lost."""

    replicas: int
    plain: float  # with ring_preference_list
    across: float  # with ring_list_across_places


def run(program: Path, figure: int, trials: int | None) -> str:
    """Runs the experiment for one figure, and returns its results as CSV."""
    arguments = [str(figure)] + ([] if trials is None else [f"--trials={trials}"])
    return output_of(program, arguments, "test-lab1")


def run_places(program: Path) -> str:
    """Tests the optional function ring_list_across_places, and returns the output.

    A crash is reported in the returned string, so that the other figures can still be
    drawn.
    """
    command = [program.resolve(), "places"]
    done = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    if done.returncode != 0:
        return f"{WRONG}Your code died while it was checked (status {done.returncode})."
    return done.stdout.decode("utf-8", "replace")


def left_of(table: str) -> list[Left]:
    return [
        Left(int(row["left"]), float(row["plain"]), float(row["across"]))
        for row in csv.DictReader(io.StringIO(table))
    ]


def points_of(table: str) -> list[Point]:
    return [
        Point(
            strategy=int(row["strategy"]),
            metadata=int(row["metadata"]),
            trials=int(row["trials"]),
            first_seed=int(row["first_seed"]),
            last_seed=int(row["last_seed"]),
            mean=float(row["mean"]),
            deviation=float(row["deviation"]),
        )
        for row in csv.DictReader(io.StringIO(table))
    ]


def windows_of(table: str) -> list[Window]:
    return [
        Window(
            strategy=int(row["strategy"]),
            hour=float(row["hour"]),
            load=float(row["load"]),
            trials=int(row["trials"]),
            mean=float(row["mean"]),
        )
        for row in csv.DictReader(io.StringIO(table))
    ]


def paper_value(point: Point) -> float:
    return PAPER[point.strategy][SIZES.index(point.metadata)]


def far_from_paper(points: list[Point]) -> list[Point]:
    """Returns the points that differ from the paper's by more than the tolerance plus
    two standard errors."""
    return [
        p
        for p in points
        if p.trials >= TRIALS_MIN
        and abs(p.mean - paper_value(p)) > TOLERANCE + 2 * p.error
    ]


def low_and_high(windows: list[Window], strategy: int) -> tuple[float, float]:
    """Returns the mean out-of-balance fraction at the lowest and at the highest loads."""
    mine = sorted((w for w in windows if w.strategy == strategy), key=lambda w: w.load)
    low, high = mine[:8], mine[-8:]
    return sum(w.mean for w in low) / len(low), sum(w.mean for w in high) / len(high)


# ---- Checks ----


def complaints_of_places(table: str) -> list[str]:
    """Returns the problems in the results for ring_list_across_places."""
    if table.startswith((WRONG, UNWRITTEN)):
        return [f"ring_list_across_places: {table.strip()}"]
    plain = {row.replicas: row.plain for row in left_of(table)}
    across = {row.replicas: row.across for row in left_of(table)}
    if plain[0] > 0 and across == {0: 0, 1: 0, 2: 1, 3: 0}:
        return []
    return [f"the loss of one of three data centres leaves other replicas:\n{table}"]


def complaints(points: list[Point], windows: list[Window]) -> list[str]:
    """Returns the differences between the measured curves and the paper's."""
    found = [
        f"Figure 8, strategy {p.strategy}, metadata {p.metadata}: efficiency "
        f"{p.mean:.3f}, the paper has {paper_value(p):.3f}"
        for p in far_from_paper(points)
    ]
    if len(points) != len(STRATEGIES) * len(SIZES):
        found.append(f"Figure 8 has {len(points)} points instead of 30")
        return found
    value = {(p.strategy, p.metadata): p.mean for p in points}
    for size in SIZES:
        if value[3, size] <= max(value[1, size], value[2, size]):
            found.append(f"Figure 8: strategy 3 is not the best at metadata {size}")
    if value[2, SIZES[-1]] > max(value[2, size] for size in SIZES) - 0.02:
        found.append("Figure 8: strategy 2 has no hump")
    low, high = low_and_high(windows, 1)
    for name, seen, paper in (("low", low, PAPER_LOW), ("high", high, PAPER_HIGH)):
        if abs(seen - paper) > 0.05:
            found.append(
                f"Figure 6, {name} load: {seen:.0%} of the nodes are out of "
                f"balance, the paper has about {paper:.0%}"
            )
    return found
