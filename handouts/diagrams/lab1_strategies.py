#!/usr/bin/python3
"""Draws lab 1's small ring under each strategy, with the walk of a key, and the
owners of its partitions before and after a join.

    lab1_strategies.py [OUT]    writes lab1-strategy-1.svg to -3.svg and lab1-owners.svg
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from handouts.diagrams.lab1_ring import COLOURS, KEY, PARTITIONS, TOKENS
from handouts.diagrams.lab1_ring import at as on_circle
from handouts.diagrams.lab2_runs import svg

OWNERS = (2, 1, 4, 3, 1, 2, 4, 3)  # of strategy 3
AFTER_JOIN = (2, 1, 4, 5, 1, 2, 4, 3)
COLOUR = COLOURS | {5: "#555555"}
PART = 256 // PARTITIONS
LIST = 3  # nodes of a preference list
CENTRE, RADIUS, WALK = 150, 100, 130
STYLE = (
    "text{font-family:'DejaVu Sans',sans-serif;font-size:16px;fill:#222;"
    "text-anchor:middle}.node{fill:#fff;font-weight:bold}.small{font-size:14px}"
    ".list{font-size:20px;font-weight:bold}"
)


def at(position: float, radius: float) -> tuple[float, float]:
    """The same in the picture, whose y grows downwards."""
    x, y = on_circle(position, radius)
    return CENTRE + x, CENTRE - y


def arc(start: float, end: float, radius: float, style: str) -> str:
    (x1, y1), (x2, y2) = at(start, radius), at(end, radius)
    large = int(end - start > 128)
    return (
        f'<path d="M{x1:.1f},{y1:.1f}A{radius},{radius} 0 {large} 1 {x2:.1f},{y2:.1f}" '
        f'fill="none" {style}/>'
    )


def text(x: float, y: float, words: str, kind: str = "") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" class="{kind}">{words}</text>'


@dataclass(frozen=True)
class Place:
    """Where a walk can meet a node: a token, or the middle of a partition."""

    at: float
    node: int


def tokens() -> list[Place]:
    return sorted(
        (Place(place, node) for node, both in TOKENS.items() for place in both),
        key=lambda place: place.at,
    )


def walk(places: list[Place], start: float) -> list[Place]:
    """The places at which the list's nodes are met for the first time."""
    met: dict[int, Place] = {}
    for place in [p for p in places if p.at >= start] + places:
        if len(met) < LIST:
            met.setdefault(place.node, place)
    return list(met.values())


def partitions(owner: Callable[[int], int]) -> list[str]:
    return [
        arc(p * PART, (p + 1) * PART, RADIUS, f'stroke="{COLOUR[owner(p)]}" {BAND}')
        for p in range(PARTITIONS)
    ]


BAND = 'stroke-width="9"'


def ring(strategy: int) -> str:
    """The ring under a strategy, and the walk of the key."""
    key_partition = KEY // PART
    if strategy == 3:
        places = [Place((p + 0.5) * PART, node) for p, node in enumerate(OWNERS)]
        start = float(key_partition * PART)
        bands = partitions(OWNERS.__getitem__)
    else:
        places = tokens()
        start = float(KEY if strategy == 1 else (key_partition + 1) * PART)
        if strategy == 1:
            before = [Place(places[-1].at - 256, 0), *places]
            bands = [
                arc(a.at, b.at, RADIUS, f'stroke="{COLOUR[b.node]}" {BAND}')
                for a, b in zip(before, places)
            ]
        else:
            bands = partitions(lambda p: walk(places, (p + 1) * PART % 256)[0].node)
    met = walk(places, start)
    marks = bands
    if strategy > 1:  # where partitions end
        for p in range(PARTITIONS):
            (x1, y1), (x2, y2) = at(p * PART, RADIUS - 13), at(p * PART, RADIUS + 13)
            marks.append(
                f'<path d="M{x1:.1f},{y1:.1f}L{x2:.1f},{y2:.1f}" stroke="#222"/>'
            )
    dark = 'stroke="#222" stroke-width="2.5"'
    if strategy == 2:
        marks.append(arc(KEY, start, WALK, f'{dark} stroke-dasharray="2 4"'))
    marks.append(arc(max(start, KEY), met[-1].at - 2, WALK, dark))
    x, y = at(met[-1].at, WALK)
    turn = met[-1].at * 360 / 256
    marks.append(
        f'<path d="M-9,-6L3,0L-9,6Z" fill="#222" '
        f'transform="translate({x:.1f},{y:.1f}) rotate({turn:.1f})"/>'
    )
    for place in places:
        x, y = at(place.at, RADIUS)
        edge = 'stroke="#222" stroke-width="3"' if place in met else ""
        fill = COLOUR[place.node]
        marks.append(f'<circle cx="{x:.1f}" cy="{y:.1f}" r="13" fill="{fill}" {edge}/>')
        marks.append(text(x, y + 6, str(place.node), "node"))
    x, y = at(KEY, WALK)
    marks.append(f'<circle cx="{x:.1f}" cy="{y:.1f}" r="5" fill="#222"/>')
    marks.append(text(x + 5, y - 10, f"{KEY:02x}"))
    marks.append(text(CENTRE, CENTRE - 18, f"strategy {strategy}"))
    marks.append(text(CENTRE, CENTRE + 10, ", ".join(str(p.node) for p in met), "list"))
    marks.append(text(CENTRE, CENTRE + 32, f"hold {KEY:02x}", "small"))
    title = f"The small ring under strategy {strategy}, with the walk of {KEY:02x}"
    return svg(300, 290, title, STYLE, marks)


def owners() -> str:
    """The table of strategy 3 before and after node 5 joins."""
    marks = []
    for row, (name, nodes) in enumerate(
        [("before", OWNERS), ("after node 5 has joined", AFTER_JOIN)]
    ):
        y = 34 + row * 76
        marks.append(f'<text x="4" y="{y - 8}" style="text-anchor:start">{name}</text>')
        for p, node in enumerate(nodes):
            x = 5 + p * 49
            edge, width = ("#222", 5) if node != OWNERS[p] else ("none", 0)
            marks.append(
                f'<rect x="{x}" y="{y}" width="43" height="36" rx="4" '
                f'fill="{COLOUR[node]}" stroke="{edge}" stroke-width="{width}"/>'
            )
            marks.append(text(x + 21.5, y + 24, str(node), "node"))
            if row == 1:
                marks.append(text(x + 21.5, y + 56, f"p{p}", "small"))
    title = "The owners of eight partitions before and after node 5 joins"
    return svg(400, 172, title, STYLE, marks)


def main() -> None:
    out = Path(sys.argv[1]) if len(sys.argv) > 1 else Path(__file__).parent
    pictures = {f"lab1-strategy-{number}": ring(number) for number in (1, 2, 3)}
    pictures["lab1-owners"] = owners()
    for name, picture in pictures.items():
        (out / f"{name}.svg").write_text(picture, encoding="utf-8")


if __name__ == "__main__":
    main()
