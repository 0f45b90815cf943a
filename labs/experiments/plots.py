"""The style of all plots, and helpers to lay them out and embed them in a page."""

import html
import io
from collections.abc import Callable
from pathlib import Path
from typing import Any

from labs.experiments.program import FiguresError

# matplotlib is imported only when needed, because --check works without it.
Figure = Any
Axes = Any

BLUE, ORANGE, GREEN = "#0072b2", "#d55e00", "#009e73"  # colour-blind safe
INK = "#222222"
# Formats for tick labels.
PLAIN, THOUSANDS, WHOLE_PERCENT = "{x:g}", "{x:,.0f}", "{x:.0%}"


def percent(share: float, _: object) -> str:
    """Formats a tick label. Unlike WHOLE_PERCENT, it does not round 0.1 % to 0."""
    return f"{100 * share:g} %"


def set_up_matplotlib() -> None:
    try:
        import matplotlib
    except ImportError as error:
        raise FiguresError(
            "matplotlib is missing: install the package python3-matplotlib, or choose "
            "another Python with PY=path"
        ) from error
    matplotlib.use("Agg")
    matplotlib.rcParams.update(
        {
            "font.size": 10,
            "axes.spines.top": False,
            "axes.spines.right": False,
            "axes.grid": True,
            "axes.axisbelow": True,
            "grid.color": "#dddddd",
            "legend.frameon": False,
            "svg.fonttype": "none",
            "font.family": "DejaVu Sans",
            "svg.hashsalt": "dynamo-labs",
        }
    )


def subplots(
    size: tuple[float, float], *, rows: int = 1, columns: int = 1, **options: Any
) -> tuple[Figure, Any]:
    """Returns a new figure and its axes, like pyplot.subplots. `size` is in inches."""
    import matplotlib.figure

    figure = matplotlib.figure.Figure(figsize=size, constrained_layout=True)
    return figure, figure.subplots(rows, columns, **options)


def set_up_axis(
    axes: Axes,
    name: str,
    label: str,
    limits: tuple[float, float | None] | None = None,
    *,
    log: bool = False,
    ticks: str | Callable[[float, object], str] | None = None,
) -> None:
    """Configures the axis `name`, which is "x" or "y". `ticks` formats its labels."""
    if log:
        axes.set(**{f"{name}scale": "log"})
    if limits:
        axes.set(**{f"{name}lim": limits})
    axis = axes.xaxis if name == "x" else axes.yaxis
    if ticks:
        axis.set_major_formatter(ticks)
    axis.set_label_text(label)


def svg_of(figure: Figure) -> str:
    """Returns the figure as the text of an SVG file. The output is reproducible."""
    text = io.StringIO()
    figure.savefig(text, format="svg", metadata={"Date": None})
    return text.getvalue()


def embedded(svg: str, name: str, title: str) -> str:
    """Converts an SVG file to markup for an HTML page. `name` must be unique in the
    page, because it prefixes the IDs, which are unique only within one file."""
    svg = svg[svg.index("<svg") :]
    for mark in ('id="', "url(#", 'href="#'):
        svg = svg.replace(mark, mark + name + "-")
    return svg.replace("<svg", f'<svg role="img" aria-label="{html.escape(title)}"', 1)


def save(figure: Figure, stem: Path, title: str) -> str:
    """Writes stem.png and stem.svg, and returns the figure as markup for a page."""
    figure.savefig(stem.with_suffix(".png"), dpi=150)
    svg = svg_of(figure)
    stem.with_suffix(".svg").write_text(svg, "utf-8")
    return embedded(svg, stem.name, title)
