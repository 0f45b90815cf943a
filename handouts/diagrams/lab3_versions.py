#!/usr/bin/python3
"""Draws the examples by hand of lab 3's handout as space-time diagrams.

    lab3_versions.py [OUT]      writes lab3-cart.svg and lab3-forward.svg

Time goes downwards. The pictures are as narrow as a phone, so that their words stay
readable.
"""

from __future__ import annotations

import sys
from dataclasses import dataclass, field
from html import escape
from pathlib import Path

from handouts.diagrams.lab2_runs import arrow_head, line, svg, words

HERE = Path(__file__).resolve().parent

WIDTH, FIRST, APART = 400, 70, 130
TITLE, ARROW, SLANT, BOX, VERSION = 24, 27, 11, 118, 36
STYLE = (
    "text{font-family:'DejaVu Sans',sans-serif;font-size:12.5px;fill:#222}"
    ".bold{font-weight:bold}.clock{fill:#555}"
    ".halo{stroke:#fff;stroke-width:4px;stroke-linejoin:round}"
)
GREY, RED, GREEN, BLUE = "#777", "#b00020", "#00704a", "#0060a8"


@dataclass(frozen=True)
class Message:
    """From one node to another: one that is `late` or `lost` does not arrive, one that
    `was late` has left long ago."""

    source: str
    target: str
    text: str = ""
    fate: str = ""


@dataclass(frozen=True)
class Step:
    title: str
    messages: tuple[Message, ...] = ()
    # What nodes hold from now on: a value and its clock, for each version.
    holds: dict[str, tuple[str, ...]] = field(default_factory=dict)
    colour: str = ""  # of the title's band


@dataclass(frozen=True)
class Scene:
    name: str
    title: str
    nodes: tuple[str, ...]
    steps: tuple[Step, ...]
    fills: dict[str, str]  # by value


TEA, CUP, POT, ALL = (
    "tea ⟨A1⟩",
    "tea, cup ⟨A2⟩",
    "tea, pot ⟨A1, C1⟩",
    "tea, cup, pot ⟨A2, B1, C1⟩",
)
B, C, TWICE = "b ⟨A2⟩", "c ⟨A2, B1⟩", "b ⟨A3⟩"

SCENES = [
    Scene(
        "lab3-cart",
        "A cart on three replicas, with concurrent puts and late messages",
        ("A", "B", "C"),
        (
            Step(
                "1. A client puts {tea} through A",
                (Message("A", "B"), Message("A", "C")),
                {"A": (TEA,), "B": (TEA,), "C": (TEA,)},
            ),
            Step("2. X and Y get {tea}, context ⟨A1⟩"),
            Step(
                "3. X puts {tea, cup} through A",
                (Message("A", "B"), Message("A", "C", fate="late")),
                {"A": (CUP,), "B": (CUP,)},
            ),
            Step(
                "4. Y puts {tea, pot} through C",
                (Message("C", "B"), Message("C", "A", fate="late")),
                {"B": (CUP, POT), "C": (POT,)},
            ),
            Step(
                "5. Z gets both through A, context ⟨A2, C1⟩",
                (Message("C", "A", "versions"), Message("A", "C", "merge")),
                {"A": (CUP, POT), "C": (CUP, POT)},
            ),
            Step(
                "6. Z puts {tea, cup, pot} through B",
                (Message("B", "A"), Message("B", "C")),
                {"A": (ALL,), "B": (ALL,), "C": (ALL,)},
            ),
            Step(
                "The late messages arrive: nothing changes",
                (
                    Message("A", "C", "cup", "was late"),
                    Message("C", "A", "pot", "was late"),
                ),
            ),
        ),
        {TEA: "#f3f3f1", CUP: "#dbe7fa", POT: "#ffe6cf", ALL: "#dff2e3"},
    ),
    Scene(
        "lab3-forward",
        "A put whose reply is lost, and what happens when it is forwarded again",
        ("O", "A", "B"),
        (
            Step(
                "1. A client asks O to put b",
                (Message("O", "A", "forward 7"), Message("A", "B", "merge")),
                {"A": (B,), "B": (B,)},
            ),
            Step(
                "2. A's reply is lost",
                (Message("A", "O", "forwarded 7", "lost"),),
            ),
            Step(
                "3. Another client reads b, and puts c through B",
                (Message("B", "A", "merge"),),
                {"A": (C,), "B": (C,)},
            ),
            Step("4. O sends the put to A again", (Message("O", "A", "forward 7"),)),
            Step(
                "Right: A remembers 7, and sends the reply again",
                (Message("A", "O", "forwarded 7"),),
                {"A": (C,)},
                "#dff2e3",
            ),
            Step(
                "Wrong: A makes the put again, and b is back",
                (),
                {"A": (C, TWICE)},
                "#fbe0e0",
            ),
        ),
        {B: "#dbe7fa", C: "#ffe6cf", TWICE: "#dbe7fa"},
    ),
]


def message_marks(scene: Scene, message: Message, y: float) -> list[str]:
    x1 = float(FIRST + APART * scene.nodes.index(message.source))
    x2 = float(FIRST + APART * scene.nodes.index(message.target))
    start, end = y, y + SLANT
    if message.fate == "was late":
        x1 += (x2 - x1) * 0.7
    stop = x1 + (x2 - x1) * (0.42 if message.fate in ("late", "lost") else 1)
    if stop != x2:
        end = y + SLANT * 0.42
    colour = {"late": GREY, "was late": GREY, "lost": RED}.get(message.fate, BLUE)
    more = 'stroke-width="1.6"' + (' stroke-dasharray="5 4"' if message.fate else "")
    side = 1 if x2 > x1 else -1
    marks = [line(x1, start, stop - 5 * side, end, colour, more)]
    ink = f'style="fill:{colour}"'
    if message.fate == "lost":
        cross = f"M{stop - 5:g},{end - 5:g}l10,10m0,-10l-10,10"
        marks.append(f'<path d="{cross}" stroke="{RED}" stroke-width="2.5"/>')
    else:
        marks.append(arrow_head(stop, end, stop - x1, end - start, colour))
    if message.fate in ("late", "lost"):
        anchor = "start" if side > 0 else "end"
        text = ", ".join(filter(None, [message.text, message.fate]))
        marks += words(stop + 9 * side, end + 5, text, anchor, ink)
    elif message.text:
        marks += on_line((x1 + stop) / 2, (start + end) / 2, message.text, ink)
    return marks


def on_line(x: float, y: float, text: str, ink: str) -> list[str]:
    """Words in a gap of a line."""
    width = 7.6 * len(text) + 4
    return [
        f'<rect x="{x - width / 2:g}" y="{y - 7:g}" width="{width:g}" height="14" '
        'fill="#fff"/>',
        f'<text x="{x:g}" y="{y + 4:g}" text-anchor="middle" {ink}>'
        f"{escape(text)}</text>",
    ]


def version_marks(scene: Scene, x: float, y: float, version: str) -> list[str]:
    value, clock = version.split(" ⟨")
    place = f'x="{x:g}" text-anchor="middle"'
    return [
        f'<rect x="{x - BOX / 2:g}" y="{y:g}" width="{BOX}" height="{VERSION - 3}" '
        f'rx="4" fill="{scene.fills[version]}" stroke="#8a94a3"/>',
        f'<text {place} y="{y + 14:g}" class="bold">{escape(value)}</text>',
        f'<text {place} y="{y + 28:g}" class="clock">⟨{escape(clock)}</text>',
    ]


def drawn(scene: Scene) -> str:
    y = 30.0
    marks: list[str] = []
    for step in scene.steps:
        marks.append(
            f'<rect x="0" y="{y:g}" width="{WIDTH}" height="{TITLE}" '
            f'fill="{step.colour or "#ececea"}"/>'
        )
        marks.append(
            f'<text x="8" y="{y + 16.5:g}" class="bold">{escape(step.title)}</text>'
        )
        y += TITLE + 9
        for message in step.messages:
            marks += message_marks(scene, message, y)
            y += ARROW
        y -= 9 if not step.messages and not step.holds else 0
        for node, versions in step.holds.items():
            x = FIRST + APART * scene.nodes.index(node)
            for row, version in enumerate(versions):
                marks += version_marks(scene, x, y + row * VERSION, version)
        most = max((len(versions) for versions in step.holds.values()), default=0)
        y += VERSION * most + (8 if most else 0)
        y += 4 if not step.holds else 0
    lines = []
    for number, node in enumerate(scene.nodes):
        x = FIRST + APART * number
        lines.append(line(x, 24, x, y, "#aaa", 'stroke-width="1.5"'))
        lines.append(
            f'<text x="{x}" y="17" text-anchor="middle" class="bold">node {node}</text>'
        )
    return svg(WIDTH, y, scene.title, STYLE, lines + marks)


def main() -> None:
    out = Path(sys.argv[1]) if len(sys.argv) > 1 else HERE
    for scene in SCENES:
        (out / f"{scene.name}.svg").write_text(drawn(scene), encoding="utf-8")


if __name__ == "__main__":
    main()
