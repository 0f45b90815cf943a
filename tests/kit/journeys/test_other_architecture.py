"""Checks the binaries that `make handout` builds for the other architecture.

The x86 and Arm judges must generate the same cases from the same seed. Both test the
same native host, and must send it the same calls.

This needs Debian 14's cross compiler. On other systems, run it in a minimal Debian 14
with `make test-install TARGETS=arm`.
"""

import json
import subprocess
from pathlib import Path
from tempfile import NamedTemporaryFile

import pytest

from labs.course.lab import SUITES, Lab
from labs.course.lab_loader import all_labs
from tests.builds import copy_objects
from tests.kit.journeys.clone import OTHER_MACHINE, check_programs, clean_clone
from tests.support import PYTHON, make, run
from tests.verdicts.workbench import HOSTS, judge_of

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


@pytest.mark.thorough(only=True)
def test_the_other_architecture_gets_the_same_tests(tmp_path: Path) -> None:
    kit = clean_clone(tmp_path / "kit")
    script = "handouts/tools/cross-compiler.sh"
    command = ["sh", script, OTHER_MACHINE, f"build/cross/{OTHER_MACHINE}"]
    setup = subprocess.run(command, cwd=kit, capture_output=True, text=True)
    if setup.returncode != 0:
        pytest.skip(setup.stderr.strip())
    copy_objects(kit, judges=True)
    assert f"no {OTHER_MACHINE} binaries" not in make(kit, "handout")
    (student := tmp_path / "student").mkdir()
    for package in kit.glob("build/handout/dynamo-*.tar.gz"):
        run("tar", "xf", package, "--strip-components=1", cwd=student)
    check_programs(student, OTHER_MACHINE)
    for lab in all_labs():
        make(kit, "cross-judges", f"MACHINE={OTHER_MACHINE}", f"LAB={lab.id}")
        for suite in SUITES:
            check_same_cases(kit, lab, suite)
