"""Cluster scenarios that consist of a few steps: their scripts and their tables.

In each step, some nodes are down and a client makes at most one request. All nodes
restart between steps. Otherwise a retry from an earlier step could reach a node that
has just recovered, and the outcome would depend on timing that the table omits.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from labs.framework.checkoff_questions.runner import (
    KEY,
    Run,
    Runner,
    error_name,
)
from labs.framework.checkoff_questions.tables import table

BETWEEN_STEPS = (
    "Each step lasts until the stores stop changing. Between steps, nodes keep only "
    "their stores, so nothing is retried."
)


@dataclass(frozen=True)
class Step:
    """A put if `value` is set, otherwise a get. Without a client, time just passes."""

    up: tuple[int, ...]
    client: str = ""
    at: int = 0  # the coordinator
    value: str = ""

    @property
    def label(self) -> str:
        if not self.client:
            return "time passes"
        return f"{self.client}: " + (f"put {self.value}" if self.value else "get")


@dataclass(frozen=True)
class Cluster:
    program: str
    order: Sequence[int]  # all nodes, in the order of the key's preference list
    n: int
    r: int
    w: int
    settings: str = ""  # further words for the script's `cluster` line
    step_ms: int = 500  # how long to wait after each step

    @property
    def owners(self) -> list[int]:
        return list(self.order[: self.n])

    @property
    def quorums(self) -> str:
        return f"N = {self.n}, R = {self.r} and W = {self.w}"

    def script(self, steps: Sequence[Step]) -> str:
        lines = [
            f"cluster program {self.program} nodes {len(self.order)} "
            f"n {self.n} r {self.r} w {self.w} {self.settings}".strip()
        ]
        up: Sequence[int] = sorted(self.order)
        for step in steps:
            lines += ["", f"crash {numbers(up)}", f"restart {numbers(step.up)}"]
            if step.client:
                request = f"put {KEY} {step.value}" if step.value else f"get {KEY}"
                lines.append(f"{step.client} {request} at {step.at}")
            lines.append(f"wait {self.step_ms}")
            up = step.up
        return "\n".join([*lines, f"show {KEY}", ""])

    def table(self, steps: Sequence[Step]) -> str:
        rows = [["step", "coordinator", "nodes that are up"]]
        for number, step in enumerate(steps, 1):
            at = f"node {step.at}" if step.at else ""
            rows.append([f"{number}. {step.label}", at, numbers(step.up)])
        return table("The steps of the scenario", rows)


def preference_list(runner: Runner, program: str, nodes: int) -> list[int]:
    """Returns the key's full preference list, which the judge's model computes."""
    return runner.scenario(
        f"cluster program {program} nodes {nodes} n {nodes}\n"
    ).owners


def numbers(nodes: Iterable[int]) -> str:
    return " ".join(map(str, sorted(nodes)))


def listed(items: Iterable[object], empty: str = "nothing") -> str:
    return ", ".join(map(str, items)) or empty


def holdings(run: Run, nodes: Iterable[int]) -> str:
    """Describes the values and hints that each of the nodes holds."""
    descriptions = []
    for node in nodes:
        held = sorted(run.nodes[node]["values"]) + [
            f"a hint for node {hint['owner']} ({listed(sorted(hint['values']))})"
            for hint in run.nodes[node]["hints"]
        ]
        descriptions.append(f"node {node}: {listed(held)}")
    return "; ".join(descriptions)


def results(run: Run) -> list[str]:
    """Describes the result of each request. The requests must not overlap."""
    found = []
    for event in run.events:
        if event["e"] == "invoke":
            found.append("no reply")
        elif event["e"] == "return":
            code = event["code"]
            found[-1] = error_name(code) if code else listed(sorted(event["values"]))
    return found
