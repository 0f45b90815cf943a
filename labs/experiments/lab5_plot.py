"""Plots the tail latency experiments that run on a student's code.

The program is labs/lab5-tail/figures.c linked with the lab's files.
"""

import html
import json
import sys
from collections.abc import Collection
from pathlib import Path
from typing import Any

from labs.experiments import lab5_bought, lab5_ending
from labs.experiments.figures import Experiment, Figures
from labs.experiments.lab5_data import (
    CHECK_PAGES,
    TABLE_2,
    TABLE_PERCENTILES,
    STORE_TITLES,
    TOLERANCE,
    Data,
    Store,
    check,
    check_hedging,
    check_histograms,
    check_load,
    measure,
    ms_text,
    provided_files,
    relative_error,
    check_fanout,
    check_admission,
    share_text,
    check_merging,
    check_coordination,
    check_buffering,
)
from labs.experiments.page import Cell, Row, command_for, table_body, verdict
from labs.experiments.plots import (
    BLUE,
    GREEN,
    INK,
    ORANGE,
    PLAIN,
    THOUSANDS,
    Axes,
    Figure,
    percent,
    set_up_axis,
    subplots,
)

EXACT, LATENCY, SERVICE, CLOSED = "#bbbbbb", BLUE, ORANGE, GREEN
PAGE_COLOURS = [GREEN, BLUE, ORANGE]
PAGE_MARKERS = ["o", "s", "^"]
HEDGE_STYLES: dict[int, dict[str, Any]] = {
    0: {"color": "#888888", "lw": 4},
    10: {"color": BLUE, "lw": 1.8, "ls": "-."},
    50: {"color": GREEN, "lw": 1.8},
    1000: {"color": ORANGE, "lw": 1.8, "ls": "--"},
}


# ---- Plots ----


def latency_axis(axes: Axes, name: str, limits_ms: tuple[float, float]) -> None:
    label = f"{name} (ms, log scale)"
    set_up_axis(axes, "y", label, limits_ms, log=True, ticks=PLAIN)


def percentile_axis(axes: Axes) -> None:
    """Sets up a logarithmic x axis for the fraction of requests above a percentile."""
    set_up_axis(axes, "x", "percentile", (0.5, 1e-4), log=True)
    ticks = [0.5, 0.1, 0.01, 0.001, 0.0001]
    axes.set_xticks(ticks)
    axes.set_xticklabels([share_text(round(1e6 * (1 - t))) for t in ticks])
    axes.minorticks_off()


def draw_stall(data: Data) -> Figure:
    figure, (left, right) = subplots((10, 4.9), columns=2)
    draw_dots(data, left)
    rest = [p.rest for p in data.percentiles]
    for name, field, style in (
        ("true client latency", "met", {"color": EXACT, "lw": 7}),
        ("load_latency", "latency", {"color": LATENCY, "lw": 1.8}),
        ("load_service", "service", {"color": SERVICE, "lw": 1.8, "ls": "--"}),
        ("closed loop", "closed", {"color": CLOSED, "lw": 1.8, "ls": "-."}),
    ):
        values = [getattr(p, field) / 1000 for p in data.percentiles]
        right.plot(rest, values, label=name, **style)
    percentile_axis(right)
    latency_axis(right, "latency", (0.2, 3000))
    right.legend(loc="upper left", fontsize=9, ncol=2)
    return figure


def draw_dots(data: Data, axes: Axes) -> None:
    """Plots the individual requests around the first stall."""
    stall = data.stall
    axes.axvspan(0, stall["stall_ms"], color="#eeeeee", linewidth=0)
    axes.text(stall["stall_ms"] / 2, 214, "the store stalls", ha="center", fontsize=9)

    def plot(key: str, name: str, **style: object) -> None:
        times, latencies = [x for x, _ in stall[key]], [y for _, y in stall[key]]
        axes.plot(times, latencies, ls="", label=name, **style)

    hollow = {"markerfacecolor": "none", "markeredgewidth": 1}
    plot("met_dots", "true client latency", color="#999999", marker=".", ms=5)
    plot(
        "closed_dots", "closed-loop requests", color=CLOSED, marker="D", ms=8, **hollow
    )
    plot(
        "service_dots",
        "service time in the open loop",
        color=SERVICE,
        marker="x",
        ms=4.5,
    )
    label = "arrival or send time (ms after the stall begins)"
    set_up_axis(axes, "x", label, (-40, 280))
    set_up_axis(axes, "y", "latency (ms)", (-8, 300))
    axes.legend(loc="upper left", fontsize=9)


def draw_stores(data: Data) -> Figure:
    figure, both = subplots((10, 4.4), columns=2, sharey=True)
    for axes, store in zip(both, data.stores.values()):
        draw_store(store, axes)
    latency_axis(both[0], "99.9th percentile", (1, 1000))
    return figure


def draw_store(store: Store, axes: Axes) -> None:
    nodes = len(store.nodes)
    names = [str(i + 1) for i in range(nodes)] + ["average", "merged", "exact"]
    values = [float(n.us) for n in store.nodes]
    values += [store.average, store.merged, store.exact]
    colours = ["#bbbbbb"] * (nodes - 1) + ["#777777", SERVICE, LATENCY, INK]
    at = [float(i) for i in range(nodes)] + [nodes + 1.2, nodes + 3.0, nodes + 4.8]
    width = [0.8] * nodes + [1.3] * 3
    axes.bar(at, [v / 1000 for v in values], width=width, color=colours)
    for x, value in list(zip(at, values))[nodes - 1 :]:
        axes.text(
            x, value / 1000 * 1.08, f"{value / 1000:.3g}", ha="center", fontsize=8
        )
    axes.set_xticks(at)
    axes.set_xticklabels(names)
    axes.tick_params(axis="x", labelsize=8, length=0)
    for label in axes.get_xticklabels()[nodes:]:
        label.set_rotation(35)
        label.set_ha("right")
        label.set_rotation_mode("anchor")
    axes.grid(False, axis="x")
    axes.set_xlabel("individual nodes, and all ten combined")
    axes.set_title(STORE_TITLES[store.name], fontsize=10)


def budget_text(budget: int) -> str:
    if budget == 0:
        return "no hedging"
    return "unlimited hedging" if budget == 1000 else f"{budget / 10:g} % budget"


def draw_hedges(data: Data) -> Figure:
    figure, (left, right) = subplots((10, 4.9), columns=2)
    hedges = data.hedges
    for tail in hedges.tails:
        left.plot(
            [1 - share / 1e6 for share, _ in tail.percentiles],
            [us / 1000 for _, us in tail.percentiles],
            label=budget_text(tail.budget),
            **HEDGE_STYLES[tail.budget],
        )
    percentile_axis(left)
    latency_axis(left, "latency", (1, 300))
    right.axvspan(hedges.from_s, hedges.to_s, color="#eeeeee", linewidth=0)
    for storm in hedges.storms:
        right.plot(
            [second + 0.5 for second in range(len(storm.medians))],
            [us / 1000 for us in storm.medians],
            label=budget_text(storm.budget),
            **HEDGE_STYLES[storm.budget],
        )
    label = "start of the read (s); all replicas are slow in the shaded period"
    set_up_axis(right, "x", label, (0, len(hedges.storms[0].medians)))
    latency_axis(right, "median latency", (1, 30000))
    for axes in (left, right):
        axes.legend(loc="upper left", fontsize=9)
    return figure


def draw_comparison(
    axes: Axes, percentiles: list[tuple[int, int, int]], names: tuple[str, str]
) -> None:
    """Plots the percentiles with a technique in blue, and without it in grey."""
    for column, name, style in (
        (2, names[1], HEDGE_STYLES[0]),
        (1, names[0], {"color": LATENCY, "lw": 1.8}),
    ):
        axes.plot(
            [1 - p[0] / 1e6 for p in percentiles],
            [p[column] / 1000 for p in percentiles],
            label=name,
            **style,
        )
    percentile_axis(axes)
    axes.legend(loc="upper left", fontsize=9)


def draw_coordination(data: Data) -> Figure:
    figure, both = subplots((10, 4.4), columns=2, sharey=True)
    for axes, (name, comparison) in zip(both, data.ways.items()):
        draw_comparison(
            axes, comparison.percentiles, ("client-driven", "through a load balancer")
        )
        axes.set_title(name, fontsize=10)
    latency_axis(both[0], "latency", (0.5, 200))
    return figure


def draw_writes(data: Data) -> Figure:
    figure, (left, right) = subplots((10, 4.4), columns=2)
    writes = data.writes
    draw_comparison(left, writes.percentiles, ("buffered", "unbuffered"))
    latency_axis(left, "put latency", (0.5, 200))
    right.plot(
        [i * writes.every_us / 1e6 for i in range(len(writes.at_risk))],
        writes.at_risk,
        color=SERVICE,
        lw=1,
    )
    duration_s = len(writes.at_risk) * writes.every_us / 1e6
    set_up_axis(right, "x", "time of the crash (s)", (0, duration_s))
    set_up_axis(right, "y", "objects lost by one replica", (0, None))
    return figure


def draw_repair(data: Data) -> Figure:
    figure, (left, right) = subplots((10, 4.4), columns=2)
    repair = data.repair
    period_s = repair.period_us / 1e6
    for name, run, style in (
        ("without admission control", repair.all, HEDGE_STYLES[1000]),
        ("with admission control", repair.admitted, HEDGE_STYLES[50]),
    ):
        at = [period_s * (i + 1) for i in range(len(run.us))]
        left.plot(at, [us / 1000 for us in run.us], label=name, **style)
        right.plot(at, [begun / repair.slices for begun in run.begun], **style)
    left.axhline(repair.promise_us / 1000, color="#888888", lw=1, ls=":")
    latency_axis(left, "99th percentile", (0.2, 1000))
    left.legend(loc="upper right", fontsize=9)
    set_up_axis(right, "y", "repair slices started", (0, 1.05), ticks=percent)
    for axes in (left, right):
        set_up_axis(axes, "x", "time (s)", (0, period_s * len(repair.all.us)))
    return figure


def draw_pages(data: Data) -> Figure:
    figure, (left, right) = subplots((10, 4.9), columns=2)
    pages = data.pages
    calls = [p.calls for p in pages.curve]
    numbers = [drawn.calls for _, drawn in pages.points]
    for i, share in enumerate(pages.per_million):
        left.plot(
            calls,
            [p.us[i] / 1000 for p in pages.curve],
            color=PAGE_COLOURS[i],
            label=f"{share / 1e4:g}th percentile",
        )
        bounds = [drawn.us[i] for _, drawn in pages.points]
        left.errorbar(
            numbers,
            [met / 1000 for _, met, _ in bounds],
            yerr=[
                [(met - low) / 1000 for low, met, _ in bounds],
                [(high - met) / 1000 for _, met, high in bounds],
            ],
            color=PAGE_COLOURS[i],
            marker=PAGE_MARKERS[i],
            markersize=5,
            markerfacecolor="white",
            linestyle="",
            elinewidth=1,
            capsize=2,
        )
    left.axhline(pages.limit_us / 1000, color="#888888", lw=1, ls=":")
    latency_axis(left, "page latency", (1, 5000))
    left.legend(loc="upper left", fontsize=9, ncol=3, columnspacing=1, handlelength=1.3)
    right.plot(calls, [p.over for p in pages.curve], color=LATENCY, label="fanout_over")
    right.plot(
        numbers,
        [drawn.over for _, drawn in pages.points],
        color=LATENCY,
        marker="s",
        markersize=5,
        markerfacecolor="white",
        linestyle="",
        label=f"{pages.drawn:,} simulated pages",
    )
    label = f"pages slower than {ms_text(pages.limit_us)} (log scale)"
    set_up_axis(right, "y", label, (5e-4, 1.2), log=True, ticks=percent)
    right.legend(loc="upper left", fontsize=9)
    for axes in (left, right):
        set_up_axis(axes, "x", "calls per page (log scale)", log=True, ticks=THOUSANDS)
    return figure


# ---- HTML page ----


def check_verdict(
    problems: list[str], success_message: str, test: str, file: str = ""
) -> str:
    """Omits the success message if the checked `file` is provided code."""
    if not problems:
        return "" if file in provided_files() else verdict(success_message, good=True)
    more = f" (and {len(problems) - 1} more)" if len(problems) > 1 else ""
    return verdict(
        f"Check failed: {html.escape(problems[0])}{more}. Run "
        f"{command_for('lab5', test)} for details.",
        good=False,
    )


def load_verdict(data: Data) -> str:
    problems = check_load(data)
    return check_verdict(
        ["; ".join(problems)] if problems else [],
        "The load generator reports the latency that clients experience: "
        f"<code>load_latency</code> is within {TOLERANCE:.0%} of the exact value at "
        "every plotted percentile.",
        "Load*",
        "load.c",
    )


def histogram_verdict(data: Data) -> str:
    if not data.compared:
        return ""
    return check_verdict(
        check_histograms(data),
        f"All {data.compared:,} histogram percentiles in these experiments were "
        f"within {data.error:.2%} of their exact values.",
        "Histogram*",
        "histogram.c",
    )


def stall_table(data: Data) -> str:
    rows: list[Row] = []
    for p in map(data.percentile, TABLE_PERCENTILES):
        is_far = relative_error(p.latency, p.met) > TOLERANCE
        latency = Cell(f"{p.latency / 1000:.2f}", highlighted=is_far)
        met, service, closed = (
            f"{us / 1000:.2f}" for us in (p.met, p.service, p.closed)
        )
        rows.append([share_text(p.per_million), met, latency, service, closed])
    return table_body(rows)


def page_table(data: Data) -> str:
    rows = []
    for predicted, drawn in data.pages.points:
        row: list[str | Cell] = [f"{predicted.calls:,}"]
        for us, (_, met, _) in zip(predicted.us, drawn.us):
            row += [f"{us / 1000:.1f}", Cell(f"{met / 1000:.1f}", muted=True)]
        row += [f"{predicted.over:.2%}", Cell(f"{drawn.over:.2%}", muted=True)]
        rows.append([*row, f"{predicted.budget:,}"])
    return table_body(rows)


def way_table(data: Data) -> str:
    """Returns table rows with the measured latencies next to Table 2 of the paper. In
    each pair, the server-driven value comes first."""
    rows: list[Row] = []
    for name, comparison in data.ways.items():
        for what, (fast, slow), (old, new) in (
            ("99.9&nbsp;%", comparison.at(999000), TABLE_2[name, "99.9th percentile"]),
            ("mean", comparison.means, TABLE_2[name, "mean"]),
        ):
            ours = [f"{slow / 1000:.2f}", f"{fast / 1000:.2f}", f"{slow / fast:.1f}"]
            paper = [str(old), str(new), f"{old / new:.1f}"]
            muted = [Cell(text, muted=True) for text in paper]
            rows.append([f"{name}, {what}", *ours, *muted])
    return table_body(rows)


# ---- Template values for each section ----


def stall_values(data: Data) -> dict[str, object]:
    stall = data.stall
    return {
        "load_verdict": load_verdict(data),
        "stall_table": stall_table(data),
        "seconds": stall["seconds"],
        "requests": f"{stall['requests']:,}",
        "closed_requests": f"{stall['closed_requests']:,}",
        "connections": stall["connections"],
        "stalls": stall["stalls"],
        "stall_ms": stall["stall_ms"],
        "met99": ms_text(data.percentile(990000).met),
        "closed999": ms_text(data.percentile(999000).closed),
        "met999": ms_text(data.percentile(999000).met),
    }


def store_values(data: Data) -> dict[str, object]:
    return {
        "store_verdict": check_verdict(
            check_merging(data),
            "The merged histogram gives the true percentile of all requests.",
            "HistogramMerge*",
        ),
        "asked_factor": f"{data.stores['asked'].factor:.1f}",
        "avoided_factor": f"{data.stores['avoided'].factor:.1f}",
    }


def coordination_values(data: Data) -> dict[str, object]:
    client, server = data.ways["gets"].at(999000)
    return {
        "way_verdict": check_verdict(
            check_coordination(data),
            "Compared with a load balancer, <code>client.c</code> reduces the "
            f"99.9th percentile of gets by a factor of {server / client:.1f}. The "
            "paper reports a factor of 2.3.",
            "Client*",
        ),
        "way_table": way_table(data),
    }


def hedge_values(data: Data) -> dict[str, object]:
    hedges = data.hedges
    return {
        "hedge_verdict": check_verdict(
            check_hedging(data),
            "<code>hedge.c</code> reduces the 99.9th percentile by a factor of "
            f"{hedges.gain:.1f}, at the cost of "
            f"{hedges.tail(50).seconds / hedges.reads:.1%} more requests.",
            "Hedge*",
        ),
        "reads": f"{hedges.reads:,}",
        "unhedged999": ms_text(hedges.tail(0).at(999000)),
        "hedged999": ms_text(hedges.tail(50).at(999000)),
        "storm_from": hedges.from_s,
        "storm_to": hedges.to_s,
        "storm_seconds": f"{hedges.storm(1000).seconds:,}",
        "storm_reads": f"{hedges.storm_reads:,}",
    }


def write_values(data: Data) -> dict[str, object]:
    writes = data.writes
    with_buffer, without_buffer = writes.at(999000)
    return {
        "write_verdict": check_verdict(
            check_buffering(data),
            "Write buffering reduces the 99.9th percentile of puts by a "
            f"factor of {without_buffer / with_buffer:.0f}.",
            "Buffer*",
        ),
        "objects": f"{writes.objects:,}",
        "risk": max(writes.at_risk),
    }


def repair_values(data: Data) -> dict[str, object]:
    repair = data.repair
    return {
        "repair_verdict": check_verdict(
            check_admission(data),
            "With admission control, the repair finishes in "
            f"{(repair.admitted.done_us - repair.from_us) / 1e6:.1f} s. For "
            f"{repair.kept(repair.admitted):.0%} of that time, the 99th percentile "
            "stays within 1.5 times the SLA.",
            "Admission*",
        ),
        "slices": repair.slices,
        "promise": ms_text(repair.promise_us),
        "repair_from": f"{repair.from_us / 1e6:g}",
        "repair_most": ms_text(max(repair.all.us)),
    }


def fanout_values(data: Data) -> dict[str, object]:
    return {
        "page_verdict": check_verdict(
            check_fanout(data),
            "The predictions of <code>fanout.c</code> match the simulated pages, "
            "within the sampling error.",
            "Fanout*",
            "fanout.c",
        ),
        "page_table": page_table(data),
        "limit": ms_text(data.pages.limit_us),
        "drawn": f"{data.pages.drawn:,}",
    }


def page_values(data: Data) -> dict[str, object]:
    opening = (
        "<p>These experiments run in virtual time, so the results are the same on "
        f"every machine (seed {data.raw['seed']})."
    )
    if provided_files():
        opening += (
            " They use provided code for the side trips that you have not started."
        )
    texts = {"title": "Lab 5: tail latency", "opening": f"{opening}</p>", "closing": ""}
    if "ending" in data.raw:
        texts = lab5_ending.texts(data.raw["ending"])
    return {**texts, "histogram_verdict": histogram_verdict(data)}


def measure_with_ending(
    program: Path, pages: int | None, names: Collection[str]
) -> Data:
    data = measure(program, pages, names)
    ending = lab5_ending.measure()
    return Data(data.raw | {"ending": ending}) if ending else data


EXPERIMENTS = (
    Experiment("stall", "Coordinated omission", draw_stall, stall_values),
    Experiment("stores", "Averaging percentiles", draw_stores, store_values),
    Experiment(
        "ways", "Client-driven coordination", draw_coordination, coordination_values
    ),
    Experiment("hedges", "Hedged requests", draw_hedges, hedge_values, on_request=True),
    Experiment("writes", "Write buffering", draw_writes, write_values),
    Experiment("repair", "Admission control", draw_repair, repair_values),
    Experiment("pages", "Fan-out", draw_pages, fanout_values),
    Experiment[Data](
        "bought",
        lab5_bought.TITLE,
        lambda data: lab5_bought.draw(data.raw["bought"]),
        lambda data: {"bought_table": lab5_bought.data_table(data.raw["bought"])},
    ),
)

FIGURES = Figures(
    lab="lab5",
    description="Plot the tail latency experiments with your code.",
    count_option="pages",
    count_help="pages to simulate for each number of calls",
    check_count=CHECK_PAGES,
    measure=measure_with_ending,
    check=check,
    success_message="Lab 5: the load generator and the merged histograms match the "
    "exact values, and the fan-out predictions match the simulation.",
    experiments=EXPERIMENTS,
    data_files=lambda data: {"figures.json": json.dumps(data.raw)},
    page_values=page_values,
    unwritten=lambda data: list(data.raw["unwritten"]),
    failed=lambda data: [
        each.name for each in EXPERIMENTS if each.name not in data.raw
    ],
)

if __name__ == "__main__":
    sys.exit(FIGURES.main())
