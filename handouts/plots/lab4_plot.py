"""Plots the availability, repair cost and gossip speed of a student's store.

  python3 -m handouts.plots.lab4_plot --program build/hosts/starter/lab4-figures

The program is tests/lab4-failure/figures_main.cc linked with the lab's files. This
script writes each plot as PNG and SVG, the data as figures.json, and an index.html that
embeds the plots. With --check, it only verifies the results.
"""

from __future__ import annotations

import html
import json
import math
import sys
from pathlib import Path

from handouts.plots.common import Experiment, Figures, command_for, save
from handouts.plots.lab4_data import CHECK_RUNS, Data, check, measure

# The colours are colour-blind safe.
RANGES = ["#56b4e9", "#0072b2", "#d55e00", "#444444"]
MARKERS = ["o", "s", "^", "D"]
MODES = {"strict": "#d55e00", "sloppy": "#0072b2"}
STYLES = {"strict": "--", "sloppy": "-"}
KINDS = {
    "hints": ("#0072b2", "o", "hinted handoff, after downtime"),
    "trees": ("#d55e00", "s", "anti-entropy, after disk loss"),
}


def bytes_text(number: float, _: object = None) -> str:
    for unit, size in (("MB", 1e6), ("kB", 1e3)):
        if number >= size:
            return f"{number / size:.3g} {unit}"
    return f"{number:.3g} B"


# ---- Plots ----


def draw_repair(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, axes = pyplot.subplots(figsize=(7.4, 5.0), constrained_layout=True)
    lines = data.repairs_by_size()
    for (keys, line), colour, marker in zip(lines.items(), RANGES, MARKERS):
        differ = [r.differ for r in line]
        axes.plot(
            differ,
            [r.bytes for r in line],
            color=colour,
            marker=marker,
            markersize=6,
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
    axes.set_xscale("log")
    axes.set_yscale("log")
    axes.xaxis.set_major_formatter(lambda n, _: f"{n:,.0f}")
    axes.yaxis.set_major_formatter(bytes_text)
    axes.set_xlabel("differing keys in the range (log scale)")
    axes.set_ylabel("bytes exchanged (log scale)")
    axes.legend(
        title="with Merkle trees", loc="lower right", fontsize=9, title_fontsize=9
    )
    save(figure, stem)
    pyplot.close(figure)


def draw_outage(data: Data, stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.ticker import PercentFormatter

    figure, (above, below) = pyplot.subplots(
        2, 1, figsize=(7.4, 5.6), sharex=True, constrained_layout=True
    )
    for axes in (above, below):
        for fault in data.faults:
            axes.axvspan(
                fault.from_ms / 1000,
                fault.until_ms / 1000,
                color="#eeeeee" if fault.down == 1 else "#d8d8d8",
                linewidth=0,
            )
        axes.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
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
    above.set_ylim(-0.03, 1.03)
    above.set_ylabel(f"DYN_OK within {data.in_time_ms} ms")
    above.legend(loc="lower left", fontsize=9)
    below.set_ylim(bottom=-0.01)
    below.set_ylabel("stale gets")
    below.set_xlabel("virtual time (s)")
    below.set_xlim(0, len(data.seconds("strict")))
    save(figure, stem)
    pyplot.close(figure)


def draw_scale(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, (left, right) = pyplot.subplots(
        1, 2, figsize=(7.4, 4.2), constrained_layout=True
    )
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
        axes.set_xscale("log")
        axes.xaxis.set_major_formatter(lambda n, _: f"{n:,.0f}")
        axes.set_xlabel("nodes (log scale)")
    left.set_ylabel("recovery time (virtual seconds)")
    right.set_yscale("log")
    right.yaxis.set_major_formatter(bytes_text)
    right.set_ylabel("traffic during recovery (log scale)")
    right.set_ylim(top=6 * right.get_ylim()[1])
    right.plot([], [], color="#222222", label="recovering node")
    right.plot([], [], color="#222222", linestyle=":", label="mean per node")
    right.legend(handles=right.get_lines()[-2:], loc="upper right", fontsize=8)
    slowest = max(h.ms for h in data.recoveries("trees").values()) / 1000
    left.set_ylim(0, 1.4 * slowest)
    left.legend(loc="upper left", fontsize=8)
    save(figure, stem)
    pyplot.close(figure)


def draw_gossip(data: Data, stem: Path) -> None:
    from matplotlib import pyplot
    from matplotlib.ticker import PercentFormatter

    figure, (left, right) = pyplot.subplots(
        1, 2, figsize=(7.4, 4.2), constrained_layout=True
    )
    gossip_runs = data.gossip_runs()
    nodes = list(gossip_runs)
    left.plot(
        [n for n, runs in gossip_runs.items() for _ in runs],
        [run.rounds for runs in gossip_runs.values() for run in runs],
        color="#0072b2",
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
    left.set_ylim(bottom=0)
    left.set_ylabel("rounds to reach every node")
    left.set_xscale("log")
    left.xaxis.set_major_formatter(lambda n, _: f"{n:,.0f}")
    left.set_xlabel("nodes (log scale)")
    left.legend(loc="upper left", fontsize=8)
    shades = ["#bcd9ec", "#7fb8dd", "#56b4e9", "#0072b2", "#023858"]
    for (n, runs), colour in zip(gossip_runs.items(), shades):
        run = runs[0]
        right.plot(
            [sample / run.looks for sample in range(len(run.knowing))],
            run.shares,
            color=colour,
            label=f"{n:,} nodes",
        )
    right.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
    right.set_ylabel("informed nodes")
    right.set_xlabel("rounds since the join")
    right.set_xlim(left=0)
    right.legend(loc="lower right", fontsize=8)
    save(figure, stem)
    pyplot.close(figure)


# ---- HTML page ----


def verdict(data: Data) -> str:
    stale = sum(s.stale for s in data.seconds("strict"))
    if stale == 0:
        return (
            "<p class=verdict>With strict quorums, no get returned stale data during "
            "any of the faults.</p>"
        )
    return (
        f"<p class='verdict off'>With strict quorums, {stale:,} gets returned stale "
        "data, which R + W &gt; N should rule out. Run "
        f"{command_for('lab4', 'StrictStore*')} to find the cause.</p>"
    )


def repair_table(data: Data) -> str:
    return "\n".join(
        f"<tr><th scope=row>{r.keys:,}</th><td>{r.differ:,}</td>"
        f"<td>{r.bytes:,}</td><td>{r.bytes / r.differ:,.0f}</td>"
        f"<td>{r.trees / r.differ:,.0f}</td><td>{r.naive:,}</td></tr>"
        for line in data.repairs_by_size().values()
        for r in line
    )


def outage_table(data: Data) -> str:
    names = {None: "no faults", 1: "one node down", 2: "two nodes down", 0: "partition"}
    rows = []
    for down, name in names.items():
        cells = "".join(
            f"<td>{data.during(mode, down).answered_share:.1%}</td>"
            f"<td>{data.during(mode, down).stale_share:.1%}</td>"
            for mode in MODES
        )
        rows.append(f"<tr><th scope=row>{name}</th>{cells}</tr>")
    return "\n".join(rows)


def scale_table(data: Data) -> str:
    hints, trees = data.recoveries("hints"), data.recoveries("trees")
    return "\n".join(
        f"<tr><th scope=row>{nodes:,}</th>"
        + "".join(
            f"<td>{h.ms / 1000:.2f} s</td><td>{h.own_bytes:,}</td>"
            f"<td>{h.bytes / nodes:,.0f}</td>"
            for h in (hints[nodes], trees[nodes])
        )
        + "</tr>"
        for nodes in hints
    )


def lacks_gossip(data: Data) -> str:
    if not data.lacks_gossip:
        return ""
    return (
        "<p class='verdict off'>The gossip experiment failed: "
        f"{html.escape(data.lacks_gossip)}. Run {command_for('lab4', 'Views*')} for "
        "details.</p>"
    )


def gossip_table(data: Data) -> str:
    return "\n".join(
        f"<tr><th scope=row>{nodes:,}</th>"
        f"<td>{', '.join(f'{run.rounds:.1f}' for run in runs)}</td>"
        f"<td>{math.log2(nodes):.1f}</td>"
        f"<td>{sum(run.bytes for run in runs) / len(runs) / nodes:,.0f}</td></tr>"
        for nodes, runs in data.gossip_runs().items()
    )


def outage_values(data: Data) -> dict[str, object]:
    return {
        "verdict": verdict(data),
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
    return {"lacks_gossip": lacks_gossip(data), "gossip_table": gossip_table(data)}


EXPERIMENTS = (
    Experiment("outage", "Availability during outages", draw_outage, outage_values),
    Experiment("repair", "Bytes exchanged during repair", draw_repair, repair_values),
    Experiment("scale", "Recovery cost by cluster size", draw_scale, scale_values),
    Experiment("gossip", "Spread of a join by gossip", draw_gossip, gossip_values),
)

FIGURES = Figures(
    lab="lab4",
    description="Plot the availability, repair cost and gossip speed of your store.",
    program_help="path to lab4-figures",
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
)

if __name__ == "__main__":
    sys.exit(FIGURES.main())
