"""Drops a test, or passes it for everybody.

Waivers are applied when results are read. The stored verdicts do not change, so a
waiver needs no regrade and can be undone.
"""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence
from dataclasses import fields, replace
from difflib import get_close_matches

from grader.common.errors import GraderError
from grader.results.reader import with_tests
from grader.results.result import Result, TestResult
from grader.results.statuses import Waiver
from labs.course.lab import Lab

Waivers = Mapping[str, Waiver]  # by test name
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
    """Returns the waiver that the command line requests for each test that it names, or
    None if the test is to be restored."""
    known = [test.name for lab in labs for test in lab.tests]
    found: dict[str, Waiver | None] = {}
    for option, (waiver, _) in _OPTIONS.items():
        for name in getattr(args, option, []):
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
    merged = {name: changes.get(name, old.get(name)) for name in lab.by_name}
    new = {name: waiver for name, waiver in merged.items() if waiver is not None}
    if not waived_lab(lab, new).points:
        raise GraderError(f"cannot drop every test of {lab.id}; keep at least one")
    return new


def waived_lab(lab: Lab, waivers: Waivers) -> Lab:
    """Returns a copy of the lab in which dropped tests are worth zero points."""
    if not waivers:
        return lab
    tests = tuple(
        replace(test, points=0) if waivers.get(test.name) == Waiver.DROPPED else test
        for test in lab.tests
    )
    return replace(lab, tests=tests, by_name={test.name: test for test in tests})


def _waived_test(test: TestResult, waiver: Waiver | None) -> TestResult:
    if waiver is None:
        return test
    points = test.max if waiver == Waiver.PASSED else 0
    return replace(test, points=points, max=points, harm="", waiver=waiver)


def waived_result(
    result: Result, lab: Lab, waivers: Waivers, earlier_packages: bool = True
) -> Result:
    """Returns a copy of the result with the waivers applied. `lab` must come from
    waived_lab(). Unless `earlier_packages` is true, any allowance is removed."""
    if not waivers and (earlier_packages or not result.earlier_package):
        return result
    result = with_tests(result)
    waived = Result(
        **{each.name: getattr(result, each.name) for each in fields(Result)}
    )
    waived.tests = [_waived_test(t, waivers.get(t.name)) for t in result.tests]
    lost = sum(old.max - new.max for old, new in zip(result.tests, waived.tests))
    waived.max = round(result.max - lost, 6) if result.tests else lab.points
    waived.earlier_package = result.earlier_package and earlier_packages
    waived.update_score(lab)
    return waived
