"""Runs the steps of `make test`, `make test-all` and `make test-more` in parallel.

Each step's output goes to build/prove/STEP.log, and the end of the log is printed if
the step fails. Skipped tests are listed by reason below their step, and do not count as
passed or failed. The last line, `N passed, N failed`, gives the totals for all steps.

    python3 -m tests.prove [--jobs N] [--steps lint,mutants]
"""

from __future__ import annotations

import argparse
import ast
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import textwrap
import threading
import time
import xml.etree.ElementTree as ElementTree
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path
from types import FrameType

from labs.course.lab import SUITES, Lab, all_labs
from tests.support import PYTHON, ROOT
from tests.thorough import is_thorough

LABS = all_labs()
# The graded tests use a fixed seed, so that `make test` is repeatable. To try other
# seeds, run `make test SEED=0x2` or `make repeat-lab1`.
SEED = os.environ.get("SEED") or "0x1"
# The steps of `make test-more`, in the order in which they start. The run takes hours,
# so short steps come first to report failures early. The chaos and soak steps are
# mostly idle, and overlap with the others.
MORE = """chaos lint step optimised courses traces puzzles figures shops grader journeys
    handouts soak mutants mechanical alternatives""".split()
# Maps former step names, which are still accepted, to the current names.
FORMER_NAMES = {
    "cluster": "runtime",
    "conformance3": "conformance-lab3",
    "conformance4": "conformance-lab4",
    "figures-lent": "figures",
}
# The grader's tests in `make test`. test_class.py grades real submissions.
GRADER_BASIC_TESTS = [
    f"grader/tests/test_{name}.py"
    for name in """build class collect deduction identity matching parse_answers reader
        statuses version""".split()
]
LOGS = ROOT / "build/prove"

Counts = tuple[int, int]  # passed, failed

groups: set[int] = set()  # process group IDs of the running steps
start_lock = threading.Lock()


@dataclass(frozen=True)
class Step:
    """A command, and a function that counts its passed and failed tests."""

    name: str
    command: list[str]
    count: Callable[[Path, int], Counts]
    cores: int = 1  # number of cores that the step keeps busy; 0 if it mostly waits
    on_request: bool = False  # too slow to run unless it is selected by name


def by_status(_log: Path, status: int) -> Counts:
    """Counts the whole step as one test, which passes if the exit status is 0."""
    return (1, 0) if status == 0 else (0, 1)


def by_junit(log: Path, status: int) -> Counts:
    """Counts the tests in the JUnit report of pytest or GoogleTest.

    A missing report counts as one failure.
    """
    report = log.with_suffix(".xml")
    if not report.exists():
        return 0, 1
    suites = list(ElementTree.parse(report).getroot().iter("testsuite"))
    total = sum(int(s.get("tests", 0)) for s in suites)
    bad = sum(int(s.get("failures", 0)) + int(s.get("errors", 0)) for s in suites)
    skipped = sum(int(s.get("skipped", 0)) for s in suites)
    if status != 0 and bad == 0:
        bad = 1
    return max(0, total - bad - skipped), bad


def by_results(log: Path, status: int) -> Counts:
    """Counts the verdicts in the step's JSON Lines results file."""
    passed = failed = 0
    results = log.with_suffix(".jsonl")
    if results.exists():
        for line in results.read_text(encoding="utf-8").splitlines():
            if json.loads(line)["verdict"] == "passed":
                passed += 1
            else:
                failed += 1
    if status != 0 and failed == 0:
        failed = 1
    return passed, failed


def skip_reason(skipped: ElementTree.Element) -> str:
    """Returns the reason in a JUnit <skipped> element as a single line."""
    reason = skipped.get("message", "")
    if reason == "collection skipped":  # pytest skipped a whole module
        with contextlib.suppress(ValueError, SyntaxError):
            _file, _line, reason = ast.literal_eval(skipped.text or "")
    # pytest may prefix the reason with "Skipped:", and GoogleTest with the location.
    reason = re.sub(r"^(Skipped: |\S+:\d+\s)", "", reason)
    return " ".join(reason.split()) or "no reason given"


def skip_summary(log: Path) -> list[str]:
    """Returns one line per skip reason, with the number of tests skipped."""
    report = log.with_suffix(".xml")
    if not report.exists():
        return []
    reasons = Counter(map(skip_reason, ElementTree.parse(report).iter("skipped")))
    return [
        textwrap.fill(
            reason,
            width=100,
            initial_indent=f"{count:21} skipped: ",
            subsequent_indent=" " * 31,
            break_long_words=False,
            break_on_hyphens=False,
        )
        for reason, count in sorted(reasons.items())
    ]


def pytest(name: str, paths: str, jobs: int, cores: int | None = None) -> Step:
    """Returns a step that runs pytest on space-separated paths with `jobs` workers.

    Tests that share an expensive fixture declare an xdist_group to stay on one worker.
    """
    xdist = ["-n", str(jobs), "--dist=loadgroup"] if jobs > 1 else []
    return Step(
        name,
        [PYTHON, "-m", "pytest", "-q", "-p", "no:cacheprovider", *xdist]
        + [f"--junitxml={LOGS / name}.xml", *paths.split()],
        by_junit,
        jobs if cores is None else cores,
    )


def gtest(name: str, command: list[str], cores: int = 1) -> Step:
    """Returns a step that runs a GoogleTest program."""
    report = f"--gtest_output=xml:{LOGS / name}.xml"
    return Step(name, command + [report], by_junit, cores)


def reference(lab: Lab) -> Step:
    """Returns a step that runs both of a lab's suites on the reference solution."""
    hosts = "build/hosts/solution"
    judge = ["sh", "labs/framework/scripts/run-judges.sh", ""]
    judge += [f"build/judge/{lab.id}-{suite}" for suite in SUITES]
    judge += ["--", f"--host={hosts}/{lab.id}/host", f"--lab={lab.path}"]
    judge += ["--source=solution", f"--steps={hosts}/failures", f"--seed={SEED}"]
    return Step(lab.id, judge + [f"--results={LOGS}/{lab.id}.jsonl"], by_results)


def conformance(lab: Lab) -> Step:
    """Returns a step that runs a lab's conformance scripts on every cluster type."""
    hosts = "build/hosts/solution"
    command = ["build/judge/conformance-test", "--node=build/dynamo-node"]
    command += [f"--direct={hosts}/{lab.id}-conformance"]
    command += [f"--host={hosts}/{lab.id}/host"]
    command += [f"--lab={lab.path}", f"--gtest_filter={lab.id}/*"]
    return gtest(f"conformance-{lab.id}", command, cores=0)


def figures(lab: Lab, thorough: bool) -> Step:
    """Returns a step that checks the reference solution's figures for a lab.

    For a lab with nodes, `make test-more` links the prebuilt reference objects for
    earlier labs, as most students do.
    """
    program = f"build/hosts/solution/{lab.id}-figures"
    if thorough and lab.has_nodes:
        program += "-reference"
    command = [PYTHON, "-m", f"labs.experiments.{lab.id}_plot", "--check"]
    command += [f"--program={program}", f"--out=build/figures/{lab.id}-check"]
    return Step(f"figures-{lab.id}", command, by_status)


def mechanical(jobs: int, thorough: bool) -> Step:
    """Returns the mutation testing step.

    It tests a small sample, or hundreds of mutants per lab under `make test-more`.
    """
    if not thorough:
        return pytest("mechanical", "tests/verdicts/mechanical", jobs)
    return Step(
        "mechanical",
        [PYTHON, "tests/verdicts/mechanical", f"--jobs={jobs}"]
        + [f"--results={LOGS}/mechanical.jsonl"],
        by_results,
        jobs,
    )


def steps(jobs: int, thorough: bool = False) -> list[Step]:
    """Returns all steps, giving `jobs` workers to each step that can run in parallel.

    The quick steps come first, followed by the longest ones. The remaining short steps
    come last, to fill idle cores.
    """
    files = {str(p.relative_to(ROOT)) for p in ROOT.glob("grader/tests/test_*.py")}
    system = sorted(files.difference(GRADER_BASIC_TESTS))
    return [
        *map(reference, LABS),
        # This step mostly waits, so it starts early and overlaps with the next one.
        gtest("runtime", ["build/judge/runtime-test", "--node=build/dynamo-node"], 0),
        pytest("grader-basic", " ".join(GRADER_BASIC_TESTS), jobs),
        Step("points", [PYTHON, "-m", "grader", "check", "--strict"], by_status),
        gtest("harness", ["build/judge/harness-test"]),
        gtest("world", ["build/judge/world-test"]),
        *map(conformance, filter(lambda lab: lab.has_nodes, LABS)),
        pytest("chaos", "tests/kit/runtime", jobs, cores=0),
        pytest("load", "tests/kit/load", jobs, cores=0),
        pytest("judge", "tests/kit/judge", jobs, cores=0),
        pytest("journeys", "tests/kit/journeys", jobs),
        pytest("project", "tests/kit/project", 1),
        # Some attacks hang until they time out, so this step needs a second worker.
        pytest("grader-system", " ".join(system), max(2, jobs), cores=jobs),
        pytest("traces", "tests/kit/conformance", jobs),
        pytest("mutants", "tests/verdicts/mutants", jobs),
        Step("lint", ["sh", "tests/kit/project/lint.sh", "check"], by_status),
        pytest("handouts", "handouts/tests", jobs),
        pytest("shops", "tests/verdicts/shops", jobs),
        pytest("alternatives", "tests/verdicts/alternatives", jobs),
        pytest("courses", "tests/kit/courses", jobs),
        pytest("trace", "tests/kit/trace", jobs),
        pytest("puzzles", "tests/verdicts/puzzles", jobs),
        pytest("step", "tests/kit/step", jobs),
        pytest("optimised", "tests/verdicts/optimised", jobs),
        mechanical(jobs, thorough),
        *(figures(lab, thorough) for lab in LABS if lab.has_figures),
        Step(
            "fuzz",
            [PYTHON, "tests/kit/fuzz/run.py", "--programs=build/fuzz"],
            by_status,
        ),
        Step(
            "soak",
            ["build/judge/dynamo-cluster", "break-nodes", "--node=build/dynamo-node"]
            + ["--program=dynamo", "--minutes=6"],
            by_status,
            cores=0,
            on_request=True,
        ),
    ]


def kill_all(number: int, _frame: FrameType | None) -> None:
    """Signal handler that kills all running steps and exits."""
    start_lock.acquire()  # never released, so no new step can start
    for group in list(groups):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(group, signal.SIGKILL)
    print(f"Ended by {signal.Signals(number).name}", flush=True)
    os._exit(128 + number)


def run(step: Step) -> Counts:
    """Runs one step, prints its summary, and returns its counts."""
    log = LOGS / f"{step.name}.log"
    for old_file in LOGS.glob(f"{step.name}.*"):
        old_file.unlink()
    started = time.monotonic()
    with log.open("wb") as output:
        with start_lock:
            process = subprocess.Popen(
                step.command,
                cwd=ROOT,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
            groups.add(process.pid)
        _, wait_status, usage = os.wait4(process.pid, 0)
        groups.remove(process.pid)
        status = process.returncode = os.waitstatus_to_exitcode(wait_status)
    passed, failed = step.count(log, status)
    elapsed = time.monotonic() - started
    summary = f"  {step.name:<14}{passed:5} passed {failed:4} failed {elapsed:7.1f} s"
    # The CPU time includes every descendant process that was waited for.
    summary += f"{usage.ru_utime + usage.ru_stime:8.1f} s of CPU"
    summary = "\n".join([summary, *skip_summary(log)])
    if failed:
        text = log.read_text(encoding="utf-8", errors="replace").splitlines()
        summary += f"\n\n    last lines of {log.relative_to(ROOT)}:\n"
        summary += "\n".join("    " + line for line in text[-60:]) + "\n"
    print(summary, flush=True)
    return passed, failed


def run_all(chosen: list[Step], jobs: int) -> list[Counts]:
    """Starts the steps in order, each as soon as enough cores are free."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, kill_all)
    free = threading.Semaphore(jobs)

    def run_and_free(step: Step, cores: int) -> Counts:
        try:
            return run(step)
        finally:
            for _ in range(cores):
                free.release()

    with ThreadPoolExecutor(len(chosen)) as pool:
        running = []
        for step in chosen:
            cores = min(step.cores, jobs)
            # Only this thread acquires the semaphore, so there is no risk of deadlock.
            for _ in range(cores):
                free.acquire()
            running.append(pool.submit(run_and_free, step, cores))
        return [each.result() for each in running]


def named(all_steps: list[Step], names: str) -> list[Step]:
    """Returns the steps selected by a comma-separated list of names.

    A prefix such as `figures` selects the whole group. Raises ValueError for an unknown
    name.
    """
    wanted = {FORMER_NAMES.get(name, name) for name in names.split(",")}
    aliases = {step.name: {step.name, step.name.split("-")[0]} for step in all_steps}
    if unknown := wanted.difference(*aliases.values()):
        known = ", ".join(aliases)
        raise ValueError(
            f"unknown step {', '.join(sorted(unknown))}; choose from {known}"
        )
    return [step for step in all_steps if wanted & aliases[step.name]]


def slow_steps(all_steps: list[Step]) -> list[Step]:
    """Returns the steps of `make test-more`, limited to tests marked `thorough`."""
    return [
        replace(step, command=[*step.command, "-m", "thorough"])
        if "pytest" in step.command
        else step
        for name in MORE
        for step in named(all_steps, name)
    ]


def main() -> int:
    """Runs the selected steps. Returns 0 if nothing failed."""
    parser = argparse.ArgumentParser(description="Run the kit's tests and checks.")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--steps", help="run only these comma-separated steps")
    parser.add_argument("--skip", help="omit these comma-separated steps")
    options = parser.parse_args()
    # Each worker sets up its own fixtures, so a full run is faster with two steps at a
    # time, each using half of the cores.
    is_full_run = options.steps in (None, "more")
    workers = max(1, options.jobs // 2) if is_full_run else options.jobs
    all_steps = steps(workers, is_thorough())
    try:
        if options.steps == "more":
            chosen = slow_steps(all_steps)
        elif options.steps:
            chosen = named(all_steps, options.steps)
        else:
            chosen = [step for step in all_steps if not step.on_request]
        skipped = named(all_steps, options.skip) if options.skip else []
    except ValueError as error:
        parser.error(str(error))
    chosen = [step for step in chosen if step.name not in {s.name for s in skipped}]
    LOGS.mkdir(parents=True, exist_ok=True)
    counts = run_all(chosen, max(1, options.jobs))
    passed, failed = (sum(each) for each in zip(*counts))
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
