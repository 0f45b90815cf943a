"""Draws sequence diagrams: one vertical lifeline per participant, with time running
downwards.

`Diagram` places messages at explicit heights, so they can overlap in time.
`StepDiagram` adds automatic layout for scenarios that happen one step at a time.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import Enum, auto

from labs.framework import svg
from labs.framework.svg import BLUE, DARK_GREY, GREEN, GREY, ORANGE, RED, Point

LIFELINE = "#aaa"
BORDER = "#8a94a3"


class Delivery(Enum):
    DELIVERED = auto()
    LOST = auto()  # ends in a cross
    IN_FLIGHT = auto()  # dashed; only the start of the message is drawn
    ARRIVES_LATE = auto()  # dashed; only the end of the message is drawn


class Diagram:
    def __init__(
        self,
        title: str,
        width: float,
        lifelines: Mapping[str, float],
        *,
        subtitles: Sequence[str] = (),
        font_size: float = 12.5,
        stroke_width: float = 1.5,
    ) -> None:
        """`lifelines` maps each participant's name to its x coordinate. `subtitles`
        are printed below the names, in the same order."""
        self.title = title
        self.width = width
        self.x = lifelines
        self.subtitles = subtitles
        self.font_size = font_size
        self.stroke_width = stroke_width
        self.top = 40 if subtitles else 24  # where the lifelines start
        # Maps each participant that starts out down to the y coordinate at which it
        # comes back up.
        self.down_until: dict[str, float] = {}
        # The layers, from back to front. The lifelines lie on top of the background.
        self.background: list[str] = []
        self.shapes: list[str] = []
        self.labels: list[str] = []

    def label(
        self,
        x: float,
        y: float,
        text: str,
        anchor: str = "middle",
        *,
        bold: bool = False,
        colour: str | None = None,
    ) -> None:
        """Draws text in front of all lines."""
        outlined = svg.outlined_text(x, y, text, anchor, bold=bold, fill=colour)
        self.labels.append(outlined)

    def message(
        self,
        sender: str,
        sent: float,
        receiver: str,
        received: float,
        colour: str,
        delivery: Delivery = Delivery.DELIVERED,
        *,
        visible: float = 0.6,
        gap: float = 0,
    ) -> tuple[Point, Point]:
        """Draws a message and returns the two ends of its line.

        `sent` and `received` are y coordinates. Unless the message is DELIVERED, only
        the fraction `visible` of its line is drawn. The arrow of a delivered message
        stops `gap` pixels to the side of the receiver's lifeline.
        """
        start, end = (self.x[sender], sent), (self.x[receiver], received)
        width = self.stroke_width
        if sender == receiver:
            x = start[0]
            controls = f"{svg.xy((x + 26, sent))} {svg.xy((x + 26, received))}"
            tip = x + gap, received
            loop = f"M{svg.xy(start)}C{controls} {svg.xy(tip)}"
            self.shapes.append(svg.path(loop, colour, stroke_width=width))
            self.shapes.append(svg.arrowhead((x + 26, received), tip, colour))
        elif delivery is Delivery.DELIVERED:
            end = svg.between(end, start, gap / abs(end[0] - start[0]))
            self.shapes.append(svg.arrow(start, end, colour, stroke_width=width))
        elif delivery is Delivery.LOST:
            end = svg.between(start, end, visible)
            self.shapes.append(svg.line(start, end, colour, stroke_width=width))
            self.shapes.append(svg.cross(end, RED))
        else:
            if delivery is Delivery.IN_FLIGHT:
                end = svg.between(start, end, visible)
            else:
                start = svg.between(end, start, visible)
            self.shapes.append(
                svg.arrow(
                    start, end, colour, stroke_width=width, stroke_dasharray="5 4"
                )
            )
        return start, end

    def render(self, height: float) -> str:
        lifelines = []
        for name, x in self.x.items():
            lifelines.append(svg.text(x, 16, name, bold=True))
            up = x, self.down_until.get(name, self.top)
            if name in self.down_until:
                lifelines.append(
                    svg.line((x, self.top), up, RED, stroke_dasharray="3 4")
                )
            lifelines.append(svg.line(up, (x, height), LIFELINE, stroke_width=1.5))
        for x, subtitle in zip(self.x.values(), self.subtitles):
            lifelines.append(svg.text(x, 32, subtitle, font_size=11, fill=DARK_GREY))
        elements = self.background + lifelines + self.shapes + self.labels
        return svg.document(self.title, self.width, height, self.font_size, elements)


@dataclass(frozen=True)
class Version:
    """A stored version of a key, and the colour of its box."""

    value: str
    clock: str
    fill: str


class StepDiagram(Diagram):
    """A diagram with evenly spaced lifelines, built row by row from the top."""

    def __init__(
        self,
        title: str,
        width: float,
        names: Sequence[str],
        subtitles: Sequence[str] = (),
    ) -> None:
        spacing = width / len(names)
        lifelines = {name: spacing * (i + 0.5) for i, name in enumerate(names)}
        super().__init__(title, width, lifelines, subtitles=subtitles)
        self.y = self.top + 6.0  # the top of the next row

    def heading(self, text: str, fill: str = "#ececea") -> None:
        """Adds a full-width band that introduces a step."""
        self.shapes.append(svg.rect(0, self.y, self.width, 24, fill))
        self.labels.append(svg.text(8, self.y + 16.5, text, "start", bold=True))
        self.y += 30

    def send(
        self,
        sender: str,
        receiver: str,
        text: str = "",
        delivery: Delivery = Delivery.DELIVERED,
    ) -> None:
        """Adds a message, with `text` above its line."""
        colour = {Delivery.DELIVERED: BLUE, Delivery.LOST: RED}.get(delivery, GREY)
        y = self.y + (14 if text else 2)
        start, end = self.message(
            sender,
            y,
            receiver,
            y + 10,
            colour,
            delivery,
            visible=0.8 if delivery is Delivery.LOST else 0.35,
        )
        if text:
            x, baseline = svg.between(start, end, 0.5)
            self.label(x, baseline - 8, text, colour=colour)
        self.y = y + 20

    def note(
        self, name: str, text: str, fill: str = "#fbe3d3", border: str = ORANGE
    ) -> None:
        """Adds a box for an event on one participant."""
        width = 7.1 * len(text) + 12
        margin = width / 2 + 2
        x = min(max(self.x[name], margin), self.width - margin)
        self.shapes.append(
            svg.rect(x - width / 2, self.y + 2, width, 22, fill, rx=4, stroke=border)
        )
        self.labels.append(svg.text(x, self.y + 17, text))
        self.y += 32

    def recover(self, name: str) -> None:
        """Marks a participant as down from the start of the diagram until this row."""
        self.down_until[name] = self.y + 2
        self.note(name, "recovers", "#e2f3e0", GREEN)

    def state(self, versions: Mapping[str, Sequence[Version]]) -> None:
        """Adds a stack of boxes to each given lifeline, one box per version."""
        for name, stack in versions.items():
            x = self.x[name]
            for row, version in enumerate(stack):
                y = self.y + 2 + 36 * row
                self.shapes.append(
                    svg.rect(x - 59, y, 118, 33, version.fill, rx=4, stroke=BORDER)
                )
                self.labels.append(svg.text(x, y + 14, version.value, bold=True))
                self.labels.append(svg.text(x, y + 28, version.clock, fill=DARK_GREY))
        self.y += 36 * max(map(len, versions.values())) + 10

    def finish(self) -> str:
        return self.render(self.y)
