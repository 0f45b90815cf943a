#!/usr/bin/python3
"""Draws lab 2's quorums: sets of nodes that overlap, and the phases of a put and a get.

    lab2_quorums.py [OUT]    writes lab2-sets-N-R-W.svg, lab2-put.svg and lab2-get.svg
"""

from __future__ import annotations

import sys
from dataclasses import dataclass
from pathlib import Path

from handouts.diagrams.lab2_runs import arrow_head, line, svg, words

BOLD = 'style="font-weight:bold"'
PUT, GET, DARK, GREY = "#b04a00", "#0060a8", "#222", "#777"
STYLE = (
    "text{font-family:'DejaVu Sans',sans-serif;font-size:14px;fill:#222}"
    ".halo{stroke:#fff;stroke-width:4px;stroke-linejoin:round}"
)


def ink(colour: str) -> str:
    return f'style="fill:{colour}"'


# ---- Sets that overlap ----


def sets(n: int, r: int, w: int) -> str:
    """The first W of N nodes, and the last R."""
    apart, top = 50, 62
    width = max(n * apart + 30, 190)
    left = (width - (n - 1) * apart) / 2

    def band(first: int, count: int, grow: int, colour: str) -> str:
        x = left + first * apart - 19 - grow
        return (
            f'<rect x="{x:g}" y="{top - 19 - grow}" rx="20" fill="{colour}" '
            f'width="{(count - 1) * apart + 38 + 2 * grow}" height="{38 + 2 * grow}" '
            f'fill-opacity="0.14" stroke="{colour}" stroke-width="2"/>'
        )

    marks = [band(0, w, 5, PUT), band(n - r, r, 0, GET)]
    for node in range(n):
        x = left + node * apart
        both = n - r <= node < w
        marks.append(
            f'<circle cx="{x:g}" cy="{top}" r="13" fill="{DARK if both else "#fff"}" '
            f'stroke="{DARK}" stroke-width="1.5"/>'
        )
        colour = "#fff" if both else DARK
        marks.append(
            f'<text x="{x:g}" y="{top + 5}" text-anchor="middle" {ink(colour)}>'
            f"{node + 1}</text>"
        )
    shared = max(r + w - n, 0)
    marks += words(left - 19, 28, f"put: W = {w}", "start", ink(PUT))
    marks += words(left + (n - 1) * apart + 19, 106, f"get: R = {r}", "end", ink(GET))
    said = f"{shared} in both" if shared else "none in both"
    marks += words(width / 2, 132, said, "middle", BOLD)
    title = f"N = {n}, R = {r}, W = {w}: {said}"
    return svg(width, 142, title, STYLE, marks)


# ---- The phases of an operation ----

CLIENT, COORDINATOR, REPLICAS = 26, 128, (238, 300, 362)


@dataclass(frozen=True)
class Operation:
    name: str
    asked: str  # by the client
    question: str
    answers: tuple[str, str]
    chosen: str  # from R answers
    store: str
    answer: str  # to the client


PICTURES = [
    Operation(
        "put",
        "put b",
        "version?",
        ("4.2", "4.2"),
        "R = 2: takes 5.1",
        "store b 5.1",
        "ok",
    ),
    Operation(
        "get",
        "get",
        "read?",
        ("b 5.1", "a 4.2"),
        "R = 2: takes b",
        "store b 5.1",
        "b",
    ),
]


def arrow(x1: float, y1: float, x2: float, y2: float, colour: str) -> list[str]:
    return [
        line(x1, y1, x2, y2, colour, 'stroke-width="1.5"'),
        arrow_head(x2, y2, x2 - x1, y2 - y1, colour),
    ]


def lost(x1: float, y1: float, x2: float, y2: float, colour: str) -> list[str]:
    x, y = x1 + (x2 - x1) * 0.8, y1 + (y2 - y1) * 0.8
    return [
        line(x1, y1, x, y, colour, 'stroke-width="1.5"'),
        f'<path d="M{x - 5:g},{y - 5:g}l10,10m0,-10l-10,10" stroke="#b00020" '
        'stroke-width="2.5"/>',
    ]


def timer(x: float, start: float, end: float, name: str) -> list[str]:
    """How long a timer runs, with its name below."""
    dashes = 'stroke-width="1.5" stroke-dasharray="4 3"'
    return [
        line(x - 5, start, x + 5, start, GREY),
        line(x, start, x, end, GREY, dashes),
        arrow_head(x, end, 0, 1, GREY),
        *words(x, end + 15, name, "middle", ink(GREY)),
    ]


def round_trip(
    x: float, top: float, trip: float, back: float, colour: str, answer: str
) -> list[str]:
    """A question to the replica at x, which takes so long, and its answer."""
    return [
        *arrow(COORDINATOR, top, x, top + trip, colour),
        *arrow(x, top + trip + 4, COORDINATOR, top + back, colour),
        *words(COORDINATOR + 8, top + back + 13, answer, "start", ink(colour)),
    ]


def phases(operation: Operation) -> str:
    """Two phases: ask R, then store at W. Two messages of the second are lost."""
    one, two, three = REPLICAS
    first, second, again, answered, end = 52, 182, 282, 362, 410
    marks = []
    heads = {CLIENT: "client", COORDINATOR: "coordinator"}
    heads |= {x: str(node) for node, x in enumerate(REPLICAS, 1)}
    for x, head in heads.items():
        marks.append(f'<text x="{x}" y="16" text-anchor="middle">{head}</text>')
        marks.append(line(x, 24, x, end, "#aaa", 'stroke-width="1.5"'))
    marks += arrow(CLIENT, 40, COORDINATOR, 48, DARK)
    marks += arrow(COORDINATOR, first, three, first + 60, GET)
    marks += round_trip(one, first, 30, 66, GET, operation.answers[0])
    marks += round_trip(two, first, 38, 98, GET, operation.answers[1])
    marks += round_trip(one, second, 30, 66, PUT, "stored")
    marks += lost(COORDINATOR, second, two, second + 38, PUT)
    marks += lost(COORDINATOR, second, three, second + 46, PUT)
    marks += arrow(COORDINATOR, again, three, again + 46, PUT)
    marks += round_trip(two, again, 30, 76, PUT, "stored")
    marks += arrow(COORDINATOR, answered, CLIENT, answered + 8, DARK)
    marks += timer(COORDINATOR - 28, second, again - 12, "retry_ms")
    marks += timer(CLIENT + 22, 48, end - 18, "give_up_ms")
    middle = (CLIENT + COORDINATOR) / 2
    marks += words(middle, 38, operation.asked, "middle", BOLD)
    marks += words(CLIENT + 36, answered - 4, operation.answer, "start", BOLD)
    marks += words(COORDINATOR + 8, first, operation.question, "start", ink(GET))
    marks += words(COORDINATOR + 8, second - 3, operation.chosen, "start", BOLD)
    marks += words(three + 22, second + 10, operation.store, "end", ink(PUT))
    marks += words(three + 22, again + 8, "store again", "end", ink(PUT))
    marks += words(COORDINATOR + 64, answered + 9, "W = 2: answers", "start", BOLD)
    title = f"The two phases of a {operation.name}, with N = 3 and R = W = 2"
    return svg(392, end + 4, title, STYLE, marks)


def main() -> None:
    out = Path(sys.argv[1]) if len(sys.argv) > 1 else Path(__file__).parent
    pictures = {f"lab2-{one.name}": phases(one) for one in PICTURES}
    for n, r, w in [(3, 2, 2), (3, 1, 1), (5, 4, 4)]:
        pictures[f"lab2-sets-{n}-{r}-{w}"] = sets(n, r, w)
    for name, picture in pictures.items():
        (out / f"{name}.svg").write_text(picture, encoding="utf-8")


if __name__ == "__main__":
    main()
