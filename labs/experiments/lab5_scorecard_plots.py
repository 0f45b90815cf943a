"""The plots of the shop's scorecard, as SVG that can be embedded in a page."""

import math
from collections.abc import Sequence
from typing import Any

from labs.experiments.lab5_days import Scorecard
from labs.experiments.plots import (
    BLUE,
    INK,
    ORANGE,
    Axes,
    Figure,
    embedded,
    set_up_axis,
    set_up_matplotlib,
    svg_of,
)

GREY = "#8a8a8a"
FAULT_COLOURS = {
    "crash": "#f6c9b8",
    "pause": "#fbe7a8",
    "slow": "#e3d3f0",
    "partition": "#c4dff2",
    "join": "#c9ebd9",
}
DISK_COLOUR = "#b9b9b9"  # also used for any kind of fault that is not listed above
NIGHT_SCALE = 0.2  # the night is long and quiet, so its time axis is compressed
BIN_MS, NIGHT_BIN_MS = 250, 4000
FASTEST_MS = 2


def page_rule(card: Scorecard) -> str:
    """Returns the name of the goal's main rule for pages."""
    return "wrong" if "wrong" in card["goal"] else "stale"


def _figure(height: float) -> Figure:
    # subplots() uses automatic layout, which would double the rendering time.
    import matplotlib.figure

    return matplotlib.figure.Figure(figsize=(9.6, height))


def _failed_level(cards: Sequence[Scorecard]) -> float:
    """Returns the height at which failed requests are drawn, above all others."""
    latencies = (ms for card in cards for ms in card["timeline"]["latency_ms"] if ms)
    return float(2 * max(1000, max(latencies, default=0)))


def _latency_axis(axes: Axes, card: Scorecard, failed_ms: float) -> None:
    ticks = [ms for ms in (3, 10, 30, 100, 300, 1000, 3000) if ms <= failed_ms / 2]
    axes.set_yscale("log")
    axes.minorticks_off()
    axes.set_yticks([*ticks, failed_ms])
    axes.set_yticklabels([*(f"{ms:,} ms" for ms in ticks), "failed"])
    axes.set_ylim(FASTEST_MS, 1.4 * failed_ms)
    axes.axhline(card["deadline_ms"], color=INK, linewidth=1, linestyle="--")


def _shade_faults(panels: Sequence[Axes], faults: Sequence[dict[str, Any]]) -> None:
    for number, fault in enumerate(faults):
        begin, end = fault["begin_ms"] / 1000, fault["end_ms"] / 1000
        colour = FAULT_COLOURS.get(fault["kind"], DISK_COLOUR)
        for axes in panels:
            axes.axvspan(begin, end, color=colour, linewidth=0.8, zorder=0)
        panels[0].text(
            (begin + end) / 2,
            1.02 + 0.05 * (number % 3),
            f"{fault['kind']} {'+'.join(map(str, fault['nodes']))}",
            transform=panels[0].get_xaxis_transform(),
            horizontalalignment="center",
            fontsize=8,
        )


def _draw_latency(axes: Axes, card: Scorecard) -> None:
    timeline, failed_ms = card["timeline"], _failed_level([card])
    bins: dict[int, list[float]] = {}
    points = []
    for due_ms, latency_ms in zip(timeline["due_ms"], timeline["latency_ms"]):
        shown_ms = failed_ms if latency_ms is None else max(latency_ms, FASTEST_MS)
        width_ms = BIN_MS if due_ms < timeline["night_ms"] else NIGHT_BIN_MS
        bins.setdefault(int(due_ms - due_ms % width_ms + width_ms / 2), []).append(
            shown_ms
        )
        points.append((due_ms / 1000, shown_ms))
    times = [middle_ms / 1000 for middle_ms in bins]
    medians = [sorted(each)[len(each) // 2] for each in bins.values()]
    slowest = [max(each) for each in bins.values()]
    axes.fill_between(times, medians, slowest, color=BLUE, alpha=0.18, linewidth=0)
    axes.plot(times, slowest, color=BLUE, linewidth=0.7, label="slowest")
    axes.plot(times, medians, color=BLUE, linewidth=1.8, label="median")
    missed = [points[i] for i in timeline["missed"]]
    missed = missed[:: 1 + len(missed) // 1500]  # more points would only overlap
    axes.plot(
        [time for time, _ in missed],
        [ms for _, ms in missed],
        ".",
        color=ORANGE,
        markersize=4,
        label="missed",
    )
    rule = page_rule(card)
    pages = sorted({round(timeline["due_ms"][i] / 1000, 1) for i in timeline[rule]})
    axes.plot(
        pages, [1.15 * FASTEST_MS] * len(pages), "|", color=INK, label=f"{rule} page"
    )
    _latency_axis(axes, card, failed_ms)
    axes.tick_params(labelbottom=False)


def _draw_load(axes: Axes, card: Scorecard) -> None:
    timeline = card["timeline"]
    rates = [0] * round(timeline["closing_ms"] / 1000)
    for due_ms in timeline["due_ms"]:
        rates[int(due_ms // 1000)] += 1
    middles = [second + 0.5 for second in range(len(rates))]
    axes.bar(middles, rates, width=0.8, color=GREY, label="requests per second")
    axes.set_xlabel("seconds since the shop opened")
    if busy := timeline["utilisation"]:
        twin = axes.twinx()
        twin.plot(middles[: len(busy)], busy, color=ORANGE, label="nodes busy")
        twin.set_yticks([0, 0.5, 1])
        twin.set_yticklabels(["0%", "50%", "100%"])
        twin.set_ylim(0, 1.05)
        twin.grid(False)


def _label_flash_sales(axes: Axes, times_ms: Sequence[float]) -> None:
    transform = axes.get_xaxis_transform()
    for ms in times_ms:
        axes.plot(
            [ms / 1000],
            [1.1],
            "v",
            color=INK,
            markersize=5,
            transform=transform,
            clip_on=False,
        )
    if times_ms:
        axes.text(
            times_ms[0] / 1000 - 0.7,
            1.05,
            "flash sales",
            transform=transform,
            horizontalalignment="right",
            fontsize=8,
        )


def _compress_night(axes: Axes, night_s: float, closing_s: float) -> None:
    import numpy

    def scaled(factor: float) -> Any:
        return lambda s: numpy.where(s < night_s, s, night_s + (s - night_s) * factor)

    axes.set_xscale(
        "function", functions=(scaled(NIGHT_SCALE), scaled(1 / NIGHT_SCALE))
    )
    ticks = range(0, int(closing_s) + 1, 10)
    axes.set_xticks([s for s in ticks if s < night_s or s % 20 == 0])
    axes.text(
        (night_s + closing_s) / 2,
        0.7,
        "night (compressed)",
        transform=axes.get_xaxis_transform(),
        horizontalalignment="center",
        fontsize=8,
    )


def timeline_svg(card: Scorecard) -> str:
    figure = _figure(5.2)
    latency = figure.add_axes([0.085, 0.36, 0.86, 0.54])
    load = figure.add_axes([0.085, 0.15, 0.86, 0.17], sharex=latency)
    _draw_latency(latency, card)
    _draw_load(load, card)
    _shade_faults([latency, load], card["timeline"]["faults"])
    _label_flash_sales(load, card["timeline"]["flash_sales_ms"])
    night_s, closing_s = (
        card["timeline"][k] / 1000 for k in ("night_ms", "closing_ms")
    )
    if night_s < closing_s:
        _compress_night(load, night_s, closing_s)
    load.set_xlim(0, closing_s)
    figure.legend(loc="lower center", ncol=6)
    title = "Latency and load over the day, with the faults"
    return embedded(svg_of(figure), "timeline", title)


def _percentile_curve(
    card: Scorecard, failed_ms: float
) -> tuple[list[float], list[float]]:
    """Returns points whose x is the number of nines, as in 3 for 99.9 %."""
    latencies = sorted(
        failed_ms if ms is None else max(ms, FASTEST_MS)
        for ms in card["timeline"]["latency_ms"]
    )
    count = len(latencies)
    nines = [step / 200 * math.log10(count) for step in range(201)]
    ranks = (math.ceil(count * (1 - 10**-x) - 1e-6) for x in nines)
    return nines, [latencies[max(rank, 1) - 1] for rank in ranks]


def percentiles_svg(card: Scorecard, previous: Scorecard | None) -> str:
    figure = _figure(3.2)
    axes = figure.add_axes([0.085, 0.15, 0.86, 0.81])
    failed_ms = _failed_level([card, previous] if previous else [card])
    if previous:
        axes.plot(
            *_percentile_curve(previous, failed_ms), color=GREY, label="previous run"
        )
    axes.plot(
        *_percentile_curve(card, failed_ms), color=BLUE, linewidth=2, label="this run"
    )
    axes.plot([3], [card["deadline_ms"]], "o", color=INK, label="the goal")
    _latency_axis(axes, card, failed_ms)
    axes.set_xticks([math.log10(2), 1, 2, 3, 4])
    axes.set_xticklabels(["median", "90%", "99%", "99.9%", "99.99%"])
    set_up_axis(axes, "x", "percentile", (0, 4.05))
    axes.legend(loc="lower right", ncol=3)
    return embedded(svg_of(figure), "percentiles", "Latency by percentile")


def draw_plots(card: Scorecard, previous: Scorecard | None) -> dict[str, str]:
    """Returns the plots, keyed by their placeholders in the page's template."""
    set_up_matplotlib()
    return {
        "timeline": timeline_svg(card),
        "percentiles": percentiles_svg(card, previous),
    }
