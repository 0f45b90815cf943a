"""Detects a platform's export that a later one has superseded.

An old export hides the changes made on the platform since, such as a late penalty, so
an import file that is based on it would undo them. An export is identified by its
contents and its modification time. A newly saved file is therefore accepted even if it
equals an old one.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Sequence
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from grader.common.errors import GraderError
from grader.rosters import stored_roster
from grader.rosters.roster import Roster
from grader.scores import delivery_log
from labs.course.lab import Lab

# Files that were copied together get nearly equal modification times, in any order.
COPY_TOLERANCE_S = 1


class Export(NamedTuple):
    saved: float  # the file's modification time
    digest: str
    used: float  # when a command first read the file
    name: str
    # These two lists are emptied once a later export has all the same students.
    titles: list[str]
    students: list[str]

    @property
    def identity(self) -> tuple[float, str]:
        return self.saved, self.digest

    def has_students_of(self, other: Export) -> bool:
        """Most students must match, because two sections may have a few in common."""
        common = set(self.students).intersection(other.students)
        return 2 * len(common) > min(len(self.students), len(other.students))


def _describe(path: Path, roster: Roster) -> Export:
    digest = sha256(json.dumps([roster.header, roster.rows]).encode()).hexdigest()[:12]
    keys = sorted(student.key for student in roster.students.values())
    saved = path.stat().st_mtime
    return Export(saved, digest, time.time(), path.name, roster.header, keys)


def _load(out: Path) -> list[Export]:
    def parse(records: delivery_log.Records) -> list[Export]:
        rows = (Export(*row) for _, row in records("export"))
        return [e._replace(saved=float(e.saved), used=float(e.used)) for e in rows]

    return delivery_log.load(out, parse)


def _known(given: Export, roster: Roster, lab: Lab, out: Path) -> Iterator[Export]:
    """Yields the exports that show this lab's grades, including those that were
    recorded for other labs."""
    yield from _load(out)
    if not roster.format.only_column:
        for folder in stored_roster.other_labs(lab, out):
            for each in _load(folder):
                if each.identity == given.identity or {*given.titles} <= {*each.titles}:
                    yield each


def _successor(given: Export, known: Sequence[Export]) -> Export | None:
    """Returns an export that has superseded `given`, if there is one."""
    first_use = min(e.used for e in (given, *known) if e.identity == given.identity)
    for each in known:
        # A time in the future comes from a wrong clock, and would block every export.
        saved = min(each.saved, each.used)
        is_later = saved > given.saved + COPY_TOLERANCE_S or each.used > first_use
        is_plausible = each.used <= given.used
        if is_later and is_plausible and each.digest != given.digest:
            if each.has_students_of(given):
                return each
    return None


def check(path: Path, roster: Roster, lab: Lab, out: Path) -> None:
    """Raises GraderError if the export that was read from `path` is superseded."""
    if roster.is_hand_made:
        return
    given = _describe(path, roster)
    if later := _successor(given, list(_known(given, roster, lab, out))):
        raise GraderError(
            f"{path} is older than the export {later.name!r}, which you have already "
            "used. Its import file could undo later changes, such as a late penalty, "
            "so nothing was written. Save a new export, and pass that to --roster"
        )


def record(path: Path, roster: Roster, lab: Lab, out: Path) -> None:
    """Adds an export to the lab's log, unless it is known or superseded."""
    given, own = _describe(path, roster), _load(out)
    if roster.is_hand_made or any(each.identity == given.identity for each in own):
        return
    known = list(_known(given, roster, lab, out))
    if _successor(given, known):
        return
    used = min(e.used for e in (given, *known) if e.identity == given.identity)
    own = [
        e._replace(titles=[], students=[]) if {*e.students} <= {*given.students} else e
        for e in own
    ]
    own.append(given._replace(used=used))
    delivery_log.save(out, export={f"{e.saved} {e.digest}": e for e in own})
