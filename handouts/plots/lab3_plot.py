"""Plots the lost writes and siblings in a student's store.

  python3 -m handouts.plots.lab3_plot --program build/hosts/starter/lab3-figures

The program is tests/lab3-vclock/figures_main.cc linked with the lab's files. This
script writes each plot as PNG and SVG, the data as figures.json, and an index.html that
embeds the plots. With --check, it only verifies the results.
"""

from __future__ import annotations

import json
import sys
from pathlib import Path

from handouts.plots.common import Experiment, Figures, command_for, percent, save
from handouts.plots.lab3_data import (
    CHECK_ROUNDS,
    PAPER_ONE_VERSION,
    Run,
    Data,
    check,
    measure,
)

# Keyed by (program, whether all puts use the same coordinator). The palette is
# colour-blind safe.
COLOURS = {
    ("vclock", True): "#d55e00",
    ("vclock", False): "#0072b2",
    ("dvv", True): "#009e73",
    ("dvv", False): "#444444",
}
MARKERS = {
    ("vclock", True): "o",
    ("vclock", False): "s",
    ("dvv", True): "^",
    ("dvv", False): "x",
}
NAMES = {
    ("vclock", True): "vector clocks, one coordinator",
    ("vclock", False): "vector clocks, any replica",
    ("dvv", True): "dots, one coordinator",
    ("dvv", False): "dots, any replica",
}
SHADES = ["#e8e8e8", "#bfd9ea", "#7fb3d5", "#3f8dc0", "#0072b2", "#00416a"]


# ---- Plots ----


def draw_lost(data: Data, stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.ticker import PercentFormatter

    figure, axes = pyplot.subplots(figsize=(7.4, 4.4), constrained_layout=True)
    for key, name in NAMES.items():
        runs = data.of(*key)
        if not runs:
            continue
        axes.plot(
            [c.clients for c in runs],
            [c.lost_share for c in runs],
            color=COLOURS[key],
            marker=MARKERS[key],
            markersize=6,
            label=name,
        )
    axes.set_xlabel("clients updating the same key")
    axes.set_ylabel("acknowledged puts that are lost")
    axes.set_ylim(-0.02, None)
    axes.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
    axes.legend(loc="upper left", fontsize=9)
    save(figure, stem)
    pyplot.close(figure)


def shares_of(run: Run) -> list[float]:
    """Returns the fractions of gets with at most 1 version, 2 versions, and so on. The
    last entry includes all higher counts."""
    last = len(SHADES)
    return [run.found(0, 1)] + [
        run.found(n, n if n < last else None) for n in range(2, last + 1)
    ]


def draw_siblings(data: Data, stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.ticker import PercentFormatter

    runs = data.of("dvv", True)
    figure, axes = pyplot.subplots(figsize=(7.4, 4.4), constrained_layout=True)
    below = [0.0] * len(runs)
    for index, shade in enumerate(SHADES):
        parts = [shares_of(run)[index] for run in runs]
        name = f"{index + 1}" + (" or more" if index == len(SHADES) - 1 else "")
        axes.bar(
            range(len(runs)), parts, bottom=below, color=shade, width=0.7, label=name
        )
        below = [a + b for a, b in zip(below, parts)]
    axes.set_xticks(range(len(runs)))
    axes.set_xticklabels([str(c.clients) for c in runs])
    axes.set_xlabel("clients updating the same key through one coordinator")
    axes.set_ylabel("gets")
    axes.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
    axes.grid(False, axis="x")
    axes.legend(
        title="versions returned",
        loc="center left",
        bbox_to_anchor=(1, 0.5),
        fontsize=9,
    )
    save(figure, stem)
    pyplot.close(figure)


def draw_pauses(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, axes = pyplot.subplots(figsize=(7.4, 4.4), constrained_layout=True)
    seen = [c for c in data.think_time_runs if c.found(2) > 0]
    axes.plot(
        [c.pause_ms / 1000 for c in seen],
        [c.found(2) for c in seen],
        color=COLOURS["dvv", True],
        marker="o",
        markersize=6,
        label="this store, two clients",
    )
    axes.axhline(1 - PAPER_ONE_VERSION, color="#222222", linestyle="--", linewidth=1.2)
    axes.annotate(
        "Amazon's shopping cart: 0.06 %",
        ((seen or data.think_time_runs)[0].pause_ms / 1000, 1 - PAPER_ONE_VERSION),
        xytext=(0, 5),
        textcoords="offset points",
        fontsize=9,
    )
    axes.set_xscale("log")
    axes.set_yscale("log")
    axes.set_ylim(3e-4, 1)
    axes.xaxis.set_major_formatter(lambda s, _: f"{s:g} s")
    axes.yaxis.set_major_formatter(percent)
    axes.set_xlabel("mean think time between updates (log scale)")
    axes.set_ylabel("gets that return siblings (log scale)")
    axes.legend(loc="upper right", fontsize=9)
    save(figure, stem)
    pyplot.close(figure)


# ---- HTML page ----


def verdict(data: Data) -> str:
    if not data.has_dots:
        return (
            "<p class=verdict>This plot shows only the paper's vector clocks. Run the "
            "command again once dvv.c is implemented.</p>"
        )
    lost = sum(c.lost for c in data.contention_runs if c.program == "dvv")
    puts = sum(c.puts for c in data.contention_runs if c.program == "dvv")
    if lost == 0:
        return (
            f"<p class=verdict>With dots, the store lost none of its {puts:,} "
            "acknowledged puts.</p>"
        )
    return (
        f"<p class='verdict off'>With dots, the store lost {lost:,} of its {puts:,} "
        "acknowledged puts. These runs contain no faults, so no put should be lost. "
        f"Run {command_for('lab3', 'Dotted*')} to find the cause.</p>"
    )


def contention_table(data: Data) -> str:
    rows = []
    columns = [data.of(*key) for key in NAMES]
    for index, first in enumerate(columns[0]):
        cells = [f"<th scope=row>{first.clients}</th>"]
        for runs in columns:
            c = runs[index]
            cells.append(
                f'<td title="{c.lost} of {c.puts} puts">{c.lost_share:.1%}</td>'
                f"<td>{c.mean:.2f}</td><td>{c.most}</td>"
            )
        rows.append("<tr>" + "".join(cells) + "</tr>")
    return "\n".join(rows)


def pauses_table(data: Data) -> str:
    return "\n".join(
        f"<tr><th scope=row>{c.pause_ms / 1000:g} s</th><td>{c.gets:,}</td>"
        f"<td>{c.found(0, 1):.3%}</td><td>{c.found(2):.3%}</td></tr>"
        for c in data.think_time_runs
    )


def lost_values(data: Data) -> dict[str, object]:
    run = data.of("vclock", True)[-1]
    return {
        "verdict": verdict(data),
        "puts": f"{run.puts:,}",
        "busy": f"{run.pause_ms:g}",
    }


def sibling_values(data: Data) -> dict[str, object]:
    return {"crowds": contention_table(data)}


def pause_values(data: Data) -> dict[str, object]:
    return {
        "pauses_table": pauses_table(data),
        "gets": f"{data.think_time_runs[0].gets:,}",
    }


EXPERIMENTS = (
    Experiment("lost", "Lost puts by number of clients", draw_lost, lost_values),
    Experiment("siblings", "Versions returned per get", draw_siblings, sibling_values),
    Experiment("pauses", "Siblings by think time", draw_pauses, pause_values),
)

FIGURES = Figures(
    lab="lab3",
    description="Plot the lost writes and siblings in your store.",
    program_help="path to lab3-figures",
    count_option="rounds",
    count_help="rounds of one get and one put per point",
    check_count=CHECK_ROUNDS,
    measure=measure,
    check=check,
    success_message="Lab 3: plain vector clocks lose puts, and dots do not.",
    experiments=EXPERIMENTS,
    data_files=lambda data: {"figures.json": json.dumps(data.raw)},
    page_values=lambda data: {"seed": data.raw["seed"]},
    failed=lambda data: () if data.has_dots else ("siblings", "pauses"),
)

if __name__ == "__main__":
    sys.exit(FIGURES.main())
