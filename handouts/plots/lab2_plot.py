"""Plots the freshness, latency and availability of a student's register against the
student's predictions.

  python3 -m handouts.plots.lab2_plot --program build/hosts/starter/lab2-figures

The program is tests/lab2-quorum/figures_main.cc linked with the lab's files. This
script writes each plot as PNG and SVG, the data as figures.json, and an index.html that
embeds the plots. With --check, it only verifies the results.
"""

from __future__ import annotations

import html
import json
import sys
from pathlib import Path

from handouts.plots.common import Experiment, Figures, command_for, percent, save
from handouts.plots.lab2_data import (
    CHECK_TRIALS,
    PAPER_999_MS,
    PAPER_AT_ONCE,
    SHOWN,
    Data,
    outliers,
    check,
    measure,
)

COLOURS = {  # colour-blind safe
    (1, 1): "#d55e00",
    (1, 2): "#0072b2",
    (2, 1): "#009e73",
    (2, 2): "#444444",
}
MARKERS = {(1, 1): "o", (1, 2): "s", (2, 1): "^", (2, 2): "D"}
QUORUM_COLOURS = {1: "#009e73", 2: "#0072b2", 3: "#d55e00"}


# ---- Plots ----


def draw_freshness(data: Data, stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.lines import Line2D
    from matplotlib.ticker import PercentFormatter

    figure, (fresh, stale) = pyplot.subplots(
        1, 2, figsize=(10.4, 4.6), constrained_layout=True
    )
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
    star |= {"color": "#222222", "linestyle": "none"}
    fresh.plot([0, PAPER_999_MS], [PAPER_AT_ONCE, 0.999], zorder=5, **star)
    stale.plot([0, PAPER_999_MS], [1 - PAPER_AT_ONCE, 0.001], zorder=5, **star)
    fresh.set_ylim(0.35, 1.03)
    fresh.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
    fresh.set_ylabel("fresh gets")
    stale.set_yscale("log")
    stale.set_ylim(4e-4, 1)
    stale.yaxis.set_major_formatter(percent)
    stale.set_ylabel("stale gets (log scale)")
    for axes in (fresh, stale):
        axes.set_xlim(-1.5, 61)
        axes.set_xlabel("time from the put's acknowledgement to the get (ms)")
    handles, labels = fresh.get_legend_handles_labels()
    handles += [
        Line2D([], [], color="#777777", linewidth=1.6),
        Line2D([], [], color="#777777", marker="o", markersize=5, linestyle="none"),
        Line2D([], [], **star),
    ]
    labels += ["line: prediction", "marker: measurement", "Bailis et al., R=1, W=1"]
    fresh.legend(handles, labels, loc="lower right", fontsize=9)
    save(figure, stem)
    pyplot.close(figure)


def draw_latency(data: Data, stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.lines import Line2D
    from matplotlib.ticker import FuncFormatter

    figure, both = pyplot.subplots(
        1, 2, figsize=(10.4, 4.6), constrained_layout=True, sharey=True
    )
    shown = [(0.5, "#0072b2", "o"), (0.99, "#d55e00", "s")]
    orders = {
        "put": sorted(data.sizes, key=lambda s: (s.w, s.r)),
        "get": sorted(data.sizes, key=lambda s: (s.r, s.w)),
    }
    for axes, (operation, order) in zip(both, orders.items()):
        for quantile, colour, marker in shown:
            index = data.quantiles.index(quantile)
            measured_ms = [s.times(operation, measured=True)[index] for s in order]
            predicted_ms = [s.times(operation, measured=False)[index] for s in order]
            axes.vlines(
                range(9),
                measured_ms,
                predicted_ms,
                color=colour,
                alpha=0.5,
                linewidth=1,
            )
            for values, filled in ((predicted_ms, False), (measured_ms, True)):
                axes.plot(
                    range(9),
                    values,
                    linestyle="none",
                    marker=marker,
                    color=colour,
                    markersize=6 if filled else 10,
                    markerfacecolor=colour if filled else "none",
                )
        for edge in (2.5, 5.5):
            axes.axvline(edge, color="#bbbbbb", linewidth=1)
        axes.set_xticks(range(9))
        axes.set_xticklabels([f"{s.r}, {s.w}" for s in order])
        axes.set_xlim(-0.5, 8.5)
        axes.set_xlabel("R, W")
        axes.set_title(f"{operation} latency", fontsize=11)
        axes.grid(False, axis="x")
    both[0].set_yscale("log")
    both[0].set_ylim(0.3, 300)
    both[0].set_ylabel("latency (ms, log scale)")
    both[0].yaxis.set_major_formatter(FuncFormatter(lambda ms, _: f"{ms:g}"))
    handles = []
    for quantile, colour, marker in shown:
        for filled, source in ((True, "measured"), (False, "predicted")):
            handles.append(
                Line2D(
                    [],
                    [],
                    color=colour,
                    marker=marker,
                    linestyle="none",
                    markersize=6 if filled else 10,
                    markerfacecolor=colour if filled else "none",
                    label=f"{100 * quantile:g}th percentile, {source}",
                )
            )
    both[1].legend(handles=handles, loc="upper right", fontsize=9)
    save(figure, stem)
    pyplot.close(figure)


def draw_availability(data: Data, stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.colors import LinearSegmentedColormap

    figure, (puts, gets, failures) = pyplot.subplots(
        1,
        3,
        figsize=(10.4, 4.4),
        constrained_layout=True,
        gridspec_kw={"width_ratios": [2, 2, 3]},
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
    for needed in (1, 2, 3):
        sizes = data.of(needed, needed)
        curve = [row for row in sizes.predicted_availability if 0.5 <= row[0] < 1]
        failures.plot(
            [1 - row[0] for row in curve],
            [1 - row[3] for row in curve],
            color=QUORUM_COLOURS[needed],
            label=f"R = W = {needed}",
        )
        marks = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5]
        failures.plot(
            marks,
            [1 - sizes.available("put", 1 - mark) for mark in marks],
            color=QUORUM_COLOURS[needed],
            marker="o",
            markersize=5,
            linestyle="none",
        )
    failures.set_xscale("log")
    failures.set_yscale("log")
    ticks = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5]
    failures.set_xticks(ticks)
    failures.set_xticklabels([f"{tick:.0%}" for tick in ticks])
    failures.minorticks_off()
    failures.yaxis.set_major_formatter(percent)
    failures.set_ylim(8e-7, 1.3)
    failures.set_xlabel("fraction of time that each replica is down")
    failures.set_title("failed puts (log scale)", fontsize=11)
    failures.legend(loc="lower right", fontsize=9)
    save(figure, stem)
    pyplot.close(figure)


# ---- HTML page ----


def freshness_table(data: Data) -> str:
    """Returns one table row per delay, with the measured and predicted freshness."""
    columns = [data.of(*key) for key in SHOWN]
    far = {(sizes.name, point.t_ms) for sizes, point in outliers(data)}
    rows = []
    for index, point in enumerate(columns[0].fresh):
        cells = [f"<th scope=row>{point.t_ms:g}</th>"]
        for sizes in columns:
            p = sizes.fresh[index]
            mark = " class=far" if (sizes.name, p.t_ms) in far else ""
            title = html.escape(f"{p.fresh} of {p.trials} gets")
            cells.append(
                f'<td{mark} title="{title}">{p.share:.1%}</td>'
                f"<td class=paper>{p.predicted:.1%}</td>"
            )
        rows.append("<tr>" + "".join(cells) + "</tr>")
    return "\n".join(rows)


def summary_table(data: Data) -> str:
    rows = []
    for key in SHOWN:
        sizes = data.of(*key)
        first = sizes.fresh[0]
        rows.append(
            f"<tr><th scope=row>{sizes.r}, {sizes.w}</th>"
            f"<td>{sizes.curve[0][1]:.1%}</td>"
            f"<td>{sizes.wait_999_ms:.1f} ms</td>"
            f"<td>{first.back / first.trials:.1%}</td></tr>"
        )
    return "\n".join(rows)


def times_table(data: Data) -> str:
    rows = []
    for sizes in data.sizes:
        cells = [f"<th scope=row>{sizes.r}, {sizes.w}</th>"]
        for operation in ("put", "get"):
            measured_ms = sizes.times(operation, measured=True)
            predicted_ms = sizes.times(operation, measured=False)
            for quantile in (0.5, 0.99, 0.999):
                index = data.quantiles.index(quantile)
                cells.append(
                    f"<td>{measured_ms[index]:.2f}</td>"
                    f"<td class=paper>{predicted_ms[index]:.2f}</td>"
                )
        rows.append("<tr>" + "".join(cells) + "</tr>")
    return "\n".join(rows)


def verdict(data: Data) -> str:
    far = outliers(data)
    if not far:
        return (
            "<p class=verdict>Every measurement agrees with the prediction, within "
            "the sampling error.</p>"
        )
    sizes, worst = max(far, key=lambda pair: abs(pair[1].share - pair[1].predicted))
    return (
        f"<p class='verdict off'>{len(far)} points differ from the prediction by "
        f"more than the sampling error. The largest difference is for {sizes.name} "
        f"at {worst.t_ms:g} ms, where {worst.share:.1%} of gets were fresh instead "
        f"of {worst.predicted:.1%}. Check <code>staleness.c</code> with "
        f"{command_for('lab2', 'Staleness*:FreshReads.*')}. If it passes, the "
        "register behaves "
        "differently from the model. For example, it may wait for more than R "
        "replies, write back in the background, or retransmit early.</p>"
    )


def freshness_values(data: Data) -> dict[str, object]:
    smallest = data.of(1, 1)
    return {
        "verdict": verdict(data),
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
    program_help="path to lab2-figures",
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
