"""Implements `make measure-lab5`, which benchmarks lab 5's code on a real cluster.

  python3 -m labs.experiments.lab5_measure --program PROGRAM --out DIRECTORY
      --store DESCRIPTION [--provided FILE]... -- LAUNCHER OPTION...

The program (labs/lab5-tail/measure) generates the load. This script starts the cluster,
pauses its nodes while the program runs, and writes index.html and measurements.json.
"""

from __future__ import annotations

import argparse
import itertools
import json
import signal
import subprocess
import sys
import tempfile
import textwrap
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs.course.file_url import page_name
from labs.experiments.lab5_measure_cluster import NODES, Cluster, ramdisk, running
from labs.experiments.lab5_measure_page import LONGER_RUN, draw, few_samples_notice
from labs.experiments.plots import set_up_matplotlib
from labs.experiments.program import FiguresError

RATE_MIN, RATE_MAX = 100, 1000  # requests per second
UTILIZATION = 0.3  # target load, as a fraction of one closed-loop client's throughput
DEFAULT_SECONDS = 50
OVERTIME_S = 20  # an experiment that overruns this long is considered hung
STORE_FAILED, STORE_OVERLOADED = 3, 4  # exit statuses of the program; see measure.h
Result = dict[str, Any]


@dataclass(frozen=True)
class Experiment:
    name: str
    title: str
    share: float  # fraction of the total running time
    connections: int  # per node
    pause_s: float
    period_s: float | None = None  # None: pause only the first node, once
    lag_ms: int = 0  # delay on the links between the last node and the others

    def pauses(self, seconds: float) -> Iterator[tuple[float, int]]:
        """Returns the start time and the node of each pause."""
        if self.period_s is None:
            return iter([(0.4 * seconds, 0)])
        starts = itertools.count(min(self.period_s, seconds) / 2, self.period_s)
        in_time = itertools.takewhile(lambda start: start < seconds, starts)
        return zip(in_time, itertools.cycle(range(NODES)))


EXPERIMENTS = [
    Experiment("closed", "closed loop", 0.12, 1, 0.5),
    # The pause stalls one request on each connection. Use few connections, so that the
    # stalled requests do not affect the p99 service time, even at RATE_MIN.
    Experiment("open", "open loop", 0.12, 2, 0.5),
    Experiment("routing", "coordination", 0.38, 64, 0.06, 1.0),
    Experiment("hedging", "hedged reads", 0.38, 64, 0.06, 1.0, lag_ms=5),
]


class Failed(Exception):
    """An experiment cannot run because of a problem in the lab's code."""


class Overloaded(FiguresError):
    """The store's requests timed out, or too many were in flight."""


class Run:
    """A running instance of the measurement program.

    If no ports are given, the program only checks for unimplemented functions.
    """

    def __init__(self, program: Path, *arguments: object) -> None:
        self.command = [str(program.resolve()), *map(str, arguments)]

    def __enter__(self) -> Run:
        self.output, self.errors = tempfile.TemporaryFile(), tempfile.TemporaryFile()
        self.process = subprocess.Popen(
            self.command, stdout=self.output, stderr=self.errors
        )
        self.began = time.monotonic()
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        self.output.close()
        self.errors.close()

    def runs_until(self, seconds: float) -> bool:
        """Waits until `seconds` after the start. Returns False if the process exits
        first."""
        try:
            self.process.wait(max(0, self.began + seconds - time.monotonic()))
        except subprocess.TimeoutExpired:
            return True
        return False

    def result(self, seconds: float) -> Result:
        hint = "run make test-lab5 to find the cause"
        if self.runs_until(seconds + OVERTIME_S):
            raise Failed(f"The experiment did not finish; {hint}.")
        status = self.process.returncode
        self.output.seek(0)
        self.errors.seek(0)
        if status == 0:
            result: Result = json.load(self.output)
            return result
        lines = self.errors.read().decode(errors="replace").splitlines() or [""]
        if status == STORE_FAILED:
            raise FiguresError(lines[-1].rstrip("."))
        if status == STORE_OVERLOADED:
            raise Overloaded(lines[-1].rstrip("."))
        if status < 0 or not lines[-1].endswith("."):
            raise Failed(f"The lab's code crashed; {hint}.")
        raise Failed(lines[-1])


def show_progress(title: str, done_s: float, seconds: float) -> None:
    if sys.stdout.isatty():
        print(
            f"\r  {title:14}{done_s:3.0f} of {seconds:.0f} s\033[K", end="", flush=True
        )


def end_progress(title: str, text: str) -> None:
    clear = "\r\033[K" if sys.stdout.isatty() else ""
    print(f"{clear}  {title:14}{text}", flush=True)


def perform(
    experiment: Experiment, program: Path, cluster: Cluster, rate: int, seconds: float
) -> Result:
    if experiment.lag_ms:
        rate = max(rate // 2, RATE_MIN)  # leave CPU time for the proxy
    options = [f"--rate={rate}", f"--ms={round(1000 * seconds)}"]
    options += [f"--connections={experiment.connections}"]
    pauses = []
    with Run(program, experiment.name, *options, *cluster.ports) as run:

        def runs_until(end_s: float) -> bool:
            while (now_s := time.monotonic() - run.began) < end_s:
                show_progress(experiment.title, now_s, seconds)
                if not run.runs_until(min(now_s + 1, end_s)):
                    return False
            return True

        for start_s, node in experiment.pauses(seconds):
            if not runs_until(start_s):
                break
            with cluster.paused(node):
                began = time.monotonic()  # the program uses the same clock
                time.sleep(experiment.pause_s)
                pauses.append((round(1e6 * began), round(1e6 * time.monotonic())))
        runs_until(seconds)
        injected = {"pauses": pauses, "lag_ms": experiment.lag_ms}
        return run.result(seconds) | injected | {"seconds": seconds, "rate": rate}


def find_stubs(program: Path) -> dict[str, str]:
    """Returns a map from each experiment that cannot run to the reason."""
    skipped = {}
    for experiment in EXPERIMENTS:
        try:
            with Run(program, experiment.name) as run:
                run.result(0)
        except Failed as failure:
            skipped[experiment.name] = str(failure)
    return skipped


def choose_rate(options: argparse.Namespace) -> int:
    """Derives the request rate from a calibration run of a few hundred requests."""
    with running(options.launcher) as cluster:
        with Run(options.program, "fill", *cluster.ports) as run:
            result = run.result(OVERTIME_S)
    capacity = 1e6 * result["sent"] / result["us"]
    return int(min(max(UTILIZATION * capacity, RATE_MIN), RATE_MAX)) // 10 * 10


def measure_at(rate: int, options: argparse.Namespace, stubs: dict[str, str]) -> Result:
    """Runs each experiment on a fresh cluster, and skips any that fail."""
    results: Result = {"store": options.store, "ramdisk": ramdisk(), "rate": rate}
    skipped = dict(stubs)
    for experiment in EXPERIMENTS:
        name, seconds = experiment.name, max(1, experiment.share * options.seconds)
        try:
            if name not in skipped:
                with running(options.launcher, experiment.lag_ms) as cluster:
                    results[name] = perform(
                        experiment, options.program, cluster, rate, seconds
                    )
        except Failed as failure:
            skipped[name] = str(failure)
        outcome = f"skipped: {skipped[name]}" if name in skipped else "done"
        end_progress(experiment.title, outcome)
    if len(skipped) == len(EXPERIMENTS):
        raise Failed("all experiments failed")
    return results | {"skipped": skipped}


def measure(options: argparse.Namespace, stubs: dict[str, str]) -> Result:
    """Runs all experiments at the same rate, and lowers it if the store is overloaded.
    That happens when other programs take CPU time after the calibration."""
    rate = choose_rate(options)
    while True:
        try:
            return measure_at(rate, options, stubs)
        except Overloaded as error:
            if rate == RATE_MIN:
                raise FiguresError(
                    f"{error}\nThe load was only {rate} requests per second. Close "
                    "other programs, and check that the store passes its lab's tests"
                ) from None
        rate = max(rate // 4, RATE_MIN)
        end_progress("overloaded", f"starting over at {rate} requests per second")


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Measure a real cluster.")
    parser.add_argument("--program", type=Path, required=True)
    parser.add_argument("--out", type=Path, required=True)
    parser.add_argument(
        "--store", required=True, help="a description of whose code the nodes run"
    )
    parser.add_argument(
        "--provided",
        action="append",
        default=[],
        help="a file in the program that the student did not write",
    )
    parser.add_argument(
        "--seconds",
        default=str(DEFAULT_SECONDS),
        help="total running time of the experiments",
    )
    parser.add_argument("launcher", nargs="+", help="the launcher and its options")
    options = parser.parse_args()
    if not options.seconds.isdecimal() or not 1 <= int(options.seconds) <= 3600:
        raise FiguresError(
            f"SECONDS must be between 1 and 3600, not {options.seconds!r}"
        )
    options.seconds = int(options.seconds)
    if options.provided:
        files = ", ".join(options.provided)
        options.store += f" The benchmark uses the provided {files}."
    return options


def measure_and_draw(options: argparse.Namespace) -> None:
    skipped = find_stubs(options.program)
    if len(skipped) == len(EXPERIMENTS):
        raise Failed(f"{skipped['closed'].rstrip('.')}, so no experiment can run.")
    set_up_matplotlib()
    print(options.store, flush=True)
    print(f"Measuring {NODES} nodes for about {options.seconds} s.", flush=True)
    results = measure(options, skipped)
    options.out.mkdir(parents=True, exist_ok=True)
    (options.out / "measurements.json").write_text(json.dumps(results), "utf-8")
    if "routing" in results and (notice := few_samples_notice(results["routing"])):
        print(f"\n{textwrap.fill(notice, 80)}\n    {LONGER_RUN}\n")
    print(f"Open {page_name(draw(results, options.out))} in a browser.")


def interrupt(*_: object) -> None:
    """Raises KeyboardInterrupt, and ignores further signals so that they cannot
    interrupt the cleanup."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.SIG_IGN)
    raise KeyboardInterrupt


def main() -> int:
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, interrupt)
    try:
        measure_and_draw(parse())
    except (Failed, FiguresError, OSError) as error:
        clear = "\r\033[K" if sys.stderr.isatty() else ""
        print(f"{clear}measure-lab5: {str(error).rstrip('.')}.", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print()
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
