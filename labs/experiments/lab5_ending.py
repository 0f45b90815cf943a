"""The end of self-study: the sections around the chart "What each lab bought you"."""

import os
import re
import sys
from html import escape
from pathlib import Path
from string import Template
from typing import Any

from labs.experiments.lab5_days import Scorecard, play, replay, shop_program
from labs.experiments.lab5_scorecard import COST, FIGURES, MEAN, P999, rule_cell
from labs.experiments.page import ROOT, Row, table, template_of, verdict
from labs.experiments.program import FiguresError

# The keys are "starter" (the starter's scorecard), "own" (the learner's scorecard),
# "next" (the number of the first lab that has not passed its tests, or None) and
# "handouts" (the path of the handouts, relative to the page).
Ending = dict[str, Any]

SHOP_LAB = 5
FINISHED = (
    "<b>You have finished the course.</b> You have built a replicated store, and a "
    "shop that stays fast and loses nothing while the store's nodes fail."
)
STORE_REMAINS = (
    "<b>Your shop survived the day, with the help of the store below it.</b> The chart "
    "shows which of the store's mechanisms saved it. You build them in labs 1 to 4: "
    'continue with <a href="{handouts}/lab{next}.html">lab {next}</a>.'
)
UNTESTED = "One step remains. Run <code>make test-lab5 PART=shop</code>."


def _next_lab(hosts: Path) -> int | None:
    """Reads the markers that next-step.sh writes."""
    labs = range(1, SHOP_LAB + 1)
    return next(
        (n for n in labs if not (hosts / f"finished/lab{n}-test").exists()), None
    )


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
        "next": _next_lab(program.parent),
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
        "days": _days_table([ending["starter"], ending["own"]]),
        "handouts": escape(ending["handouts"]),
        "next": ending["next"],
    }
    opening, for_shop, for_course = (
        Template(part).substitute(values)
        for part in re.split(r"\$chart\n|\$or\n", template_of("lab5-ending"))
    )
    if ending["next"] is None:
        title, closing = "The Dynamo that you built", for_course
        status = verdict(FINISHED, good=True)
    else:
        title, closing = "What saved your shop", for_shop
        status = verdict(STORE_REMAINS.format(**values), good=True)
        if ending["next"] == SHOP_LAB:
            status = verdict(UNTESTED, good=False)
    return {"title": title, "opening": status + opening, "closing": closing}
