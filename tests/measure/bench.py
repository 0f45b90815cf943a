"""Measures the latency of the edit-test cycle and of grading.

Reports the time from saving a file to the test results, the time from saving a bug to
the first failure report, the time that the explorer needs to find that bug, and the
time to grade a submission.

    python3 -m tests.measure.bench [--lab lab1] [--runs 11] [--submissions 50]

The [proof] table of the lab's lab.toml specifies the file to edit and the bug.
"""

from __future__ import annotations

import argparse
import json
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from labs.course.lab import all_labs, lab_of
from labs.course.merged_source import whole
from tests.support import PYTHON, ROOT
from tests.verdicts.mutants import mutant as mutants

WORK = ROOT / "build/bench"


def summarize(times: Sequence[float]) -> str:
    return (
        f"median {statistics.median(times):.2f} s over {len(times)} runs, range "
        f"{min(times):.2f} to {max(times):.2f} s"
    )


def source_of(lab: str, name: str, edits: dict[str, str]) -> Path:
    """Creates a directory with a lab's reference files, overridden by `edits`."""
    source = WORK / name
    source.mkdir(parents=True, exist_ok=True)
    for file in lab_of(lab).sources:
        text = edits.get(file) or whole(file)
        (source / file).write_text(text)
    return source


def public_suite_command(lab: str, source: Path) -> list[str]:
    """Returns the command that builds `source` and runs the public suite on it."""
    return ["make", "-s", f"test-{lab}", f"SRC={source.relative_to(ROOT)}"] + [
        "suites=public"
    ]


def save_edit(lab: str, source: Path, run: int) -> None:
    """Simulates a student's edit by changing a comment at the end of the file."""
    path = source / lab_of(lab).proof.file
    text = path.read_text().partition("\n/* saved ")[0]
    path.write_text(f"{text}\n/* saved {run} */\n")


def save_to_verdict(lab: str, runs: int) -> list[float]:
    """Returns, for each run, the seconds from saving a file to the end of the public
    suite."""
    source = source_of(lab, f"{lab}-save", {})
    times = []
    for run in range(runs + 1):
        save_edit(lab, source, run)
        start = time.monotonic()
        result = subprocess.run(
            public_suite_command(lab, source),
            cwd=ROOT,
            capture_output=True,
            text=True,
            check=False,
        )
        times.append(time.monotonic() - start)
        if result.returncode != 0:  # unexpected, so show the output
            sys.exit(
                f"{result.stdout[-4000:]}{result.stderr[-4000:]}{lab}: run {run} failed"
            )
    return times[1:]  # the first run may include building a judge


def save_to_failure(lab: str, source: Path, runs: int) -> list[float]:
    """Returns, for each run, the seconds from saving a buggy file to the first line
    that reports a failure."""
    times = []
    for run in range(runs + 1):
        save_edit(lab, source, run)
        start = time.monotonic()
        with subprocess.Popen(
            public_suite_command(lab, source),
            cwd=ROOT,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,  # hides the message that make prints when killed
            text=True,
            start_new_session=True,
        ) as judge:
            assert judge.stdout is not None
            for line in judge.stdout:
                if line.startswith("  FAIL"):
                    times.append(time.monotonic() - start)
                    break
            # Kill the whole process group, because leftover processes would slow down
            # the next run.
            os.killpg(judge.pid, signal.SIGKILL)
    return times[1:]


def time_to_find(lab: str, source: Path, test: str, runs: int) -> list[float]:
    """Returns, for each run, the seconds that the explorer takes to find the bug from a
    random seed."""
    program = ROOT / "build/hosts" / str(source.relative_to(ROOT)).replace("/", "_")
    command = [f"{program}/{lab}-direct", "--explore", f"--gtest_filter={test}"]
    command += [f"--lab={lab_of(lab).path}", "--host=none", "--cases=4000"]
    times = []
    for _ in range(runs):
        with tempfile.TemporaryFile() as report:
            start = time.monotonic()
            subprocess.run(
                ["sh", "-c", 'exec "$@" 3>&0 0</dev/null', "sh", *command],
                cwd=ROOT,
                stdin=report,
                stdout=subprocess.DEVNULL,
                check=False,
            )
            times.append(time.monotonic() - start)
            report.seek(0)
            assert b"\nfound " in report.read(), f"{test} did not find the bug"
    return times


def grade(lab: str, count: int, jobs: int) -> tuple[float, list[float]]:
    """Grades copies of the reference solution. Returns the total time and the time for
    each submission, in seconds."""
    folder = WORK / "submissions"
    out = WORK / "grades"
    for old in (folder, out):
        shutil.rmtree(old, ignore_errors=True)
    for number in range(count):
        student = folder / f"student{number:03}"
        student.mkdir(parents=True)
        for file in lab_of(lab).files:
            text = whole(file)
            (student / file).write_text(f"{text}\n/* {number} */\n")
    cores = f"0-{min(jobs, os.cpu_count() or 1) - 1}"
    start = time.monotonic()
    subprocess.run(
        ["taskset", "-c", cores, PYTHON, "-m", "grader", "grade"]
        + [str(folder), "--lab", lab, "--out", str(out), "--jobs", str(jobs)]
        + ["--no-report"],
        cwd=ROOT,
        check=True,
        stdout=subprocess.DEVNULL,
    )
    total = time.monotonic() - start
    per_submission: dict[str, float] = {}
    for path in out.glob("**/*.json"):
        result = json.loads(path.read_text())
        if isinstance(result, dict) and "spent_ms" in result:
            per_submission.setdefault(path.stem, 0)
            per_submission[path.stem] += result["spent_ms"] / 1000
    return total, list(per_submission.values())


def main() -> int:
    parser = argparse.ArgumentParser(description="Measure test and grading times.")
    parser.add_argument("--lab", choices=[lab.id for lab in all_labs()], default="lab1")
    parser.add_argument("--runs", type=int, default=11)
    parser.add_argument("--submissions", type=int, help="lab1: 50, others: 5")
    options = parser.parse_args()
    lab = options.lab
    times = save_to_verdict(lab, options.runs)
    print(f"save to results, public suite: {summarize(times)}", flush=True)
    proof = lab_of(lab).proof
    if proof.mistake:
        mistake = mutants.load(proof.mistake)
        source = source_of(lab, f"{lab}-mistake", mutants.edited(mistake))
        times = save_to_failure(lab, source, options.runs)
        print(f"save to first failure report: {summarize(times)}", flush=True)
        for test in proof.explored:
            times = time_to_find(lab, source, test, options.runs)
            print(f"explorer finds the bug with {test}: {summarize(times)}", flush=True)
    jobs = (os.cpu_count() or 1) if lab == "lab1" else 1
    count = options.submissions or (50 if lab == "lab1" else 5)
    total, per_submission = grade(lab, count, jobs)
    print(f"grading {count} submissions of {lab}, {jobs} jobs: {total:.1f} s total")
    if per_submission:
        print(f"per submission: {summarize(per_submission)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
