"""Implements --earlier-packages=yes for scoring. For a student who received the first
edition, parts and points that were added later count only if they raise the score."""

from __future__ import annotations

from dataclasses import replace
from itertools import combinations

from grader.migrations.editions import first_points
from grader.results.result import Result
from grader.results.score import Alternative
from labs.course.lab import Lab

_START = "These files come from an earlier package, so"


def _applies(lab: Lab, result: Result | None) -> bool:
    return bool(lab.earlier_packages and result and result.earlier_package)


def alternatives(lab: Lab, result: Result | None) -> list[Alternative]:
    """Returns the alternative scoring schemes for a result. Usually there are none."""
    if not _applies(lab, result):
        return []
    added, found = tuple(part.id for part in lab.added_parts), []
    for size in range(1, len(added) + 1):
        for parts in combinations(added, size):
            names = " and ".join(map(lab.part_name, parts))
            names = f"part{'s' if parts[1:] else ''} {names}"
            found.append(Alternative(parts, f"{_START} {names} did not count"))
    reason = f"{_START} that package's parts and points were used"
    return [*found, Alternative(added, reason, first_points(lab))]


def assigned(lab: Lab, result: Result | None) -> Lab:
    """Returns the lab without the parts that the student's package did not have."""
    if not _applies(lab, result):
        return lab
    return replace(lab, parts=tuple(p for p in lab.parts if p not in lab.added_parts))
