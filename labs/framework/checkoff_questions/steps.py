"""Cluster scenarios that consist of a few steps: their scripts and their pictures.

In each step, some nodes are down and a client makes at most one request. All nodes
restart between steps. Otherwise a retry from an earlier step could reach a node that
has just recovered, and the outcome would depend on timing that the picture omits.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from labs.framework.checkoff_questions import pictures
from labs.framework.checkoff_questions.pictures import RULE, SHADE, WIDTH
from labs.framework.checkoff_questions.runner import (
    KEY,
    Event,
    NoAnswer,
    Run,
    Runner,
    error_name,
)
from labs.framework import svg
from labs.framework.svg import BLACK, WHITE

BETWEEN_STEPS = (
    "Each step lasts until the stores stop changing. Between steps, nodes keep only "
    "their stores, so nothing is retried."
)
LEGEND = "● coordinator    ○ up    ✕ down"
HEADER, ROW, COLUMNS_LEFT = 32, 20, 235
LABEL_MAX = 38  # the number of characters that fit to the left of the columns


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

    def picture(self, steps: Sequence[Step], replies: Sequence[Event] = ()) -> str:
        """Draws a row for each step, and then one for each message in `replies`."""
        width = (WIDTH - COLUMNS_LEFT) / len(self.order)
        x = {n: COLUMNS_LEFT + (i + 0.5) * width for i, n in enumerate(self.order)}
        elements = [pictures.remark(COLUMNS_LEFT - 4, 27, "node", "end")]
        if self.n < len(self.order):
            left, right = COLUMNS_LEFT + 4, COLUMNS_LEFT + self.n * width - 4
            elements.append(pictures.remark((left + right) / 2, 10, "owners"))
            elements.append(svg.line((left, 14), (right, 14), BLACK))
        elements += [svg.text(x[n], 27, str(n), bold=True) for n in self.order]
        y = HEADER - ROW / 2
        for number, step in enumerate(steps, 1):
            y += ROW
            elements.append(svg.line((0, y - ROW / 2), (WIDTH, y - ROW / 2), RULE))
            elements.append(svg.text(2, y + 4, f"{number}. {step.label}", "start"))
            for node in self.order:
                if node in step.up:
                    fill = BLACK if node == step.at else WHITE
                    elements.append(svg.circle((x[node], y), 5, fill, stroke=BLACK))
                else:
                    corner = x[node] - width / 2, y - ROW / 2
                    elements.append(svg.rect(*corner, width, ROW, SHADE))
                    elements.append(svg.cross((x[node], y), BLACK))
        for reply in replies:
            y += ROW
            text = f"from {reply['n']}: {_contents(reply)}"[:LABEL_MAX]
            elements.append(svg.text(2, y + 4, text, "start"))
            start, tip = (x[reply["n"]], y - 3), (x[reply["to"]], y + 3)
            elements += [svg.circle(start, 2, BLACK), svg.arrow(start, tip, BLACK)]
        elements.append(pictures.remark(WIDTH - 2, y + ROW + 4, LEGEND, "end"))
        return pictures.document("The steps of the scenario", y + ROW + 8, elements)


def _contents(reply: Event) -> str:
    if reply["kind"] == "value":
        return f"{reply['value'] or 'nothing'} (version {reply['version']})"
    return str(reply["versions"] or "nothing")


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


def last_request(run: Run) -> list[Event]:
    """Returns the events from the start of the last client request."""
    starts = [i for i, event in enumerate(run.events) if event["e"] == "invoke"]
    return run.events[starts[-1] :]


def last_result(run: Run) -> str:
    for event in last_request(run):
        if event["e"] == "return":
            code = event["code"]
            return error_name(code) if code else listed(sorted(event["values"]))
    return "no reply"


def split_at_replies(
    run: Run, step: Step, kind: str
) -> tuple[list[Event], list[Event]]:
    """Splits the last step at the moment when its coordinator has a reply of the given
    kind from every other running node. Returns those replies, and the coordinator's
    later events."""
    events = last_request(run)
    sent = {e["m"]: e for e in events if e["e"] == "send" and e["kind"] == kind}
    replies: dict[int, Event] = {}
    for index, event in enumerate(events):
        if event["e"] == "recv" and event["n"] == step.at and event["m"] in sent:
            replies.setdefault(event["from"], sent[event["m"]])
            if replies.keys() == set(step.up) - {step.at}:
                later = [e for e in events[index + 1 :] if e.get("n") == step.at]
                return list(replies.values()), later
    raise NoAnswer(f'the coordinator did not receive "{kind}" from every running owner')
