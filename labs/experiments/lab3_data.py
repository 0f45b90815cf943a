"""Parses and checks the output of lab3-figures: lost writes and sibling counts."""

import json
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs.experiments.program import run_program

# The fraction of requests to Amazon's shopping cart that saw exactly one version during
# 24 hours (DeCandia et al., 2007, section 6.3).
PAPER_ONE_VERSION = 0.9994
CHECK_ROUNDS = 400  # the seeds are fixed


@dataclass(frozen=True)
class Run:
    """The results of a run in which clients repeatedly get and put the same key."""

    program: str  # "vclock" or "dvv"
    clients: int
    one: bool  # whether all puts use the same coordinator
    pause_ms: float  # mean think time between a client's rounds
    puts: int
    lost: int
    gets: int
    versions: list[int]  # versions[n] is the number of gets that returned n versions

    @property
    def lost_share(self) -> float:
        return self.lost / self.puts

    def found(self, low: int, high: int | None = None) -> float:
        """Returns the fraction of gets that returned between `low` and `high` versions,
        inclusive."""
        end = None if high is None else high + 1
        return sum(self.versions[low:end]) / self.gets

    @property
    def mean(self) -> float:
        """The mean number of versions per get."""
        return sum(n * gets for n, gets in enumerate(self.versions)) / self.gets

    @property
    def most(self) -> int:
        return len(self.versions) - 1


@dataclass(frozen=True)
class Data:
    """The JSON output of lab3-figures."""

    raw: dict[str, Any]

    @property
    def contention_runs(self) -> list[Run]:
        return [Run(**row) for row in self.raw["crowds"]]

    @property
    def think_time_runs(self) -> list[Run]:
        """The runs with two clients and increasing think times."""
        return [Run(**row) for row in self.raw["pauses"]]

    @property
    def has_dots(self) -> bool:
        """False if the runs with dots were skipped because dvv.c still has stubs."""
        return bool(self.raw["has_dots"])

    def of(self, program: str, one: bool) -> list[Run]:
        return [c for c in self.contention_runs if (c.program, c.one) == (program, one)]


def measure(program: Path, rounds: int | None, names: Collection[str]) -> Data:
    arguments = [] if rounds is None else [f"--rounds={rounds}"]
    if "lost" not in names and "siblings" not in names:
        arguments.append("--crowds=0")
    if "pauses" not in names:
        arguments.append("--pauses=0")
    return Data(json.loads(run_program(program, arguments, "test-lab3")))


# ---- Checks ----


def check(data: Data) -> list[str]:
    """Returns the differences between the results and the expected values."""
    if not data.has_dots:
        return ["the experiments with dots did not run"]
    found = []
    for run in [*data.contention_runs, *data.think_time_runs]:
        name = f"{run.program}, {run.clients} clients, {run.pause_ms} ms"
        if run.program == "dvv" and run.lost > 0:
            found.append(f"{name}: {run.lost} of {run.puts} puts were lost with dots")
        if run.clients == 1 and (run.lost > 0 or run.most > 1):
            found.append(f"{name}: a single client caused a lost put or siblings")
        if run.most > run.clients:
            found.append(f"{name}: a get returned {run.most} versions")
    for one, minimum in ((True, 0.4), (False, 0.1)):
        shares = [c.lost_share for c in data.of("vclock", one)]
        if shares[-1] < minimum or shares[-1] <= shares[1]:
            found.append(f"plain vector clocks lose fewer puts than expected: {shares}")
    means = [c.mean for c in data.of("dvv", True)]
    if means[-1] < 1.5 or means[-1] <= means[1]:
        found.append(
            f"the sibling count does not grow with the number of clients: {means}"
        )
    shares = [c.found(2) for c in data.think_time_runs]
    if shares[0] < 0.2 or shares[-1] > 0.01:
        found.append(f"siblings do not become rare with longer think times: {shares}")
    return found
