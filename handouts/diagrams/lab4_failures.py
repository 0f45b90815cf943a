#!/usr/bin/python3
"""Draws lab 4's diagrams: which files call each other, and two exchanges of messages.

    lab4_failures.py [OUT]      writes lab4-files.svg, lab4-hint.svg and lab4-gossip.svg

Handouts are read on phones too, so a picture is 460 wide at most.
"""

from __future__ import annotations

import re
import sys
from dataclasses import dataclass, replace
from html import escape
from pathlib import Path

from handouts.diagrams.lab2_runs import arrow_head, line, svg, words

HERE = Path(__file__).resolve().parent

WIDTH = 460
STYLE = (
    "text{font-family:'DejaVu Sans',sans-serif;font-size:12.5px;fill:#222}"
    ".small{font-size:11px;fill:#555}.file{font-weight:bold}"
    ".halo{stroke:#fff;stroke-width:4px;stroke-linejoin:round}"
)
INK = "#555"
LOST = "#b00020"


def picture(title: str, height: float, marks: list[str]) -> str:
    paper = f'<rect width="{WIDTH}" height="{height:g}" fill="#fff"/>'
    return svg(WIDTH, height, title, STYLE, [paper, *marks])


def arrow(x1: float, y1: float, x2: float, y2: float, colour: str = INK) -> list[str]:
    return [
        line(x1, y1, x2, y2, colour, 'stroke-width="1.4"'),
        arrow_head(x2, y2, x2 - x1, y2 - y1, colour),
    ]


# ---- Which files call each other ----

YOURS = "#fbe3d3", "#b04a00"
KIT = "#f0f0ee", "#777777"
EARLIER = "#dcebf7", "#0060a8"


@dataclass(frozen=True)
class File:
    """A box."""

    name: str
    about: str
    colours: tuple[str, str]
    x: float
    y: float
    width: float = 124
    height: float = 42

    def marks(self) -> list[str]:
        """A file that a course provides is drawn grey and without its part. The
        conditions are those of handouts/tools/directives.py. A viewer that ignores them
        shows
        the full course, whose box is drawn last."""
        part = re.match(r"part ([A-Z])", self.about)
        if part is None and self.name != "coordinator.c":
            return self.box()
        about = self.about.replace(part[0], "provided") if part else self.about
        return [
            f"<!-- if: not {part[1] if part else 'full'} -->",
            *replace(self, about=about, colours=KIT).box(),
            "<!-- else -->",
            *self.box(),
            "<!-- end -->",
        ]

    def box(self) -> list[str]:
        fill, edge = self.colours
        middle, top = self.x + self.width / 2, self.y + self.height / 2
        return [
            f'<rect x="{self.x:g}" y="{self.y:g}" width="{self.width:g}" '
            f'height="{self.height:g}" rx="5" fill="{fill}" stroke="{edge}"/>',
            f'<text x="{middle:g}" y="{top - 3:g}" text-anchor="middle" '
            f'class="file">{self.name}</text>',
            f'<text x="{middle:g}" y="{top + 13:g}" text-anchor="middle" '
            f'class="small">{escape(self.about)}</text>',
        ]


NODE = File("dynamo_node.c", "the node", KIT, 6, 30, 110, 258)
GOSSIP = File("gossip.c", "part F", YOURS, 136, 30)
VIEW = File("view.c", "part F", YOURS, 322, 30, 132)
ANTIENTROPY = File("antientropy.c", "part E", YOURS, 136, 102)
MERKLE = File("merkle.c", "part D", YOURS, 322, 102, 132)
COORDINATOR = File("coordinator.c", "get and put", EARLIER, 136, 174)
OWNERS = File("replica_hooks.c", "surroundings.h", KIT, 322, 174, 132)
HANDOFF = File("handoff.c", "part C", YOURS, 136, 246)
SLOPPY = File("sloppy.c", "part B", YOURS, 322, 246, 132)
DETECTOR = File(
    "detector.c",
    "part A: called by the node, handoff.c and antientropy.c",
    YOURS,
    6,
    318,
    448,
)
RING = File(
    "ring.c",
    "called by every file that looks for the owners of a key",
    EARLIER,
    6,
    374,
    448,
)

FILES = [NODE, GOSSIP, VIEW, ANTIENTROPY, MERKLE, COORDINATOR, OWNERS, HANDOFF]
FILES += [SLOPPY, DETECTOR, RING]

# The caller, the file that it calls, and of both boxes the point of the arrow: how far
# right and how far down, as shares of the box.
CALLS = [
    *((NODE, part, None, (0.0, 0.5)) for part in (GOSSIP, ANTIENTROPY)),
    *((NODE, part, None, (0.0, 0.5)) for part in (COORDINATOR, HANDOFF)),
    (GOSSIP, VIEW, (1.0, 0.5), (0.0, 0.5)),
    (ANTIENTROPY, MERKLE, (1.0, 0.5), (0.0, 0.5)),
    (ANTIENTROPY, COORDINATOR, (0.5, 1.0), (0.5, 0.0)),
    (COORDINATOR, OWNERS, (1.0, 0.5), (0.0, 0.5)),
    (OWNERS, COORDINATOR, (0.0, 0.5), (1.0, 0.5)),
    (OWNERS, ANTIENTROPY, (0.0, 0.15), (1.0, 0.85)),
    (OWNERS, HANDOFF, (0.0, 0.85), (1.0, 0.15)),
    (OWNERS, SLOPPY, (0.5, 1.0), (0.5, 0.0)),
]


def files() -> str:
    marks = []
    x = 6.0
    for (fill, edge), text in [
        (YOURS, "you write it"),
        (KIT, "provided"),
        (EARLIER, "of an earlier lab"),
    ]:
        marks.append(
            f'<rect x="{x:g}" y="6" width="13" height="13" rx="3" fill="{fill}" '
            f'stroke="{edge}"/>'
        )
        marks.append(f'<text x="{x + 18:g}" y="17" class="small">{text}</text>')
        x += 132
    for file in FILES:
        marks += file.marks()
    for caller, called, begin, end in CALLS:
        x2 = called.x + end[0] * called.width
        y2 = called.y + end[1] * called.height
        x1 = caller.x + (begin[0] if begin else 1) * caller.width
        y1 = caller.y + begin[1] * caller.height if begin else y2
        marks += arrow(x1, y1, x2, y2)
    return picture("Which files of lab 4 call each other", 422, marks)


# ---- Exchanges of messages ----


@dataclass(frozen=True)
class Message:
    """From one node, by its place in the picture, to another."""

    sender: int
    receiver: int
    text: str
    lost: bool = False


@dataclass(frozen=True)
class Note:
    """Something that happens at one node."""

    node: int
    text: str
    ends_absence: bool = False


def exchange(
    title: str,
    nodes: list[tuple[str, str]],
    steps: list[Message | Note],
    away: int = -1,
) -> str:
    """Time goes down. The node `away` is down until a note ends its absence."""
    lanes = [WIDTH * (2 * i + 1) / (2 * len(nodes)) for i in range(len(nodes))]
    y = 50.0
    back = y
    marks = []
    for step in steps:
        if isinstance(step, Note):
            width = 7.1 * len(step.text) + 12
            x = min(max(lanes[step.node], width / 2 + 2), WIDTH - width / 2 - 2)
            fill, edge = ("#e2f3e0", "#00805a") if step.ends_absence else YOURS
            marks.append(
                f'<rect x="{x - width / 2:g}" y="{y:g}" width="{width:g}" height="22" '
                f'rx="4" fill="{fill}" stroke="{edge}"/>'
            )
            marks.append(
                f'<text x="{x:g}" y="{y + 15:g}" text-anchor="middle">'
                f"{escape(step.text)}</text>"
            )
            back = y if step.ends_absence else back
            y += 32
            continue
        x1, x2 = lanes[step.sender], lanes[step.receiver]
        side = 1 if x2 > x1 else -1
        colour = LOST if step.lost else INK
        end = x1 + 0.7 * (x2 - x1) if step.lost else x2 - 2 * side
        marks += arrow(x1, y + 16, end, y + 26, colour)
        if step.lost:
            marks.append(
                f'<path d="M{end + 4 * side:g},{y + 21:g}l10,10m0,-10l-10,10" '
                f'stroke="{LOST}" stroke-width="2"/>'
            )
        marks += words((x1 + x2) / 2, y + 12, step.text, "middle")
        y += 38
    heads = []
    for i, ((name, about), x) in enumerate(zip(nodes, lanes)):
        heads += words(x, 16, name, "middle", 'font-weight="bold"')
        heads.append(
            f'<text x="{x:g}" y="32" class="small" text-anchor="middle">'
            f"{escape(about)}</text>"
        )
        if i == away:
            heads.append(line(x, 40, x, back, LOST, 'stroke-dasharray="3 4"'))
        heads.append(line(x, back if i == away else 40, x, y, "#999"))
    return picture(title, y + 4, heads + marks)


def hint() -> str:
    return exchange(
        "A hint on its way home",
        [("node 4", "coordinates a put"), ("node 3", "stand-in"), ("node 1", "owner")],
        [
            Note(0, "sloppy_targets"),
            Message(0, 1, "hint, for 1"),
            Note(1, "handoff_keep: stores it"),
            Message(1, 0, "hinted"),
            Note(1, "handoff_look"),
            Message(1, 2, "merge", lost=True),
            Note(2, "is back", ends_absence=True),
            Message(1, 2, "ping"),
            Message(2, 1, "pong"),
            Note(1, "detector_heard"),
            Note(1, "handoff_look"),
            Message(1, 2, "merge"),
            Message(2, 1, "merged"),
            Note(1, "handoff_take: deletes it"),
        ],
        away=2,
    )


def gossip() -> str:
    return exchange(
        "Two nodes gossip, in four steps",
        [("node 1", "4 joins: +4"), ("node 2", "3 leaves: \N{MINUS SIGN}3")],
        [
            Message(1, 0, "1. view? with a hash"),
            Message(0, 1, "2. view: +4"),
            Note(1, "3. merges: +4 \N{MINUS SIGN}3"),
            Message(1, 0, "view: +4 \N{MINUS SIGN}3"),
            Note(0, "4. merges: +4 \N{MINUS SIGN}3"),
        ],
    )


PICTURES = {"lab4-files": files, "lab4-hint": hint, "lab4-gossip": gossip}


def main() -> None:
    out = Path(sys.argv[1]) if len(sys.argv) > 1 else HERE
    for name, drawn in PICTURES.items():
        (out / f"{name}.svg").write_text(drawn(), encoding="utf-8")


if __name__ == "__main__":
    main()
