"""Drops a test, or passes it for everybody.

Waivers are applied when results are read. The stored verdicts do not change, so a
waiver needs no regrade and can be undone.
"""

import argparse
from collections.abc import Mapping, Sequence
from difflib import get_close_matches

from grader.common.errors import GraderError
from grader.results.score import Scheme
from grader.results.statuses import Waiver
from labs.course.lab import Lab

Waivers = Mapping[str, Waiver]  # by test name
DROP_WARNING = (
    "dropping a test lowers the maximum, which can lower a student's percentage. That "
    "includes students who failed the test but were not charged for it, because their "
    "mistake's cost is capped. --pass-test keeps the maximum."
)
_OPTIONS = {
    "drop_test": (Waiver.DROPPED, "do not count this test, which lowers the maximum"),
    "pass_test": (Waiver.PASSED, "give everybody the points for this test"),
    "restore_test": (None, "undo --drop-test or --pass-test"),
}


def _flag(option: str) -> str:
    return "--" + option.replace("_", "-")


def add_arguments(parser: argparse.ArgumentParser, stored: bool = True) -> None:
    """Adds the options. `stored` is true if the choice is saved with the results."""
    for option, (waiver, text) in _OPTIONS.items():
        if stored or waiver is not None:
            parser.add_argument(
                _flag(option),
                action="append",
                default=[],
                metavar="TEST",
                help=text + ("; later commands remember this" if stored else ""),
            )


def requested(
    labs: Sequence[Lab], args: argparse.Namespace
) -> dict[str, Waiver | None]:
    """Maps each test named on the command line to its requested waiver. A value of None
    removes the test's waiver."""
    known = [test.name for lab in labs for test in lab.tests]
    renamed = {old: new for lab in labs for old, new in lab.renamed.items()}
    found: dict[str, Waiver | None] = {}
    for option, (waiver, _) in _OPTIONS.items():
        for typed in getattr(args, option, []):
            name = typed if typed in known else renamed.get(typed, typed)
            if name not in known:
                similar = get_close_matches(name, known, 1)
                advice = f"did you mean {similar[0]}?" if similar else ""
                raise GraderError(
                    f"{_flag(option)} {name}: there is no such test; "
                    + (advice or "the overview lists the names of all tests")
                )
            if found.setdefault(name, waiver) != waiver:
                raise GraderError(f"{name} is named in two options; remove one of them")
    return found


def flags(waivers: Waivers) -> list[str]:
    """Returns the command-line options that request these waivers."""
    options = {waiver: _flag(option) for option, (waiver, _) in _OPTIONS.items()}
    return [f"{options[waiver]}={name}" for name, waiver in waivers.items()]


def updated(lab: Lab, old: Waivers, changes: Mapping[str, Waiver | None]) -> Waivers:
    """Returns a lab's waivers after the requested changes."""
    old = {lab.current_name(name): waiver for name, waiver in old.items()}
    merged = {name: changes.get(name, old.get(name)) for name in lab.by_name}
    new = {name: waiver for name, waiver in merged.items() if waiver is not None}
    if not Scheme(lab, new).max:
        raise GraderError(f"cannot drop every test of {lab.id}; keep at least one")
    return new
