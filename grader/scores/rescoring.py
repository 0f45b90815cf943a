"""Scores stored results with the current points, waivers, adjustments and marks."""

from typing import Any

from grader.results.result import Result, parse_rerun
from grader.results.score import Breakdown, Decisions, Outcome, Scheme, breakdown
from labs.course.lab import Test


def score_result(
    result: Result | None, scheme: Scheme, decisions: Decisions
) -> Breakdown:
    if result is None or not result.counts:
        return breakdown(None, scheme, decisions)
    return breakdown(result.outcomes, scheme, decisions, result.alternatives)


def score_summary(
    summary: dict[str, Any], result: Result | None, scheme: Scheme, decisions: Decisions
) -> Breakdown:
    """Scores an earlier grade from the history of `result`."""
    lab, harms = scheme.lab, summary.get("harms", {})
    causes, rules = summary.get("causes", {}), summary.get("rules", {})
    others = result.alternatives if result else ()
    outcomes = [
        Outcome(
            name,
            test.part,
            test.points,
            points > 0,
            harms.get(name, ""),
            causes.get(name, ""),
            rules.get(name, ""),
            name in summary.get("minor", ()),
            parse_rerun(summary.get("reruns", {}).get(name)),
        )
        for name, points in summary["tests"].items()
        if (test := lab.by_name.get(lab.current_name(name)))
    ]
    score, maximum = summary["score"], summary.get("max", lab.points)
    plain = breakdown(outcomes, Scheme(lab), alternatives=others)
    if (plain.score, plain.max) == (score, maximum):
        return breakdown(outcomes, scheme, decisions, others)
    # This result was graded with different point values, and stores only totals.
    sums = [Outcome("", "", score, True), Outcome("", "", maximum - score, False)]
    scheme = Scheme(lab.with_tests([Test("", "", "", maximum)]))
    return breakdown(sums, scheme, decisions)
