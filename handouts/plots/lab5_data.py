"""Parses and checks the output of lab5-figures (labs/lab5-tail/figures.c).

Percentiles are given in parts per million, and latencies in microseconds.
"""

from __future__ import annotations

import json
import math
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from handouts.plots.common import FiguresError, Unfinished, output_of

FIGURES = ("stall", "stores", "ways", "hedges", "writes", "repair", "pages")
CHECK_PAGES = 20000  # the seed is fixed
TOLERANCE = 0.01  # the relative error that histogram.h and fanout.h allow
NAMED = [500000, 900000, 990000, 999000, 999900]  # the percentiles shown in tables
CHANCE = 4.0  # allowed deviation of the fraction of slow pages, in standard errors


def off(seen: float, right: float) -> float:
    """Returns the error of `measured` as a fraction of `exact`."""
    return abs(seen - right) / right


@dataclass(frozen=True)
class Percentile:
    """One latency percentile from the coordinated omission experiment."""

    per_million: int
    met: int  # the exact client latency, computed from all samples
    latency: int  # as reported by load_latency
    service: int
    closed: int  # as reported by a closed-loop generator

    @property
    def rest(self) -> float:
        """The fraction of requests above this percentile."""
        return 1 - self.per_million / 1e6


@dataclass(frozen=True)
class Node:
    requests: int
    us: int  # the 99.9th percentile


@dataclass(frozen=True)
class Store:
    """The 99.9th percentiles of ten nodes, and of the store as a whole."""

    # "asked" if the slow node gets its full share of requests, else "avoided"
    name: str
    nodes: list[Node]
    average: float
    merged: int
    exact: int

    @property
    def factor(self) -> float:
        """The factor by which the average is too high or too low."""
        return max(self.average / self.exact, self.exact / self.average)


@dataclass(frozen=True)
class Predicted:
    """The predictions of fanout.c for pages that make `calls` calls."""

    calls: int
    over: float  # fraction of pages that exceed the latency limit
    us: list[int]  # percentiles
    budget: int  # the result of fanout_budget, per million calls


@dataclass(frozen=True)
class Drawn:
    """The results for simulated pages. Each percentile is (lower bound, value, upper
    bound), where the bounds are its confidence interval."""

    calls: int
    over: float
    us: list[tuple[int, int, int]]


@dataclass(frozen=True)
class Pages:
    limit_us: int
    drawn: int  # pages simulated for each number of calls
    per_million: list[int]
    curve: list[Predicted]
    points: list[tuple[Predicted, Drawn]]


@dataclass(frozen=True)
class Compared:
    """Latency percentiles with and without the technique under test."""

    percentiles: list[tuple[int, int, int]]  # percentile, latency with, latency without

    def at(self, per_million: int) -> tuple[int, int]:
        return next((a, b) for share, a, b in self.percentiles if share == per_million)


@dataclass(frozen=True)
class Way(Compared):
    """The latency of gets or puts, client-driven and through a load balancer."""

    means: tuple[float, float]


@dataclass(frozen=True)
class Writes(Compared):
    """The latency of puts with and without write buffering."""

    puts: int
    objects: int  # the capacity of a buffer
    every_us: int  # the interval between samples of at_risk
    at_risk: list[int]  # objects that one replica would lose in a crash


@dataclass(frozen=True)
class Tail:
    """The read latency for one hedging budget."""

    budget: int  # hedged requests allowed per thousand reads
    seconds: int  # the number of hedged ("second") requests
    percentiles: list[tuple[int, int]]  # percentile, latency

    def at(self, per_million: int) -> int:
        return dict(self.percentiles)[per_million]


@dataclass(frozen=True)
class Storm:
    """The median read latency in each second of the overload experiment."""

    budget: int
    seconds: int
    medians: list[int]


@dataclass(frozen=True)
class Hedges:
    reads: int
    tails: list[Tail]
    storm_reads: int
    from_s: int  # the period during which all replicas are overloaded
    to_s: int
    storms: list[Storm]

    def tail(self, budget: int) -> Tail:
        return next(tail for tail in self.tails if tail.budget == budget)

    def storm(self, budget: int) -> Storm:
        return next(storm for storm in self.storms if storm.budget == budget)

    @property
    def gain(self) -> float:
        """The factor by which a 5 % budget reduces the 99.9th percentile."""
        return self.tail(0).at(999000) / self.tail(50).at(999000)


@dataclass(frozen=True)
class Repaired:
    """Per-period results for a disk that is shared by clients and repair work."""

    begun: list[int]  # cumulative number of repair slices started
    us: list[int]  # 99th percentile of the requests that arrived in the period
    done_us: int  # when the last slice finished, or 0 if the repair did not finish


@dataclass(frozen=True)
class Repair:
    slices: int
    period_us: int
    promise_us: int
    from_us: int  # when the repair starts
    all: Repaired  # without admission control
    admitted: Repaired  # with admission control

    def kept(self, run: Repaired) -> float:
        """Returns the fraction of periods during the repair in which the 99th
        percentile was at most 1.5 times the SLA."""
        first = self.from_us // self.period_us
        end = run.done_us // self.period_us + 1 if run.done_us else len(run.us)
        during = run.us[first:end]
        return sum(us <= 1.5 * self.promise_us for us in during) / len(during)


@dataclass(frozen=True)
class Data:
    """The combined JSON output of the experiments."""

    raw: dict[str, Any]

    @property
    def missing(self) -> list[str]:
        """The names of the experiments that failed to run."""
        return [figure for figure in FIGURES if figure not in self.raw]

    @property
    def stall(self) -> dict[str, Any]:
        return dict(self.raw["stall"])

    @property
    def percentiles(self) -> list[Percentile]:
        return [Percentile(**row) for row in self.raw["stall"]["percentiles"]]

    def percentile(self, per_million: int) -> Percentile:
        return next(p for p in self.percentiles if p.per_million == per_million)

    @property
    def stores(self) -> dict[str, Store]:
        return {
            row["name"]: Store(**row | {"nodes": [Node(**n) for n in row["nodes"]]})
            for row in self.raw["stores"]
        }

    @property
    def hedges(self) -> Hedges:
        raw = self.raw["hedges"]
        tails = [
            Tail(**row | {"percentiles": [tuple(p) for p in row["percentiles"]]})
            for row in raw["tails"]
        ]
        storms = [Storm(**row) for row in raw["storms"]]
        return Hedges(**raw | {"tails": tails, "storms": storms})

    @property
    def ways(self) -> dict[str, Way]:
        """The results for "gets" and "puts"."""
        return {name: Way(**self.raw["ways"][name]) for name in ("gets", "puts")}

    @property
    def writes(self) -> Writes:
        return Writes(**self.raw["writes"])

    @property
    def repair(self) -> Repair:
        raw = self.raw["repair"]
        runs = {name: Repaired(**raw[name]) for name in ("all", "admitted")}
        return Repair(**raw | runs)

    @property
    def pages(self) -> Pages:
        raw = self.raw["pages"]
        return Pages(
            limit_us=raw["limit"],
            drawn=raw["drawn"],
            per_million=raw["per_million"],
            curve=[Predicted(**row) for row in raw["curve"]],
            points=[
                (Predicted(**p["predicted"]), Drawn(**p["met"])) for p in raw["points"]
            ],
        )

    @property
    def error(self) -> float:
        """The largest relative error of any histogram percentile."""
        return float(self.raw["error"]["most"])

    @property
    def compared(self) -> int:
        """The number of histogram percentiles that were checked."""
        return int(self.raw["error"]["compared"])


def measure(program: Path, pages: int | None) -> Data:
    """Runs each experiment in its own process and merges the results, so that an
    unfinished part of the lab does not affect the other figures."""
    arguments = [] if pages is None else [f"--pages={pages}"]
    raw: dict[str, Any] = {}
    errors = []
    for figure in FIGURES:
        try:
            text = output_of(program, [f"--only={figure}", *arguments], "test-lab5")
        except Unfinished:
            continue
        except FiguresError as error:
            print(f"figures: {figure}: {error}.", file=sys.stderr)
            continue
        raw |= json.loads(text)
        errors.append(raw["error"])
    if not errors:
        raise Unfinished(1)
    raw["error"] = {
        "most": max(error["most"] for error in errors),
        "compared": sum(error["compared"] for error in errors),
    }
    return Data(raw)


# ---- Checks of the lab's code ----


def share_text(per_million: int) -> str:
    return f"{per_million / 1e4:.6g} %"


def ms_text(us: float) -> str:
    return f"{us / 1000:,.3g} ms" if us < 1e6 else f"{us / 1000:,.0f} ms"


def load_complaints(data: Data) -> list[str]:
    """Checks that the load generator reports the latency that clients experienced."""
    found = []
    left, meant = data.stall["left"], data.stall["requests"]
    if left != meant:
        found.append(f"of {meant:,} requests {left:,} have left")
    wrong = [p for p in data.percentiles if off(p.latency, p.met) > TOLERANCE]
    if wrong:
        named = [p for p in wrong if p.per_million in NAMED]
        worst = max(named or wrong, key=lambda p: off(p.latency, p.met))
        found.append(
            f"load_latency says that {share_text(worst.per_million)} of the requests "
            f"took no more than {ms_text(worst.latency)}; clients met "
            f"{ms_text(worst.met)}"
        )
    return found


def histogram_complaints(data: Data) -> list[str]:
    if data.error <= TOLERANCE:
        return []
    return [f"a percentile of a histogram is off by {data.error:.2%} of it"]


def store_complaints(data: Data) -> list[str]:
    return [
        f"the merged histogram of the ten nodes (the slow one {store.name}) says "
        f"{ms_text(store.merged)}, and the exact percentile is {ms_text(store.exact)}"
        for store in data.stores.values()
        if off(store.merged, store.exact) > TOLERANCE
    ]


def hedge_complaints(data: Data) -> list[str]:
    """Checks that hedging stays within its budget and shortens the tail."""
    hedges = data.hedges
    found = [
        f"{run.seconds:,} second requests for {reads:,} reads are more than the budget "
        f"of {run.budget / 10:g} %"
        for reads, runs in (
            (hedges.reads, hedges.tails),
            (hedges.storm_reads, hedges.storms),
        )
        for run in runs
        if run.seconds * 1000 > reads * run.budget
    ]
    if hedges.gain < 5:
        found.append(
            f"with second requests the 99.9th percentile is {hedges.gain:.1f} times "
            "shorter, and could be 5 times"
        )
    return found


def way_complaints(data: Data) -> list[str]:
    """Checks that client-driven coordination at least halves the 99.9th percentile."""
    found = []
    for name, way in data.ways.items():
        client, server = way.at(999000)
        if client * 2 > server:
            found.append(
                f"the 99.9th percentile of {name} is {ms_text(client)} by the client "
                f"and {ms_text(server)} through a load balancer; it could be half"
            )
    return found


def write_complaints(data: Data) -> list[str]:
    """Checks that the buffer hides disk stalls from clients."""
    found = []
    buffered, waiting = data.writes.at(999000)
    if buffered * 5 > waiting:
        found.append(
            f"the 99.9th percentile of puts is {ms_text(buffered)} with the buffer "
            f"and {ms_text(waiting)} without; it could be a fifth"
        )
    if max(data.writes.at_risk) == 0:
        found.append("buffer_at_risk says that a crash never takes anything")
    return found


def repair_complaints(data: Data) -> list[str]:
    """Checks that the repair finishes without hurting client latency."""
    repair = data.repair
    if repair.admitted.done_us == 0:
        return [
            f"of {repair.slices} slices of repair {repair.admitted.begun[-1]} have "
            "begun in the end"
        ]
    kept = repair.kept(repair.admitted)
    if kept >= 0.9:
        return []
    return [
        f"in {kept:.0%} of the periods 99 % of the requests took no more than one and "
        "a half times what was promised"
    ]


def page_complaints(data: Data) -> list[str]:
    """Checks the predictions against the simulated pages, allowing for sampling error."""
    found = []
    pages = data.pages
    for predicted, drawn in pages.points:
        calls = f"pages of {predicted.calls:,} calls"
        chance = math.sqrt(
            max(predicted.over * (1 - predicted.over), 1e-9) / pages.drawn
        )
        if abs(drawn.over - predicted.over) > CHANCE * chance:
            found.append(
                f"{calls}: {predicted.over:.3%} are predicted to exceed "
                f"{ms_text(pages.limit_us)}, and {drawn.over:.3%} did"
            )
        for share, us, (low, met, high) in zip(
            pages.per_million, predicted.us, drawn.us
        ):
            if not low * (1 - TOLERANCE) <= us <= high * (1 + TOLERANCE):
                found.append(
                    f"{calls}: their percentile {share_text(share)} is predicted as "
                    f"{ms_text(us)}, and was {ms_text(met)}"
                )
    return found


# ---- Checks of the experiments ----


def lesson_complaints(data: Data) -> list[str]:
    """Checks that each experiment clearly shows the effect that it is meant to teach."""
    found = []
    p = data.percentile(999000)
    if p.closed * 10 > p.met:
        found.append(
            f"the closed loop's 99.9 % is {ms_text(p.closed)}, no tenth of what "
            f"clients met, {ms_text(p.met)}"
        )
    p = data.percentile(990000)
    if p.service * 10 > p.latency:
        found.append(
            f"load_service says {ms_text(p.service)} at 99 %, no tenth of "
            f"load_latency, {ms_text(p.latency)}"
        )
    for store in data.stores.values():
        if store.factor <= 2:
            found.append(
                f"the average of percentiles (the slow node {store.name}) is off by "
                f"no more than a factor of {store.factor:.1f}"
            )
    if data.repair.kept(data.repair.all) > 0.2:
        found.append("without admission clients hardly notice the repair")
    hedges = data.hedges
    end = hedges.to_s + 10
    calm, kept, fed = (hedges.storm(budget).medians[end] for budget in (0, 50, 1000))
    if kept > 2 * calm or fed < 20 * calm:
        found.append(
            f"ten seconds after the storm half of the reads take {ms_text(calm)} "
            f"without second requests, {ms_text(kept)} with a budget, and "
            f"{ms_text(fed)} without one"
        )
    narrow = [
        (us, met)
        for predicted, drawn in data.pages.points
        for us, (low, met, high) in zip(predicted.us, drawn.us)
        if high <= 1.1 * low
    ]
    if len(narrow) < 10:
        found.append(f"too few pages were drawn: {data.pages.drawn}")
    found += [
        f"pages met {ms_text(met)} where {ms_text(us)} is predicted"
        for us, met in narrow
        if off(us, met) > 0.05
    ]
    return found


def complaints(data: Data) -> list[str]:
    """Returns the differences between the results and the expected values."""
    if data.missing:
        return [f"not drawn: {', '.join(data.missing)}"]
    return (
        load_complaints(data)
        + histogram_complaints(data)
        + store_complaints(data)
        + way_complaints(data)
        + hedge_complaints(data)
        + write_complaints(data)
        + repair_complaints(data)
        + page_complaints(data)
        + lesson_complaints(data)
    )
