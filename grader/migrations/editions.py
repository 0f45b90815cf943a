"""Compares the editions of a lab, and freezes the points of an earlier one."""

from __future__ import annotations

from dataclasses import replace

from labs.course import frozen
from labs.course.frozen import Frozen
from labs.course.history import (
    FIRST,
    FIRST_SAVED_EDITION,
    as_of,
    saved_copy,
    tests_of,
    weights_of,
)
from labs.course.lab import EDITION, RULE_EDITIONS, Lab, Test
from labs.course.syllabus import Syllabus, chosen

NEW_FILES_EDITION = 4  # the last edition that added a file to a lab


def latest_like(lab: Lab, edition: int) -> int:
    """Returns the latest edition with the same parts, points and rules as `edition`."""
    if edition <= FIRST and lab.added_parts:
        return FIRST
    for number in range(edition, EDITION):
        adds_tests = any(test.since == number + 1 for test in lab.tests)
        adds_rules = number + 1 in RULE_EDITIONS.values()
        changes_points = tests_of(lab, number) or saved_copy(lab, number)
        if adds_tests or adds_rules or changes_points or weights_of(lab, number):
            return number
    return EDITION


def has_changed(lab: Lab) -> bool:
    """Returns whether any earlier edition had different parts or points."""
    return latest_like(lab, FIRST) != EDITION


def is_foreign(lab: Lab, edition: int) -> bool:
    """Returns whether a submission's edition is known, and differs from the class's."""
    return edition not in (0, lab.edition, latest_like(lab, lab.edition))


def is_mixed_class(lab: Lab) -> bool:
    """Returns whether the class also accepts submissions from the first edition."""
    return bool(lab.earlier_packages) and lab.edition != FIRST


def is_current(lab: Lab, edition: int) -> bool:
    """Returns whether this edition has the same parts and tests as the current one."""
    return edition >= FIRST_SAVED_EDITION and as_of(lab, edition) is lab


def new_files(lab: Lab) -> set[str]:
    """Returns the files that editions before NEW_FILES_EDITION lacked."""
    return set(lab.files) - set((saved_copy(lab, NEW_FILES_EDITION - 1) or lab).files)


def first_points(lab: Lab) -> dict[str, float]:
    """Returns the first edition's points by the tests' current names."""
    return {lab.current_name(t.name): t.points for t in _tests_since(lab, FIRST)}


def _tests_since(lab: Lab, edition: int) -> tuple[Test, ...]:
    return next(filter(None, (tests_of(lab, n) for n in range(edition, EDITION))), ())


def selection_for(old: Lab, kit: Lab, selection: Syllabus) -> Syllabus:
    """Converts a selection of the kit's parts into a selection of the parts of `old`.
    Parts that `old` lacks are replaced by those that have since become optional."""
    parts, known = set(selection.parts), {part.id for part in old.parts}
    if not parts <= known:
        parts = (parts | {part.id for part in kit.parts if part.optional}) & known
    return Syllabus(selection.track, tuple(sorted(parts)))


def freeze(lab: Lab, syllabus: Syllabus, edition: int) -> Frozen:
    """Returns an edition's parts and points for a selection. A selection that lists a
    later part can only have been handed out in the current edition."""
    old = as_of(lab, edition)
    if old is lab or set(syllabus.parts) <= {part.id for part in old.parts}:
        lab = old
    else:
        edition = EDITION
    current = frozen.freeze(replace(lab, edition=edition), syllabus)
    selected = chosen(lab, syllabus)
    lacking = selected.added_parts if edition == FIRST else ()
    parts = tuple(part.id for part in selected.parts if part not in lacking)
    tests = frozenset(t for t in _tests_since(selected, edition) if t.part in parts)
    tests = tests or frozenset(t for t in current.tests if t.part in parts)
    return replace(current, parts=parts, tests=tests, edition=edition)
