"""Parses and checks the output of lab5-figures (labs/lab5-tail/figures.c).

Percentiles are given in parts per million, and latencies in microseconds.
"""

import json
import math
import os
import sys
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs.experiments import lab5_bought
from labs.experiments.program import (
    FiguresError,
    ReachedStub,
    ReportedFailure,
    run_program,
)

# Maps each experiment to the file that it is about.
FIGURES = {
    "stall": "load.c",
    "stores": "histogram.c",
    "ways": "client.c",
    "hedges": "hedge.c",
    "writes": "buffer.c",
    "repair": "admission.c",
    "pages": "fanout.c",
}
LESSONS = ("stall", "pages")  # the handout shows these to every self-learner
CHECK_PAGES = 20000  # the seed is fixed
TOLERANCE = 0.01  # the relative error that histogram.h and fanout.h allow
TABLE_PERCENTILES = [500000, 900000, 990000, 999000, 999900]
MAX_SIGMAS = 4.0  # allowed deviation of the fraction of slow pages, in standard errors
# Table 2 of the paper, in ms: server-driven and client-driven.
TABLE_2 = {
    ("gets", "mean"): (3.9, 1.55),
    ("gets", "99.9th percentile"): (68.9, 30.4),
    ("puts", "mean"): (4.02, 1.9),
    ("puts", "99.9th percentile"): (68.5, 30.4),
}
STORE_TITLES = {
    "asked": "all nodes get the same load",
    "avoided": "the slow node gets 1/50 as much load",
}


def relative_error(measured: float, exact: float) -> float:
    """Returns the error of `measured` as a fraction of `exact`."""
    return abs(measured - exact) / exact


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
        """The factor by which the average of the percentiles is off, in either
        direction."""
        return max(self.average / self.exact, self.exact / self.average)


@dataclass(frozen=True)
class Predicted:
    """The predictions of fanout.c for pages that make `calls` calls."""

    calls: int
    over: float  # fraction of pages that exceed the latency limit
    us: list[int]  # percentiles
    budget: int  # the result of fanout_budget, per million calls


@dataclass(frozen=True)
class Simulated:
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
    points: list[tuple[Predicted, Simulated]]


@dataclass(frozen=True)
class Comparison:
    """Latency percentiles with and without the technique under test."""

    # Rows of (percentile, latency with the technique, latency without it).
    percentiles: list[tuple[int, int, int]]

    def at(self, per_million: int) -> tuple[int, int]:
        return next((a, b) for share, a, b in self.percentiles if share == per_million)


@dataclass(frozen=True)
class Coordination(Comparison):
    """The latency of gets or puts, client-driven and through a load balancer."""

    means: tuple[float, float]


@dataclass(frozen=True)
class Writes(Comparison):
    """The latency of puts with and without write buffering."""

    puts: int
    objects: int  # the capacity of a buffer
    every_us: int  # the interval between samples of at_risk
    at_risk: list[int]  # objects that one replica would lose in a crash


@dataclass(frozen=True)
class Tail:
    """The read latency for one hedging budget."""

    budget: int  # hedged requests allowed per thousand reads
    seconds: int  # the number of hedged requests (not a duration)
    percentiles: list[tuple[int, int]]  # percentile, latency

    def at(self, per_million: int) -> int:
        return dict(self.percentiles)[per_million]


@dataclass(frozen=True)
class Overload:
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
    storms: list[Overload]

    def tail(self, budget: int) -> Tail:
        return next(tail for tail in self.tails if tail.budget == budget)

    def storm(self, budget: int) -> Overload:
        return next(storm for storm in self.storms if storm.budget == budget)

    @property
    def gain(self) -> float:
        """The factor by which a 5 % budget reduces the 99.9th percentile."""
        return self.tail(0).at(999000) / self.tail(50).at(999000)


@dataclass(frozen=True)
class RepairRun:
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
    all: RepairRun  # without admission control
    admitted: RepairRun  # with admission control

    def kept(self, run: RepairRun) -> float:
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
        storms = [Overload(**row) for row in raw["storms"]]
        return Hedges(**raw | {"tails": tails, "storms": storms})

    @property
    def ways(self) -> dict[str, Coordination]:
        """The results for "gets" and "puts"."""
        return {
            name: Coordination(**self.raw["ways"][name]) for name in ("gets", "puts")
        }

    @property
    def writes(self) -> Writes:
        return Writes(**self.raw["writes"])

    @property
    def repair(self) -> Repair:
        raw = self.raw["repair"]
        runs = {name: RepairRun(**raw[name]) for name in ("all", "admitted")}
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
                (Predicted(**p["predicted"]), Simulated(**p["met"]))
                for p in raw["points"]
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


def provided_files() -> list[str]:
    """In self-study, returns the files that come from the reference solution."""
    return os.environ.get("PROVIDED_FILES", "").split()


def is_side_trip_unstarted(figure: str) -> bool:
    return figure not in LESSONS and FIGURES[figure] in provided_files()


def measure(program: Path, pages: int | None, names: Collection[str]) -> Data:
    """Runs each experiment in its own process and merges the results, so that an
    unfinished part of the lab does not affect the other figures."""
    arguments = [] if pages is None else [f"--pages={pages}"]
    raw: dict[str, Any] = {}
    errors, unwritten = [], []
    for figure in (name for name in names if name in FIGURES):
        if len(names) > 1 and is_side_trip_unstarted(figure):
            unwritten.append(figure)
            continue
        try:
            text = run_program(program, [f"--only={figure}", *arguments], "test-lab5")
        except ReachedStub:
            unwritten.append(figure)
            continue
        except ReportedFailure:
            continue
        except FiguresError as error:
            print(f"figures: {figure}: {error}.", file=sys.stderr)
            continue
        raw |= json.loads(text)
        errors.append(raw["error"])
    if "bought" in names and (goals := lab5_bought.measure()):
        raw |= {"bought": goals, "seed": 1}
    else:
        unwritten.append("bought")
    if not raw:
        raise ReportedFailure(1)
    raw["unwritten"] = unwritten
    raw["error"] = {
        "most": max((error["most"] for error in errors), default=0),
        "compared": sum(error["compared"] for error in errors),
    }
    return Data(raw)


# ---- Checks of the lab's code ----


def share_text(per_million: int) -> str:
    return f"{per_million / 1e4:.6g} %"


def ms_text(us: float) -> str:
    return f"{us / 1000:,.3g} ms" if us < 1e6 else f"{us / 1000:,.0f} ms"


def check_load(data: Data) -> list[str]:
    """Checks that the load generator reports the latency that clients experienced."""
    problems = []
    sent, scheduled = data.stall["left"], data.stall["requests"]
    if sent != scheduled:
        problems.append(f"only {sent:,} of {scheduled:,} requests were sent")
    wrong = [
        p for p in data.percentiles if relative_error(p.latency, p.met) > TOLERANCE
    ]
    if wrong:
        named = [p for p in wrong if p.per_million in TABLE_PERCENTILES]
        worst = max(named or wrong, key=lambda p: relative_error(p.latency, p.met))
        problems.append(
            f"load_latency reports {ms_text(worst.latency)} at the "
            f"{share_text(worst.per_million)} percentile, but the true client "
            f"latency was {ms_text(worst.met)}"
        )
    return problems


def check_histograms(data: Data) -> list[str]:
    if data.error <= TOLERANCE:
        return []
    return [f"a histogram percentile has a relative error of {data.error:.2%}"]


def check_merging(data: Data) -> list[str]:
    return [
        f"the merged histogram of the ten nodes reports {ms_text(store.merged)}, but "
        f"the exact percentile is {ms_text(store.exact)} ({STORE_TITLES[store.name]})"
        for store in data.stores.values()
        if relative_error(store.merged, store.exact) > TOLERANCE
    ]


def check_hedging(data: Data) -> list[str]:
    """Checks that hedging stays within its budget and shortens the tail."""
    hedges = data.hedges
    runs = [(hedges.reads, run.budget, run.seconds) for run in hedges.tails]
    runs += [(hedges.storm_reads, run.budget, run.seconds) for run in hedges.storms]
    problems = [
        f"{hedged:,} hedged requests for {reads:,} reads exceed the budget of "
        f"{budget / 10:g} %"
        for reads, budget, hedged in runs
        if hedged * 1000 > reads * budget
    ]
    if hedges.gain < 5:
        problems.append(
            "hedging reduces the 99.9th percentile by a factor of "
            f"{hedges.gain:.1f}, but a factor of at least 5 is expected"
        )
    return problems


def check_coordination(data: Data) -> list[str]:
    """Checks that client-driven coordination at least halves the 99.9th percentile."""
    problems = []
    for name, comparison in data.ways.items():
        client, server = comparison.at(999000)
        if client * 2 > server:
            problems.append(
                f"the 99.9th percentile of client-driven {name} is "
                f"{ms_text(client)}, but should be at most half of the "
                f"{ms_text(server)} through a load balancer"
            )
    return problems


def check_buffering(data: Data) -> list[str]:
    """Checks that the buffer hides disk stalls from clients."""
    problems = []
    buffered, waiting = data.writes.at(999000)
    if buffered * 5 > waiting:
        problems.append(
            f"the 99.9th percentile of buffered puts is {ms_text(buffered)}, but "
            f"should be at most a fifth of the {ms_text(waiting)} without a buffer"
        )
    if max(data.writes.at_risk) == 0:
        problems.append("buffer_at_risk always returns 0")
    return problems


def check_admission(data: Data) -> list[str]:
    """Checks that the repair finishes without hurting client latency."""
    repair = data.repair
    if repair.admitted.done_us == 0:
        return [
            f"the repair did not finish: only {repair.admitted.begun[-1]} of "
            f"{repair.slices} slices were started"
        ]
    kept = repair.kept(repair.admitted)
    if kept >= 0.9:
        return []
    return [
        f"the 99th percentile was within 1.5 times the SLA in only {kept:.0%} of the "
        "periods"
    ]


def check_fanout(data: Data) -> list[str]:
    """Checks the predictions against the simulation, allowing for sampling error."""
    problems = []
    pages = data.pages
    for predicted, drawn in pages.points:
        calls = f"pages with {predicted.calls:,} calls"
        sigma = math.sqrt(
            max(predicted.over * (1 - predicted.over), 1e-9) / pages.drawn
        )
        if abs(drawn.over - predicted.over) > MAX_SIGMAS * sigma:
            problems.append(
                f"{calls}: {predicted.over:.3%} were predicted to exceed "
                f"{ms_text(pages.limit_us)}, but {drawn.over:.3%} did"
            )
        for share, us, (low, met, high) in zip(
            pages.per_million, predicted.us, drawn.us
        ):
            if not low * (1 - TOLERANCE) <= us <= high * (1 + TOLERANCE):
                problems.append(
                    f"{calls}: the {share_text(share)} percentile was predicted to "
                    f"be {ms_text(us)}, but was {ms_text(met)}"
                )
    return problems


# ---- Checks of the experiments ----


def check_experiments(data: Data) -> list[str]:
    """Checks that each experiment clearly shows its intended effect."""
    problems = []
    p = data.percentile(999000)
    if p.closed * 10 > p.met:
        problems.append(
            f"the closed loop's 99.9th percentile of {ms_text(p.closed)} is more "
            f"than a tenth of the true {ms_text(p.met)}"
        )
    p = data.percentile(990000)
    if p.service * 10 > p.latency:
        problems.append(
            f"the 99th percentile of load_service ({ms_text(p.service)}) exceeds "
            f"a tenth of load_latency's ({ms_text(p.latency)})"
        )
    for store in data.stores.values():
        if store.factor <= 2:
            problems.append(
                "the average of the percentiles is wrong by a factor of only "
                f"{store.factor:.1f} ({STORE_TITLES[store.name]})"
            )
    if data.repair.kept(data.repair.all) > 0.2:
        problems.append(
            "the repair barely affects clients even without admission control"
        )
    hedges = data.hedges
    end = hedges.to_s + 10
    unhedged, kept, unlimited = (
        hedges.storm(budget).medians[end] for budget in (0, 50, 1000)
    )
    if kept > 2 * unhedged or unlimited < 20 * unhedged:
        problems.append(
            "ten seconds after the overload, the median read latency is "
            f"{ms_text(unhedged)} without hedging, {ms_text(kept)} with a budget, and "
            f"{ms_text(unlimited)} with unlimited hedging"
        )
    narrow = [
        (us, met)
        for predicted, drawn in data.pages.points
        for us, (low, met, high) in zip(predicted.us, drawn.us)
        if high <= 1.1 * low
    ]
    if len(narrow) < 10:
        problems.append(f"too few pages were simulated: {data.pages.drawn}")
    problems += [
        f"simulated pages took {ms_text(met)}, but the prediction is {ms_text(us)}"
        for us, met in narrow
        if relative_error(us, met) > 0.05
    ]
    return problems


def check(data: Data) -> list[str]:
    """Returns the differences between the results and the expected values."""
    if data.missing:
        return [f"experiments that did not run: {', '.join(data.missing)}"]
    return (
        check_load(data)
        + check_histograms(data)
        + check_merging(data)
        + check_coordination(data)
        + check_hedging(data)
        + check_buffering(data)
        + check_admission(data)
        + check_fanout(data)
        + check_experiments(data)
    )
