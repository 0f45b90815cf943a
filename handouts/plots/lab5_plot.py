"""Plots the tail latency experiments that run on a student's code.

  python3 -m handouts.plots.lab5_plot --program build/hosts/starter/lab5-figures

The program is labs/lab5-tail/figures.c linked with the lab's files. This script writes
each plot as PNG and SVG, the data as figures.json, and an index.html that embeds the
plots. With --check, it only verifies that the code's results match the exact values and
that each experiment shows its intended effect.
"""

from __future__ import annotations

import html
import json
import sys
from pathlib import Path
from typing import Any

from handouts.plots.common import Experiment, Figures, command_for, percent, save
from handouts.plots.lab5_data import (
    CHECK_PAGES,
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
    relative_error,
    check_fanout,
    check_admission,
    share_text,
    check_merging,
    check_coordination,
    check_buffering,
)

# The colours are colour-blind safe.
EXACT, LATENCY, SERVICE, CLOSED = "#bbbbbb", "#0072b2", "#d55e00", "#009e73"
PAGE_COLOURS = ["#009e73", "#0072b2", "#d55e00"]
PAGE_MARKERS = ["o", "s", "^"]
HEDGE_STYLES: dict[int, dict[str, Any]] = {
    0: {"color": "#888888", "lw": 4},
    10: {"color": "#0072b2", "lw": 1.8, "ls": "-."},
    50: {"color": "#009e73", "lw": 1.8},
    1000: {"color": "#d55e00", "lw": 1.8, "ls": "--"},
}


def ms_tick(ms: float, _: object = None) -> str:
    return f"{ms:g}"


# ---- Plots ----


def set_up_percentiles(axes: Any) -> None:
    """Sets up log-log axes with the percentile on x and the latency on y."""
    axes.set_xscale("log")
    axes.set_xlim(0.5, 1e-4)
    ticks = [0.5, 0.1, 0.01, 0.001, 0.0001]
    axes.set_xticks(ticks)
    axes.set_xticklabels([share_text(round(1e6 * (1 - t))) for t in ticks])
    axes.minorticks_off()
    axes.set_xlabel("percentile")
    axes.set_yscale("log")
    axes.yaxis.set_major_formatter(ms_tick)


def draw_stall(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, (left, right) = pyplot.subplots(
        1, 2, figsize=(10, 4.9), constrained_layout=True
    )
    draw_dots(data, left)
    percentiles = data.percentiles
    rest = [p.rest for p in percentiles]
    for name, values, style in (
        (
            "true client latency",
            [p.met for p in percentiles],
            {"color": EXACT, "lw": 7},
        ),
        (
            "load_latency",
            [p.latency for p in percentiles],
            {"color": LATENCY, "lw": 1.8},
        ),
        (
            "load_service",
            [p.service for p in percentiles],
            {"color": SERVICE, "lw": 1.8, "ls": "--"},
        ),
        (
            "closed loop",
            [p.closed for p in percentiles],
            {"color": CLOSED, "lw": 1.8, "ls": "-."},
        ),
    ):
        right.plot(rest, [us / 1000 for us in values], label=name, **style)
    set_up_percentiles(right)
    right.set_ylim(0.2, 3000)
    right.set_ylabel("latency (ms, log scale)")
    right.legend(loc="upper left", fontsize=9, ncol=2)
    save(figure, stem)
    pyplot.close(figure)


def draw_dots(data: Data, axes: Any) -> None:
    """Plots the individual requests around the first stall."""
    stall = data.stall
    axes.axvspan(0, stall["stall_ms"], color="#eeeeee", linewidth=0)
    axes.text(stall["stall_ms"] / 2, 214, "the store stalls", ha="center", fontsize=9)
    hollow = {"markerfacecolor": "none", "markeredgewidth": 1}
    for name, key, style in (
        (
            "true client latency",
            "met_dots",
            {"color": "#999999", "marker": ".", "ms": 5},
        ),
        (
            "closed-loop requests",
            "closed_dots",
            {"color": CLOSED, "marker": "D", "ms": 8, **hollow},
        ),
        (
            "service time in the open loop",
            "service_dots",
            {"color": SERVICE, "marker": "x", "ms": 4.5},
        ),
    ):
        dots = stall[key]
        axes.plot(
            [x for x, _ in dots], [y for _, y in dots], ls="", label=name, **style
        )
    axes.set_xlim(-40, 280)
    axes.set_ylim(-8, 300)
    axes.set_xlabel("arrival or send time (ms after the stall begins)")
    axes.set_ylabel("latency (ms)")
    axes.legend(loc="upper left", fontsize=9)


def draw_stores(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, both = pyplot.subplots(
        1, 2, figsize=(10, 4.4), sharey=True, constrained_layout=True
    )
    for axes, store in zip(both, data.stores.values()):
        draw_store(store, axes)
    both[0].set_ylabel("99.9th percentile (ms, log scale)")
    save(figure, stem)
    pyplot.close(figure)


def draw_store(store: Store, axes: Any) -> None:
    nodes = len(store.nodes)
    names = [str(i + 1) for i in range(nodes)] + ["average", "merged", "exact"]
    values = [float(n.us) for n in store.nodes]
    values += [store.average, store.merged, store.exact]
    colours = ["#bbbbbb"] * (nodes - 1) + ["#777777", SERVICE, LATENCY, "#222222"]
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
    axes.set_yscale("log")
    axes.set_ylim(1, 1000)
    axes.yaxis.set_major_formatter(ms_tick)
    axes.grid(False, axis="x")
    axes.set_xlabel("individual nodes, and all ten combined")
    axes.set_title(STORE_TITLES[store.name], fontsize=10)


def budget_text(budget: int) -> str:
    if budget == 0:
        return "no hedging"
    return "unlimited hedging" if budget == 1000 else f"{budget / 10:g} % budget"


def draw_hedges(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, (left, right) = pyplot.subplots(
        1, 2, figsize=(10, 4.9), constrained_layout=True
    )
    hedges = data.hedges
    for tail in hedges.tails:
        left.plot(
            [1 - share / 1e6 for share, _ in tail.percentiles],
            [us / 1000 for _, us in tail.percentiles],
            label=budget_text(tail.budget),
            **HEDGE_STYLES[tail.budget],
        )
    set_up_percentiles(left)
    left.set_ylim(1, 300)
    left.set_ylabel("latency (ms, log scale)")
    right.axvspan(hedges.from_s, hedges.to_s, color="#eeeeee", linewidth=0)
    for storm in hedges.storms:
        right.plot(
            [second + 0.5 for second in range(len(storm.medians))],
            [us / 1000 for us in storm.medians],
            label=budget_text(storm.budget),
            **HEDGE_STYLES[storm.budget],
        )
    right.set_xlim(0, len(hedges.storms[0].medians))
    right.set_yscale("log")
    right.yaxis.set_major_formatter(ms_tick)
    right.set_ylim(1, 30000)
    right.set_xlabel(
        "start of the read (s); all replicas are slow in the shaded period"
    )
    right.set_ylabel("median latency (ms, log scale)")
    for axes in (left, right):
        axes.legend(loc="upper left", fontsize=9)
    save(figure, stem)
    pyplot.close(figure)


def draw_comparison(
    axes: Any, percentiles: list[tuple[int, int, int]], names: tuple[str, str]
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
    set_up_percentiles(axes)
    axes.legend(loc="upper left", fontsize=9)


def draw_coordination(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, both = pyplot.subplots(
        1, 2, figsize=(10, 4.4), sharey=True, constrained_layout=True
    )
    for axes, (name, comparison) in zip(both, data.ways.items()):
        draw_comparison(
            axes, comparison.percentiles, ("client-driven", "through a load balancer")
        )
        axes.set_title(name, fontsize=10)
    both[0].set_ylim(0.5, 200)
    both[0].set_ylabel("latency (ms, log scale)")
    save(figure, stem)
    pyplot.close(figure)


def draw_writes(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, (left, right) = pyplot.subplots(
        1, 2, figsize=(10, 4.4), constrained_layout=True
    )
    writes = data.writes
    draw_comparison(left, writes.percentiles, ("buffered", "unbuffered"))
    left.set_ylim(0.5, 200)
    left.set_ylabel("put latency (ms, log scale)")
    right.plot(
        [i * writes.every_us / 1e6 for i in range(len(writes.at_risk))],
        writes.at_risk,
        color=SERVICE,
        lw=1,
    )
    right.set_xlim(0, len(writes.at_risk) * writes.every_us / 1e6)
    right.set_ylim(0, None)
    right.set_xlabel("time of the crash (s)")
    right.set_ylabel("objects lost by one replica")
    save(figure, stem)
    pyplot.close(figure)


def draw_repair(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, (left, right) = pyplot.subplots(
        1, 2, figsize=(10, 4.4), constrained_layout=True
    )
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
    left.set_yscale("log")
    left.set_ylim(0.2, 1000)
    left.yaxis.set_major_formatter(ms_tick)
    left.set_ylabel("99th percentile (ms, log scale)")
    left.legend(loc="upper right", fontsize=9)
    right.set_ylim(0, 1.05)
    right.yaxis.set_major_formatter(percent)
    right.set_ylabel("repair slices started")
    for axes in (left, right):
        axes.set_xlim(0, period_s * len(repair.all.us))
        axes.set_xlabel("time (s)")
    save(figure, stem)
    pyplot.close(figure)


def draw_pages(data: Data, stem: Path) -> None:
    from matplotlib import pyplot

    figure, (left, right) = pyplot.subplots(
        1, 2, figsize=(10, 4.9), constrained_layout=True
    )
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
    left.set_yscale("log")
    left.set_ylim(1, 5000)
    left.yaxis.set_major_formatter(ms_tick)
    left.set_ylabel("page latency (ms, log scale)")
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
    right.set_yscale("log")
    right.set_ylim(5e-4, 1.2)
    right.yaxis.set_major_formatter(percent)
    right.set_ylabel(f"pages slower than {ms_text(pages.limit_us)} (log scale)")
    right.legend(loc="upper left", fontsize=9)
    for axes in (left, right):
        axes.set_xscale("log")
        axes.xaxis.set_major_formatter(lambda n, _: f"{n:,.0f}")
        axes.set_xlabel("calls per page (log scale)")
    save(figure, stem)
    pyplot.close(figure)


# ---- HTML page ----


def verdict(problems: list[str], success_message: str, test: str) -> str:
    if not problems:
        return f"<p class=verdict>{success_message}</p>"
    more = f" (and {len(problems) - 1} more)" if len(problems) > 1 else ""
    return (
        f"<p class='verdict off'>Check failed: {html.escape(problems[0])}{more}. Run "
        f"{command_for('lab5', test)} for details.</p>"
    )


def load_verdict(data: Data) -> str:
    problems = check_load(data)
    return verdict(
        ["; ".join(problems)] if problems else [],
        "The load generator reports the latency that clients experience: "
        f"<code>load_latency</code> is within {TOLERANCE:.0%} of the exact value at "
        "every plotted percentile.",
        "Load*",
    )


def histogram_verdict(data: Data) -> str:
    if not data.compared:
        return ""
    return verdict(
        check_histograms(data),
        f"All {data.compared:,} histogram percentiles in these experiments were "
        f"within {data.error:.2%} of their exact values.",
        "Histogram*",
    )


def stall_table(data: Data) -> str:
    rows = []
    for p in map(data.percentile, TABLE_PERCENTILES):
        mark = " class=far" if relative_error(p.latency, p.met) > TOLERANCE else ""
        rows.append(
            f"<tr><th scope=row>{share_text(p.per_million)}</th>"
            f"<td>{p.met / 1000:.2f}</td><td{mark}>{p.latency / 1000:.2f}</td>"
            f"<td>{p.service / 1000:.2f}</td><td>{p.closed / 1000:.2f}</td></tr>"
        )
    return "\n".join(rows)


def page_table(data: Data) -> str:
    rows = []
    for predicted, drawn in data.pages.points:
        cells = "".join(
            f"<td>{us / 1000:.1f}</td><td class=paper>{met / 1000:.1f}</td>"
            for us, (_, met, _) in zip(predicted.us, drawn.us)
        )
        rows.append(
            f"<tr><th scope=row>{predicted.calls:,}</th>{cells}"
            f"<td>{predicted.over:.2%}</td><td class=paper>{drawn.over:.2%}</td>"
            f"<td>{predicted.budget:,}</td></tr>"
        )
    return "\n".join(rows)


def way_table(data: Data) -> str:
    """Returns table rows with the measured latencies next to Table 2 of the paper. In
    each pair, the server-driven value comes first."""
    paper = {"gets": ((68.9, 30.4), (3.9, 1.55)), "puts": ((68.5, 30.4), (4.02, 1.9))}
    rows = []
    for name, comparison in data.ways.items():
        client, server = comparison.at(999000)
        ours = ((server, client), (comparison.means[1], comparison.means[0]))
        for what, (slow, fast), (old, new) in zip(
            ("99.9&nbsp;%", "mean"), ours, paper[name]
        ):
            rows.append(
                f"<tr><th scope=row>{name}, {what}</th><td>{slow / 1000:.2f}</td>"
                f"<td>{fast / 1000:.2f}</td><td>{slow / fast:.1f}</td>"
                f"<td class=paper>{old}</td><td class=paper>{new}</td>"
                f"<td class=paper>{old / new:.1f}</td></tr>"
            )
    return "\n".join(rows)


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
        "store_verdict": verdict(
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
        "way_verdict": verdict(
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
        "hedge_verdict": verdict(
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
        "write_verdict": verdict(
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
        "repair_verdict": verdict(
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
        "page_verdict": verdict(
            check_fanout(data),
            "The predictions of <code>fanout.c</code> match the simulated pages, "
            "within the sampling error.",
            "Fanout*",
        ),
        "page_table": page_table(data),
        "limit": ms_text(data.pages.limit_us),
        "drawn": f"{data.pages.drawn:,}",
    }


EXPERIMENTS = (
    Experiment("stall", "Coordinated omission", draw_stall, stall_values),
    Experiment("stores", "Averaging percentiles", draw_stores, store_values),
    Experiment(
        "ways", "Client-driven coordination", draw_coordination, coordination_values
    ),
    Experiment("hedges", "Hedged requests", draw_hedges, hedge_values),
    Experiment("writes", "Write buffering", draw_writes, write_values),
    Experiment("repair", "Admission control", draw_repair, repair_values),
    Experiment("pages", "Fan-out", draw_pages, fanout_values),
)

FIGURES = Figures(
    lab="lab5",
    description="Plot the tail latency experiments with your code.",
    program_help="path to lab5-figures",
    count_option="pages",
    count_help="pages to simulate for each number of calls",
    check_count=CHECK_PAGES,
    measure=measure,
    check=check,
    success_message="Lab 5: the load generator and the merged histograms match the "
    "exact values, and the fan-out predictions match the simulation.",
    experiments=EXPERIMENTS,
    data_files=lambda data: {"figures.json": json.dumps(data.raw)},
    page_values=lambda data: {
        "seed": data.raw["seed"],
        "histogram_verdict": histogram_verdict(data),
    },
    failed=lambda data: data.missing,
)

if __name__ == "__main__":
    sys.exit(FIGURES.main())
