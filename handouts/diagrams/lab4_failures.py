"""Draws lab 4's call graph, and the sequence diagrams of hinted handoff and gossip."""

from dataclasses import dataclass, replace

from labs.framework import svg
from handouts.diagrams.sequence import Delivery, StepDiagram
from labs.framework.svg import DARK_GREY, Point

WIDTH = 460  # narrow enough to be legible on a phone

# Fill and border colours.
STUDENT = "#fbe3d3", svg.ORANGE
PROVIDED = "#f0f0ee", svg.GREY
EARLIER_LAB = "#dcebf7", svg.BLUE


@dataclass(frozen=True)
class File:
    """The box of a source file in the call graph."""

    name: str
    caption: str
    colours: tuple[str, str]
    x: float
    y: float
    width: float = 120
    height: float = 42
    part: str = ""  # the ID of the part in which students write this file

    def point(self, right: float, down: float) -> Point:
        """Returns the point at the given fractions of the box's width and height."""
        return self.x + right * self.width, self.y + down * self.height

    def draw(self) -> list[str]:
        """Draws the box, plus a grey variant for courses that provide the file.

        Each variant is wrapped in a condition that handouts/tools/directives.py
        evaluates. The box for the full course comes last, so that it is on top in
        viewers that ignore the conditions.
        """
        if not self.part:
            return self.box()
        return [
            f"<!-- if: not {self.part} -->",
            *replace(self, colours=PROVIDED).box(),
            "<!-- else -->",
            *self.box(),
            "<!-- end -->",
        ]

    def box(self) -> list[str]:
        fill, border = self.colours
        x, y = self.point(0.5, 0.5)
        return [
            svg.rect(
                self.x, self.y, self.width, self.height, fill, rx=5, stroke=border
            ),
            svg.text(x, y - 3, self.name, bold=True),
            svg.text(x, y + 13, self.caption, font_size=11, fill=DARK_GREY),
        ]


def call_graph() -> str:
    node = File("dynamo_node.c", "the node", PROVIDED, 6, 30, 122, 330)
    gossip = File("gossip.c", "membership", STUDENT, 150, 30, part="F")
    view = File("view.c", "membership", STUDENT, 322, 30, 132, part="F")
    antientropy = File("antientropy.c", "anti-entropy", STUDENT, 150, 102, part="E")
    merkle = File("merkle.c", "Merkle trees", STUDENT, 322, 102, 132, part="D")
    coordinator = File("coordinator.c", "get and put", EARLIER_LAB, 150, 174)
    hooks = File("replica_hooks.c", "surroundings.h", PROVIDED, 322, 174, 132)
    router = File("router.c", "redirects messages", PROVIDED, 150, 246)
    handoff = File("handoff.c", "hinted handoff", STUDENT, 150, 318, part="C")
    sloppy = File("sloppy.c", "sloppy quorums", STUDENT, 322, 318, 132, part="B")
    # These two files have too many callers to show with arrows.
    callers = "called by the node, handoff.c and antientropy.c"
    detector = File("detector.c", callers, STUDENT, 6, 390, 448, part="A")
    callers = "called by every file that looks up the owners of a key"
    ring = File("ring.c", callers, EARLIER_LAB, 6, 446, 448)

    elements = [svg.rect(0, 0, WIDTH, 494, svg.WHITE)]
    for x, (fill, border), text in [
        (6, STUDENT, "your code"),
        (150, PROVIDED, "provided"),
        (322, EARLIER_LAB, "from an earlier lab"),
    ]:
        elements += [
            svg.rect(x, 6, 13, 13, fill, rx=3, stroke=border),
            svg.text(x + 18, 17, text, "start", font_size=11, fill=DARK_GREY),
        ]
    called_by_node = [gossip, antientropy, coordinator, router, handoff]
    for file in [node, *called_by_node, view, merkle, hooks, sloppy, detector, ring]:
        elements += file.draw()
    # The node also calls view.c, but that arrow would cross other boxes.
    calls = [
        ((node.x + node.width, y), (x, y))
        for x, y in (file.point(0, 0.5) for file in called_by_node)
    ]
    calls += [
        (gossip.point(1, 0.5), view.point(0, 0.5)),
        (antientropy.point(1, 0.5), merkle.point(0, 0.5)),
        (antientropy.point(0.5, 1), coordinator.point(0.5, 0)),
        (coordinator.point(1, 0.5), hooks.point(0, 0.5)),
        (hooks.point(0, 0.5), coordinator.point(1, 0.5)),
        (hooks.point(0, 0.15), antientropy.point(1, 0.85)),
        (coordinator.point(0.5, 1), router.point(0.5, 0)),
        (router.point(0.5, 0), coordinator.point(0.5, 1)),
        (router.point(1, 0.15), hooks.point(0, 0.85)),
        (hooks.point(0.25, 1), handoff.point(1, 0.15)),
        (hooks.point(0.5, 1), sloppy.point(0.5, 0)),
    ]
    elements += [svg.arrow(*call, DARK_GREY, stroke_width=1.4) for call in calls]
    return svg.document("Call graph of lab 4's files", WIDTH, 494, 12.5, elements)


def hinted_handoff() -> str:
    coordinator, fallback, owner = names = "node 4", "node 3", "node 1"
    roles = "coordinator", "fallback", "owner"
    diagram = StepDiagram("A hint is handed off to its owner", WIDTH, names, roles)
    diagram.note(coordinator, "sloppy_targets")
    diagram.send(coordinator, fallback, "hint, for 1")
    diagram.note(fallback, "handoff_keep: stores the hint")
    diagram.send(fallback, coordinator, "hinted")
    diagram.note(fallback, "handoff_look")
    diagram.send(fallback, owner, "merge", Delivery.LOST)
    diagram.recover(owner)
    diagram.send(fallback, owner, "ping")
    diagram.send(owner, fallback, "pong")
    diagram.note(fallback, "detector_heard")
    diagram.note(fallback, "handoff_look")
    diagram.send(fallback, owner, "merge")
    diagram.send(owner, fallback, "merged")
    diagram.note(fallback, "handoff_take: deletes the hint")
    return diagram.finish()


def gossip_round() -> str:
    one, two = names = "node 1", "node 2"
    changes = "node 4 joined: +4", "node 3 left: −3"
    diagram = StepDiagram("The four steps of a gossip exchange", WIDTH, names, changes)
    diagram.send(two, one, "1. view? with a hash")
    diagram.send(one, two, "2. view: +4")
    diagram.note(two, "3. merges: +4 −3")
    diagram.send(two, one, "view: +4 −3")
    diagram.note(one, "4. merges: +4 −3")
    return diagram.finish()


def figures() -> dict[str, str]:
    return {
        "lab4-files": call_graph(),
        "lab4-hint": hinted_handoff(),
        "lab4-gossip": gossip_round(),
    }
