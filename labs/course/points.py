"""Divides a lab's 100 points among its parts, and each part's points among its tests.

lab_file.cc repeats this calculation for the judge's summary.
"""

from collections.abc import Mapping
from itertools import accumulate
from math import floor

LAB_POINTS = 100


def apportion(total: int, weights: Mapping[str, float]) -> dict[str, int]:
    """Divides `total` into whole numbers in proportion to `weights`. Rounding the
    running sum keeps the total exact, and each share within 1 of its exact value."""
    sums = list(accumulate(weights.values()))
    ends = [floor(total * each / sums[-1] + 0.5) for each in sums]
    return {name: end - start for name, start, end in zip(weights, [0, *ends], ends)}


def rounded(points: Mapping[str, float]) -> dict[str, int]:
    """Rounds points to whole numbers that add up to their rounded total. Points that
    are already whole do not change."""
    sums = accumulate(round(100 * each) for each in points.values())
    ends = [(hundredths + 50) // 100 for hundredths in sums]
    return {name: end - start for name, start, end in zip(points, [0, *ends], ends)}


def divide(
    parts: Mapping[str, float], tests: Mapping[str, Mapping[str, float]]
) -> dict[str, float]:
    """Returns each test's points, given the weights of the parts and of each part's
    tests. Parts get whole points, and tests get hundredths."""
    graded = {part: weight for part, weight in parts.items() if tests[part]}
    return {
        test: hundredths / 100
        for part, points in apportion(LAB_POINTS, graded).items()
        for test, hundredths in apportion(100 * points, tests[part]).items()
    }
