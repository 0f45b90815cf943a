"""Tests a judge that distributes its tests across several worker processes."""

import os
import re
import signal
import subprocess
import time
from pathlib import Path

import pytest

from labs.course.lab_loader import lab_of
from tests import support
from tests.kit.judge import bad_ring
from tests.kit.judge.bad_ring import EFFICIENCY, JUDGE, LEAVE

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
IMBALANCE = "LoadImbalance.CountsNodesBeyondThreshold"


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
    found = re.findall(r"(?m)^  (ok|FAIL|todo) .*? (\w+\.[A-Z]\w+)", run.stdout)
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
    # Reports depend on the order of the failures, so only one of these tests fails.
    tests = f"{IMPLEMENTED}:{IMBALANCE}:RingJoin.*"
    alone, shared = run("none", tests), run("none", tests, "--jobs=3")
    assert sorted(shared.stdout.split("\n")) == sorted(alone.stdout.split("\n"))


def test_tests_run_in_the_suggested_order(run) -> None:
    """The order comes from lab.toml, which lists each part's bad-input tests last."""
    order = re.findall(r'{ name = "(.*?)"', bad_ring.LAB.read_text())
    tests = [str(result["test"]) for result in run("none", "*", "--jobs=2").results]
    assert tests == [name for name in order if name in tests] and len(tests) > 30


def write_last_run(folder: Path, result: str) -> None:
    """Records two slow tests that passed, followed by a fast one with this result."""
    (folder / "failures").mkdir()
    (folder / "failures/last-run").write_text(
        f"{LEAVE} passed 5000\n{EFFICIENCY} passed 5000\n{IMBALANCE} {result} 1\n"
    )


@pytest.mark.parametrize(
    ("last_time", "first"), [("passed", LEAVE), ("failed", IMBALANCE)]
)
def test_only_a_previous_failure_overtakes_slow_tests(
    run, last_time: str, first: str, tmp_path: Path
) -> None:
    write_last_run(tmp_path, last_time)
    judged = run("refuses", f"{IMPLEMENTED}:{IMBALANCE}", "--jobs=2")
    assert lines(judged)[0] == f"FAIL {first}"
    assert f"1 passed, 2 failed\nNext: {LEAVE}, which fails\n" in judged.stdout


@pytest.mark.parametrize("jobs", ["--jobs=0", "--jobs=1"])
def test_a_hang_stops_the_run_only_at_home(run, jobs: str, tmp_path: Path) -> None:
    lab = f"--lab={bad_ring.copy_lab(tmp_path / 'lab.toml', hang_s=1)}"
    home = run("loops", IMPLEMENTED, lab, jobs, "--results=")
    assert "stopped in loops at ring.c:" in home.stdout and home.status == 1
    assert "0 passed, 1 failed, 1 not run" in home.stdout
    assert re.search(r"Part metrics .* not run", home.stdout)
    assert len(run("loops", IMPLEMENTED, lab, jobs).results) == 2


def run_judges(program: bytes, fault: str, folder: Path, jobs: int = 2) -> str:
    """Runs both suites as `make test-lab1` does, with placeholders for its hooks."""
    number = list(FAULTY_BODIES).index(fault) + 1
    host = bad_ring.committing(program, number, folder / "host")
    lab = bad_ring.copy_lab(folder / "lab.toml", hang_s=1)
    command = ["sh", support.ROOT / "labs/framework/scripts/run-judges.sh", ""]
    command += [JUDGE, JUDGE.with_name("lab1-hidden"), "--", f"--host={host}"]
    command += [f"--lab={lab}", f"--steps={folder}", f"--jobs={jobs}", "--shrink-s=0"]
    hooks = {"RUN_SCENARIOS": "echo SCENARIOS", "RUN_BLAME": "echo BLAME"}
    environment = os.environ | hooks | {"JUDGE_BRIEF": "yes"}
    return support.run(*command, env=environment, status=1)


def test_two_judges_end_with_one_failure(program: bytes, tmp_path: Path) -> None:
    output = run_judges(program, "refuses", tmp_path)
    (counts,) = re.findall(r"(\d+) passed, (\d+) failed, (\d+) not written", output)
    assert sum(map(int, counts)) == len(lab_of("lab1").tests)
    assert output.count("  Seen  ") == 1 and "  ok  " not in output
    assert output.index("SCENARIOS") < output.index("  Seen  ") < output.index("BLAME")


def test_nothing_runs_after_a_hang(program: bytes, tmp_path: Path) -> None:
    # With two workers, a hang in a later part may time out first.
    output = run_judges(program, "loops", tmp_path, jobs=1)
    assert not re.search("SCENARIOS|BLAME|hidden tests, seed", output)
    assert "stopped in loops at ring.c:" in output.rpartition("  FAIL  ")[2]
    (skipped,) = re.findall(r"(\d+) not run because", output)
    recorded = (tmp_path / "last-run").read_text().splitlines()
    assert len(recorded) + int(skipped) == len(lab_of("lab1").tests)
    support.wait_until(lambda: not bad_ring.processes_of(f"{tmp_path}/host"))


@pytest.mark.parametrize("jobs", ["--jobs=1", "--jobs=2"])
def test_watching_shows_only_failures_and_changes(run, jobs: str) -> None:
    tests = f"{IMPLEMENTED}:RingJoin.*"
    run("none", tests, jobs)
    for _ in range(2):
        broken = run("refuses", tests, jobs, "--changes")
        assert lines(broken) == [f"FAIL {LEAVE}"]
        assert "\n  Seen      DYN_EINVAL" in broken.stdout
        assert "  todo  " not in broken.stdout and "\nNext: " in broken.stdout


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
