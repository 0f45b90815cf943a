#!/usr/bin/python3
"""Plots the results of dynamo-load.

    python3 labs/framework/load/plot.py one.json another.json --out=latency.svg

Each input is a file written by --json or --histogram. The left panel shows latency by
percentile, up to p99.99. Latency is measured from a request's scheduled time. Service
time, measured from the actual send time, is drawn as a dashed line if it differs. The
right panel shows latency over time, for JSON inputs only.
"""

import argparse
import json
import math
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

# A colour-blind-safe palette.
COLOURS = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#56b4e9", "#e69f00", "#444444"]
MAX_QUANTILE = 0.9999
QUANTILES = [0.0, 0.9, 0.99, 0.999, 0.9999]
OVER_TIME = {"p50": ":", "p99": "-", "p99.9": "--"}

Rows = list[tuple[int, int]]  # (latency in microseconds, number of requests)


class PlotError(Exception):
    """An error that is shown to the user as a one-line message."""


@dataclass
class Run:
    name: str
    latency: Rows
    service: Rows
    seconds: list[dict[str, int]] = field(default_factory=list)


# ---- Reading ----


def from_json(name: str, result: dict[str, Any]) -> Run:
    # Drop the final partial second, which has too few samples.
    whole = max(1, int(result["elapsed"]))
    return Run(
        name,
        [(us, count) for us, count in result["latency_histogram"]],
        [(us, count) for us, count in result["service_histogram"]],
        result["seconds"][:whole],
    )


def from_histogram(name: str, text: str) -> Run:
    run = Run(name, [], [])
    for line in text.splitlines():
        if line.startswith("#"):
            continue
        us, gets, puts, gets_served, puts_served = map(int, line.split()[:5])
        run.latency.append((us, gets + puts))
        run.service.append((us, gets_served + puts_served))
    return run


def read(path: Path) -> Run:
    try:
        text = path.read_text("utf-8-sig", "replace")
    except OSError as error:
        raise PlotError(f"cannot read {path}: {error.strerror}") from None
    try:
        if text.startswith("{"):
            run = from_json(path.stem, json.loads(text))
        else:
            run = from_histogram(path.stem, text)
    except (ValueError, KeyError, TypeError, RecursionError):
        raise PlotError(
            f"{path} was not written by dynamo-load --json or --histogram"
        ) from None
    if not any(count for _, count in run.latency):
        raise PlotError(f"{path} contains no successful requests")
    return run


# ---- Drawing ----


def curve(rows: Rows) -> tuple[list[float], list[float]]:
    """Returns the points of a percentile curve: x is 1 / (1 - p), and y is in ms."""
    total = sum(count for _, count in rows)
    highest = min(MAX_QUANTILE, 1 - 1 / total) if total > 1 else 0.0
    xs, times, seen = [], [], 0
    for us, count in rows:
        if count == 0:
            continue
        # Draw each bucket as a step between its lower and upper cumulative fraction.
        for quantile in (seen / total, (seen + count) / total):
            xs.append(1 / (1 - min(quantile, highest)))
            times.append(max(us, 1) / 1000)
        seen += count
        if seen / total >= highest:
            break
    return xs, times


def ms_text(number: float, _: object = None) -> str:
    return f"{number / 1000:g} s" if number >= 1000 else f"{number:g} ms"


def draw_percentiles(axes: Any, runs: list[Run]) -> None:
    for run, colour in zip(runs, COLOURS):
        axes.plot(*curve(run.latency), color=colour, label=run.name)
        if run.service != run.latency:
            axes.plot(
                *curve(run.service),
                color=colour,
                linestyle="--",
                linewidth=1,
                label=f"{run.name}, service time",
            )
    axes.set_xscale("log")
    axes.set_xlim(1, 1 / (1 - MAX_QUANTILE))
    axes.set_xticks([1 / (1 - quantile) for quantile in QUANTILES])
    axes.set_xticklabels([f"{100 * quantile:g} %" for quantile in QUANTILES])
    axes.minorticks_off()
    axes.set_xlabel("percentile")
    axes.set_title("Latency distribution")
    axes.legend(frameon=False)


def draw_seconds(axes: Any, runs: list[Run]) -> None:
    from matplotlib.lines import Line2D

    for run, colour in zip(runs, COLOURS):
        # Leave a gap for seconds with no responses.
        for name, style in OVER_TIME.items():
            axes.plot(
                [row["second"] + 0.5 for row in run.seconds],
                [
                    max(row[name], 1) / 1000 if row["ops"] > 0 else math.nan
                    for row in run.seconds
                ],
                color=colour,
                linestyle=style,
                linewidth=1.3,
                marker="." if len(run.seconds) < 60 else "",
            )
    lines = [Line2D([], [], color="#444444", linestyle=s) for s in OVER_TIME.values()]
    axes.legend(lines, [f"{name[1:]} %" for name in OVER_TIME], frameon=False)
    axes.set_xlim(0, max(len(run.seconds) for run in runs))
    axes.set_xlabel("seconds since the warm-up")
    axes.set_title("Latency over time")


def draw(runs: list[Run], out: Path) -> None:
    import matplotlib

    matplotlib.use("Agg")
    from matplotlib import pyplot

    # Make the SVG reproducible, and keep its labels as text instead of paths.
    matplotlib.rcParams.update({"svg.hashsalt": "load", "svg.fonttype": "none"})
    timed = any(run.seconds for run in runs)
    figure, panels = pyplot.subplots(
        1,
        2 if timed else 1,
        figsize=(11.0 if timed else 6.4, 4.6),
        constrained_layout=True,
        sharey=True,
        squeeze=False,
    )
    draw_percentiles(panels[0][0], runs)
    if timed:
        draw_seconds(panels[0][1], runs)
    for axes in panels[0]:
        axes.set_yscale("log")
        axes.yaxis.set_major_formatter(ms_text)
        axes.grid(color="#dddddd", linewidth=0.6)
        axes.set_axisbelow(True)
        axes.spines[["top", "right"]].set_visible(False)
    metadata = {"Date": None} if out.suffix == ".svg" else None
    try:
        figure.savefig(out, dpi=150, metadata=metadata)
    except (OSError, ValueError) as error:
        raise PlotError(f"cannot write {out}: {error}") from None


def version() -> str:
    header = Path(__file__).resolve().parents[1] / "base/version.h"
    number = re.findall(r'KIT_VERSION "(.+)"', header.read_text("utf-8"))[0]
    return f"dynamo-labs {number}"


def main() -> int:
    if "--version" in sys.argv[1:]:
        print(version())
        return 0
    parser = argparse.ArgumentParser(
        description="Plots the results of dynamo-load.",
        epilog="Each curve is labelled with its file's name, without the extension.",
    )
    parser.add_argument("files", nargs="+", type=Path, metavar="FILE")
    parser.add_argument(
        "--out",
        type=Path,
        default=Path("latency.svg"),
        help="output file, .svg or .png",
    )
    options = parser.parse_args()
    try:
        if len(options.files) > len(COLOURS):
            raise PlotError(f"at most {len(COLOURS)} files can be plotted together")
        draw([read(path) for path in options.files], options.out)
    except PlotError as error:
        print(f"plot: {error}.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
