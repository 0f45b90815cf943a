"""Draws lab 5's timelines: coordinated omission, and a hedged read."""

from collections.abc import Sequence

from labs.framework import svg
from labs.framework.svg import DARK_GREY

WIDTH = 450  # narrow enough to be legible on a phone
LEFT, RIGHT = 26, 366  # the ends of the time axis
ROW_HEIGHT = 22
IN_FLIGHT, WAITING, UNUSED, STALLED = "#0072b2", "#f0b27a", "#cccccc", "#e6e6e2"

# The example in part B of lab5.md. Each request is a tuple of its scheduled time, send
# time and reply time, in µs.
Request = tuple[int, int, int]
STALL = (200, 600)
CLOSED_LOOP = [
    (0, 0, 10),
    (100, 100, 110),
    (200, 200, 610),
    (610, 610, 620),
    (710, 710, 720),
]
OPEN_LOOP = [
    (0, 0, 10),
    (100, 100, 110),
    (200, 200, 610),
    (300, 610, 620),
    (400, 620, 630),
    (500, 630, 640),
    (600, 640, 650),
    (700, 700, 710),
]


class Timeline:
    """Bars on a horizontal time axis, built from top to bottom."""

    def __init__(self, span_us: int) -> None:
        self.scale = (RIGHT - LEFT) / span_us
        self.y = 0.0  # the top of the next row
        self.elements: list[str] = []

    def x(self, us: float) -> float:
        return LEFT + us * self.scale

    def add(self, *elements: str) -> None:
        self.elements += elements

    def bar(self, start: int, end: int, colour: str, y: float, height: float) -> None:
        self.add(svg.rect(self.x(start), y, (end - start) * self.scale, height, colour))

    def axis(self, ticks: Sequence[int]) -> None:
        self.add(svg.line((LEFT, self.y), (RIGHT, self.y), DARK_GREY))
        y = self.y + 17
        for tick in ticks:
            self.add(svg.text(self.x(tick), y, str(tick), fill=DARK_GREY))
        self.add(svg.text(self.x(ticks[-1]) + 18, y, "µs", "start", fill=DARK_GREY))
        self.y += 26

    def render(self, title: str) -> str:
        return svg.document(title, WIDTH, self.y, 15, self.elements)


def add_panel(
    timeline: Timeline, title: str, requests: Sequence[Request], note: str = ""
) -> None:
    """Adds one row per request, with the latency that the generator records for it."""
    top, height = timeline.y + 24, ROW_HEIGHT * len(requests)
    middle = timeline.x(sum(STALL) / 2)
    timeline.bar(*STALL, STALLED, top, height)
    timeline.add(
        svg.text(0, top - 8, title, "start", bold=True),
        svg.text(WIDTH, top - 8, "recorded latency", "end", fill=DARK_GREY),
        svg.text(middle, top + 16, "the store stalls"),
    )
    for number, (due, sent, answered) in enumerate(requests):
        y, latency = top + ROW_HEIGHT * number + 4, answered - due
        timeline.bar(due, sent, WAITING, y, 14)
        timeline.bar(sent, answered, IN_FLIGHT, y, 14)
        timeline.add(
            svg.text(0, y + 12, str(number), "start", fill=DARK_GREY),
            svg.text(WIDTH, y + 12, f"{latency} µs", "end", bold=latency > 10),
        )
    timeline.y = top + height
    if note:
        timeline.add(svg.text(middle, timeline.y - ROW_HEIGHT + 4, note))
    timeline.axis(range(0, 801, 200))


def coordinated_omission() -> str:
    timeline = Timeline(800)
    add_panel(timeline, "Closed loop", CLOSED_LOOP, "no request is sent")
    timeline.y += 8
    add_panel(timeline, "Open loop", OPEN_LOOP)
    for x, colour, text in [
        (LEFT, WAITING, "waiting to be sent"),
        (LEFT + 180, IN_FLIGHT, "waiting for the reply"),
    ]:
        timeline.add(
            svg.rect(x, timeline.y + 6, 14, 14, colour),
            svg.text(x + 20, timeline.y + 18, text, "start"),
        )
    timeline.y += 28
    return timeline.render("A stall, as measured by a closed loop and by an open loop")


def hedged_read() -> str:
    timeline = Timeline(220)

    def add_row(title: str, *bars: tuple[int, int, str]) -> float:
        """Adds a row, and returns the baseline for text on its bars."""
        timeline.add(svg.text(LEFT, timeline.y + 16, title, "start"))
        for start, end, colour in bars:
            timeline.bar(start, end, colour, timeline.y + 23, 20)
        timeline.y += 52
        return timeline.y - 14

    y = add_row("Replica 1 is slow", (0, 200, UNUSED))
    timeline.add(svg.text(timeline.x(100), y, "its reply arrives too late"))
    y = add_row(
        "A hedged request goes to replica 2", (0, 50, WAITING), (50, 70, IN_FLIGHT)
    )
    timeline.add(svg.text(timeline.x(25), y, "delay"))
    timeline.add(svg.text(timeline.x(70) + 8, y, "replies in 20 µs", "start"))
    y = add_row("The read uses the first reply", (0, 70, IN_FLIGHT))
    timeline.add(svg.text(timeline.x(70) + 8, y, "70 µs in total", "start", bold=True))
    timeline.axis(range(0, 201, 50))
    return timeline.render("A read that is sent to a second replica after a delay")


def figures() -> dict[str, str]:
    return {"lab5-omission": coordinated_omission(), "lab5-hedge": hedged_read()}
