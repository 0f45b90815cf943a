"""Draws lab 1's example ring, a key's walk under each of the three strategies, and the
partition owners before and after a join."""

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from labs.framework import svg
from labs.framework.svg import BLACK, GREY, WHITE, Point


class Stop(NamedTuple):
    """A point where a walk around the ring reaches a node: either a token or the middle
    of a partition."""

    position: float
    node: int


# A position is the most significant byte of a hash.
RING_SIZE = 256
POSITIONS = {1: (0x20, 0xA0), 2: (0x40, 0x50), 3: (0x70, 0xE0), 4: (0x90, 0xC0)}
TOKENS = sorted(Stop(p, node) for node, owned in POSITIONS.items() for p in owned)
KEY = 0x45
N = 3
PARTITIONS = 8
PARTITION_SIZE = RING_SIZE // PARTITIONS
# The owner of each partition under strategy 3.
OWNERS = (2, 1, 4, 3, 1, 2, 4, 3)
OWNERS_AFTER_JOIN = (2, 1, 4, 5, 1, 2, 4, 3)
COLOURS = {1: "#0072b2", 2: "#d55e00", 3: "#009e73", 4: "#aa4499", 5: "#555555"}


@dataclass(frozen=True)
class Circle:
    """A circle with position 0 at the top and positions increasing clockwise."""

    centre: Point
    radius: float

    def point(self, position: float, offset: float = 0) -> Point:
        """Returns the coordinates of a ring position, `offset` pixels outside the
        circle."""
        angle = 2 * math.pi * position / RING_SIZE
        (x, y), radius = self.centre, self.radius + offset
        return x + radius * math.sin(angle), y - radius * math.cos(angle)

    def arc(self, start: float, end: float, colour: str, **style: svg.Value) -> str:
        large = int(end - start > RING_SIZE / 2)
        first, last = svg.xy(self.point(start)), svg.xy(self.point(end))
        data = f"M{first}A{self.radius:g},{self.radius:g} 0 {large} 1 {last}"
        return svg.path(data, colour, **style)

    def arrow(self, start: float, end: float, colour: str, width: float) -> list[str]:
        # Align the arrowhead with the chord that ends at its tip and has the same
        # length as the arrowhead.
        length = 5 + 3 * width
        span = length * RING_SIZE / (2 * math.pi * self.radius)
        return [
            self.arc(start, end - span / 2, colour, stroke_width=width),
            svg.arrowhead(self.point(end - span), self.point(end), colour, length),
        ]

    def token_ranges(self, width: float) -> list[str]:
        """Draws each range in the colour of the node whose token ends the range."""
        starts = [TOKENS[-1].position - RING_SIZE, *(t.position for t in TOKENS)]
        return [
            self.arc(start, token.position, COLOURS[token.node], stroke_width=width)
            for start, token in zip(starts, TOKENS)
        ]

    def partitions(self, owners: Sequence[int], width: float) -> list[str]:
        """Draws each partition in the colour of its owner."""
        starts = range(0, RING_SIZE, PARTITION_SIZE)
        return [
            self.arc(start, start + PARTITION_SIZE, COLOURS[owner], stroke_width=width)
            for start, owner in zip(starts, owners)
        ]

    def boundaries(self, inner: float, outer: float, colour: str) -> list[str]:
        """Draws a radial line at the start of each partition, between the two given
        offsets."""
        return [
            svg.line(self.point(start, inner), self.point(start, outer), colour)
            for start in range(0, RING_SIZE, PARTITION_SIZE)
        ]

    def node(self, stop: Stop, highlighted: bool = False) -> list[str]:
        x, y = self.point(stop.position)
        border = BLACK if highlighted else "none"
        return [
            svg.circle((x, y), 13, COLOURS[stop.node], stroke=border, stroke_width=3),
            svg.text(x, y + 5.5, str(stop.node), bold=True, fill=WHITE),
        ]


def example_ring() -> str:
    ring = Circle((246, 236), 186)

    def label(
        position: float,
        offset: float,
        text: str,
        fill: str = BLACK,
        font: str | None = None,
    ) -> str:
        x, y = ring.point(position, offset)
        return svg.text(x, y + 5, text, fill=fill, font_family=font)

    mono = "DejaVu Sans Mono, monospace"
    elements = ring.token_ranges(6.5) + ring.boundaries(-74, -13, "#bbb")
    for p in range(PARTITIONS):
        elements.append(label((p + 0.5) * PARTITION_SIZE, -67, f"p{p}", fill=GREY))
    for token in TOKENS:
        position = int(token.position)
        elements += ring.node(token)
        elements.append(label(position, 30, f"{position:02x}", font=mono))
    x, y = ring.point(KEY)
    elements += [
        svg.polygon([(x - 7, y), (x, y - 7), (x + 7, y), (x, y + 7)], BLACK),
        svg.line((x, y), ring.point(KEY, 44), BLACK, stroke_width=1.3),
        svg.text(x + 67, y + 4, "a key"),
        svg.text(x + 67, y + 21, f"at {KEY:02x}"),
        label(0, 22, "00", fill=GREY, font=mono),
        *Circle(ring.centre, 78).arrow(-15, 15, GREY, 1.3),
        label(0, -136, "clockwise", fill=GREY),
    ]
    title = "A ring of four nodes with two tokens each, divided into eight partitions"
    return svg.document(title, 538, 464, 14.7, elements)


def walk(stops: list[Stop], start: float) -> list[Stop]:
    """Walks clockwise from `start` and returns the first stop at each of the first N
    distinct nodes."""
    found: dict[int, Stop] = {}
    for stop in [stop for stop in stops if stop.position >= start] + stops:
        if len(found) < N:
            found.setdefault(stop.node, stop)
    return list(found.values())


def strategy(number: int) -> str:
    """Draws the ring under one strategy, and the walk that finds the key's replicas."""
    ring, outside = Circle((150, 150), 100), Circle((150, 150), 130)
    stops, start = TOKENS, KEY
    if number == 1:
        elements = ring.token_ranges(9)
    elif number == 2:
        start = (KEY // PARTITION_SIZE + 1) * PARTITION_SIZE
        ends = range(PARTITION_SIZE, RING_SIZE + 1, PARTITION_SIZE)
        elements = ring.partitions([walk(TOKENS, end)[0].node for end in ends], 9)
        elements.append(
            outside.arc(KEY, start, BLACK, stroke_width=2.5, stroke_dasharray="2 4")
        )
    else:
        stops = [Stop((p + 0.5) * PARTITION_SIZE, n) for p, n in enumerate(OWNERS)]
        start = KEY // PARTITION_SIZE * PARTITION_SIZE
        elements = ring.partitions(OWNERS, 9)
    if number > 1:
        elements += ring.boundaries(-13, 13, BLACK)
    replicas = walk(stops, start)
    elements += outside.arrow(max(start, KEY), replicas[-1].position + 1, BLACK, 2.5)
    for stop in stops:
        elements += ring.node(stop, highlighted=stop in replicas)
    x, y = outside.point(KEY)
    nodes = ", ".join(str(stop.node) for stop in replicas)
    elements += [
        svg.circle((x, y), 5, BLACK),
        svg.text(x + 5, y - 10, f"{KEY:02x}"),
        svg.text(150, 132, f"strategy {number}"),
        svg.text(150, 160, nodes, bold=True, font_size=20),
        svg.text(150, 182, f"store key {KEY:02x}", font_size=14),
    ]
    title = f"The walk from position {KEY:02x} under strategy {number}"
    return svg.document(title, 300, 290, 16, elements)


def owner_table() -> str:
    elements = []
    for y, caption, owners in [
        (34, "before node 5 joins", OWNERS),
        (110, "after node 5 joins", OWNERS_AFTER_JOIN),
    ]:
        elements.append(svg.text(4, y - 8, caption, "start"))
        for p, node in enumerate(owners):
            x, fill = 5 + p * 49, COLOURS[node]
            border = "none" if node == OWNERS[p] else BLACK
            elements += [
                svg.rect(x, y, 43, 36, fill, rx=4, stroke=border, stroke_width=5),
                svg.text(x + 21.5, y + 24, str(node), bold=True, fill=WHITE),
            ]
    for p in range(PARTITIONS):
        elements.append(svg.text(26.5 + p * 49, 166, f"p{p}", font_size=14))
    title = "The owners of eight partitions before and after node 5 joins"
    return svg.document(title, 400, 172, 16, elements)


def figures() -> dict[str, str]:
    return {
        "tiny-ring": example_ring(),
        "lab1-owners": owner_table(),
        **{f"lab1-strategy-{number}": strategy(number) for number in (1, 2, 3)},
    }
