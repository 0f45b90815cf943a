"""Parses and checks the output of lab1-figures: the data for Figures 6 and 8 of the
Dynamo paper, and the effect of losing a data centre."""

import csv
import io
import math
import subprocess
from dataclasses import dataclass
from pathlib import Path

from labs.experiments.program import run_program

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
# The output starts with one of these if ring_list_across_places is incorrect or not
# implemented.
WRONG, NOT_IMPLEMENTED = "wrong: ", "unwritten"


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
class Survivors:
    """The fraction of keys that still have a given number of replicas after a data
    centre is lost."""

    replicas: int
    plain: float  # with ring_preference_list
    across: float  # with ring_list_across_places


def run(program: Path, figure: int, trials: int | None) -> str:
    """Runs the experiment for one figure, and returns its results as CSV."""
    arguments = [str(figure)] + ([] if trials is None else [f"--trials={trials}"])
    return run_program(program, arguments, "test-lab1")


def run_places(program: Path) -> str:
    """Tests the optional function ring_list_across_places, and returns the output.

    A crash is reported in the returned string, so that the other figures can still be
    drawn.
    """
    command = [str(program.resolve()), "places"]
    result = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    if result.returncode != 0:
        return (
            f"{WRONG}Your code crashed during the check (status {result.returncode})."
        )
    return result.stdout.decode("utf-8", "replace")


def parse_survivors(table: str) -> list[Survivors]:
    return [
        Survivors(int(row["left"]), float(row["plain"]), float(row["across"]))
        for row in csv.DictReader(io.StringIO(table))
    ]


def parse_points(table: str) -> list[Point]:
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


def parse_windows(table: str) -> list[Window]:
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


def outliers(points: list[Point]) -> list[Point]:
    """Returns the points that differ from the paper's by more than the tolerance plus
    two standard errors."""
    return [
        p
        for p in points
        if p.trials >= TRIALS_MIN
        and abs(p.mean - paper_value(p)) > TOLERANCE + 2 * p.error
    ]


def low_and_high(windows: list[Window], strategy: int) -> tuple[float, float]:
    """Returns the mean out-of-balance fraction at the lowest and highest loads."""
    series = sorted(
        (w for w in windows if w.strategy == strategy), key=lambda w: w.load
    )
    low, high = series[:8], series[-8:]
    return sum(w.mean for w in low) / len(low), sum(w.mean for w in high) / len(high)


# ---- Checks ----


def check_places(table: str) -> list[str]:
    """Returns the problems in the results for ring_list_across_places."""
    if table.startswith((WRONG, NOT_IMPLEMENTED)):
        return [f"ring_list_across_places: {table.strip()}"]
    plain = {row.replicas: row.plain for row in parse_survivors(table)}
    across = {row.replicas: row.across for row in parse_survivors(table)}
    if plain[0] > 0 and across == {0: 0, 1: 0, 2: 1, 3: 0}:
        return []
    return [
        f"unexpected replica counts after losing one of three data centres:\n{table}"
    ]


def check(points: list[Point], windows: list[Window]) -> list[str]:
    """Returns the differences between the measured curves and the paper's."""
    problems = [
        f"Figure 8, strategy {p.strategy}, metadata size {p.metadata}: efficiency is "
        f"{p.mean:.3f}, but the paper reports {paper_value(p):.3f}"
        for p in outliers(points)
    ]
    if len(points) != len(STRATEGIES) * len(SIZES):
        problems.append(f"Figure 8 has {len(points)} points instead of 30")
        return problems
    value = {(p.strategy, p.metadata): p.mean for p in points}
    for size in SIZES:
        if value[3, size] <= max(value[1, size], value[2, size]):
            problems.append(
                f"Figure 8: strategy 3 is not the best at metadata size {size}"
            )
    if value[2, SIZES[-1]] > max(value[2, size] for size in SIZES) - 0.02:
        problems.append("Figure 8: strategy 2 does not decline after its peak")
    low, high = low_and_high(windows, 1)
    for name, measured, paper in (("low", low, PAPER_LOW), ("high", high, PAPER_HIGH)):
        if abs(measured - paper) > 0.05:
            problems.append(
                f"Figure 6, {name} load: {measured:.0%} of the nodes are out of "
                f"balance, but the paper reports about {paper:.0%}"
            )
    return problems
