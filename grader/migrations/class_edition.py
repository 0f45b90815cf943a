"""Decides which edition of the package a class has."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable

from grader.migrations.editions import latest_like
from grader.results.settings import Settings
from labs.course.frozen import Frozen
from labs.course.history import FIRST, SECOND
from labs.course.lab import EDITION, Lab
from labs.course.lab_loader import load_lab
from labs.course.syllabus import Syllabus, chosen

Count = Callable[[Lab], Counter[int]]  # counts a download's submissions by edition


def _most_common(votes: Counter[int], default: int) -> int:
    """Ties go to the later edition."""
    return max(votes, key=lambda edition: (votes[edition], edition), default=default)


def choose(
    kit: Lab,
    selection: Syllabus,
    record: Frozen | None,
    stored: Settings,
    is_new: bool,
    count: Count | None,
) -> int:
    """Returns the recorded edition. For a new class, returns the most common edition
    among its submissions. Setting --earlier-packages to either value rules out the
    first edition."""
    edition = record.edition if record else EDITION
    if is_new and count:
        edition = _most_common(count(chosen(kit, selection)), EDITION)
    if edition != FIRST or stored.earlier_packages is None:
        return edition
    lab = chosen(kit, selection)
    votes = count(lab) if count else Counter()
    del votes[FIRST]
    return _most_common(votes, latest_like(lab, SECOND))


def option_to_switch(lab: Lab, selection: Syllabus, count: Count) -> str | None:
    """If most submissions come from a later package than the class's, returns the
    option that switches the class to it."""
    if lab.edition == EDITION:
        return None
    current = chosen(load_lab(lab.path), selection)
    stored = latest_like(current, lab.edition)
    if _most_common(count(current), stored) <= stored:
        return None
    return "--earlier-packages=no" if stored == FIRST else "--update points"
