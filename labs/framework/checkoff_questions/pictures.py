"""Pictures that the questions of several labs share. They print in black and white."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from labs.framework import svg
from labs.framework.svg import BLACK, DARK_GREY

# Three pictures of this size and the question about the code fit on one page.
WIDTH, HEIGHT_MAX, FONT = 430, 220, 12
SHADE, RULE = "#ddd", "#bbb"


def document(title: str, height: float, elements: Iterable[str]) -> str:
    assert height <= HEIGHT_MAX
    return svg.document(title, WIDTH, height, FONT, elements)


def remark(x: float, y: float, text: str, anchor: str = "middle") -> str:
    return svg.text(x, y, text, anchor, font_size=FONT - 1.5, fill=DARK_GREY)


def table(title: str, rows: Sequence[Sequence[str]], label_width: float = 110) -> str:
    """Draws a table whose first row and first column are headings."""
    row_height = 27
    column_width = (WIDTH - label_width) / (len(rows[0]) - 1)
    elements = [svg.rect(0, 0, WIDTH, row_height, SHADE)]
    for index, (label, *cells) in enumerate(rows):
        bottom = (index + 1) * row_height
        elements.append(svg.line((0, bottom), (WIDTH, bottom), RULE))
        elements.append(svg.text(4, bottom - 9, label, "start", bold=True))
        for column, cell in enumerate(cells):
            x = label_width + (column + 0.5) * column_width
            elements.append(svg.text(x, bottom - 9, cell, bold=index == 0))
    return document(title, len(rows) * row_height + 2, elements)


class Timeline:
    """A chart with one labelled row per item, and time in ms from left to right."""

    LEFT, RIGHT, ROW = 125, WIDTH - 22, 27

    def __init__(self, title: str, end_ms: int) -> None:
        self.title, self.end_ms = title, end_ms
        self.y = 0.0  # the centre of the current row
        self.elements: list[str] = []

    def x(self, ms: float) -> float:
        return self.LEFT + (self.RIGHT - self.LEFT) * ms / self.end_ms

    def row(self, label: str) -> None:
        self.y += self.ROW
        self.elements.append(svg.text(2, self.y + 4, label, "start"))
        bottom = self.y + 9
        self.elements.append(svg.line((0, bottom), (WIDTH, bottom), RULE))

    def point(self, ms: int) -> None:
        self.elements += [
            svg.circle((self.x(ms), self.y + 3), 3.5, BLACK),
            svg.text(self.x(ms), self.y - 4, str(ms)),
        ]

    def span(self, start_ms: int, end_ms: int) -> None:
        left, right = self.x(start_ms), self.x(end_ms)
        self.elements += [
            svg.rect(left, self.y - 4, right - left, 8, SHADE, stroke=BLACK),
            svg.text(left - 4, self.y + 4, str(start_ms), "end"),
            svg.text(right + 4, self.y + 4, str(end_ms), "start"),
        ]

    def finish(self) -> str:
        caption = remark(self.RIGHT, self.y + 23, "time in ms →", "end")
        return document(self.title, self.y + 28, [*self.elements, caption])
