"""Checks that lab.toml and the built judges list the same tests."""

import subprocess
from pathlib import Path
from typing import Sequence

from grader.common.errors import GraderError
from grader.common.paths import judge_path
from labs.course.lab import SUITES, Lab


def listed(judge: Path, prefix: Sequence[str] = ()) -> list[str]:
    """Returns the names of a judge's tests, in the order of --gtest_list_tests."""
    try:
        done = subprocess.run(
            [*prefix, str(judge), "--gtest_list_tests"],
            text=True,
            capture_output=True,
            timeout=60,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise GraderError(
            f"the judge {judge} does not run ({error}); " "make it with 'make judges'"
        ) from None
    if done.returncode != 0:
        raise GraderError(
            f"the judge {judge} cannot list its tests: " f"{done.stderr.strip()[-200:]}"
        )
    names, group = [], ""
    for line in done.stdout.splitlines():
        word = line.split("#")[0].strip()
        if line.startswith(" ") and word:
            names.append(group + word)
        elif word.endswith(".") and " " not in word:
            group = word
    return names


def check_judges(lab: Lab, judges: Path) -> list[str]:
    """Returns one message for each mismatch between lab.toml and the judges."""
    wrong: list[str] = []
    for suite in SUITES:
        want = [test.name for test in lab.of(suite)]
        if not want:
            continue
        have = listed(judge_path(judges, lab, suite))
        wrong += [
            f"{name} is in the {suite} judge twice"
            for name in sorted({n for n in have if have.count(n) > 1})
        ]
        wrong += [
            f"{name} is in lab.toml as {suite}, but its judge lacks it"
            for name in want
            if name not in have
        ]
        for name in have:
            if name not in want:
                other = lab.by_name.get(name)
                wrong.append(
                    f"{name} is in the {suite} judge, but lab.toml "
                    + (
                        f"lists it as {other.suite}"
                        if other
                        else "does not list it, so it counts for nothing"
                    )
                )
    return wrong
