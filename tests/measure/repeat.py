"""Repeats a lab's suites on the reference, several at once on every core.

A test that fails once in a thousand runs is broken. A round runs every suite once,
with a seed of its own; of a lab with nodes, real clusters are suites too. A failure
prints its seed and its whole text. An interrupted run says how far it came, and --start
continues from there.

    python3 -m tests.measure.repeat [--lab lab1] [--repeats 1000] [--start 0]
                                    [--suites public,hidden]
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from labs.course.lab import SUITES, Lab, all_labs, lab_of

ROOT = Path(__file__).resolve().parents[2]
ROUNDS_A_LINE = 5


@dataclass(frozen=True)
class Suite:
    """A program of tests, as it is run with a seed."""

    name: str
    command: Callable[[int], list[str]]


def judged(lab: Lab, suite: str, source: str) -> Suite:
    """A suite of the judge's."""
    command = [f"build/judge/{lab.id}-{suite}", f"--lab={lab.path}"]
    command += [f"--host=build/hosts/{source}/{lab.id}/host", "--steps=build/repeat"]
    return Suite(suite, lambda seed: command + [f"--seed={seed:#x}"])


# Tests with processes of dynamo-node; GoogleTest shows failures alone.
NODE = ["--node=build/dynamo-node", "--gtest_brief=1"]


def conformance(lab: Lab, source: str) -> Suite:
    """The scripts of a lab's programs in every world."""
    hosts = f"build/hosts/{source}"
    command = ["build/judge/conformance-test", f"--gtest_filter={lab.id}/*"] + NODE
    command += [f"--direct={hosts}/{lab.id}-conformance"]
    command += [f"--host={hosts}/{lab.id}/host", f"--lab={lab.path}"]
    return Suite("conformance", lambda seed: command + [f"--seed={seed:#x}"])


def suites(lab: Lab, source: str) -> list[Suite]:
    """What is repeated: simulated worlds and, of nodes, real ones."""
    chosen = [judged(lab, suite, source) for suite in SUITES]
    if lab.has_nodes:
        runtime = ["build/judge/runtime-test"] + NODE
        chosen = [
            Suite("runtime", lambda _seed: runtime),
            conformance(lab, source),
            *chosen,
        ]
    return chosen


def run_suite(suite: Suite, seed: int) -> str:
    """Runs one suite once; returns its output when anything failed."""
    done = subprocess.run(
        suite.command(seed), cwd=ROOT, capture_output=True, check=False
    )
    if done.returncode == 0:
        return ""
    return f"{suite.name}, seed {seed:#x}, status {done.returncode}:\n" + (
        done.stdout + done.stderr
    ).decode(errors="replace")


def repeat(chosen: list[Suite], start: int, total: int, at_once: int) -> int:
    """Runs all rounds from `start` on, so many suites at once; 0 if nothing failed."""
    began = time.monotonic()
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
                story = job.result()
                passed += not story
                failed += bool(story)
                if story:
                    print(story, flush=True)
            done += 1
            if done % ROUNDS_A_LINE == 0 or done == total:
                print(
                    f"{done} of {total} rounds, {passed} suites passed, {failed} "
                    f"failed, {time.monotonic() - began:.0f} s",
                    flush=True,
                )
    except KeyboardInterrupt:
        print(f"Interrupted; go on with --start {done}", flush=True)
        return 130
    finally:
        pool.shutdown(cancel_futures=True)
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


def main() -> int:
    """Repeats, and counts the failures."""
    parser = argparse.ArgumentParser(description="Look for tests that flake.")
    parser.add_argument("--lab", choices=[lab.id for lab in all_labs()])
    parser.add_argument("--repeats", type=int, help="rounds; default: the lab.toml's")
    parser.add_argument("--start", type=int, default=0, help="this many are done")
    parser.add_argument("--suites", help="only these, between commas; default all")
    parser.add_argument(
        "--at-once",
        type=int,
        help="suites; default: 6 a core if some have real processes, else 2",
    )
    parser.add_argument("--source", default="solution")
    options = parser.parse_args()
    lab = lab_of(options.lab or "lab1")
    known = suites(lab, options.source)
    wanted = options.suites.split(",") if options.suites else [s.name for s in known]
    strange = set(wanted) - {suite.name for suite in known}
    if strange:
        parser.error(
            f"{lab.id} has no suite {', '.join(sorted(strange))}; "
            f"it has {', '.join(suite.name for suite in known)}"
        )
    chosen = [suite for suite in known if suite.name in wanted]
    missing = [
        program
        for suite in chosen
        for program in suite.command(0)[:1]
        if not (ROOT / program).exists()
    ]
    if missing:
        parser.error(f"{', '.join(missing)} is missing; make repeat-{lab.id}")
    # What shares a core is load for each other. Real processes mostly wait.
    waits = any(suite.name in ("runtime", "conformance") for suite in chosen)
    at_once = (6 if waits else 2) * (os.cpu_count() or 1)
    total = options.repeats or lab.proof.repeats
    return repeat(chosen, options.start, total, options.at_once or at_once)


if __name__ == "__main__":
    sys.exit(main())
