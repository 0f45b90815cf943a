"""Plots the lost writes and siblings in a student's store.

The program is tests/lab3-vclock/figures_main.cc linked with the lab's files.
"""

import json
import sys

from labs.experiments.figures import Experiment, Figures
from labs.experiments.lab3_data import (
    CHECK_ROUNDS,
    PAPER_ONE_VERSION,
    Run,
    Data,
    check,
    measure,
)
from labs.experiments.page import Cell, command_for, table_body, verdict
from labs.experiments.plots import (
    BLUE,
    GREEN,
    INK,
    ORANGE,
    WHOLE_PERCENT,
    Figure,
    percent,
    set_up_axis,
    subplots,
)

# The label, colour and marker for each program, keyed by the program's name and by
# whether all puts use the same coordinator.
SERIES = {
    ("vclock", True): ("vector clocks, one coordinator", ORANGE, "o"),
    ("vclock", False): ("vector clocks, any replica", BLUE, "s"),
    ("dvv", True): ("dots, one coordinator", GREEN, "^"),
    ("dvv", False): ("dots, any replica", "#444444", "x"),
}
SHADES = ["#e8e8e8", "#bfd9ea", "#7fb3d5", "#3f8dc0", BLUE, "#00416a"]


# ---- Plots ----


def draw_lost(data: Data) -> Figure:
    figure, axes = subplots((7.4, 4.4))
    for key, (name, colour, marker) in SERIES.items():
        if runs := data.of(*key):
            clients, lost = [c.clients for c in runs], [c.lost_share for c in runs]
            axes.plot(clients, lost, color=colour, marker=marker, label=name)
    axes.set_xlabel("clients updating the same key")
    label = "acknowledged puts that are lost"
    set_up_axis(axes, "y", label, (-0.02, None), ticks=WHOLE_PERCENT)
    axes.legend(loc="upper left", fontsize=9)
    return figure


def shares_of(run: Run) -> list[float]:
    """Returns the fractions of gets with at most 1 version, 2 versions, and so on. The
    last entry includes all higher counts."""
    last = len(SHADES)
    return [run.found(0, 1)] + [
        run.found(n, n if n < last else None) for n in range(2, last + 1)
    ]


def draw_siblings(data: Data) -> Figure:
    runs = data.of("dvv", True)
    figure, axes = subplots((7.4, 4.4))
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
    set_up_axis(axes, "y", "gets", ticks=WHOLE_PERCENT)
    axes.grid(False, axis="x")
    axes.legend(
        title="versions returned",
        loc="center left",
        bbox_to_anchor=(1, 0.5),
        fontsize=9,
    )
    return figure


def draw_pauses(data: Data) -> Figure:
    figure, axes = subplots((7.4, 4.4))
    seen = [c for c in data.think_time_runs if c.found(2) > 0]
    axes.plot(
        [c.pause_ms / 1000 for c in seen],
        [c.found(2) for c in seen],
        color=GREEN,
        marker="o",
        label="this store, two clients",
    )
    axes.axhline(1 - PAPER_ONE_VERSION, color=INK, linestyle="--", linewidth=1.2)
    axes.annotate(
        "Amazon's shopping cart: 0.06 %",
        ((seen or data.think_time_runs)[0].pause_ms / 1000, 1 - PAPER_ONE_VERSION),
        xytext=(0, 5),
        textcoords="offset points",
        fontsize=9,
    )
    label = "mean think time between updates (log scale)"
    set_up_axis(axes, "x", label, log=True, ticks="{x:g} s")
    label = "gets that return siblings (log scale)"
    set_up_axis(axes, "y", label, (3e-4, 1), log=True, ticks=percent)
    axes.legend(loc="upper right", fontsize=9)
    return figure


# ---- HTML page ----


def lost_verdict(data: Data) -> str:
    if not data.has_dots:
        return verdict(
            "This plot shows only the paper's vector clocks. Run the command again "
            "once dvv.c is implemented.",
            good=True,
        )
    lost = sum(c.lost for c in data.contention_runs if c.program == "dvv")
    puts = sum(c.puts for c in data.contention_runs if c.program == "dvv")
    if lost == 0:
        text = f"With dots, the store lost none of its {puts:,} acknowledged puts."
        return verdict(text, good=True)
    return verdict(
        f"With dots, the store lost {lost:,} of its {puts:,} acknowledged puts. These "
        "runs contain no faults, so no put should be lost. "
        f"Run {command_for('lab3', 'Dotted*')} to find the cause.",
        good=False,
    )


def contention_table(data: Data) -> str:
    rows = []
    for runs in zip(*(data.of(*key) for key in SERIES)):
        row: list[str | Cell] = [str(runs[0].clients)]
        for c in runs:
            lost = Cell(f"{c.lost_share:.1%}", tooltip=f"{c.lost} of {c.puts} puts")
            row += [lost, f"{c.mean:.2f}", str(c.most)]
        rows.append(row)
    return table_body(rows)


def pauses_table(data: Data) -> str:
    return table_body(
        [
            f"{c.pause_ms / 1000:g} s",
            f"{c.gets:,}",
            f"{c.found(0, 1):.3%}",
            f"{c.found(2):.3%}",
        ]
        for c in data.think_time_runs
    )


def lost_values(data: Data) -> dict[str, object]:
    run = data.of("vclock", True)[-1]
    return {
        "verdict": lost_verdict(data),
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
