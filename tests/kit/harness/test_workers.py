"""Tests a judge that distributes its tests across several worker processes."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import time
from pathlib import Path

import pytest

from tests.kit.harness import bad_ring
from tests.kit.harness.bad_ring import EFFICIENCY, JUDGE, LEAVE

FAULTY_BODIES = {
    "none": "",
    "refuses": """
    return DYN_EINVAL;""",
    "loops": """
    for (volatile int i = 0;; i = 1)
        continue;""",
}
IMPLEMENTED = "RingLeave.*:LoadEfficiency.*"
# This test fails. In the suggested order of work, it comes after the tests above.
IMBALANCE = "LoadImbalance.IsTheFractionOfNodesOffTheMean"


@pytest.fixture(scope="session")
def program(judge_built: None, tmp_path_factory: pytest.TempPathFactory) -> bytes:
    folder = tmp_path_factory.mktemp("workers")
    built = bad_ring.compile_host(folder, bad_ring.source(FAULTY_BODIES), rules=False)
    assert built.returncode == 0, built.stderr
    return (folder / "out" / "host").read_bytes()


@pytest.fixture
def run(program: bytes, tmp_path: Path, results: Path):
    def judged(fault: str, tests: str = "*", *flags: str) -> bad_ring.Run:
        number = list(FAULTY_BODIES).index(fault) + 1
        host = bad_ring.committing(program, number, tmp_path / "host")
        results.unlink(missing_ok=True)
        return bad_ring.judge(host, tests, *flags, results=results)

    return judged


def lines(run: bad_ring.Run) -> list[str]:
    """Returns the status and name of each test that was printed."""
    found = re.findall(r"(?m)^  (ok|FAIL|todo) .* (\w+\.\w+)", run.stdout)
    return [f"{mark} {test}" for mark, test in found]


def test_parallel_results_match_serial_results(run) -> None:
    alone, shared = run("none"), run("none", "*", "--jobs=3")
    outcomes = []
    for each in (alone, shared):
        for result in each.results:
            result.pop("ms")
        outcomes.append(sorted(each.results, key=lambda result: str(result["test"])))
    assert outcomes[0] == outcomes[1] and len(outcomes[0]) > 30
    assert shared.status == alone.status == 1


def test_parallel_output_matches_serial_output(run) -> None:
    # Only the first five failures are printed in full, and the two runs differ in
    # order, so compare the output of runs with at most five failures.
    tests = "*-OutOfMemory.*:BadInput.IsRefusedUnderStrategies2And3"
    alone, shared = run("none", tests), run("none", tests, "--jobs=3")
    assert sorted(shared.stdout.split("\n")) == sorted(alone.stdout.split("\n"))


def test_tests_run_in_the_suggested_order(run) -> None:
    """The order comes from lab.toml, which lists each part's bad-input tests last."""
    order = re.findall(r'(?m)^name = "(.*)"$', bad_ring.LAB.read_text())
    tests = [str(result["test"]) for result in run("none", "*", "--jobs=2").results]
    assert tests == [name for name in order if name in tests] and len(tests) > 30


@pytest.mark.parametrize("jobs", ["--jobs=1", "--jobs=2"])
def test_previous_failures_run_first(run, jobs: str) -> None:
    first = lines(run("refuses", IMPLEMENTED, jobs))
    assert len(first) == 2 and f"FAIL {LEAVE}" in first
    second = run("refuses", "*", jobs)
    assert lines(second)[0] == f"FAIL {LEAVE}"
    output = second.stdout
    assert (
        output.index("failed last time")
        < output.index(LEAVE)
        < output.index("Remaining")
    )
    assert sorted(lines(second)) == sorted(lines(run("refuses")))


def write_last_run(folder: Path, result: str) -> None:
    """Writes a last-run file with two slow tests followed by a fast one."""
    (folder / "failures").mkdir()
    times = {LEAVE: 5000, EFFICIENCY: 5000, IMBALANCE: 1}
    text = "".join(f"{test} {result} {ms}\n" for test, ms in times.items())
    (folder / "failures/last-run").write_text(text)


@pytest.mark.parametrize("last_time", ["passed", "failed"])
def test_the_first_failure_does_not_wait_for_slow_tests(
    last_time: str, program: bytes, tmp_path: Path
) -> None:
    """The two slow tests hang, and would occupy both workers if they ran first."""
    write_last_run(tmp_path, last_time)
    host = bad_ring.committing(program, 3, tmp_path / "host")
    command = [str(JUDGE), f"--host={host}", f"--lab={bad_ring.LAB}", "--jobs=2"]
    command += [f"--steps={tmp_path}/failures"]
    command += [f"--gtest_filter={IMPLEMENTED}:{IMBALANCE}:MovedKeys.*"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as judge:
        first = next(line for line in judge.stdout if line.startswith("  FAIL"))
        judge.kill()
    assert IMBALANCE in first


def test_a_failure_that_is_printed_early_counts_once(run, tmp_path: Path) -> None:
    write_last_run(tmp_path, "passed")
    judged = run("none", f"{IMPLEMENTED}:{IMBALANCE}", "--jobs=2")
    expected = [f"FAIL {IMBALANCE}", f"ok {EFFICIENCY}", f"todo {LEAVE}"]
    assert sorted(lines(judged)) == expected
    assert "1 passed, 1 failed, 1 not written yet" in judged.stdout


@pytest.mark.parametrize("jobs", ["--jobs=1", "--jobs=2"])
def test_only_changes_are_shown(run, jobs: str) -> None:
    run("none", "*", jobs)
    broken = run("refuses", "*", jobs, "--changes")
    assert f"FAIL {LEAVE}" in lines(broken) and "  Expected" in broken.stdout
    assert not any(line.startswith("ok") for line in lines(broken))
    again = run("refuses", "*", jobs, "--changes")
    assert lines(again) == [] and "still failing" in again.stdout
    assert "  todo  " not in again.stdout and "\nNext: " in again.stdout
    assert again.stdout.splitlines()[-1] == broken.stdout.splitlines()[-1]


def children(pid: int) -> list[int]:
    path = Path(f"/proc/{pid}/task/{pid}/children")
    return [int(word) for word in path.read_text().split()]


def test_the_tests_of_a_dead_worker_are_not_lost(
    run, program: bytes, tmp_path: Path, results: Path
) -> None:
    host = bad_ring.committing(program, 3, tmp_path / "host")
    lab = bad_ring.copy_lab(tmp_path / "lab.toml", hang_s=600)
    command = [str(JUDGE), f"--host={host}", f"--lab={lab}", f"--results={results}"]
    command += [f"--steps={tmp_path}/failures", "--jobs=2", "--seed=1"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as judge:
        workers: list[int] = []
        # Wait until both workers have started a host.
        while len(workers) < 2 or not all(map(children, workers)):
            time.sleep(0.01)
            workers = children(judge.pid)
        for worker in workers:
            os.kill(worker, signal.SIGSTOP)
        bad_ring.committing(program, 1, host)  # the remaining tests need not hang
        for worker in workers:
            os.kill(worker, signal.SIGKILL)
        assert judge.wait() == 2
    every = subprocess.run([JUDGE, "--gtest_list_tests"], stdout=subprocess.PIPE)
    assert len(results.read_text().splitlines()) == every.stdout.count(b"\n  ")
    assert '"infra-error"' in results.read_text()
