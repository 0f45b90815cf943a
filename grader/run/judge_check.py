"""Checks that lab.toml and the built judges list the same tests."""

import subprocess
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import judge_path
from labs.course.lab import SUITES, Lab


def list_tests(judge: Path) -> list[str]:
    """Returns the names of a judge's tests, in the order of --gtest_list_tests."""
    try:
        process = subprocess.run(
            [str(judge), "--gtest_list_tests"],
            text=True,
            capture_output=True,
            timeout=60,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise GraderError(
            f"cannot run the judge {judge} ({error}); build it with 'make judges'"
        ) from None
    if process.returncode != 0:
        raise GraderError(
            f"the judge {judge} failed to list its tests: "
            f"{process.stderr.strip()[-200:]}"
        )
    names, group = [], ""
    for line in process.stdout.splitlines():
        word = line.split("#")[0].strip()
        if line.startswith(" ") and word:
            names.append(group + word)
        elif word.endswith(".") and " " not in word:
            group = word
    return names


def check_judges(lab: Lab, judges: Path) -> tuple[list[str], list[str]]:
    """Compares lab.toml with the judges. Returns one message for each mismatch, and one
    for each test that lab.toml omits."""
    problems: list[str] = []
    omitted: list[str] = []
    for suite in SUITES:
        expected = [t.name for t in lab.of(suite) if not (t.retired or t.puzzle)]
        if not expected:
            continue
        actual = list_tests(judge_path(judges, lab, suite))
        problems += [
            f"{name} appears twice in the {suite} judge"
            for name in sorted({n for n in actual if actual.count(n) > 1})
        ]
        problems += [
            f"{name} is listed as {suite} in lab.toml, but is missing from that judge"
            for name in expected
            if name not in actual
        ]
        for name in actual:
            start = f"{name} is in the {suite} judge, but lab.toml"
            if name not in lab.by_name:
                omitted.append(f"{start} does not list it, so it is worth no points")
            elif name not in expected:
                problems.append(f"{start} lists it as {lab.suites[name]}")
    return problems, omitted
