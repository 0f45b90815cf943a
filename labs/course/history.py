"""Reads the parts and points that a lab had in earlier editions of its package.

They are in the lab's history.toml. Its table [points] has each test's points in
editions 1 and 2. For a later edition N, the table [editionN] has the files, parts and
tests of that edition's lab.toml, and [weights.editionN] has only the weights of single
tests. An edition is listed only if the next one changed it.

An instructor's lab may instead have a file editionN.toml for each edition.
"""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from labs.course.lab import EDITION, Lab, Test
from labs.course.lab_loader import HISTORY, parse_lab, read_points
from labs.course.toml_reader import Reader, read_toml

FIRST, SECOND = 1, 2
FIRST_SAVED_EDITION = 3  # the first edition that has a table [editionN]
_SHOP_RULES = {"disks": 5, "averaged": 6}  # the first edition of each


def as_of(lab: Lab, edition: int) -> Lab:
    """Returns the lab with the files, parts, tests and weights of `edition`.
    If nothing has changed since then, returns `lab` itself."""
    for number in reversed(range(edition, EDITION)):
        if old := saved_copy(lab, number):
            lab = replace(lab, files=old.files, needs=old.needs, parts=old.parts)
            lab = lab.with_tests(old.tests)
        elif weights := weights_of(lab, number):
            lab = lab.with_tests(
                replace(t, weight=weights.get(t.name, t.weight)) for t in lab.tests
            ).with_divided_points()
    tests = [test for test in lab.tests if (test.since or 0) <= edition]
    if len(tests) == len(lab.tests) or not lab.is_weighted:
        return lab
    return lab.with_tests(tests).with_divided_points()


def weights_of(lab: Lab, edition: int) -> dict[str, float]:
    """Returns the weights that the next edition changed, by current test name."""
    path, key = lab.home / HISTORY, f"edition{edition}"
    table = _table(path).get("weights", {}).get(key, {}) if lab.is_weighted else {}
    reader = Reader(path, f"[weights.{key}]", table)
    return {lab.current_name(name): reader.points(name) for name in reader.table}


def saved_copy(lab: Lab, edition: int) -> Lab | None:
    """Returns the lab.toml of an earlier edition, if the next edition changed it."""
    # A lab.toml without weights has the final points of one class.
    applies = edition >= FIRST_SAVED_EDITION and lab.is_weighted
    return _saved_copy(lab.home, lab.slug, edition) if applies else None


def tests_of(lab: Lab, edition: int) -> tuple[Test, ...]:
    """Returns the tests of edition 1 or 2 on the lab's track, under the names that they
    had then. The result is empty if the next edition has the same points."""
    # A lab.toml without weights is the instructor's own table for the second edition.
    applies = edition == FIRST or lab.is_weighted
    return _tests(lab.home, lab.track, edition) if applies else ()


def shop_rules(edition: int) -> set[str]:
    """Returns the handout's shop-related conditions that are true for an edition."""
    return {name for name, first in _SHOP_RULES.items() if edition >= first}


def given(lab: Lab, edition: int) -> tuple[str, ...]:
    """Returns further files that always come from the reference in an old edition."""
    applies = edition <= SECOND and (lab.id, lab.track) == ("lab4", "core")
    return ("coordinator.c",) if applies and "coordinator.c" not in lab.given else ()


@cache
def _table(path: Path) -> dict[str, Any]:
    return read_toml(path) if path.is_file() else {}


@cache
def _saved_copy(home: Path, slug: str, edition: int) -> Lab | None:
    path = home / HISTORY
    if table := _table(path).get(f"edition{edition}"):
        return parse_lab(path, {"id": slug, "slug": slug, "title": slug, **table})
    path = home / f"edition{edition}.toml"
    return parse_lab(path, _table(path)) if _table(path) else None


@cache
def _tests(home: Path, track: str, edition: int) -> tuple[Test, ...]:
    path, column = home / HISTORY, f"{track}{edition}"
    tests = []
    for name, row in _table(path).get("points", {}).items():
        if column in row:
            reader = Reader(path, name, row)
            part, suite = reader.text("part"), reader.text("suite")
            tests.append(Test(name, part, suite, reader.points(column)))
    path = home / f"edition{edition}.toml"
    return tuple(tests or read_points(path, _table(path).get(track, {})))
