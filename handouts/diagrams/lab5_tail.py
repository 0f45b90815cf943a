#!/usr/bin/python3
"""Draws lab 5's two drawings of requests on a time line: lab5-omission.svg and
lab5-hedge.svg. Their widths and letters are chosen for a telephone's screen."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path

WIDTH = 450
LEFT, RIGHT = 26, 366  # where the time line begins and ends
ROW = 22
BLUE, PALE, SILVER, BAND = "#0072b2", "#f0b27a", "#cccccc", "#e6e6e2"
DARK, GREY = "#222222", "#595959"
BOLD, MUTED = ' font-weight="bold"', f' fill="{GREY}"'

# When the example's requests are due, sent and answered, in µs (lab5.md, part B).
STALL = (200, 600)
CLOSED = (
    (0, 0, 10),
    (100, 100, 110),
    (200, 200, 610),
    (610, 610, 620),
    (710, 710, 720),
)
OPEN = (
    (0, 0, 10),
    (100, 100, 110),
    (200, 200, 610),
    (300, 610, 620),
    (400, 620, 630),
    (500, 630, 640),
    (600, 640, 650),
    (700, 700, 710),
)


class Drawing:
    """An SVG file, from top to bottom."""

    def __init__(self, title: str, span_us: int) -> None:
        self.title = title
        self.scale = (RIGHT - LEFT) / span_us
        self.y = 0.0
        self.parts: list[str] = []

    def x(self, us: float) -> float:
        return LEFT + us * self.scale

    def text(
        self, x: float, y: float, text: str, anchor: str = "start", style: str = ""
    ) -> None:
        self.parts.append(
            f'<text x="{x:g}" y="{y:g}" text-anchor="{anchor}"{style}>{text}</text>'
        )

    def bar(
        self, begin: float, end: float, colour: str, y: float, height: int = 14
    ) -> None:
        self.parts.append(
            f'<rect x="{self.x(begin):g}" y="{y:g}" height="{height}" '
            f'width="{(end - begin) * self.scale:g}" fill="{colour}"/>'
        )

    def axis(self, ticks: Sequence[int]) -> None:
        self.parts.append(f'<path d="M{LEFT} {self.y:g} H{RIGHT}" stroke="{GREY}"/>')
        for tick in ticks:
            self.text(self.x(tick), self.y + 17, str(tick), "middle", MUTED)
        self.text(self.x(ticks[-1]) + 18, self.y + 17, "µs", style=MUTED)
        self.y += 26

    def save(self, path: Path) -> None:
        body = "\n".join("  " + part for part in self.parts)
        path.write_text(
            '<svg xmlns="http://www.w3.org/2000/svg" '
            f'viewBox="0 0 {WIDTH} {self.y:g}"\n'
            f'     width="{WIDTH}" height="{self.y:g}" font-size="15" fill="{DARK}"\n'
            '     font-family="DejaVu Sans, Verdana, sans-serif">\n'
            f"  <title>{self.title}</title>\n{body}\n</svg>\n",
            encoding="utf-8",
        )


def requests(
    drawing: Drawing, title: str, rows: Sequence[tuple[int, int, int]], note: str = ""
) -> None:
    """One panel: a row for each request, and what the generator records of it."""
    drawing.text(0, drawing.y + 16, title, style=BOLD)
    drawing.text(WIDTH, drawing.y + 16, "recorded", "end", MUTED)
    top = drawing.y + 24
    bottom = top + ROW * len(rows)
    begin, end = (drawing.x(us) for us in STALL)
    drawing.parts.append(
        f'<rect x="{begin:g}" y="{top:g}" width="{end - begin:g}" '
        f'height="{bottom - top:g}" fill="{BAND}"/>'
    )
    drawing.text((begin + end) / 2, top + 16, "the store stalls", "middle")
    for number, (due, sent, answered) in enumerate(rows):
        y = top + ROW * number + 4
        drawing.text(0, y + 12, str(number), style=MUTED)
        drawing.bar(due, sent, PALE, y)
        drawing.bar(sent, answered, BLUE, y)
        slow = BOLD if answered - due > 10 else ""
        drawing.text(WIDTH, y + 12, f"{answered - due} µs", "end", slow)
    if note:
        drawing.text((begin + end) / 2, bottom - ROW + 4, note, "middle")
    drawing.y = bottom


def omission() -> Drawing:
    drawing = Drawing("A stall, seen by a closed loop and by an open loop", 800)
    requests(drawing, "Closed loop", CLOSED, "no request is sent")
    drawing.axis(range(0, 801, 200))
    drawing.y += 8
    requests(drawing, "Open loop", OPEN)
    drawing.axis(range(0, 801, 200))
    for colour, what in [(PALE, "due, not sent yet"), (BLUE, "sent, not answered yet")]:
        x = LEFT if colour == PALE else LEFT + 180
        drawing.parts.append(
            f'<rect x="{x}" y="{drawing.y + 6:g}" width="14" height="14" '
            f'fill="{colour}"/>'
        )
        drawing.text(x + 20, drawing.y + 18, what)
    drawing.y += 28
    return drawing


def hedge() -> Drawing:
    """Replica 1 takes 200 µs. Replica 2 is asked 50 µs later, and takes 20."""
    drawing = Drawing("A read that asks a second replica after a delay", 220)
    rows = [
        ("Replica 1 is slow", [(0, 200, SILVER)], "its answer comes too late"),
        ("Replica 2 is asked after the delay", [(0, 50, PALE), (50, 70, BLUE)], ""),
        ("The read takes the first answer", [(0, 70, BLUE)], ""),
    ]
    for title, bars, note in rows:
        drawing.text(LEFT, drawing.y + 16, title)
        for begin, end, colour in bars:
            drawing.bar(begin, end, colour, drawing.y + 23, 20)
        drawing.text(drawing.x(100), drawing.y + 38, note, "middle")
        drawing.y += 52
    delay, read = drawing.y - 66, drawing.y - 14
    drawing.text(drawing.x(25), delay, "delay", "middle")
    drawing.text(drawing.x(70) + 8, delay, "answers after 20 µs")
    drawing.text(drawing.x(70) + 8, read, "70 µs in all", style=BOLD)
    drawing.axis(range(0, 201, 50))
    return drawing


def main() -> None:
    out = Path(sys.argv[1]) if len(sys.argv) > 1 else Path(__file__).parent
    omission().save(out / "lab5-omission.svg")
    hedge().save(out / "lab5-hedge.svg")


if __name__ == "__main__":
    main()
