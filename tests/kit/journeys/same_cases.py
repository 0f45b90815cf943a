"""Checks that the x86 and Arm judges generate the same cases from the same seed.

Both judges test the same native host, and must send it the same calls.
"""

import json
import os
import platform
import sys
from pathlib import Path
from tempfile import NamedTemporaryFile

from labs.course.lab import Lab
from tests.support import PYTHON, run
from tests.verdicts.workbench import HOSTS, judge_of

OTHER_MACHINE = "aarch64" if platform.machine() == "x86_64" else "x86_64"
# A conda environment has neither static libraries nor a cross compiler.
IS_PORTABLE = not os.path.isdir(f"{sys.prefix}/conda-meta")
RECORDER = Path(__file__).with_name("record_calls.py")


def calls_by_test(lab: Lab, *judge: str | Path) -> dict[str, list[int]]:
    """Runs a judge's command line, and returns the checksums of each test's calls."""
    # The judge appends to the recorder's log, so each result follows its test's calls.
    with NamedTemporaryFile() as log:
        run(
            *judge,
            *(f"--wrap={word}" for word in (PYTHON, RECORDER, log.name)),
            f"--host={HOSTS / lab.id / 'host'}",
            f"--lab={lab.path}",
            f"--results={log.name}",
            "--gtest_filter=-Real*",  # real clusters are not deterministic
            *("--seed=1", "--steps=", "--quiet"),
        )
        tests, calls = {}, []
        for entry in map(json.loads, log):
            if isinstance(entry, int):
                calls.append(entry)
            else:
                tests[entry["test"]], calls = calls, []
    assert tests and all(tests.values()), "The recorder missed the calls of a test."
    return tests


def check_same_cases(kit: Path, lab: Lab, suite: str) -> None:
    """Compares the native judge with the one that was cross-compiled in `kit`."""
    judge = judge_of(lab, suite)
    cross = kit / "build/cross" / OTHER_MACHINE / "judge" / judge.name
    native = calls_by_test(lab, judge)
    emulated = calls_by_test(lab, f"qemu-{OTHER_MACHINE}", cross)
    different = [test for test in native if native[test] != emulated.get(test)]
    assert not different, (
        f"These tests make different calls on {OTHER_MACHINE}: {', '.join(different)}. "
        "Look for an expression with several random choices or calls to student code, "
        "and split it into separate statements."
    )
