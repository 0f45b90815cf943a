"""Computes the score of a submission that was started from an earlier package.

Such a package lacked the lab's added parts. Each added part therefore counts only if it
raises the student's percentage, and that percentage is applied to the lab's points. If
the points that the earlier package announced give a higher percentage, they are used.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from itertools import combinations

from grader.common.text import number
from labs.course.lab import total


@dataclass(frozen=True)
class Allowance:
    """The compensation for the changes to a lab since the student's package."""

    parts: tuple[str, ...]  # the IDs of the added parts that do not count
    points: float  # is added to the sum of the tests' points
    reason: str  # names no test, so students may see it


# Returns the score and the maximum of a submission without the given parts.
ScoreWithout = Callable[[Collection[str]], tuple[float, float]]


def omitted_parts(added: Sequence[str], score_without: ScoreWithout) -> tuple[str, ...]:
    """Returns the added parts to omit for the best percentage, as few as possible."""

    def share(parts: Collection[str]) -> float:
        score, maximum = score_without(parts)
        return round(score / maximum, 9) if maximum else 0

    sizes = range(len(added) + 1)
    return max((parts for n in sizes for parts in combinations(added, n)), key=share)


def _scaled(score: float, of: float, maximum: float) -> float:
    return maximum if score == of else round(score / of * maximum, 2)


def for_earlier_points(
    parts: tuple[str, ...], score: float, of: float, maximum: float, unscaled: float
) -> Allowance:
    """Like for_parts(), for a `score` that uses the points of the earlier package."""
    scaled = _scaled(score, of, maximum)
    return Allowance(
        parts,
        total([scaled, -unscaled]),
        "These files come from an earlier package, so that package's parts and points "
        f"were used. The tests earned {number(score)} of {number(of)} such points, "
        f"which is scaled to {number(scaled)} of {number(maximum)}.",
    )


def for_parts(
    parts: tuple[str, ...], score: float, of: float, maximum: float, unscaled: float
) -> Allowance:
    """Returns the points to add to `unscaled`, so that the student's percentage equals
    the percentage without `parts` (`score` / `of`)."""
    scaled = _scaled(score, of, maximum)
    names = f"part{'s' if parts[1:] else ''} {' and '.join(parts)}"
    return Allowance(
        parts,
        total([scaled, -unscaled]),
        f"These files come from an earlier package, so {names} did not count. The "
        f"other parts earned {number(score)} of {number(of)} points, which is scaled "
        f"to {number(scaled)} of {number(maximum)}.",
    )
