"""The final chart: the student's sales day, with each mechanism disabled in turn."""

import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from labs.course.jobs import default_jobs
from labs.experiments.lab5_days import play, replay, shop_program
from labs.experiments.page import table
from labs.experiments.plots import BLUE, INK, ORANGE, Axes, Figure, subplots

# The rows of the goal for each mechanism, or None if the day was stopped.
Goals = dict[str, Any]

TITLE = "What each lab bought you"
# The keys are the names in labs/framework/shop/ablation.cc.
MECHANISMS = {
    "": "the whole system",
    "replication": "Lab 2: no replication (N = 1)",
    "write-quorum": "Lab 2: no write quorum (W = 1)",
    "siblings": "Lab 3: no merging of siblings",
    "sloppy-quorums": "Lab 4: no sloppy quorums",
    "anti-entropy": "Lab 4: no anti-entropy",
    "hedging": "Lab 5: no hedging",
    "hedge-budget": "Lab 5: unlimited hedges, every 20 ms",
}


def measure() -> Goals | None:
    """Returns None unless the whole system meets the goal."""
    program = shop_program()

    def goal_without(name: str) -> Any:
        print(f"Playing the sales day: {MECHANISMS[name]}", file=sys.stderr)
        if program is None:
            return None
        card = (
            play(program, f"--without={name}") if name else replay(program, "full", 1)
        )
        return card["goal"] if card and (name or card["meets_goal"]) else None

    whole, *others = MECHANISMS
    if (baseline := goal_without(whole)) is None:
        print(f'"{TITLE}" is drawn once make shop meets its goal.', file=sys.stderr)
        return None
    with ThreadPoolExecutor(default_jobs()) as pool:
        return dict(zip(MECHANISMS, [baseline, *pool.map(goal_without, others)]))


def _rules(goals: Goals) -> list[str]:
    return [name for name in ("missed", "lost", "wrong", "stale") if name in goals[""]]


def _label(goal: Any, name: str) -> str:
    if goal is None:
        return "the day was stopped"
    return f"{goal[name]['count']:,}" if goal[name]["checked"] else "not checked"


def data_table(goals: Goals) -> str:
    rules = _rules(goals)
    return table(
        ["Run", *(goals[""][name]["title"] for name in rules)],
        (
            [MECHANISMS[mechanism], *(_label(goal, name) for name in rules)]
            for mechanism, goal in goals.items()
        ),
    )


def _draw_rule(axes: Axes, goals: Goals, name: str) -> None:
    rule = goals[""][name]
    for row, goal in enumerate(goals.values()):
        count = 0
        if goal is not None and goal[name]["checked"]:
            count = goal[name]["count"]
            axes.barh(row, count, color=ORANGE if count > goal[name]["limit"] else BLUE)
        box = {"facecolor": "white", "linewidth": 0, "pad": 1}
        axes.annotate(
            _label(goal, name),
            # Keep the label clear of the dashed line.
            (max(count, rule["limit"]) if 4 * count > rule["limit"] else count, row),
            (4, 0),
            textcoords="offset points",
            va="center",
            fontsize=9,
            bbox=box,
        )
    axes.axvline(rule["limit"], color=INK, linewidth=1, linestyle="--")
    axes.set_title(f"{rule['title']} (limit: {rule['limit']})", fontsize=10)
    axes.set_xscale("symlog", linthresh=1, linscale=0.5)
    axes.set_xlim(0, 90_000)
    axes.set_xticks([0, 10, 100, 1000])
    axes.set_xticklabels(["0", "10", "100", "1,000"])
    axes.minorticks_off()
    axes.grid(False, axis="y")


def draw(goals: Goals) -> Figure:
    rules = _rules(goals)
    figure, panels = subplots((10, 4.2), columns=len(rules), sharey=True)
    for axes, name in zip(panels, rules):
        _draw_rule(axes, goals, name)
    panels[0].set_yticks(range(len(MECHANISMS)))
    panels[0].set_yticklabels(MECHANISMS.values())
    panels[0].set_ylim(len(MECHANISMS) - 0.5, -0.5)
    return figure
