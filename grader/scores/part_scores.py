"""Divides a student's score among the parts of a lab.

A failed test is charged its share of its cause's cost. A test in a capped group
therefore keeps some of its points. The parts add up to the score, unless the deduction
for safety failures exceeds the points that the unsafe parts have earned.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from grader.scores.causes import Cause, rounded_to_sum
from grader.scores.entries import Entry
from grader.scores.visibility import ShownTest
from labs.course.lab import Part, total


@dataclass(frozen=True)
class PartScore:
    part: Part
    tests: list[ShownTest]
    share: float = 0  # the part's share of the deduction for safety failures

    @property
    def earned(self) -> float:
        return max(0, total(test.points for test in self.tests))

    @property
    def deduction(self) -> float:
        return min(self.share, self.earned)

    @property
    def excess(self) -> float:
        """The rest of `share`, which is subtracted from the lab's total instead."""
        return total([self.share, -self.deduction])

    @property
    def score(self) -> float:
        return total([self.earned, -self.deduction])

    @property
    def max(self) -> float:
        return total(test.max for test in self.tests)


def _shares(points: float, weights: dict[str, float]) -> dict[str, float]:
    """Divides points in proportion to the weights."""
    whole = sum(weights.values()) or 1
    shares = [points * weight / whole for weight in weights.values()]
    return dict(zip(weights, rounded_to_sum(shares, points)))


def _safety_deductions(entry: Entry, causes: Sequence[Cause]) -> dict[str, float]:
    """Divides the deduction among the parts with safety failures, by part ID."""
    assert entry.breakdown.charges is not None
    points = total(cause.points or 0 for cause in causes if cause.is_safety_deduction)
    unsafe = Counter(f.part for f in entry.breakdown.charges.failed.values() if f.harm)
    return _shares(points, dict(unsafe))


def part_scores(
    entry: Entry, tests: Sequence[ShownTest], causes: Sequence[Cause]
) -> list[PartScore]:
    """If the score was scaled to a different maximum, the tests' points are not
    adjusted."""
    costs: dict[str, float] = {}  # by the name that the student sees
    deductions: dict[str, float] = {}
    if entry.breakdown.charges and not entry.breakdown.allowance:
        deductions = _safety_deductions(entry, causes)
        for cause in (each for each in causes if each.points is not None):
            worth = {failure.test.name: failure.test.max for failure in cause.failures}
            costs |= _shares(cause.points or 0, worth)
    charged = [
        t._replace(points=total([t.max, -costs[t.name]])) if t.name in costs else t
        for t in tests
    ]
    return [
        PartScore(p, [t for t in charged if t.part == p.id], deductions.get(p.id, 0))
        for p in entry.lab.parts
    ]
