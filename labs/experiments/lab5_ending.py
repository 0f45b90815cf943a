"""The end of self-study: the sections around the chart "What each lab bought you"."""

from __future__ import annotations

import json
import os
import sys
from html import escape
from pathlib import Path
from string import Template
from typing import Any

from labs.experiments.lab5_days import Scorecard, play, replay, shop_program
from labs.experiments.lab5_measure_page import routing_table
from labs.experiments.lab5_scorecard import COST, FIGURES, MEAN, P999, rule_cell
from labs.experiments.page import ROOT, Row, table, template_of, verdict
from labs.experiments.program import FiguresError

# The keys are "starter" (the starter's scorecard), "own" (the learner's scorecard),
# "routing" (the result of `make measure-lab5`, or None if it has not been run) and
# "handouts" (the path of the handouts, relative to the page).
Ending = dict[str, Any]

FINISHED = (
    "<b>You have finished the course.</b> You have built a replicated store, and a "
    "shop that stays fast and loses nothing while the store's nodes fail."
)
UNMEASURED = "Run <code>make measure-lab5</code>, which adds your Table 2 to this page."


def _routing(build: Path) -> Any:
    try:
        results = json.loads((build / "measure/lab5/measurements.json").read_bytes())
    except (OSError, ValueError, RecursionError):
        return None
    return results.get("routing")


def measure() -> Ending | None:
    """Returns None unless make has built the starter's shop for the last page."""
    program, host = shop_program(), os.environ.get("STARTER_SHOP")
    if program is None or not host:
        return None
    print("Playing the sales day: the starter's shop", file=sys.stderr)
    own, starter = replay(program, "full", 1), play(program, f"--shop={host}")
    if own is None or starter is None:
        raise FiguresError("the store crashed or hung; run make shop to find the cause")
    build = program.parents[2]
    return {
        "starter": _summary(starter),
        "own": _summary(own),
        "routing": _routing(build),
        "handouts": os.path.relpath(ROOT / "handouts", build / "figures/lab5/bought"),
    }


def _summary(card: Scorecard) -> Scorecard:
    return {key: card[key] for key in ("goal", "figures")}


def _days_table(cards: list[Scorecard]) -> str:
    rows: list[Row] = [
        [escape(rule["rule"]), *(rule_cell(card, name) for card in cards)]
        for name, rule in cards[0]["goal"].items()
    ]
    for title in (MEAN, P999, COST):
        rows.append([escape(title), *(FIGURES[title](card) for card in cards)])
    return table(["Metric", "The starter", "Your shop"], rows)


def texts(ending: Ending) -> dict[str, str]:
    """Returns the page's title, and its text before and after the chart."""
    values = {
        "verdict": verdict(f"One step remains. {UNMEASURED}", good=False),
        "days": _days_table([ending["starter"], ending["own"]]),
        "table_2": f"<p>{UNMEASURED}</p>",
        "handouts": escape(ending["handouts"]),
    }
    if ending["routing"]:
        values["verdict"] = verdict(FINISHED, good=True)
        values["table_2"] = routing_table(ending["routing"])
    parts = template_of("lab5-ending").split("$chart\n")
    opening, closing = (Template(part).substitute(values) for part in parts)
    return {
        "title": "The Dynamo that you built",
        "opening": opening,
        "closing": closing,
    }
