"""Plots the freshness, latency and availability of a student's register against the
student's predictions.

The program is tests/lab2-quorum/figures_main.cc linked with the lab's files.
"""

import json
import sys

from labs.experiments.figures import Experiment, Figures
from labs.experiments.lab2_data import (
    CHECK_TRIALS,
    PAPER_999_MS,
    PAPER_AT_ONCE,
    SHOWN,
    Data,
    outliers,
    check,
    measure,
)
from labs.experiments.page import Cell, command_for, table_body, verdict
from labs.experiments.plots import (
    BLUE,
    GREEN,
    INK,
    ORANGE,
    PLAIN,
    WHOLE_PERCENT,
    Figure,
    percent,
    set_up_axis,
    subplots,
)

COLOURS = {
    (1, 1): ORANGE,
    (1, 2): BLUE,
    (2, 1): GREEN,
    (2, 2): "#444444",
}
MARKERS = {(1, 1): "o", (1, 2): "s", (2, 1): "^", (2, 2): "D"}
QUORUM_COLOURS = {1: GREEN, 2: BLUE, 3: ORANGE}


# ---- Plots ----


def draw_freshness(data: Data) -> Figure:
    from matplotlib.lines import Line2D

    figure, (fresh, stale) = subplots((10.4, 4.6), columns=2)
    for key in SHOWN:
        sizes = data.of(*key)
        style = {"color": COLOURS[key]}
        marks = {"marker": MARKERS[key], "markersize": 5, "linestyle": "none"}
        times = [t for t, _ in sizes.curve]
        shares = [share for _, share in sizes.curve]
        fresh.plot(times, shares, linewidth=1.6, **style)
        fresh.errorbar(
            [p.t_ms for p in sizes.fresh],
            [p.share for p in sizes.fresh],
            yerr=[
                [min(p.error, p.share) for p in sizes.fresh],
                [min(p.error, 1 - p.share) for p in sizes.fresh],
            ],
            capsize=2,
            elinewidth=1,
            label=sizes.name,
            **style,
            **marks,
        )
        stale.plot(times, [1 - share or None for share in shares], **style)
        left = [p for p in sizes.fresh if p.fresh < p.trials]
        stale.errorbar(
            [p.t_ms for p in left],
            [1 - p.share for p in left],
            yerr=[
                [min(p.error, 0.9 * (1 - p.share)) for p in left],
                [p.error for p in left],
            ],
            capsize=2,
            elinewidth=1,
            **style,
            **marks,
        )
    star = {"marker": "*", "markersize": 15, "markerfacecolor": "none"}
    star |= {"color": INK, "linestyle": "none"}
    fresh.plot([0, PAPER_999_MS], [PAPER_AT_ONCE, 0.999], zorder=5, **star)
    stale.plot([0, PAPER_999_MS], [1 - PAPER_AT_ONCE, 0.001], zorder=5, **star)
    set_up_axis(fresh, "y", "fresh gets", (0.35, 1.03), ticks=WHOLE_PERCENT)
    set_up_axis(
        stale, "y", "stale gets (log scale)", (4e-4, 1), log=True, ticks=percent
    )
    for axes in (fresh, stale):
        label = "time from the put's acknowledgement to the get (ms)"
        set_up_axis(axes, "x", label, (-1.5, 61))
    handles, labels = fresh.get_legend_handles_labels()
    handles += [
        Line2D([], [], color="#777777", linewidth=1.6),
        Line2D([], [], color="#777777", marker="o", markersize=5, linestyle="none"),
        Line2D([], [], **star),
    ]
    labels += ["line: prediction", "marker: measurement", "Bailis et al., R=1, W=1"]
    fresh.legend(handles, labels, loc="lower right", fontsize=9)
    return figure


def draw_latency(data: Data) -> Figure:
    figure, both = subplots((10.4, 4.6), columns=2, sharey=True)
    orders = {
        "put": sorted(data.sizes, key=lambda s: (s.w, s.r)),
        "get": sorted(data.sizes, key=lambda s: (s.r, s.w)),
    }
    for axes, (operation, order) in zip(both, orders.items()):
        at, handles = range(len(order)), []
        for quantile, colour, marker in ((0.5, BLUE, "o"), (0.99, ORANGE, "s")):
            index = data.quantiles.index(quantile)
            measured = [s.times(operation, measured=True)[index] for s in order]
            predicted = [s.times(operation, measured=False)[index] for s in order]
            axes.vlines(at, measured, predicted, color=colour, alpha=0.5, linewidth=1)
            name = f"{100 * quantile:g}th percentile"
            style = {"linestyle": "none", "marker": marker, "color": colour}
            hollow = {"markersize": 10, "markerfacecolor": "none", **style}
            behind = axes.plot(at, predicted, label=f"{name}, predicted", **hollow)
            handles += axes.plot(at, measured, label=f"{name}, measured", **style)
            handles += behind
        for edge in (2.5, 5.5):
            axes.axvline(edge, color="#bbbbbb", linewidth=1)
        axes.set_xticks(at)
        axes.set_xticklabels([f"{s.r}, {s.w}" for s in order])
        set_up_axis(axes, "x", "R, W", (-0.5, 8.5))
        axes.set_title(f"{operation} latency", fontsize=11)
        axes.grid(False, axis="x")
    label = "latency (ms, log scale)"
    set_up_axis(both[0], "y", label, (0.3, 300), log=True, ticks=PLAIN)
    both[1].legend(handles=handles, loc="upper right", fontsize=9)
    return figure


def draw_availability(data: Data) -> Figure:
    from matplotlib.colors import LinearSegmentedColormap

    figure, (puts, gets, failures) = subplots(
        (10.4, 4.4), columns=3, gridspec_kw={"width_ratios": [2, 2, 3]}
    )
    shades = LinearSegmentedColormap.from_list("", ["#ffd9c2", "#d3efe4"])
    for axes, operation in ((puts, "put"), (gets, "get")):
        rows = [
            [s.succeeded(operation, down) for down in range(s.n + 1)]
            for s in data.sizes
        ]
        axes.imshow(rows, cmap=shades, vmin=0, vmax=1, aspect="auto")
        for y, row in enumerate(rows):
            for x, share in enumerate(row):
                axes.text(x, y, f"{share:.0%}", ha="center", va="center", fontsize=9)
        axes.set_xticks(range(len(rows[0])))
        axes.set_yticks(range(len(rows)))
        axes.set_yticklabels([f"{s.r}, {s.w}" for s in data.sizes])
        axes.set_title(f"successful {operation}s", fontsize=11)
        axes.set_xlabel("replicas down")
        axes.grid(False)
        axes.tick_params(length=0)
        for spine in axes.spines.values():
            spine.set_visible(False)
    puts.set_ylabel("R, W")
    marks = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5]
    for needed in (1, 2, 3):
        sizes = data.of(needed, needed)
        curve = [row for row in sizes.predicted_availability if 0.5 <= row[0] < 1]
        failures.plot(
            [1 - row[0] for row in curve],
            [1 - row[3] for row in curve],
            color=QUORUM_COLOURS[needed],
            label=f"R = W = {needed}",
        )
        failures.plot(
            marks,
            [1 - sizes.available("put", 1 - mark) for mark in marks],
            color=QUORUM_COLOURS[needed],
            marker="o",
            markersize=5,
            linestyle="none",
        )
    set_up_axis(failures, "x", "fraction of time that each replica is down", log=True)
    set_up_axis(failures, "y", "", (8e-7, 1.3), log=True, ticks=percent)
    failures.set_xticks(marks)
    failures.set_xticklabels([f"{mark:.0%}" for mark in marks])
    failures.minorticks_off()
    failures.set_title("failed puts (log scale)", fontsize=11)
    failures.legend(loc="lower right", fontsize=9)
    return figure


# ---- HTML page ----


def freshness_table(data: Data) -> str:
    """Returns one table row per delay, with the measured and predicted freshness."""
    columns = [data.of(*key) for key in SHOWN]
    far = {(sizes.name, point.t_ms) for sizes, point in outliers(data)}
    rows = []
    for index, point in enumerate(columns[0].fresh):
        row: list[str | Cell] = [f"{point.t_ms:g}"]
        for sizes in columns:
            p = sizes.fresh[index]
            is_far = (sizes.name, p.t_ms) in far
            counts = f"{p.fresh} of {p.trials} gets"
            row.append(Cell(f"{p.share:.1%}", highlighted=is_far, tooltip=counts))
            row.append(Cell(f"{p.predicted:.1%}", muted=True))
        rows.append(row)
    return table_body(rows)


def summary_table(data: Data) -> str:
    return table_body(
        [
            f"{sizes.r}, {sizes.w}",
            f"{sizes.curve[0][1]:.1%}",
            f"{sizes.wait_999_ms:.1f} ms",
            f"{sizes.fresh[0].back / sizes.fresh[0].trials:.1%}",
        ]
        for sizes in (data.of(*key) for key in SHOWN)
    )


def times_table(data: Data) -> str:
    rows = []
    for sizes in data.sizes:
        row: list[str | Cell] = [f"{sizes.r}, {sizes.w}"]
        for operation in ("put", "get"):
            measured = sizes.times(operation, measured=True)
            predicted = sizes.times(operation, measured=False)
            for i in map(data.quantiles.index, (0.5, 0.99, 0.999)):
                row += [f"{measured[i]:.2f}", Cell(f"{predicted[i]:.2f}", muted=True)]
        rows.append(row)
    return table_body(rows)


def freshness_verdict(data: Data) -> str:
    far = outliers(data)
    if not far:
        return verdict(
            "Every measurement agrees with the prediction, within the sampling error.",
            good=True,
        )
    sizes, worst = max(far, key=lambda pair: abs(pair[1].share - pair[1].predicted))
    return verdict(
        f"{len(far)} points differ from the prediction by "
        f"more than the sampling error. The largest difference is for {sizes.name} "
        f"at {worst.t_ms:g} ms, where {worst.share:.1%} of gets were fresh instead "
        f"of {worst.predicted:.1%}. Check <code>staleness.c</code> with "
        f"{command_for('lab2', 'Staleness*:FreshReads.*')}. If it passes, the "
        "register behaves differently from the model. For example, it may wait for "
        "more than R replies, write back in the background, or retransmit early.",
        good=False,
    )


def freshness_values(data: Data) -> dict[str, object]:
    smallest = data.of(1, 1)
    return {
        "verdict": freshness_verdict(data),
        "summary": summary_table(data),
        "fresh_table": freshness_table(data),
        "trials": f"{smallest.fresh[0].trials:,}",
        "plays": f"{data.raw['plays']:,}",
        "once": f"{smallest.curve[0][1]:.1%}",
        "wait": f"{smallest.wait_999_ms:.1f}",
    }


def latency_values(data: Data) -> dict[str, object]:
    return {
        "times": times_table(data),
        "timed": f"{data.sizes[0].raw['latency']['trials']:,}",
    }


EXPERIMENTS: tuple[Experiment[Data], ...] = (
    Experiment("freshness", "Freshness of gets", draw_freshness, freshness_values),
    Experiment("latency", "Latency of puts and gets", draw_latency, latency_values),
    Experiment("availability", "Availability", draw_availability, lambda _: {}),
)

FIGURES = Figures(
    lab="lab2",
    description="Plot the freshness, latency and availability of the lab's register.",
    count_option="trials",
    count_help="puts and gets per point",
    check_count=CHECK_TRIALS,
    measure=measure,
    check=check,
    success_message="Lab 2: the register matches the predictions of staleness.c.",
    experiments=EXPERIMENTS,
    data_files=lambda data: {"figures.json": json.dumps(data.raw)},
    page_values=lambda data: {
        "seed": data.raw["seed"],
        "samples": f"{data.raw['samples']:,}",
    },
    traces=(("stale-get", "A stale get"),),
)

if __name__ == "__main__":
    sys.exit(FIGURES.main())
