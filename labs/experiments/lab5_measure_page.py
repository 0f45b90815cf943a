"""Renders the report for `make measure-lab5` from the results of lab5_measure.py."""

import html
import itertools
import math
import os
import statistics
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from labs.experiments.lab5_data import TABLE_2
from labs.experiments.page import (
    command_for,
    table,
    template_of,
    verdict,
    with_section_skipped,
    write_page,
)
from labs.experiments.plots import (
    BLUE,
    GREEN,
    ORANGE,
    PLAIN,
    Axes,
    save,
    set_up_axis,
    subplots,
)

Result = dict[str, Any]
GREY = "#888888"
FIGURE_SIZE = (10, 3.8)
MEDIAN, P99, P999, MAXIMUM = 500_000, 990_000, 999_000, 1_000_000
STATISTICS = {"median": MEDIAN, "99th percentile": P99, "99.9th percentile": P999}
TOO_FEW = "too few requests"
PAPER_TAIL = "99.9th percentile"
# Long enough to measure that percentile even at the lowest request rate.
LONGER_RUN = "make measure-lab5 SECONDS=120"


def ms(histogram: Result, statistic: str) -> float:
    if statistic == "mean":
        return float(histogram["mean"] / 1000)
    return float(dict(histogram["percentiles"])[STATISTICS[statistic]] / 1000)


def number(value: float) -> str:
    return f"{value:.2f}" if value < 10 else f"{value:.1f}"


def has_enough_samples(histogram: Result, per_million: int) -> bool:
    """With fewer samples, a percentile would just repeat the maximum."""
    return bool(histogram["count"] * (MAXIMUM - per_million) >= MAXIMUM)


def is_measured(histogram: Result, statistic: str) -> bool:
    return has_enough_samples(histogram, STATISTICS.get(statistic, MEDIAN))


def latency_cells(histogram: Result) -> list[str]:
    cells = (
        number(ms(histogram, each)) if is_measured(histogram, each) else TOO_FEW
        for each in STATISTICS
    )
    return [f"{histogram['count']:,}", *cells]


LATENCY_HEAD = [f"{statistic} (ms)" for statistic in STATISTICS]


# ---- Plots ----


def latency_axis(axes: Axes) -> None:
    from matplotlib.ticker import LogLocator

    set_up_axis(axes, "y", "latency (ms)", log=True, ticks=PLAIN)
    axes.yaxis.set_major_locator(LogLocator(subs=(1, 3)))
    axes.yaxis.set_minor_formatter(lambda *_: "")


def plot_percentiles(
    axes: Axes, curves: Sequence[tuple[str, Result, str, str]]
) -> None:
    """Plots latency by percentile. Each curve is (label, histogram, colour, line
    style)."""
    for label, histogram, colour, style in curves:
        points = [
            p for p in histogram["percentiles"] if has_enough_samples(histogram, p[0])
        ]
        nines = [-math.log10(1 - share / MAXIMUM) for share, _ in points]
        latencies = [us / 1000 for _, us in points]
        axes.plot(nines, latencies, style, color=colour, label=label, lw=2)
    axes.set_xticks([math.log10(2), 1, 2, 3])
    axes.set_xticklabels(["50", "90", "99", "99.9"])
    axes.set_xlabel("percentile")
    latency_axis(axes)
    legend_above(axes)


def legend_above(axes: Axes, **style: Any) -> None:
    axes.legend(loc="lower left", bbox_to_anchor=(0, 1), ncol=2, **style)


def pause_ms(result: Result) -> str:
    """Returns the measured mean length of the pauses."""
    lengths = [(end - start) / 1000 for start, end in result["pauses"]]
    return f"{statistics.mean(lengths or [0]):.0f}"


def overload_warning(result: Result, limits: dict[str, float]) -> str:
    """Returns a warning if the injected pauses cannot explain the tail latency.

    `limits` maps the names of histograms to their highest plausible 99th percentile,
    as a multiple of the length of a pause.
    """
    pause = int(pause_ms(result))
    tails = {name: ms(result[name], "99th percentile") for name in limits}
    excessive = [tail for name, tail in tails.items() if tail > limits[name] * pause]
    if not excessive:
        return ""
    return verdict(
        "The injected pauses do not explain the 99th percentile of "
        f"{max(excessive):.0f} ms. The machine was probably overloaded, or the run "
        "was too short. Close other programs and rerun the benchmark.",
        good=False,
    )


# ---- Coordinated omission ----


def load_verdict(result: Result) -> str:
    """Compares load.c's histogram with the latencies that the program recorded."""
    exact = sorted(latency for _, latency in result["samples"])
    due, counted = result["requests"], result["latency"]["count"]
    check = f"Run {command_for('lab5', 'Load*')}."
    if not due == counted == len(exact):
        text = f"{due:,} requests were due, but <code>load.c</code> sent {len(exact):,}"
        return verdict(f"{text} and counted {counted:,}. {check}", good=False)
    for share, reported in result["latency"]["percentiles"]:
        true = exact[math.ceil(len(exact) * share / MAXIMUM) - 1]
        if abs(reported - true) > 0.01 * true + 1:
            return verdict(
                f"At percentile {share / 10_000:g}, <code>load_latency</code> reports "
                f"{number(reported / 1000)} ms, but the latency from the due time was "
                f"{number(true / 1000)} ms. {check}",
                good=False,
            )
    return verdict(
        f"<code>load.c</code> sent all {due:,} requests, and its percentiles are "
        "within 1&nbsp;% of an independent record of every request.",
        good=True,
    )


def omission(results: Result, out: Path) -> dict[str, str]:
    closed, opened = results["closed"], results["open"]
    figure, (left, right) = subplots(FIGURE_SIZE, columns=2)
    for label, result, colour, marker in [
        ("open loop", opened, BLUE, "."),
        ("closed loop", closed, GREEN, "x"),
    ]:
        zero = (result["pauses"] or result["samples"])[0][0]
        points = [((at - zero) / 1e6, us / 1000) for at, us in result["samples"]]
        near = [point for point in points if -0.4 < point[0] < 1.2] or points
        left.plot(*zip(*near), marker, color=colour, label=label, markersize=4)
    # `points` still holds the closed-loop data from the last iteration.
    slowest = max(points, key=lambda point: float(point[1]))
    left.plot(*slowest, "x", color=GREEN, markersize=11, markeredgewidth=2.5)
    left.axvspan(0, int(pause_ms(opened)) / 1000, color="#eeeeee", zorder=0)
    left.set_xlabel("start of the request (seconds after SIGSTOP)")
    latency_axis(left)
    legend_above(left, markerscale=2)
    curves = [
        ("open loop: latency", opened["latency"], BLUE, "-"),
        ("open loop: service time", opened["service"], ORANGE, "--"),
        ("closed loop", closed["latency"], GREEN, "-."),
    ]
    plot_percentiles(right, curves)
    rows = [[label, *latency_cells(histogram)] for label, histogram, *_ in curves]
    return {
        "omission": save(figure, out / "omission", "Closed and open loop"),
        "omission_table": table(["generator", "requests", *LATENCY_HEAD], rows),
        "omission_verdict": load_verdict(opened),
        "omission_warning": overload_warning(opened, {"latency": 3, "service": 0.5}),
        "omission_pause": pause_ms(opened),
        "omission_seconds": f"{opened['seconds']:.0f}",
    }


# ---- Coordination ----


def routing_percentiles(result: Result) -> list[str]:
    """Returns the median, and the higher percentiles that have enough samples."""
    names = ("server_get", "client_get", "server_put", "client_put")
    median, *higher = STATISTICS
    return [median] + [
        each for each in higher if all(is_measured(result[n], each) for n in names)
    ]


def few_samples_notice(result: Result) -> str:
    """Returns text that introduces LONGER_RUN, or "" if the run was long enough."""
    highest = routing_percentiles(result)[-1]
    if highest == PAPER_TAIL:
        return ""
    return (
        f"This run had too few requests for the {PAPER_TAIL}, so your Table 2 "
        f"uses the {highest} instead. To measure the {PAPER_TAIL}, run:"
    )


def routing_table(result: Result) -> str:
    """Compares the measured latencies with Table 2 of the paper."""
    rows, percentiles = [], routing_percentiles(result)
    for kind, statistic in itertools.product(("get", "put"), ("mean", *percentiles)):
        title = f"{kind}s, {statistic}"
        in_paper = PAPER_TAIL if statistic == percentiles[-1] else statistic
        if in_paper != statistic:
            title += " (Table 2: 99.9th)"
        both = result[f"server_{kind}"], result[f"client_{kind}"]
        cells, paper_cells = [TOO_FEW, TOO_FEW, ""], ["", "", ""]
        if all(is_measured(histogram, statistic) for histogram in both):
            server, client = (ms(histogram, statistic) for histogram in both)
            cells = [
                number(server),
                number(client),
                f"{server / max(client, 0.001):.1f}",
            ]
        if paper := TABLE_2.get((f"{kind}s", in_paper)):
            paper_cells = [
                f"{paper[0]:g}",
                f"{paper[1]:g}",
                f"{paper[0] / paper[1]:.1f}",
            ]
        rows.append([title, *cells, *paper_cells])
    head = ["latency", "server-driven (ms)", "client-driven (ms)", "ratio"]
    head += ["Table 2: server-driven", "Table 2: client-driven", "Table 2: ratio"]
    if notice := few_samples_notice(result):
        notice = f"\n<p>{notice} <code>{LONGER_RUN}</code></p>"
    return table(head, rows) + notice


def routing(results: Result, out: Path) -> dict[str, str]:
    result = results["routing"]
    figure, panels = subplots(FIGURE_SIZE, columns=2)
    for axes, kind in zip(panels, ("get", "put")):
        curves = [
            (f"server-driven {kind}s", result[f"server_{kind}"], ORANGE, "--"),
            (f"client-driven {kind}s", result[f"client_{kind}"], BLUE, "-"),
        ]
        plot_percentiles(axes, curves)
    return {
        "routing": save(figure, out / "routing", "Server- and client-driven requests"),
        "routing_table": routing_table(result),
        "routing_warning": overload_warning(result, {"server_get": 3}),
        "routing_pause": pause_ms(result),
        "routing_count": f"{result['requests'] // 4:,}",
    }


# ---- Hedged reads ----


def hedging(results: Result, out: Path) -> dict[str, str]:
    result = results["hedging"]
    extra = result["second_requests"] / max(result["hedged"]["count"], 1)
    kinds = [
        ("single", "one replica", GREY, "--", "1"),
        ("hedged", "hedged", BLUE, "-", f"{1 + extra:.3f}"),
        ("quorum", "quorum (R = 2)", ORANGE, "-.", "3 (by design)"),
    ]
    figure, (left, right) = subplots(FIGURE_SIZE, columns=2)
    plot_percentiles(left, [(k[1], result[k[0]], k[2], k[3]) for k in kinds])
    rows, shares = [], []
    for name, label, colour, _, replicas in kinds:
        stale, count = result[f"{name}_stale"], result[name]["count"]
        shares.append(100 * stale / max(count, 1))
        right.bar(label, shares[-1], color=colour, width=0.6)
        right.text(label, shares[-1], f"{stale} of {count:,}", ha="center", va="bottom")
        cells = [replicas, f"{stale} ({shares[-1]:.2f}&nbsp;%)"]
        rows.append([label, *latency_cells(result[name]), *cells])
    set_up_axis(right, "y", "stale reads (%)", (0, max(*shares, 0.1) * 1.15))
    right.grid(False, axis="x")
    head = [
        "method",
        "reads",
        *LATENCY_HEAD,
        "replicas contacted per read",
        "stale reads",
    ]
    return {
        "hedging": save(figure, out / "hedging", "Latency and staleness of reads"),
        "hedging_table": table(head, rows),
        "hedging_warning": overload_warning(
            result, {"single": 3, "hedged": 1.5, "quorum": 3}
        ),
        "hedging_rate": str(result["rate"]),
        "hedging_pause": pause_ms(result),
        "hedging_lag": str(result["lag_ms"]),
        "hedging_extra": f"{100 * extra:.1f}",
        "hedging_budget": f"{result['budget'] / 10:g}",
        "hedging_percentile": f"{result['per_million'] / 10_000:g}",
    }


SECTIONS = {
    "omission": (omission, ("closed", "open")),
    "routing": (routing, ("routing",)),
    "hedging": (hedging, ("hedging",)),
}


def draw(results: Result, out: Path) -> Path:
    """Writes the plots and index.html to `out`, and returns the path of the page."""
    values: dict[str, Any] = {"rate": results["rate"], "cores": os.cpu_count()}
    values["store"] = html.escape(results["store"])
    values["storage"] = "in memory" if results["ramdisk"] else "in a temporary folder"
    template = template_of("lab5-measure")
    for name, (section, experiments) in SECTIONS.items():
        if all(experiment in results for experiment in experiments):
            values |= section(results, out)
        else:
            template = with_section_skipped(template, name)
            for suffix in (".svg", ".png"):  # remove the plots of an earlier run
                (out / name).with_suffix(suffix).unlink(missing_ok=True)
    reasons = dict.fromkeys(results["skipped"].values())
    values["skipped"] = "".join(
        verdict(html.escape(text), good=False) for text in reasons
    )
    return write_page(template, out / "index.html", values)
