"""Plots the availability, repair cost and gossip speed of a student's store.

The program is tests/lab4-failure/figures_main.cc linked with the lab's files.
"""

import json
import math
import sys

from labs.experiments.figures import Experiment, Figures
from labs.experiments.lab4_data import CHECK_RUNS, Data, check, measure
from labs.experiments.page import command_for, table_body, verdict
from labs.experiments.plots import (
    BLUE,
    INK,
    ORANGE,
    THOUSANDS,
    WHOLE_PERCENT,
    Figure,
    set_up_axis,
    subplots,
)

RANGES = ["#56b4e9", BLUE, ORANGE, "#444444"]
MARKERS = ["o", "s", "^", "D"]
MODES = {"strict": ORANGE, "sloppy": BLUE}
STYLES = {"strict": "--", "sloppy": "-"}
KINDS = {
    "hints": (BLUE, "o", "hinted handoff, after downtime"),
    "trees": (ORANGE, "s", "anti-entropy, after disk loss"),
}


def bytes_text(number: float, _: object = None) -> str:
    for unit, size in (("MB", 1e6), ("kB", 1e3)):
        if number >= size:
            return f"{number / size:.3g} {unit}"
    return f"{number:.3g} B"


# ---- Plots ----


def draw_repair(data: Data) -> Figure:
    figure, axes = subplots((7.4, 5.0))
    lines = data.repairs_by_size()
    for (keys, line), colour, marker in zip(lines.items(), RANGES, MARKERS):
        differ = [r.differ for r in line]
        axes.plot(
            differ,
            [r.bytes for r in line],
            color=colour,
            marker=marker,
            label=f"{keys:,} keys" + ("" if line[0].whole else " *"),
        )
        axes.plot(differ, [r.naive for r in line], color=colour, linestyle=":")
        axes.annotate(
            f"sending all {keys:,} keys",
            (1, line[0].naive),
            xytext=(4, 4),
            textcoords="offset points",
            fontsize=8,
            color=colour,
        )
    label = "differing keys in the range (log scale)"
    set_up_axis(axes, "x", label, log=True, ticks=THOUSANDS)
    set_up_axis(axes, "y", "bytes exchanged (log scale)", log=True, ticks=bytes_text)
    axes.legend(
        title="with Merkle trees", loc="lower right", fontsize=9, title_fontsize=9
    )
    return figure


def draw_outage(data: Data) -> Figure:
    figure, (above, below) = subplots((7.4, 5.6), rows=2, sharex=True)
    for axes in (above, below):
        for fault in data.faults:
            axes.axvspan(
                fault.from_ms / 1000,
                fault.until_ms / 1000,
                color="#eeeeee" if fault.down == 1 else "#d8d8d8",
                linewidth=0,
            )
        axes.grid(False, axis="x")
    spans: dict[str, list[float]] = {}
    for fault in data.faults:
        name = "one node down at a time" if fault.down == 1 else fault.name
        spans.setdefault(name, []).extend([fault.from_ms, fault.until_ms])
    for name, ends in spans.items():
        above.text(
            (min(ends) + max(ends)) / 2000,
            1.03,
            name,
            transform=above.get_xaxis_transform(),
            ha="center",
            fontsize=9,
        )
    for mode, colour in MODES.items():
        seconds = data.seconds(mode)
        middle = [i + 0.5 for i in range(len(seconds))]
        for axes, shares in (
            (above, [s.answered_share for s in seconds]),
            (below, [s.stale_share for s in seconds]),
        ):
            axes.plot(
                middle,
                shares,
                color=colour,
                linestyle=STYLES[mode],
                marker=".",
                label=mode,
            )
    label = f"DYN_OK within {data.in_time_ms} ms"
    set_up_axis(above, "y", label, (-0.03, 1.03), ticks=WHOLE_PERCENT)
    above.legend(loc="lower left", fontsize=9)
    set_up_axis(below, "y", "stale gets", (-0.01, None), ticks=WHOLE_PERCENT)
    set_up_axis(below, "x", "virtual time (s)", (0, len(data.seconds("strict"))))
    return figure


def draw_scale(data: Data) -> Figure:
    figure, (left, right) = subplots((7.4, 4.2), columns=2)
    for kind, (colour, marker, name) in KINDS.items():
        recoveries = data.recoveries(kind)
        nodes = list(recoveries)
        for axes, values in (
            (left, [h.ms / 1000 for h in recoveries.values()]),
            (right, [h.own_bytes for h in recoveries.values()]),
        ):
            axes.plot(nodes, values, color=colour, marker=marker, label=name)
        right.plot(
            nodes,
            [h.bytes / n for n, h in recoveries.items()],
            color=colour,
            marker=marker,
            markerfacecolor="white",
            linestyle=":",
        )
    for axes in (left, right):
        set_up_axis(axes, "x", "nodes (log scale)", log=True, ticks=THOUSANDS)
    label = "traffic during recovery (log scale)"
    set_up_axis(right, "y", label, log=True, ticks=bytes_text)
    right.set_ylim(top=6 * right.get_ylim()[1])
    right.plot([], [], color=INK, label="recovering node")
    right.plot([], [], color=INK, linestyle=":", label="mean per node")
    right.legend(handles=right.get_lines()[-2:], loc="upper right", fontsize=8)
    slowest = max(h.ms for h in data.recoveries("trees").values()) / 1000
    set_up_axis(left, "y", "recovery time (virtual seconds)", (0, 1.4 * slowest))
    left.legend(loc="upper left", fontsize=8)
    return figure


def draw_gossip(data: Data) -> Figure:
    figure, (left, right) = subplots((7.4, 4.2), columns=2)
    gossip_runs = data.gossip_runs()
    nodes = list(gossip_runs)
    left.plot(
        [n for n, runs in gossip_runs.items() for _ in runs],
        [run.rounds for runs in gossip_runs.values() for run in runs],
        color=BLUE,
        marker="o",
        linestyle="",
        label="individual runs",
    )
    left.plot(
        nodes,
        [math.log2(n) for n in nodes],
        color="#444444",
        linestyle=":",
        label="log\N{SUBSCRIPT TWO}(nodes)",
    )
    set_up_axis(left, "y", "rounds to reach every node", (0, None))
    set_up_axis(left, "x", "nodes (log scale)", log=True, ticks=THOUSANDS)
    left.legend(loc="upper left", fontsize=8)
    shades = ["#bcd9ec", "#7fb8dd", "#56b4e9", BLUE, "#023858"]
    for (n, runs), colour in zip(gossip_runs.items(), shades):
        run = runs[0]
        right.plot(
            [sample / run.looks for sample in range(len(run.knowing))],
            run.shares,
            color=colour,
            label=f"{n:,} nodes",
        )
    set_up_axis(right, "y", "informed nodes", ticks=WHOLE_PERCENT)
    set_up_axis(right, "x", "rounds since the join", (0, None))
    right.legend(loc="lower right", fontsize=8)
    return figure


# ---- HTML page ----


def outage_verdict(data: Data) -> str:
    stale = sum(s.stale for s in data.seconds("strict"))
    if stale == 0:
        return verdict(
            "With strict quorums, no get returned stale data during any of the faults.",
            good=True,
        )
    return verdict(
        f"With strict quorums, {stale:,} gets returned stale data, which R + W &gt; N "
        f"should rule out. Run {command_for('lab4', 'StrictStore*')} to find the "
        "cause.",
        good=False,
    )


def repair_table(data: Data) -> str:
    rows = [
        [r.keys, r.differ, r.bytes, r.bytes / r.differ, r.trees / r.differ, r.naive]
        for line in data.repairs_by_size().values()
        for r in line
    ]
    return table_body([f"{number:,.0f}" for number in row] for row in rows)


def outage_table(data: Data) -> str:
    names = {None: "no faults", 1: "one node down", 2: "two nodes down", 0: "partition"}
    rows = []
    for down, name in names.items():
        row = [name]
        for counts in (data.during(mode, down) for mode in MODES):
            row += [f"{counts.answered_share:.1%}", f"{counts.stale_share:.1%}"]
        rows.append(row)
    return table_body(rows)


def scale_table(data: Data) -> str:
    hints, trees = data.recoveries("hints"), data.recoveries("trees")
    rows = []
    for nodes in hints:
        row = [f"{nodes:,}"]
        for h in (hints[nodes], trees[nodes]):
            row += [
                f"{h.ms / 1000:.2f} s",
                f"{h.own_bytes:,}",
                f"{h.bytes / nodes:,.0f}",
            ]
        rows.append(row)
    return table_body(rows)


def gossip_table(data: Data) -> str:
    return table_body(
        [
            f"{nodes:,}",
            ", ".join(f"{run.rounds:.1f}" for run in runs),
            f"{math.log2(nodes):.1f}",
            f"{sum(run.bytes for run in runs) / len(runs) / nodes:,.0f}",
        ]
        for nodes, runs in data.gossip_runs().items()
    )


def outage_values(data: Data) -> dict[str, object]:
    return {
        "verdict": outage_verdict(data),
        "outage_table": outage_table(data),
        "in_time": data.in_time_ms,
        "runs": data.raw["runs"],
    }


def repair_values(data: Data) -> dict[str, object]:
    return {"repair_table": repair_table(data)}


def scale_values(data: Data) -> dict[str, object]:
    hints, trees = data.recoveries("hints"), data.recoveries("trees")
    return {
        "scale_table": scale_table(data),
        "missed": next(iter(hints.values())).missed,
        "held": next(iter(trees.values())).missed,
    }


def gossip_values(data: Data) -> dict[str, object]:
    return {"gossip_table": gossip_table(data)}


EXPERIMENTS = (
    Experiment("outage", "Availability during outages", draw_outage, outage_values),
    Experiment("repair", "Bytes exchanged during repair", draw_repair, repair_values),
    Experiment("scale", "Recovery cost by cluster size", draw_scale, scale_values),
    Experiment("gossip", "Spread of a join by gossip", draw_gossip, gossip_values),
)

FIGURES = Figures(
    lab="lab4",
    description="Plot the availability, repair cost and gossip speed of your store.",
    count_option="runs",
    count_help="number of outage runs to average",
    check_count=CHECK_RUNS,
    measure=measure,
    check=check,
    success_message="Lab 4: repair cost depends on the number of differences, strict "
    "quorums return no stale data, and gossip takes O(log n) rounds.",
    experiments=EXPERIMENTS,
    data_files=lambda data: {"figures.json": json.dumps(data.raw)},
    page_values=lambda data: {"seed": data.raw["seed"]},
    failed=lambda data: ["gossip"] if data.lacks_gossip else [],
)

if __name__ == "__main__":
    sys.exit(FIGURES.main())
