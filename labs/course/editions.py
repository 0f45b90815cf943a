"""The points of the earlier edition of the student packages.

That edition lacked the parts that lab.toml marks as `added`. If its tests were worth
other points, the lab's folder lists them in edition1.toml.
"""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from pathlib import Path

from labs.course import frozen
from labs.course.frozen import Frozen
from labs.course.lab import Lab, Test, read_toml
from labs.course.syllabus import Syllabus, chosen

EARLIER = 1
TABLE = f"edition{EARLIER}.toml"


@cache
def _table(path: Path, track: str) -> tuple[Test, ...]:
    return tuple(frozen.read_points(path, read_toml(path).get(track, {})))


def _earlier_tests(lab: Lab) -> tuple[Test, ...]:
    path = lab.home / TABLE
    return _table(path, lab.track) if path.is_file() else ()


def differ(lab: Lab) -> bool:
    """Returns whether the edition affects the grading of this lab."""
    return bool(lab.added_parts or _earlier_tests(lab))


def earlier_points(lab: Lab) -> dict[str, float]:
    """Returns the earlier edition's points by the tests' current names."""
    return {lab.current_name(test.name): test.points for test in _earlier_tests(lab)}


def freeze_earlier(lab: Lab, syllabus: Syllabus) -> Frozen:
    """Returns the earlier edition's parts and points for a selection."""
    current, selected = frozen.freeze(lab, syllabus), chosen(lab, syllabus)
    parts = tuple(p.id for p in selected.parts if p not in selected.added_parts)
    tests = frozenset(t for t in _earlier_tests(selected) if t.part in parts)
    tests = tests or frozenset(t for t in current.tests if t.part in parts)
    return replace(current, parts=parts, tests=tests, edition=EARLIER)
