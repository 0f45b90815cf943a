"""Computes the deduction that gives harmful mistakes a minimum cost.

The judge reports a harm for a failure that shows a lost write, a stale read or a
duplicate put. All such failures together cost at least the lab's `harm_share`.
tests/harness/report/verdict_printer.cc explains the same rule to students at home.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from math import ceil

from grader.common.text import number
from labs.course.lab import Lab


@dataclass(frozen=True)
class Deduction:
    """Points that are subtracted from the sum of the tests' points."""

    points: float
    reason: str  # one sentence that names no test, so students may see it


def for_harm(
    lab: Lab,
    failures: Sequence[tuple[str, float]],
    earned: float,
    omitted: float = 0,
) -> Deduction | None:
    """Returns the deduction, or None if there is none. `failures` holds the harm and
    the value of each test that failed with a harm. The deduction never exceeds the
    `earned` points. `omitted` is the value of the parts that do not count."""
    worth = sum(points for _, points in failures)
    missing = lab.harm_share * (lab.points - omitted) - worth
    # Round up to hundredths, which is the precision of the gradebook.
    points = min(earned, ceil(round(missing * 100, 6)) / 100)
    if not failures or points <= 0:
        return None
    harms = " or a ".join(sorted({harm for harm, _ in failures}))
    return Deduction(
        points,
        f"Failures that show a {harms} together cost at least "
        f"{lab.harm_share * 100:g}% of the lab's points; these tests are worth only "
        f"{number(worth)}, so the score is reduced by another {number(points)}.",
    )
