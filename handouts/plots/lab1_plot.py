"""Reproduces Figures 6 and 8 of the Dynamo paper with a student's ring.

  python3 -m handouts.plots.lab1_plot --program build/hosts/starter/lab1-figures

The program is labs/lab1-ring/figures.c linked with a ring.c. This script writes figure6
and figure8 as CSV, PNG and SVG, and an index.html that embeds them. With --check, it
only verifies that the curves match the paper's.
"""

from __future__ import annotations

import html
import sys
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path

from handouts.plots.common import Experiment, Figures, save
from handouts.plots.lab1_data import (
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

NAMES = {
    1: "Strategy 1: random tokens",
    2: "Strategy 2: random tokens, equal partitions",
    3: "Strategy 3: Q/S tokens per node, equal partitions",
}
COLOURS = {1: "#0072b2", 2: "#d55e00", 3: "#009e73"}  # colour-blind safe
MARKERS = {1: "o", 2: "s", 3: "^"}


# ---- Plots ----


def draw_figure8(points: list[Point], stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.lines import Line2D
    from matplotlib.ticker import PercentFormatter

    figure, axes = pyplot.subplots(figsize=(8.4, 4.8), constrained_layout=True)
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
    axes.set_ylim(0.45, 1.0)
    axes.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
    axes.set_xlabel("membership metadata per node (entries)")
    axes.set_ylabel("efficiency (mean load / maximum load)")
    handles, labels = axes.get_legend_handles_labels()
    for text, style in (
        ("your ring (mean ± 2 standard errors)", "-"),
        ("Dynamo paper", "--"),
    ):
        handles.append(
            Line2D(
                [],
                [],
                color="#555555",
                linestyle=style,
                marker="o",
                markersize=4.5 if style == "-" else 8,
                markerfacecolor="#555555" if style == "-" else "none",
            )
        )
        labels.append(text)
    axes.legend(handles, labels, loc="lower right", fontsize=9)
    save(figure, stem)
    pyplot.close(figure)


def draw_figure6(windows: list[Window], stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.ticker import MultipleLocator, PercentFormatter

    figure, (day, by_load) = pyplot.subplots(
        1,
        2,
        figsize=(10, 4.4),
        constrained_layout=True,
        sharey=True,
        gridspec_kw={"width_ratios": [3, 2]},
    )
    load_axes = day.twinx()
    one = [w for w in windows if w.strategy == 1]
    edges = [w.hour for w in one] + [24.0]
    loads = [w.load for w in (*one, one[-1])]
    load_axes.fill_between(edges, loads, step="post", color="#e4e4e4")
    load_axes.set_ylim(0, 1.02)
    load_axes.set_ylabel("load relative to peak (grey)")
    load_axes.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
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
        color="#222222",
        markerfacecolor="none",
        label="Dynamo paper",
    )
    day.set_xlim(0, 24)
    day.set_xticks(range(0, 25, 4))
    day.set_xlabel("hour of the day (30-minute windows)")
    day.set_ylabel("nodes at least 15 % from the mean load")
    day.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
    day.yaxis.set_major_locator(MultipleLocator(0.05))
    day.set_ylim(0, None)
    by_load.set_xlim(0, 1.05)
    by_load.xaxis.set_major_formatter(PercentFormatter(1, decimals=0))
    by_load.set_xlabel("load relative to peak")
    by_load.legend(loc="upper right", fontsize=9)
    day.legend(loc="upper right", fontsize=9)
    save(figure, stem)
    pyplot.close(figure)


# ---- HTML page ----


def efficiency_table(points: list[Point]) -> str:
    """Returns one table row per metadata size, with the measured values next to the
    paper's."""
    by = {(p.strategy, p.metadata): p for p in points}
    far = set(outliers(points))
    rows = []
    for size in SIZES:
        cells = [f"<th scope=row>{size:,}</th>"]
        for strategy in STRATEGIES:
            p = by[strategy, size]
            mark = " class=far" if p in far else ""
            title = (
                f"{p.trials} trials, seeds {p.first_seed} to {p.last_seed}, "
                f"standard deviation {p.deviation:.3f}"
            )
            cells.append(
                f'<td{mark} title="{html.escape(title)}">{p.mean:.3f}</td>'
                f"<td class=paper>{paper_value(p):.3f}</td>"
            )
        rows.append("<tr>" + "".join(cells) + "</tr>")
    return "\n".join(rows)


def verdict(points: list[Point]) -> str:
    far = outliers(points)
    if not far:
        return (
            f"<p class=verdict>All 30 points match the paper's to within {TOLERANCE} "
            "plus the sampling error.</p>"
        )
    worst = max(far, key=lambda p: abs(p.mean - paper_value(p)))
    strategies = " and ".join(str(s) for s in sorted({p.strategy for p in far}))
    return (
        f"<p class='verdict off'>{len(far)} of the 30 points differ from the paper's "
        f"(strategy {strategies}; highlighted in the table). The largest difference "
        f"is for strategy {worst.strategy} at {worst.metadata:,} entries: "
        f"{worst.mean:.3f} instead of {paper_value(worst):.3f}. Run <code>make "
        "test-lab1</code> to look for the cause.</p>"
    )


def places_html(table: str) -> str:
    """Returns the HTML for the results of ring_list_across_places."""
    if table.startswith(NOT_IMPLEMENTED):
        return (
            "<p class=note>The optional function "
            "<code>ring_list_across_places</code> in <code>ring.c</code> is not "
            "implemented yet.</p>"
        )
    if table.startswith(WRONG):
        reason = html.escape(table.removeprefix(WRONG).strip())
        return (
            "<p class='verdict off'><code>ring_list_across_places</code> is "
            f"incorrect. {reason}</p>"
        )
    rows = "\n".join(
        f"<tr><th scope=row>{row.replicas}</th><td>{row.plain:.1%}</td>"
        f"<td>{row.across:.1%}</td></tr>"
        for row in parse_survivors(table)
    )
    return (
        "<table>\n<thead><tr><th>replicas left</th><th>ring_preference_list</th>"
        f"<th>ring_list_across_places</th></tr></thead>\n<tbody>\n{rows}\n"
        "</tbody>\n</table>"
    )


@dataclass(frozen=True)
class Tables:
    """The output of the measurement program, as CSV. A table is empty if its
    experiment was not selected."""

    figure8: str
    figure6: str
    places: str  # or a message that starts with WRONG or NOT_IMPLEMENTED

    def files(self) -> dict[str, str]:
        tables = {"figure8.csv": self.figure8, "figure6.csv": self.figure6}
        return {name: table for name, table in tables.items() if table}


def measure(program: Path, trials: int | None, names: Collection[str]) -> Tables:
    return Tables(
        places=run_places(program) if "places" in names else "",
        figure8=run(program, 8, trials) if "figure8" in names else "",
        figure6=run(program, 6, trials) if "figure6" in names else "",
    )


def figure8_values(tables: Tables) -> dict[str, object]:
    points = parse_points(tables.figure8)
    return {
        "verdict": verdict(points),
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
        lambda tables, stem: draw_figure8(parse_points(tables.figure8), stem),
        figure8_values,
    ),
    Experiment(
        "figure6",
        "Figure 6 from your ring",
        lambda tables, stem: draw_figure6(parse_windows(tables.figure6), stem),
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
    program_help="path to lab1-figures",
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
