"""Reproduces Figures 6 and 8 of the Dynamo paper with a student's ring.

The program is labs/lab1-ring/figures.c linked with a ring.c.
"""

import html
import sys
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs.experiments.figures import Experiment, Figures
from labs.experiments.lab1_data import (
    CHECK_TRIALS,
    PAPER,
    PAPER_HIGH,
    PAPER_LOW,
    SIZES,
    STRATEGIES,
    TOLERANCE,
    NOT_IMPLEMENTED,
    WRONG,
    Point,
    Window,
    check,
    check_places,
    outliers,
    parse_survivors,
    low_and_high,
    paper_value,
    parse_points,
    run,
    run_places,
    parse_windows,
)
from labs.experiments.page import Cell, table, table_body, verdict
from labs.experiments.plots import (
    BLUE,
    GREEN,
    INK,
    ORANGE,
    WHOLE_PERCENT,
    Figure,
    set_up_axis,
    subplots,
)

NAMES = {
    1: "Strategy 1: random tokens",
    2: "Strategy 2: random tokens, equal partitions",
    3: "Strategy 3: Q/S tokens per node, equal partitions",
}
COLOURS = {1: BLUE, 2: ORANGE, 3: GREEN}
MARKERS = {1: "o", 2: "s", 3: "^"}


# ---- Plots ----


def draw_figure8(points: list[Point]) -> Figure:
    from matplotlib.lines import Line2D

    figure, axes = subplots((8.4, 4.8))
    for strategy in STRATEGIES:
        series = [p for p in points if p.strategy == strategy]
        axes.plot(
            SIZES,
            PAPER[strategy],
            color=COLOURS[strategy],
            linestyle=(0, (4, 3)),
            linewidth=1,
            marker=MARKERS[strategy],
            markersize=8,
            markerfacecolor="none",
            alpha=0.75,
        )
        axes.errorbar(
            [p.metadata for p in series],
            [p.mean for p in series],
            yerr=[2 * p.error for p in series],
            color=COLOURS[strategy],
            marker=MARKERS[strategy],
            markersize=4.5,
            linewidth=1.8,
            capsize=2,
            label=NAMES[strategy],
        )
    axes.set_xscale("log", base=2)
    axes.set_xticks(SIZES)
    axes.set_xticklabels([f"{size:,}" for size in SIZES])
    axes.minorticks_off()
    axes.set_xlabel("membership metadata per node (entries)")
    label = "efficiency (mean load / maximum load)"
    set_up_axis(axes, "y", label, (0.45, 1.0), ticks=WHOLE_PERCENT)
    handles, labels = axes.get_legend_handles_labels()
    grey: dict[str, Any] = {"color": "#555555", "marker": "o"}
    handles += [
        Line2D([], [], markersize=4.5, **grey),
        Line2D([], [], linestyle="--", markersize=8, markerfacecolor="none", **grey),
    ]
    labels += ["your ring (mean ± 2 standard errors)", "Dynamo paper"]
    axes.legend(handles, labels, loc="lower right", fontsize=9)
    return figure


def draw_figure6(windows: list[Window]) -> Figure:
    from matplotlib.ticker import MultipleLocator

    figure, (day, by_load) = subplots(
        (10, 4.4), columns=2, sharey=True, gridspec_kw={"width_ratios": [3, 2]}
    )
    load_axes = day.twinx()
    one = [w for w in windows if w.strategy == 1]
    edges = [w.hour for w in one] + [24.0]
    loads = [w.load for w in (*one, one[-1])]
    load_axes.fill_between(edges, loads, step="post", color="#e4e4e4")
    label = "load relative to peak (grey)"
    set_up_axis(load_axes, "y", label, (0, 1.02), ticks=WHOLE_PERCENT)
    load_axes.grid(False)
    load_axes.spines["right"].set_visible(True)
    day.set_zorder(load_axes.get_zorder() + 1)
    day.patch.set_visible(False)
    for strategy in (1, 3):
        series = [w for w in windows if w.strategy == strategy]
        day.step(
            edges,
            [w.mean for w in (*series, series[-1])],
            where="post",
            color=COLOURS[strategy],
            linewidth=1.8,
            label=f"strategy {strategy}",
        )
        by_load.plot(
            [w.load for w in series],
            [w.mean for w in series],
            linestyle="none",
            color=COLOURS[strategy],
            marker=MARKERS[strategy],
            markersize=4.5,
            label=f"your ring, strategy {strategy}",
        )
    by_load.plot(
        [0.125, 1.0],
        [PAPER_LOW, PAPER_HIGH],
        linestyle="none",
        marker="*",
        markersize=14,
        color=INK,
        markerfacecolor="none",
        label="Dynamo paper",
    )
    set_up_axis(day, "x", "hour of the day (30-minute windows)", (0, 24))
    day.set_xticks(range(0, 25, 4))
    day.yaxis.set_major_locator(MultipleLocator(0.05))
    label = "nodes at least 15 % from the mean load"
    set_up_axis(day, "y", label, (0, None), ticks=WHOLE_PERCENT)
    set_up_axis(by_load, "x", "load relative to peak", (0, 1.05), ticks=WHOLE_PERCENT)
    by_load.legend(loc="upper right", fontsize=9)
    day.legend(loc="upper right", fontsize=9)
    return figure


# ---- HTML page ----


def efficiency_table(points: list[Point]) -> str:
    """Returns one table row per metadata size, with the measured values next to the
    paper's."""
    by = {(p.strategy, p.metadata): p for p in points}
    far = set(outliers(points))
    rows = []
    for size in SIZES:
        row: list[str | Cell] = [f"{size:,}"]
        for strategy in STRATEGIES:
            p = by[strategy, size]
            details = (
                f"{p.trials} trials, seeds {p.first_seed} to {p.last_seed}, "
                f"standard deviation {p.deviation:.3f}"
            )
            row.append(Cell(f"{p.mean:.3f}", highlighted=p in far, tooltip=details))
            row.append(Cell(f"{paper_value(p):.3f}", muted=True))
        rows.append(row)
    return table_body(rows)


def efficiency_verdict(points: list[Point]) -> str:
    far = outliers(points)
    if not far:
        return verdict(
            f"All 30 points match the paper's to within {TOLERANCE} plus the sampling "
            "error.",
            good=True,
        )
    worst = max(far, key=lambda p: abs(p.mean - paper_value(p)))
    strategies = " and ".join(str(s) for s in sorted({p.strategy for p in far}))
    return verdict(
        f"{len(far)} of the 30 points differ from the paper's "
        f"(strategy {strategies}; highlighted in the table). The largest difference "
        f"is for strategy {worst.strategy} at {worst.metadata:,} entries: "
        f"{worst.mean:.3f} instead of {paper_value(worst):.3f}. Run <code>make "
        "test-lab1</code> to look for the cause.",
        good=False,
    )


def places_html(output: str) -> str:
    """Returns the HTML for the results of ring_list_across_places."""
    function = "<code>ring_list_across_places</code>"
    if output.startswith(NOT_IMPLEMENTED):
        return (
            f"<p class=note>The optional function {function} in <code>ring.c</code> is "
            "not implemented yet.</p>"
        )
    if output.startswith(WRONG):
        reason = html.escape(output.removeprefix(WRONG).strip())
        return verdict(f"{function} is incorrect. {reason}", good=False)
    return table(
        ["replicas left", "ring_preference_list", "ring_list_across_places"],
        [
            [str(row.replicas), f"{row.plain:.1%}", f"{row.across:.1%}"]
            for row in parse_survivors(output)
        ],
    )


@dataclass(frozen=True)
class Tables:
    """The output of the measurement program, as CSV. A table is empty if its
    experiment was not selected."""

    figure8: str
    figure6: str
    places: str  # or a message that starts with WRONG or NOT_IMPLEMENTED

    def files(self) -> dict[str, str]:
        texts = {"figure8.csv": self.figure8, "figure6.csv": self.figure6}
        return {name: text for name, text in texts.items() if text}


def measure(program: Path, trials: int | None, names: Collection[str]) -> Tables:
    return Tables(
        places=run_places(program) if "places" in names else "",
        figure8=run(program, 8, trials) if "figure8" in names else "",
        figure6=run(program, 6, trials) if "figure6" in names else "",
    )


def figure8_values(tables: Tables) -> dict[str, object]:
    points = parse_points(tables.figure8)
    return {
        "verdict": efficiency_verdict(points),
        "table": efficiency_table(points),
        "trials_low": min(p.trials for p in points),
        "trials_high": max(p.trials for p in points),
    }


def figure6_values(tables: Tables) -> dict[str, object]:
    windows = parse_windows(tables.figure6)
    low1, high1 = low_and_high(windows, 1)
    low3, high3 = low_and_high(windows, 3)
    return {
        "days": min(w.trials for w in windows),
        "low1": f"{low1:.0%}",
        "high1": f"{high1:.0%}",
        "low3": f"{low3:.0%}",
        "high3": f"{high3:.0%}",
    }


EXPERIMENTS: tuple[Experiment[Tables], ...] = (
    Experiment(
        "figure8",
        "Figure 8 from your ring",
        lambda tables: draw_figure8(parse_points(tables.figure8)),
        figure8_values,
    ),
    Experiment(
        "figure6",
        "Figure 6 from your ring",
        lambda tables: draw_figure6(parse_windows(tables.figure6)),
        figure6_values,
    ),
    Experiment(
        "places",
        "Losing a data centre",
        None,
        lambda tables: {"places": places_html(tables.places)},
    ),
)

FIGURES: Figures[Tables] = Figures(
    lab="lab1",
    description="Reproduce Figures 6 and 8 of the Dynamo paper with your ring.",
    count_option="trials",
    count_help="trials per point (default: as many as fit in about 20 seconds)",
    check_count=CHECK_TRIALS,
    measure=measure,
    check=lambda t: (
        check(parse_points(t.figure8), parse_windows(t.figure6))
        + check_places(t.places)
    ),
    success_message="Lab 1: the curves match Figures 6 and 8 of the paper.",
    experiments=EXPERIMENTS,
    data_files=Tables.files,
)

if __name__ == "__main__":
    sys.exit(FIGURES.main())
