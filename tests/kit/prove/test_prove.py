"""Tests that tests/prove.py selects its steps, reports skips and cleans up."""

import contextlib
import json
import os
import re
import signal
import subprocess
import time
from pathlib import Path

import pytest
import yaml

from tests import prove
from tests.kit.judge.bad_ring import processes_of
from tests.support import PYTHON, ROOT, run

# Runs a step that waits for its own child process. The child signals through a FIFO
# that it has started.
PROGRAM = """
import sys
from pathlib import Path
from tests import prove
prove.LOGS = Path(sys.argv[1])
command = ["sh", "-c", "sh -c 'echo >$0/ready; sleep 1000; true' $0; true", sys.argv[1]]
prove.run_all([prove.Step("sleeper", ".", command)], jobs=1)
"""


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_signal_terminates_every_step(number: signal.Signals, tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "ready")
    runner = subprocess.Popen(
        [PYTHON, "-B", "-c", PROGRAM, str(tmp_path)],
        cwd=ROOT,
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        assert (tmp_path / "ready").read_text() == "\n"
        runner.send_signal(number)
        output, _ = runner.communicate(timeout=60)
        assert output == f"Ended by {number.name}\n"
        assert runner.returncode == 128 + number
        deadline = time.monotonic() + 60
        while processes_of(str(tmp_path)):  # killed processes take a moment to exit
            assert time.monotonic() < deadline
            time.sleep(0.01)
    finally:
        for pid in processes_of(str(tmp_path)):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)


REPORTER = """
import sys
from pathlib import Path
from tests import prove
prove.LOGS = Path(sys.argv[1])
prove.steps = lambda *_: [{step}]
sys.argv[1:] = []
sys.exit(prove.main())
"""
SLOWEST = "The slowest tests, in wall-clock time:"
SKIPPING_TESTS = """
import pytest
def test_passes(): pass
@pytest.mark.parametrize("number", [1, 2])
def test_skips(number): pytest.skip("needs\\na feature")
"""
SKIPPING_MODULE = """
import pytest
pytest.skip("the module's reason", allow_module_level=True)
"""
SKIPPING_GTEST = """
#include <gtest/gtest.h>
TEST(Sample, Passes) {}
TEST(Sample, Skips) { GTEST_SKIP() << "needs a feature"; }
"""


def output_of(step: str, logs: Path, status: int = 0) -> list[str]:
    """Runs a single step and returns the lines of the output."""
    output = run(PYTHON, "-c", REPORTER.format(step=step), logs, status=status)
    return [line.strip() for line in output.splitlines()]


def report_of(step: str, logs: Path) -> list[str]:
    """Returns the output without the step's status line and the times."""
    lines = output_of(step, logs)
    return [*lines[1 : lines.index(SLOWEST)], lines[-1]]


def test_skipped_pytest_tests_are_listed_by_reason(tmp_path: Path) -> None:
    (tmp_path / "test_some.py").write_text(SKIPPING_TESTS)
    (tmp_path / "test_module.py").write_text(SKIPPING_MODULE)
    assert report_of("prove.pytest('sample', str(prove.LOGS), 1)", tmp_path) == [
        "2 skipped: needs a feature",
        "1 skipped: the module's reason",
        "1 passed, 0 failed",
    ]


def test_a_skipped_gtest_is_listed_and_does_not_pass(tmp_path: Path) -> None:
    (tmp_path / "sample.cc").write_text(SKIPPING_GTEST)
    command = ["g++", "sample.cc", "-lgtest_main", "-lgtest", "-pthread"]
    subprocess.run(command, cwd=tmp_path, check=True)
    assert report_of(
        "prove.gtest('sample', '.', [f'{prove.LOGS}/a.out'])", tmp_path
    ) == [
        "1 skipped: needs a feature",
        "1 passed, 0 failed",
    ]


def test_a_run_ends_with_its_slowest_tests_and_cpu_time(tmp_path: Path) -> None:
    results = [dict(test=f"T{n}", verdict="passed", ms=n * 1000) for n in range(12)]
    (tmp_path / "given").write_text("\n".join(map(json.dumps, results)))
    command = ["cp", f"{tmp_path}/given", f"{tmp_path}/sample.jsonl"]
    step = f"prove.Step('sample', 'tests/here', {command}, prove.by_results)"
    first, heading, *slowest, cpu, last = output_of(step, tmp_path)
    assert first.split()[:4] == ["sample", "tests/here", "12", "passed"]
    assert [line.split()[-1] for line in slowest] == [f"T{n}" for n in range(11, 1, -1)]
    assert re.match(r"Total CPU time: \d+ s", cpu) and last == "12 passed, 0 failed"


@pytest.mark.parametrize(
    "arguments",
    ["['false']", "['false'], prove.by_results", "['true'], prove.by_junit"],
)
def test_a_crash_or_a_missing_report_is_a_failure(arguments, tmp_path: Path) -> None:
    lines = output_of(f"prove.Step('sample', '.', {arguments})", tmp_path, status=1)
    assert lines[-1] == "0 passed, 1 failed"


def test_the_github_jobs_run_every_step_once() -> None:
    workflow = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text())
    jobs = workflow["jobs"]["test"]["strategy"]["matrix"]["steps"]
    steps = prove.steps(1)
    in_jobs = [step.name for names in jobs for step in prove.named(steps, names)]
    assert sorted(in_jobs) == sorted(step.name for step in steps if not step.on_request)
