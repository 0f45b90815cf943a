"""Parses and checks the output of lab2-figures: the freshness, latency and availability
of each quorum configuration."""

import json
import math
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs.experiments.program import run_program

# Results from Probabilistically Bounded Staleness (PBS; Bailis et al., 2012) for N = 3
# and R = W = 1, with LinkedIn's disk latencies.
PAPER_AT_ONCE = 0.44  # fraction of fresh gets at t = 0
PAPER_999_MS = 45.5  # time until 99.9 % of gets are fresh
SHOWN = [(1, 1), (1, 2), (2, 1), (2, 2)]  # the (R, W) whose freshness is measured
CHECK_TRIALS = 400  # the seeds are fixed


@dataclass(frozen=True)
class Freshness:
    """The results of the gets that started `t_ms` after their put was acknowledged."""

    t_ms: float
    trials: int
    fresh: int
    back: int  # trials in which a fresh get was followed by a stale one
    predicted: float

    @property
    def share(self) -> float:
        return self.fresh / self.trials

    @property
    def error(self) -> float:
        """The margin of error: two standard errors, or 3 / trials (the rule of three)
        if all trials have the same outcome."""
        spread = 2 * math.sqrt(self.share * (1 - self.share) / self.trials)
        return max(spread, 3 / self.trials if self.share in (0, 1) else 0)

    @property
    def sigma(self) -> float:
        """The standard error of the fresh fraction, assuming that the prediction is
        correct."""
        return math.sqrt(self.predicted * (1 - self.predicted) / self.trials)


@dataclass(frozen=True)
class Quorums:
    """The measurements and predictions for one choice of R and W."""

    n: int
    r: int
    w: int
    raw: dict[str, Any]

    @property
    def name(self) -> str:
        return f"R={self.r}, W={self.w}"

    @property
    def fresh(self) -> list[Freshness]:
        predicted = self.raw["predicted"]["at_waits"]
        return [
            Freshness(row["t_ms"], row["trials"], row["fresh"], row["back"], expected)
            for row, expected in zip(self.raw.get("freshness", []), predicted)
        ]

    @property
    def curve(self) -> list[tuple[float, float]]:
        return [(t, share) for t, share in self.raw["predicted"]["curve"]]

    @property
    def wait_999_ms(self) -> float:
        return float(self.raw["predicted"]["wait_999_ms"])

    def times(self, operation: str, measured: bool) -> list[float]:
        """Returns the latency of "put" or "get" in ms, for each of Data.quantiles."""
        source = self.raw["latency" if measured else "predicted"]
        return [float(ms) for ms in source[operation + "_ms"]]

    def succeeded(self, operation: str, down: int) -> float:
        """Returns the operation's success rate over all combinations of `down` failed
        nodes."""
        codes = [
            bool(row[operation])
            for row in self.raw["availability"]
            if row["down"].bit_count() == down
        ]
        return sum(codes) / len(codes)

    def available(self, operation: str, up: float) -> float:
        """Returns the success rate if each node is up with probability `up`."""
        total = 0.0
        for row in self.raw["availability"]:
            down = row["down"].bit_count()
            total += float(row[operation] * up ** (self.n - down) * (1 - up) ** down)
        return total

    @property
    def predicted_availability(self) -> list[tuple[float, float, float, float]]:
        """Rows of four probabilities: a given node is up, at least R nodes are up, at
        least W nodes are up, and both quorums are available."""
        rows = self.raw["predicted_availability"]
        return [(up, r_up, w_up, both_up) for up, r_up, w_up, both_up in rows]


@dataclass(frozen=True)
class Data:
    """The JSON output of lab2-figures."""

    raw: dict[str, Any]

    @property
    def sizes(self) -> list[Quorums]:
        n = self.raw["n"]
        return [Quorums(n, row["r"], row["w"], row) for row in self.raw["sizes"]]

    def of(self, r: int, w: int) -> Quorums:
        return next(s for s in self.sizes if (s.r, s.w) == (r, w))

    @property
    def quantiles(self) -> list[float]:
        return [float(quantile) for quantile in self.raw["parts"]]


def measure(program: Path, trials: int | None, names: Collection[str]) -> Data:
    arguments = [] if trials is None else [f"--trials={trials}"]
    arguments += [
        f"--{name}=0" for name in ("freshness", "latency") if name not in names
    ]
    return Data(json.loads(run_program(program, arguments, "test-lab2")))


def outliers(data: Data) -> list[tuple[Quorums, Freshness]]:
    """Returns the points that differ from the prediction by more than sampling error
    can explain."""
    return [
        (sizes, point)
        for sizes in data.sizes
        for point in sizes.fresh
        if abs(point.share - point.predicted) > 4 * point.sigma + 2 / point.trials
    ]


# ---- Checks ----


def check_freshness(data: Data) -> list[str]:
    problems = [
        f"{sizes.name}, t = {point.t_ms} ms: {point.share:.3f} of {point.trials} "
        f"gets were fresh, but the prediction is {point.predicted:.3f}"
        for sizes, point in outliers(data)
    ]
    once = data.of(1, 1)
    if abs(once.curve[0][1] - PAPER_AT_ONCE) > 0.01:
        problems.append(
            f"R=1, W=1: the fresh fraction at t = 0 is {once.curve[0][1]:.3f}, but "
            f"PBS reports {PAPER_AT_ONCE}"
        )
    if not 0.8 < once.wait_999_ms / PAPER_999_MS < 1.3:
        problems.append(
            f"R=1, W=1: 99.9 % of gets are fresh after {once.wait_999_ms:.1f} ms, "
            f"but PBS reports {PAPER_999_MS} ms"
        )
    for r, w in SHOWN:
        sizes = data.of(r, w)
        shares = [share for _, share in sizes.curve]
        if len(sizes.fresh) < 5:
            problems.append(f"{sizes.name}: fewer than 5 points were measured")
        if shares != sorted(shares):
            problems.append(
                f"{sizes.name}: the predicted freshness decreases over time"
            )
        if r + w > data.raw["n"]:
            if min(shares) < 1 or any(p.fresh < p.trials for p in sizes.fresh):
                problems.append(f"{sizes.name}: some gets are stale although R + W > N")
        elif shares[0] > 0.9 or sizes.fresh[0].share > 0.9:
            problems.append(f"{sizes.name}: too few gets are stale for R + W <= N")
    if not 0.05 < once.fresh[0].back / once.fresh[0].trials < 0.4:
        problems.append(
            "R=1, W=1: the rate of non-monotonic reads is not between 5 % and 40 %"
        )
    if any(p.back for p in data.of(2, 2).fresh):
        problems.append("R=2, W=2: a fresh get was followed by a stale one")
    return problems


def check_costs(data: Data) -> list[str]:
    problems = []
    median = data.quantiles.index(0.5)
    for sizes in data.sizes:
        for operation in ("put", "get"):
            measured_ms = sizes.times(operation, measured=True)[median]
            predicted_ms = sizes.times(operation, measured=False)[median]
            writes_back = operation == "get" and (sizes.r, sizes.w) in ((1, 2), (1, 3))
            if writes_back and measured_ms < 2 * predicted_ms:
                problems.append(
                    f"{sizes.name}: gets are too fast to include a write-back"
                )
            if (
                not writes_back
                and abs(measured_ms - predicted_ms) > 0.15 * predicted_ms
            ):
                problems.append(
                    f"{sizes.name}: the median {operation} latency is "
                    f"{measured_ms:.2f} ms, but the prediction is {predicted_ms:.2f} ms"
                )
        for up, r_up, _, both_up in sizes.predicted_availability:
            if abs(sizes.available("put", up) - both_up) > 1e-9:
                problems.append(
                    f"{sizes.name}, uptime {up}: put availability differs from the "
                    "prediction"
                )
                break
            if not both_up - 1e-9 <= sizes.available("get", up) <= r_up + 1e-9:
                problems.append(
                    f"{sizes.name}, uptime {up}: get availability differs from the "
                    "prediction"
                )
                break
    for w in (1, 2):
        if (
            data.of(1, w).times("put", True)[median]
            >= data.of(1, w + 1).times("put", True)[median]
        ):
            problems.append(f"puts with W = {w + 1} are no slower than with W = {w}")
    return problems


def check(data: Data) -> list[str]:
    """Returns the differences between the results and the expected values."""
    return check_freshness(data) + check_costs(data)
