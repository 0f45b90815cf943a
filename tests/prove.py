"""Runs the steps of `make test`, `make test-all` and `make test-more` in parallel.

Each step's output goes to build/prove/STEP.log, and the end of the log is printed if
the step fails. Skipped tests are listed by reason below their step, and do not count as
passed or failed. The run ends with its CPU time, its slowest tests, and the line
`N passed, N failed`, which gives the totals for all steps.

    python3 -m tests.prove [--jobs N] [--steps lint,mutants]
"""

import argparse
import contextlib
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path
from types import FrameType

from labs.course.jobs import default_jobs
from labs.course.lab import SUITES, Lab
from labs.course.lab_loader import all_labs
from tests.run_folder import run_folder
from tests.step_results import (
    FAILED,
    PASSED,
    Result,
    by_junit,
    by_results,
    count,
    skip_summary,
)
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
# The grader's tests in `make test`. test_class.py grades real submissions.
GRADER_BASIC_TESTS = [
    f"grader/tests/{name}.py"
    for name in """run/test_build end_to_end/test_class exports/test_collect
        results/test_deduction rosters/test_identity rosters/test_matching
        intake/test_parse_answers results/test_reader results/test_statuses
        results/test_version""".split()
]
JUDGE_TESTS = [f"tests/kit/{name}" for name in ("judge", "compile", "prove")]
LOGS = ROOT / "build/prove"
SLOWEST_SHOWN = 10

groups: set[int] = set()  # process group IDs of the running steps
start_lock = threading.Lock()


@dataclass(frozen=True)
class Step:
    """A command, and a function that reads the results of its tests."""

    name: str
    folder: str  # where its tests are
    command: list[str]
    read: Callable[[Path], list[Result]] | None = None  # None: the step is one test
    cores: int = 1  # number of cores that the step keeps busy; 0 if it mostly waits
    on_request: bool = False  # too slow to run unless it is selected by name


@dataclass(frozen=True)
class Outcome:
    step: Step
    results: list[Result]
    cpu_s: float


def pytest(
    name: str,
    folder: str,
    jobs: int,
    cores: int | None = None,
    files: Sequence[str] = (),
) -> Step:
    """Returns a step that runs tests with `jobs` workers. It runs `files` if any are
    given, and otherwise all tests in `folder`.

    Tests that share an expensive fixture declare an xdist_group to stay on one worker.
    """
    xdist = ["-n", str(jobs), "--dist=loadgroup"] if jobs > 1 else []
    return Step(
        name,
        folder,
        [PYTHON, "-m", "pytest", "-q", "-p", "no:cacheprovider", *xdist]
        + [f"--junitxml={LOGS / name}.xml", *(files or [folder])],
        by_junit,
        jobs if cores is None else cores,
    )


def gtest(name: str, folder: str, command: list[str], cores: int = 1) -> Step:
    """Returns a step that runs a GoogleTest program."""
    report = f"--gtest_output=xml:{LOGS / name}.xml"
    return Step(name, folder, command + [report], by_junit, cores)


def reference(lab: Lab) -> Step:
    """Returns a step that runs both of a lab's suites on the reference solution."""
    hosts = "build/hosts/solution"
    judge = ["sh", "labs/framework/scripts/run-judges.sh", ""]
    judge += [f"build/judge/{lab.id}-{suite}" for suite in SUITES]
    judge += ["--", f"--host={hosts}/{lab.id}/host", f"--lab={lab.path}"]
    judge += ["--source=solution", f"--steps={hosts}/failures", f"--seed={SEED}"]
    judge.append(f"--results={LOGS}/{lab.id}.jsonl")
    return Step(lab.id, f"tests/{lab.slug}", judge, by_results)


def conformance(lab: Lab) -> Step:
    """Returns a step that runs a lab's conformance scripts on every cluster type."""
    hosts = "build/hosts/solution"
    command = ["build/judge/conformance-test", "--node=build/dynamo-node"]
    command += [f"--direct={hosts}/{lab.id}-conformance"]
    command += [f"--host={hosts}/{lab.id}/host"]
    command += [f"--lab={lab.path}", f"--gtest_filter={lab.id}/*"]
    return gtest(f"conformance-{lab.id}", "tests/kit/conformance", command, cores=0)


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
    return Step(f"figures-{lab.id}", "labs/experiments", command)


def mechanical(jobs: int, thorough: bool) -> Step:
    """Returns the mutation testing step.

    It tests a small sample, or hundreds of mutants per lab under `make test-more`.
    """
    folder = "tests/verdicts/mechanical"
    if not thorough:
        return pytest("mechanical", folder, jobs)
    return Step(
        "mechanical",
        folder,
        [PYTHON, folder, f"--jobs={jobs}", f"--results={LOGS}/mechanical.jsonl"],
        by_results,
        jobs,
    )


def steps(jobs: int, thorough: bool = False) -> list[Step]:
    """Returns all steps, giving `jobs` workers to each step that can run in parallel.

    The quick steps come first, followed by the longest ones. The remaining short steps
    come last, to fill idle cores.
    """
    files = {str(p.relative_to(ROOT)) for p in ROOT.glob("grader/tests/**/test_*.py")}
    system = sorted(files.difference(GRADER_BASIC_TESTS))
    return [
        *map(reference, LABS),
        # This step mostly waits, so it starts early and overlaps with the next one.
        gtest(
            "runtime",
            "tests/kit/runtime",
            ["build/judge/runtime-test", "--node=build/dynamo-node"],
            0,
        ),
        pytest("grader-basic", "grader/tests", jobs, files=GRADER_BASIC_TESTS),
        Step("points", "labs", [PYTHON, "-m", "grader", "check", "--strict"]),
        gtest("harness", "tests/kit/{judge,trace,…}", ["build/judge/harness-test"]),
        gtest("world", "tests/kit/simulator", ["build/judge/world-test"]),
        *map(conformance, filter(lambda lab: lab.has_nodes, LABS)),
        pytest("chaos", "tests/kit/runtime", jobs, cores=0),
        pytest("load", "tests/kit/load", jobs, cores=0),
        pytest("judge", "tests/kit/{judge,compile,…}", jobs, 0, JUDGE_TESTS),
        pytest("journeys", "tests/kit/journeys", jobs),
        pytest("project", "tests/kit/project", 1),
        # Some attacks hang until they time out, so this step needs a second worker.
        pytest("grader-system", "grader/tests", max(2, jobs), jobs, system),
        pytest("traces", "tests/kit/conformance", jobs),
        pytest("mutants", "tests/verdicts/mutants", jobs),
        Step("lint", "all folders", ["sh", "tests/kit/project/lint.sh", "check"]),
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
            "tests/kit/fuzz",
            [PYTHON, "tests/kit/fuzz/run.py", "--programs=build/fuzz"]
            + ["--replay=redis,wal"],
        ),
        Step(
            "soak",
            "labs/framework/runtime",
            ["build/judge/dynamo-cluster", "break-nodes", "--node=build/dynamo-node"]
            + ["--program=dynamo", "--minutes=6"],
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
    shutil.rmtree(run_folder(), ignore_errors=True)
    print(f"Ended by {signal.Signals(number).name}", flush=True)
    os._exit(128 + number)


def run(step: Step) -> Outcome:
    """Runs one step, and prints its summary."""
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
    elapsed = time.monotonic() - started
    results = step.read(log) if step.read else []
    if not results or (status != 0 and not count(results, FAILED)):
        # Also covers a step that crashed, or that wrote no report.
        verdict = FAILED if status != 0 or step.read else PASSED
        results.append(Result("(the whole step)", verdict, elapsed))
    # The CPU time includes every descendant process that was waited for.
    cpu_s = usage.ru_utime + usage.ru_stime
    passed, failed = count(results, PASSED), count(results, FAILED)
    summary = f"  {step.name:<17}{step.folder:<28}{passed:4} passed {failed:3} failed"
    summary += f"{elapsed:6.0f} s{cpu_s:6.0f} s of CPU"
    summary = "\n".join([summary, *skip_summary(results)])
    if failed:
        text = log.read_text(encoding="utf-8", errors="replace").splitlines()
        summary += f"\n\n    last lines of {os.path.relpath(log, ROOT)}:\n"
        summary += "\n".join("    " + line for line in text[-60:]) + "\n"
    with start_lock:  # blocks after a signal, so that a killed step reports nothing
        print(summary, flush=True)
    return Outcome(step, results, cpu_s)


def run_all(chosen: list[Step], jobs: int) -> list[Outcome]:
    """Starts the steps in order, each as soon as enough cores are free."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, kill_all)
    free = threading.Semaphore(jobs)

    def run_and_free(step: Step, cores: int) -> Outcome:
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
    wanted = set(names.split(","))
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


def with_reports(chosen: list[Step], output: str) -> list[Step]:
    """Returns the steps, set up so that each lab writes the report requested by
    GTEST_OUTPUT=`output`. Raises ValueError if no report would be written."""
    labs = [step.name for step in chosen if step.name in {lab.id for lab in LABS}]
    others = f"The JUnit reports of other steps are in {os.path.relpath(LOGS, ROOT)}/"
    if not labs:
        raise ValueError(f"GTEST_OUTPUT needs a lab's step, as in STEPS=lab1. {others}")
    command = ["sh", "labs/framework/scripts/report-file.sh", output, *labs]
    done = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        raise ValueError(done.stdout.strip())
    if len(labs) < len(chosen):
        print(f"GTEST_OUTPUT covers the labs' steps. {others}.", flush=True)
    reports = dict(zip(labs, done.stdout.splitlines()))
    return [
        replace(step, command=["env", f"RUN_REPORT={report}", *step.command])
        if (report := reports.get(step.name))
        else step
        for step in chosen
    ]


def print_times(outcomes: list[Outcome]) -> None:
    """A test's time includes any shared fixture that it was the first to need."""
    tests = [
        (result.seconds, each.step.name, result.test)
        for each in outcomes
        for result in each.results
    ]
    print("The slowest tests, in wall-clock time:")
    for seconds, step, test in sorted(tests, reverse=True)[:SLOWEST_SHOWN]:
        print(f"{seconds:8.1f} s  {step:<17}{test}")
    cpu_s = sum(each.cpu_s for each in outcomes)
    print(f"Total CPU time: {cpu_s:.0f} s, excluding the build.")


def main() -> int:
    """Runs the selected steps. Returns 0 if nothing failed."""
    parser = argparse.ArgumentParser(description="Run the kit's tests and checks.")
    parser.add_argument("--jobs", type=int, default=default_jobs())
    parser.add_argument("--steps", help="run only these comma-separated steps")
    parser.add_argument("--skip", help="omit these comma-separated steps")
    parser.add_argument("--report", help="the labs' reports, as in GTEST_OUTPUT")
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
        chosen = [step for step in chosen if step.name not in {s.name for s in skipped}]
        if options.report:
            chosen = with_reports(chosen, options.report)
    except ValueError as error:
        parser.error(str(error))
    LOGS.mkdir(parents=True, exist_ok=True)
    run_folder()  # before the steps start, so that they all share it
    outcomes = run_all(chosen, max(1, options.jobs))
    print_times(outcomes)
    results = [result for each in outcomes for result in each.results]
    passed, failed = count(results, PASSED), count(results, FAILED)
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
