"""Looks for flaky tests by repeatedly running a lab's suites on the reference solution.

Even one failure in a thousand runs counts as a bug. Each round runs every suite once
with a new seed, and several suites run concurrently on each core. For labs with nodes,
the tests of real clusters are included. Each failure is printed with its seed and full
output. An interrupted run prints the --start value at which to resume.

    python3 -m tests.measure.repeat [--lab lab1] [--repeats 1000] [--start 0]
                                    [--suites public,hidden]
"""

import argparse
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from labs.course.jobs import default_jobs
from labs.course.lab import SUITES, Lab
from labs.course.lab_loader import all_labs, lab_of
from tests.support import ROOT

ROUNDS_PER_PROGRESS_LINE = 5


@dataclass(frozen=True)
class Suite:
    """A test program. `command` returns its command line for a given seed."""

    name: str
    command: Callable[[int], list[str]]


def graded_suite(lab: Lab, suite: str, source: str) -> Suite:
    """Returns one of the lab's graded suites."""
    command = [f"build/judge/{lab.id}-{suite}", f"--lab={lab.path}"]
    command += [f"--host=build/hosts/{source}/{lab.id}/host", "--steps=build/repeat"]
    return Suite(suite, lambda seed: command + [f"--seed={seed:#x}"])


# Flags for tests that start dynamo-node processes. Only failures are printed.
NODE = ["--node=build/dynamo-node", "--gtest_brief=1"]


def conformance(lab: Lab, source: str) -> Suite:
    """Returns the suite that runs a lab's conformance scripts on each cluster type."""
    hosts = f"build/hosts/{source}"
    command = ["build/judge/conformance-test", f"--gtest_filter={lab.id}/*"] + NODE
    command += [f"--direct={hosts}/{lab.id}-conformance"]
    command += [f"--host={hosts}/{lab.id}/host", f"--lab={lab.path}"]
    return Suite("conformance", lambda seed: command + [f"--seed={seed:#x}"])


def suites(lab: Lab, source: str) -> list[Suite]:
    """Returns the graded suites, plus the real-cluster suites if the lab has nodes."""
    chosen = [graded_suite(lab, suite, source) for suite in SUITES]
    if lab.has_nodes:
        runtime = ["build/judge/runtime-test"] + NODE
        chosen = [
            Suite("runtime", lambda _seed: runtime),
            conformance(lab, source),
            *chosen,
        ]
    return chosen


def run_suite(suite: Suite, seed: int) -> str:
    """Runs a suite once. Returns its output if it failed, or an empty string."""
    done = subprocess.run(
        suite.command(seed), cwd=ROOT, capture_output=True, check=False
    )
    if done.returncode == 0:
        return ""
    return f"{suite.name}, seed {seed:#x}, status {done.returncode}:\n" + (
        done.stdout + done.stderr
    ).decode(errors="replace")


def repeat(chosen: list[Suite], start: int, total: int, at_once: int) -> int:
    """Runs the rounds from `start` to `total`, with `at_once` suites in parallel.

    Returns the exit status, which is 0 if every suite passed.
    """
    start_time = time.monotonic()
    passed = failed = 0
    done = start
    pool = ThreadPoolExecutor(at_once)
    rounds = [
        [pool.submit(run_suite, suite, (number + 1) * 0x9E3779B1) for suite in chosen]
        for number in range(start, total)
    ]
    try:
        for jobs in rounds:
            for job in jobs:
                failure = job.result()
                passed += not failure
                failed += bool(failure)
                if failure:
                    print(failure, flush=True)
            done += 1
            if done % ROUNDS_PER_PROGRESS_LINE == 0 or done == total:
                print(
                    f"{done} of {total} rounds, {passed} suites passed, {failed} "
                    f"failed, {time.monotonic() - start_time:.0f} s",
                    flush=True,
                )
    except KeyboardInterrupt:
        print(f"Interrupted; resume with --start {done}", flush=True)
        return 130
    finally:
        pool.shutdown(cancel_futures=True)
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


def main() -> int:
    parser = argparse.ArgumentParser(description="Look for flaky tests.")
    parser.add_argument("--lab", choices=[lab.id for lab in all_labs()])
    parser.add_argument("--repeats", type=int, help="rounds (default: from lab.toml)")
    parser.add_argument("--start", type=int, default=0, help="number of rounds to skip")
    parser.add_argument("--suites", help="comma-separated suites to run (default: all)")
    parser.add_argument(
        "--at-once",
        type=int,
        help="suites to run in parallel (default: 6 per core if any suite starts real "
        "nodes, otherwise 2 per core)",
    )
    parser.add_argument("--source", default="solution")
    options = parser.parse_args()
    lab = lab_of(options.lab or "lab1")
    known = suites(lab, options.source)
    wanted = options.suites.split(",") if options.suites else [s.name for s in known]
    unknown = set(wanted) - {suite.name for suite in known}
    if unknown:
        parser.error(
            f"{lab.id} has no suite {', '.join(sorted(unknown))}; choose from "
            f"{', '.join(suite.name for suite in known)}"
        )
    chosen = [suite for suite in known if suite.name in wanted]
    missing = [
        program
        for suite in chosen
        for program in suite.command(0)[:1]
        if not (ROOT / program).exists()
    ]
    if missing:
        parser.error(f"{', '.join(missing)} is missing; run make repeat-{lab.id}")
    # Oversubscribe the cores so that the suites run under load. Real nodes are mostly
    # idle, so suites that use them need more parallelism to load the machine.
    has_real_nodes = any(suite.name in ("runtime", "conformance") for suite in chosen)
    at_once = (6 if has_real_nodes else 2) * default_jobs()
    total = options.repeats or lab.proof.repeats
    return repeat(chosen, options.start, total, options.at_once or at_once)


if __name__ == "__main__":
    sys.exit(main())
