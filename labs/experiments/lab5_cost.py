"""Explains the cost of a sales day, by comparison with the reference store."""

from dataclasses import dataclass
from pathlib import Path

from labs.experiments.lab5_days import Scorecard, reference_program, replay

# Maps each cost component to the hint that is shown when it is too high.
PARTS = {
    "calls": "The shop probably has to retry or hedge more calls on your store.",
    "messages": "Look for needless retransmissions, read repairs and replies.",
    "timers": "A timer costs time when it fires, so end an operation and cancel its "
    "timers as soon as it has nothing left to do.",
    "syncs": "Look for handlers that write to the store although nothing has changed.",
}
HEADINGS = ["calls", "messages", "timers", "disk syncs", "total"]

SHORT_DAY = "crashes"
SHORT_DAY_REQUESTS = 2000  # replaying a day of this size takes little time
TOLERANCE = 0.05  # equivalent stores differ a little, because their runs diverge


@dataclass(frozen=True)
class Comparison:
    """The same shop, day and seed on the student's store and on the reference store."""

    own: Scorecard
    reference: Scorecard


def is_measured(card: Scorecard) -> bool:
    """Scorecards from real clusters or older releases have no cost breakdown."""
    return bool(card["figures"].get("cost_parts"))


def _is_complete(card: Scorecard) -> bool:
    return card["figures"]["collapsed_ms"] is None


def compare(card: Scorecard, program: Path) -> Comparison | None:
    """Compares the cost of the student's store (in `program`) with the reference's.

    Returns None if no comparison is possible. Uses SHORT_DAY instead if the day was
    long and met the goal (to save time), or if overload distorted its cost.
    """
    if card["real"]:
        return None
    is_short = len(card["timeline"]["due_ms"]) <= SHORT_DAY_REQUESTS
    days = [SHORT_DAY]
    if _is_complete(card) and (is_short or not card["meets_goal"]):
        days.insert(0, card["day"])
    seed = int(card["seed"], 16)
    for day in days:
        own = card if day == card["day"] else replay(program, day, seed)
        reference = replay(reference_program(program), day, seed)
        if own and reference and _is_complete(own) and _is_complete(reference):
            return Comparison(own, reference)
    return None


def _part_ms(card: Scorecard, part: str) -> float:
    return float(card["figures"]["cost_parts"][part]["ms"])


def describe_events(card: Scorecard) -> str:
    """Describes the per-request event counts from which the cost was computed."""
    if not is_measured(card):
        return ""
    figures = card["figures"]
    # If the system collapsed, only the requests before the collapse count.
    requests = figures["work_us"] / 1000 / figures["cost_ms"]
    calls, messages, timers, syncs = (
        figures["cost_parts"][part]["count"] / requests for part in PARTS
    )
    return (
        f"Per request, this run had {calls:.1f} calls, {messages:.1f} messages, "
        f"{timers:.1f} timers and {syncs:.1f} disk syncs. The messages include those "
        "that a node sends to itself."
    )


def explanation(card: Scorecard, comparison: Comparison | None) -> str:
    """Says why the student's store is more expensive. Returns "" if it is not."""
    if comparison is None:
        return ""
    own, reference = comparison.own, comparison.reference
    excess = own["figures"]["cost_ms"] / reference["figures"]["cost_ms"] - 1
    if excess < TOLERANCE:
        return ""
    part = max(PARTS, key=lambda name: _part_ms(own, name) - _part_ms(reference, name))
    day = "this shop" if own is card else f"this shop on the short {own['day']} day"
    return (
        f"With {day}, your store costs {excess:.0%} more than the reference store. "
        f"The largest difference is in {dict(zip(PARTS, HEADINGS))[part]}: "
        f"{_part_ms(own, part):.2f} ms per request instead of "
        f"{_part_ms(reference, part):.2f} ms. {PARTS[part]}"
    )


def cost_rows(
    card: Scorecard, comparison: Comparison | None, previous: Scorecard | None = None
) -> list[list[str]]:
    """Returns a row for each run, with its name and a value for each of HEADINGS."""
    runs = {"This run": card}
    if previous:
        runs["Previous run"] = previous
    if comparison and comparison.own is card:
        runs["Reference store"] = comparison.reference
    return [
        [name, *(f"{_part_ms(run, part):.2f}" for part in PARTS)]
        + [f"{run['figures']['cost_ms']:.2f}"]
        for name, run in runs.items()
        if is_measured(run)
    ]
