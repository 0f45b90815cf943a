"""Draws the page of `make shop` from scorecard.json and previous.json in a folder.

The page is self-contained. It embeds the trace viewer once for each slow request.
scorecard.md and scorecard.svg summarise it for the README of `make export`.
"""

import argparse
import json
import subprocess
import sys
import textwrap
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from html import escape
from pathlib import Path
from typing import Any

from labs.course.file_url import page_link
from labs.experiments import lab5_targets
from labs.experiments.lab5_blame import blame
from labs.experiments.lab5_cost import (
    HEADINGS,
    compare,
    cost_rows,
    describe_events,
    explanation,
)
from labs.experiments.lab5_days import Scorecard, shop_program
from labs.experiments.lab5_scorecard_plots import draw_plots
from labs.experiments.page import Cell, render_page, table, template_of, verdict
from labs.experiments.program import FiguresError

FORMAT = 1
P999_MIN_REQUESTS = 1000
# Definitions of the terms used in the rules of a goal, keyed by rule name.
DEFINITIONS = {
    "wrong": "A page is <i>wrong</i> if it lacks an item whose addition was "
    "acknowledged before the page was requested, or shows an item that had been "
    "removed by then or was never added.",
    "stale": "A page is <i>stale</i> if it lacks an item whose addition was "
    "acknowledged before the page was requested.",
    "outdated": "A page is <i>outdated</i> if it lacks an item that all of the shop's "
    "recent calls returned, or shows a removed item that none of them returned.",
    "invented": "A page is <i>invented</i> if it shows a cart that the shop has not "
    "read, or an item that nobody added to that cart.",
    "resurrected": "An item is <i>resurrected</i> if it is back in its cart after the "
    "day, although its removal was acknowledged.",
}


def milliseconds(ms: float) -> str:
    return f"{ms:,.1f} ms"


def seconds(ms: float) -> str:
    return f"{ms / 1000:.1f} s"


def convergence(card: Scorecard) -> str:
    figures = card["figures"]
    if figures["collapsed_ms"] is not None:
        return f"collapsed at {seconds(figures['collapsed_ms'])}"
    ms = figures["convergence_ms"]
    return "more than 20 s" if ms is None else seconds(ms)


def cost(card: Scorecard) -> str:
    ms = card["figures"]["cost_ms"]
    return "not measured" if ms is None else f"{ms:.2f} ms"


def traffic(card: Scorecard) -> str:
    total = card["figures"]["message_bytes"]
    return "not measured" if total is None else f"{total / 1e6:.1f} MB"


def quorums(card: Scorecard) -> str:
    return "N={n} R={r} W={w}".format(**card["settings"])


def percentile(name: str, share: str) -> Callable[[Scorecard], str]:
    """A percentile has no value if more than `share` of the requests failed."""
    return figure(
        name, lambda ms: f"over {share} failed" if ms is None else milliseconds(ms)
    )


def mean(card: Scorecard) -> str:
    """Scorecards of earlier releases lack this figure."""
    ms = card["figures"].get("mean_ms")
    return "not measured" if ms is None else milliseconds(ms)


def p999(card: Scorecard) -> str:
    requests = card["figures"].get("requests", card["goal"]["missed"]["out_of"])
    if requests < P999_MIN_REQUESTS:
        return "too few requests"
    return percentile("p999_ms", "0.1%")(card)


def interval(name: str) -> Callable[[Scorecard], str]:
    return lambda card: f"{ms:,} ms" if (ms := card["settings"][name]) else "off"


def figure(name: str, show: Callable[[Any], str]) -> Callable[[Scorecard], str]:
    return lambda card: show(card["figures"][name])


MEAN, P999 = "Mean latency of successful requests", "99.9th percentile"
COST = "Cost: the nodes' time per request"
# The comparison table's rows, shown below the rows of the goal.
FIGURES: dict[str, Callable[[Scorecard], str]] = {
    MEAN: mean,
    "Median latency": percentile("median_ms", "50%"),
    "99th percentile": percentile("p99_ms", "1%"),
    P999: p999,
    COST: cost,
    "Calls per request": figure("calls_per_request", "{:.2f}".format),
    "Messages sent to other nodes per request": figure(
        "messages_per_request", "{:.1f}".format
    ),
    "Traffic between nodes": traffic,
    "Gets with siblings": figure("sibling_share", "{:.1%}".format),
    "Time to converge after closing": convergence,
    "Replicas and quorums": quorums,
    "Partitioning strategy": lambda card: str(card["settings"].get("strategy", 1)),
    "Sloppy quorums": lambda card: "on" if card["settings"]["sloppy"] else "off",
    "Retransmission interval (retry_ms)": interval("retry_ms"),
    "Timeout of a get or put (give_up_ms)": interval("give_up_ms"),
    "Hinted handoff interval (handoff_ms)": interval("handoff_ms"),
    "Anti-entropy interval (sync_ms)": interval("sync_ms"),
}
# The rows of the exported README.
COUNT_MEANINGS = {
    "missed": "requests that failed or took longer than 300 ms",
    "lost": "added items that were missing from their cart after the day",
    "wrong": "views of a cart that lacked an added item or showed a removed one",
    "invented": "views of a cart with contents that did not come from the store",
}
FIGURE_MEANINGS = {  # the goal, and the meaning
    "Median latency": ("at most 20 ms", "half of the requests were faster"),
    P999: ("at most 300 ms", "one request in a thousand was slower"),
    COST: ("none", "the time that all nodes together spent working on a request"),
}


def describe_run(card: Scorecard) -> str:
    where = "on real processes" if card["real"] else "simulated"
    return f"the {card['day']} day with seed {int(card['seed'], 16)}, {where}"


def tile(value: str, label: str, is_bad: bool = False) -> str:
    kind = "tile off" if is_bad else "tile"
    return f'<div class="{kind}"><b>{escape(value)}</b>{escape(label)}</div>'


def is_broken(rule: dict[str, Any]) -> bool:
    return bool(rule["count"] > rule["limit"])


def rule_cell(card: Scorecard, name: str) -> Cell:
    """The previous run may have had another goal, or an earlier version of the kit."""
    rule = card["goal"].get(name)
    if rule is None or not rule.get("checked", True):
        return Cell("not checked", muted=True)
    text = rule.get("result") or f"{rule['count']:,} {name}"
    return Cell(escape(text), highlighted=is_broken(rule))


def tiles(card: Scorecard) -> str:
    return "".join(
        tile(rule["result"], f"{rule['rule']}.", is_broken(rule) or not rule["checked"])
        for rule in card["goal"].values()
    ) + tile(cost(card), "Cost: the nodes' working time per request.")


def cost_html(rows: list[list[str]]) -> str:
    if not rows:
        return "<p class=note>Only simulated runs measure the cost.</p>"
    return table(["ms per request", *HEADINGS], rows)


def summary(card: Scorecard, rows: list[list[str]], findings: list[str]) -> str:
    """Continues the program's output in the terminal."""
    lines = ["", f"Time to converge after closing: {convergence(card)}"]
    if rows:
        lines.append("")
        for name, *values in [["Cost, in ms per request", *HEADINGS], *rows]:
            cells = (v.rjust(len(title) + 2) for v, title in zip(values, HEADINGS))
            lines.append(f"{name:30}{''.join(cells)}")
    for finding in findings:
        lines += ["", textwrap.fill(finding, 80)]
    lines += ["", f"{MEAN}: {mean(card)}", f"{P999}: {p999(card)}"]
    return "\n".join(lines)


def hint(text: str) -> str:
    return f"<details class=hint><summary>Hint</summary>{escape(text)}</details>"


def advice(card: Scorecard) -> str:
    items = [escape(cause["text"]) + hint(cause["advice"]) for cause in card["causes"]]
    items += [
        f"{escape(rule['title'])}: {rule['count']:,}. "
        + escape(rule["explanation"])
        + hint(rule["advice"])
        for rule in card["goal"].values()
        if rule["explanation"] and is_broken(rule)
    ]
    if not items:
        return ""
    rows = "".join(f"<li>{item}</li>" for item in items)
    return f"<h2>What went wrong</h2>\n<ul>{rows}</ul>"


def comparison(card: Scorecard, previous: Scorecard | None) -> str:
    cards = [card, previous] if previous else [card]
    titles = ["Metric", "This run", "Previous run"][: 1 + len(cards)]
    rows: list[list[str | Cell]] = [
        [escape(rule["rule"]), *(rule_cell(each, name) for each in cards)]
        for name, rule in card["goal"].items()
    ]
    for title, show in FIGURES.items():
        rows.append([escape(title), *(escape(show(each)) for each in cards)])
    for purpose in card["figures"]["messages"]:
        counts = (each["figures"].get("messages", {}).get(purpose) for each in cards)
        cells = ("not measured" if n is None else f"{n:,}" for n in counts)
        rows.append([f"Messages for {escape(purpose)}", *cells])
    return table(titles, rows)


def call_bar(call: dict[str, Any], due_ms: float, span_ms: float) -> str:
    """Draws a call as a bar on the time axis of its request."""
    sent_ms = call["sent_ms"] - due_ms
    done_ms = None if call["done_ms"] is None else call["done_ms"] - due_ms
    left = min(max(sent_ms, 0) / span_ms, 1)
    right = 1 if done_ms is None else min(done_ms / span_ms, 1)
    result = "no result"
    if done_ms is not None:
        result = f"{'succeeded' if call['ok'] else 'failed'} at {done_ms:,.0f} ms"
    owner = "" if call["own"] else ", for another request"
    style = f"left:{left:.1%};width:{max(right - left, 0):.1%}"
    bar = f'<i class={"ok" if call["ok"] else "off"} style="{style}"></i>'
    return (
        f"<div class=call><span>{call['do']} {escape(call['key'])} at node "
        f"{call['node']}{owner}</span><span class=track>{bar}</span>"
        f"<span>sent at {sent_ms:,.0f} ms, {result}</span></div>"
    )


def viewer(trace: str, trace_tool: Path) -> str:
    """Returns a frame that shows a trace once its request is expanded."""
    result = subprocess.run(
        [trace_tool, "page", "-", "-"],
        input=trace,
        stdout=subprocess.PIPE,
        encoding="utf-8",
        check=False,
    )
    if result.returncode != 0:
        raise FiguresError("cannot draw the trace of a slow request")
    return f'<iframe title="Trace viewer" data-page="{escape(result.stdout)}"></iframe>'


def slow_request(
    request: dict[str, Any], card: Scorecard, trace_tool: Path | None
) -> str:
    waited_ms = request["waited_ms"]
    waited = "no reply" if waited_ms is None else milliseconds(waited_ms)
    if waited_ms is not None and not request["ok"]:
        waited += ", failed"
    span_ms = waited_ms or card["deadline_ms"]
    bars = (call_bar(call, request["due_ms"], span_ms) for call in request["calls"])
    trace = request.get("trace")
    frame = viewer(trace, trace_tool) if trace and trace_tool else ""
    return (
        f"<details><summary><b>{waited}</b> at {seconds(request['due_ms'])}: "
        f"{escape(request['request'])}<span class=note> – it "
        f"{escape(request['cause'])}</span></summary>{''.join(bars)}"
        f"{frame}</details>"
    )


def page_values(
    card: Scorecard, previous: Scorecard | None, requests: int, trace_tool: Path | None
) -> dict[str, str]:
    has_traces = any("trace" in request for request in card["slowest"])
    trace_note = (
        "The trace shows the store's work on those calls." if has_traces else ""
    )
    return dict(
        verdict=escape(card["verdict"]),
        notes="".join(f"<p>{escape(note)}</p>" for note in card["notes"]),
        mean=mean(card),
        p999=p999(card),
        verdict_class="met" if card["meets_goal"] else "unmet",
        run=escape(
            f"{requests:,} requests on {describe_run(card)}, with {quorums(card)}"
        ),
        store=escape(card["store"]),
        tiles=tiles(card),
        definitions=" ".join(DEFINITIONS[n] for n in card["goal"] if n in DEFINITIONS),
        events=describe_events(card),
        advice=advice(card),
        comparison=comparison(card, previous),
        previous=f"The previous run was {describe_run(previous)}."
        if previous and describe_run(previous) != describe_run(card)
        else "",
        slowest_note="Only simulated runs have traces." if card["real"] else trace_note,
        slowest="\n".join(slow_request(r, card, trace_tool) for r in card["slowest"]),
    )


def target_text(card: Scorecard, targets: list[float]) -> str:
    program = shop_program()
    is_tested = program is not None and lab5_targets.has_passed_tests(program.parent)
    return lab5_targets.describe(card, targets, is_tested)


def render(
    values: dict[str, str],
    findings: list[str],
    costs: list[list[str]],
    target: str = "",
) -> str:
    """Returns the page. `values` has the results of page_values and draw_plots."""
    notices = "".join(verdict(escape(text), good=False) for text in findings)
    if target:
        notices += f"<p><b>{escape(target)}</b></p>"
    values = values | {"findings": notices, "cost": cost_html(costs)}
    return render_page(template_of("lab5-scorecard"), values)


def markdown(card: Scorecard) -> str:
    """Summarises the day for a reader who does not know the course."""
    rows = []
    for name, rule in card["goal"].items():
        if name in COUNT_MEANINGS:
            count = f"{rule['count']:,} of {rule['out_of']:,}"
            result = count if rule["checked"] else "not checked"
            limit = f"at most {rule['limit']:,}"
            rows.append(
                f"{rule['title']} | {result} | {limit} | {COUNT_MEANINGS[name]}"
            )
    rows += [
        f"{title} | {FIGURES[title](card)} | {limit} | {meaning}"
        for title, (limit, meaning) in FIGURE_MEANINGS.items()
    ]
    return (
        "In the course's final benchmark, a shopping cart service (`extras/shop.c`) "
        "uses this store.\nIt compresses a day of sales and faults into two minutes: "
        "nodes pause, crash and lose their\ndisks, and the network splits.\n"
        f"This run ({describe_run(card)}) **{card['verdict']}** of the course.\n"
        "The times come from a simulator, and do not describe any real machine.\n\n"
        "![Latency and load over the day, with the faults](scorecard.svg)\n\n"
        "| Measure | Result | Goal | Meaning |\n|---|---|---|---|\n"
    ) + "".join(f"| {row} |\n" for row in rows)


def load(path: Path) -> Scorecard | None:
    """Returns None if the file is missing, damaged or in another format."""
    try:
        card = json.loads(path.read_bytes())
    except (OSError, ValueError, RecursionError):
        return None
    return card if isinstance(card, dict) and card.get("scorecard") == FORMAT else None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--trace-tool", type=Path, required=True)
    parser.add_argument("--reference", type=Path, action="append", default=[])
    parser.add_argument("--target", type=float, action="append", default=[])
    parser.add_argument("folder", type=Path)
    options = parser.parse_args()
    page = options.folder / "scorecard.html"
    try:
        card = load(options.folder / "scorecard.json")
        if card is None:
            raise FiguresError(f"{options.folder} has no scorecard; run make shop")
        previous = load(options.folder / "previous.json")
        program = shop_program() if options.reference else None
        if program and not card["meets_goal"]:
            print("\nReplaying the day on the reference store.", flush=True)
        with ThreadPoolExecutor(1) as pool:  # the replays run while we draw
            pending = program and pool.submit(compare, card, program)
            requests = len(card["timeline"]["due_ms"])
            values = draw_plots(card, previous)
            values |= page_values(card, previous, requests, options.trace_tool)
            costs = pending.result() if pending else None
        excess = explanation(card, costs)
        found = blame(card, program, options.reference, bool(excess)), excess
        findings = [text for text in found if text]
        rows = cost_rows(card, costs, previous)
        target = target_text(card, options.target)
        page.write_text(render(values, findings, rows, target), "utf-8")
        page.with_suffix(".svg").write_text(values["timeline"], "utf-8")
        page.with_suffix(".md").write_text(markdown(card), "utf-8")
        print(summary(card, cost_rows(card, costs), findings))
        if target:
            print(f"\n{textwrap.fill(target, 80, break_on_hyphens=False)}")
        print(f"\nScorecard: {page_link(page)}", flush=True)
    except BrokenPipeError:  # as in `make shop | head`
        sys.stdout = sys.stderr  # so that the unwritten text is not flushed at exit
    except (FiguresError, OSError) as error:
        print(f"shop: {error}.", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
