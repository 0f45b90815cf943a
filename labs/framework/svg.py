"""Builds SVG documents as strings.

Keyword arguments become SVG attributes, with underscores replaced by hyphens:
`stroke_width=2` becomes `stroke-width="2"`. Attributes set to None are omitted.
"""

import math
from collections.abc import Iterable
from html import escape

Point = tuple[float, float]
Value = str | float | None

BLACK, DARK_GREY, GREY, WHITE = "#222", "#555", "#777", "#fff"
BLUE, GREEN, ORANGE, RED = "#0060a8", "#00805a", "#b04a00", "#b00020"


def number(value: float) -> str:
    """Rounds to two decimals, so that the output is the same on every platform."""
    return f"{round(value, 2) + 0:g}"  # adding 0 turns -0.0 into 0.0


def xy(point: Point) -> str:
    return f"{number(point[0])},{number(point[1])}"


def between(start: Point, end: Point, fraction: float) -> Point:
    """Returns the point at `fraction` of the way from `start` to `end`."""
    (x1, y1), (x2, y2) = start, end
    return x1 + (x2 - x1) * fraction, y1 + (y2 - y1) * fraction


def element(name: str, content: str | None = None, /, **attributes: Value) -> str:
    """Returns an element. `content` is markup and is not escaped."""
    tag = name
    for key, value in attributes.items():
        if value is not None:
            string = escape(value) if isinstance(value, str) else number(value)
            tag += f' {key.replace("_", "-")}="{string}"'
    return f"<{tag}/>" if content is None else f"<{tag}>{content}</{name}>"


def document(
    title: str, width: float, height: float, font_size: float, elements: Iterable[str]
) -> str:
    root = element(
        "svg",
        "\n".join(["", element("title", escape(title, quote=False)), *elements, ""]),
        xmlns="http://www.w3.org/2000/svg",
        viewBox=f"0 0 {number(width)} {number(height)}",
        width=width,
        height=height,
        role="img",
        font_family="DejaVu Sans, Verdana, sans-serif",
        font_size=font_size,
        fill=BLACK,
    )
    return root + "\n"


def text(
    x: float,
    y: float,
    string: str,
    anchor: str = "middle",
    *,
    bold: bool = False,
    **style: Value,
) -> str:
    """Returns one line of text with its baseline at `y`."""
    weight = "bold" if bold else None
    content = escape(string, quote=False)
    return element(
        "text", content, x=x, y=y, text_anchor=anchor, font_weight=weight, **style
    )


def outlined_text(
    x: float,
    y: float,
    string: str,
    anchor: str = "middle",
    *,
    bold: bool = False,
    fill: str | None = None,
) -> str:
    """Returns text with a white outline, which keeps it legible on top of lines."""
    outline = text(
        x,
        y,
        string,
        anchor,
        bold=bold,
        fill=WHITE,
        stroke=WHITE,
        stroke_width=4,
        stroke_linejoin="round",
    )
    return f"{outline}\n{text(x, y, string, anchor, bold=bold, fill=fill)}"


def rect(
    x: float, y: float, width: float, height: float, fill: str, **style: Value
) -> str:
    return element("rect", x=x, y=y, width=width, height=height, fill=fill, **style)


def circle(centre: Point, radius: float, fill: str, **style: Value) -> str:
    return element("circle", cx=centre[0], cy=centre[1], r=radius, fill=fill, **style)


def path(data: str, colour: str, **style: Value) -> str:
    """Returns an unfilled path. `data` is the value of its `d` attribute."""
    return element("path", d=data, fill="none", stroke=colour, **style)


def line(start: Point, end: Point, colour: str, **style: Value) -> str:
    return path(f"M{xy(start)}L{xy(end)}", colour, **style)


def polygon(corners: Iterable[Point], fill: str) -> str:
    return element("polygon", points=" ".join(map(xy, corners)), fill=fill)


def arrowhead(start: Point, tip: Point, colour: str, length: float = 8) -> str:
    """Returns the head of an arrow that points from `start` to `tip`."""
    x, y = between(tip, start, length / math.dist(start, tip))
    dx, dy = 0.44 * (tip[1] - y), 0.44 * (x - tip[0])
    return polygon([tip, (x + dx, y + dy), (x - dx, y - dy)], colour)


def arrow(start: Point, tip: Point, colour: str, **style: Value) -> str:
    # The shaft ends inside the head. Otherwise it would blunt the tip.
    end = between(tip, start, 4 / math.dist(start, tip))
    return f"{line(start, end, colour, **style)}\n{arrowhead(start, tip, colour)}"


def cross(centre: Point, colour: str) -> str:
    corner = centre[0] - 5, centre[1] - 5
    return path(f"M{xy(corner)}l10,10m0,-10l-10,10", colour, stroke_width=2.5)
