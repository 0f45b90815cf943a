"""The scoring rules of earlier editions. Scores are recomputed from the stored verdicts
whenever a folder is opened, so classes from those editions need these rules to keep
their grades.

A lab's history.toml has the data. Its table [points] has each test's points in editions
1 and 2, and [added] lists, for each part, the tracks on which edition 1 lacked it.
"""

from dataclasses import replace
from itertools import combinations
from typing import Any

from grader.results.score import Alternative
from labs.course.lab import Lab, Test
from labs.course.lab_loader import HISTORY
from labs.course.syllabus import Syllabus
from labs.course.toml_reader import Reader, read_toml

FIRST, SECOND = 1, 2
_HARM_BY_PART = 7  # the first edition in which Lab.harm_by_part is true
_START = "These files come from an earlier package, so"


def _history(lab: Lab, key: str) -> dict[str, Any]:
    path = lab.home / HISTORY
    table = read_toml(path).get(key, {}) if path.is_file() else {}
    return Reader(path, f"[{key}]", table).table


def tests_of(lab: Lab, track: str, edition: int) -> list[Test]:
    """Returns the tests of edition 1 or 2, under the names that they had then. The list
    is empty if the lab has no history."""
    for column in (f"{track}{number}" for number in range(edition, SECOND + 1)):
        rows = _history(lab, "points").items()
        tests = [
            Test(name, row["part"], row["suite"], row[column])
            for name, row in rows
            if column in row
        ]
        if tests:
            return tests
    return []


def with_rules_of(lab: Lab, edition: int) -> Lab:
    """Returns a copy of `lab` with the scoring rules of `edition`."""
    given = lab.given
    if edition <= SECOND and (lab.id, lab.track) == ("lab4", "core"):
        given = tuple(dict.fromkeys(("coordinator.c", *given)))
    return replace(lab, given=given, harm_by_part=edition >= _HARM_BY_PART)


def _added_parts(lab: Lab, selection: Syllabus) -> tuple[str, ...]:
    """Returns the class's parts that cannot have been in an edition 1 package."""
    tracks = _history(lab, "added")
    # An explicit list of parts could select any part of the full track.
    track = "full" if selection.parts else lab.track
    added = tuple(part.id for part in lab.parts if track in tracks.get(part.id, ()))
    return () if selection.parts and len(added) == len(lab.parts) else added


def alternatives(lab: Lab, selection: Syllabus) -> list[Alternative]:
    """Returns the other ways to score files from edition 1 in a class that was graded
    with --earlier-packages=yes. Later parts and points could only raise their score."""
    added, found = _added_parts(lab, selection), []
    for size in range(1, len(added) + 1):
        for parts in combinations(added, size):
            names = " and ".join(map(lab.part_name, parts))
            names = f"part{'s' if parts[1:] else ''} {names}"
            found.append(Alternative(parts, f"{_START} {names} did not count"))
    tests = tests_of(lab, lab.track, FIRST)
    points = {lab.current_name(test.name): test.points for test in tests}
    reason = f"{_START} that package's parts and points were used"
    return [*found, Alternative(added, reason, points)]
