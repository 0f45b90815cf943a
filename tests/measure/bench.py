"""Measures the latency of the edit-test cycle and of grading.

Reports the time from saving a file to the verdict, for correct code and for a bug, the
time that the explorer needs to find that bug, and the time to grade a submission.

    python3 -m tests.measure.bench [--lab lab1] [--runs 11] [--submissions 50]

The [proof] table of the lab's lab.toml specifies the file to edit and the bug.
"""

import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from handouts.tools import package
from labs.course.jobs import default_jobs
from labs.course.lab_loader import all_labs, lab_of
from labs.course.merged_source import whole
from tests.support import PYTHON, ROOT
from tests.terminal import run_at_terminal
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
    """Returns the command that builds `source` and runs the public suite on it. It uses
    a package's lab.toml, because only that one lists the handout's steps."""
    (source / "lab.toml").write_bytes(package.public_lab_toml(lab_of(lab)))
    (source / "history.toml").write_bytes(package.public_history_toml(lab_of(lab)))
    folder = source.relative_to(ROOT)
    settings = ["suites=public", f"more_judge_flags=--lab={folder}/lab.toml"]
    return ["make", "-s", f"test-{lab}", f"SRC={folder}", *settings]


def save_edit(lab: str, source: Path, run: int) -> None:
    """Simulates a student's edit by changing a comment at the end of the file."""
    path = source / lab_of(lab).proof.file
    text = path.read_text().partition("\n/* saved ")[0]
    path.write_text(f"{text}\n/* saved {run} */\n")


def save_to_verdict(
    lab: str, source: Path, runs: int, *, passes: bool, terminal: bool = True
) -> list[float]:
    """Returns, for each run, the seconds from saving a file until make exits."""
    command = public_suite_command(lab, source)
    if not terminal:
        command = ["bash", "-o", "pipefail", "-c", '"$@" 2>&1 | cat', "bash", *command]
    times = []
    for run in range(runs + 1):
        save_edit(lab, source, run)
        start = time.monotonic()
        status, output = run_at_terminal(*command, cwd=ROOT)
        times.append(time.monotonic() - start)
        if not (status == 0 if passes else "  FAIL  " in output):
            sys.exit(f"{output[-4000:]}{lab}: run {run} had an unexpected result")
    return times[1:]  # the first run may include building a judge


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
    source = source_of(lab, f"{lab}-save", {})
    times = save_to_verdict(lab, source, options.runs, passes=True)
    print(f"save to verdict, correct code: {summarize(times)}", flush=True)
    proof = lab_of(lab).proof
    if proof.mistake:
        mistake = mutants.load(proof.mistake)
        source = source_of(lab, f"{lab}-mistake", mutants.edited(mistake))
        for terminal, where in (True, "at a terminal"), (False, "in a script"):
            times = save_to_verdict(
                lab, source, options.runs, passes=False, terminal=terminal
            )
            print(f"save to verdict, one bug, {where}: {summarize(times)}", flush=True)
        for test in proof.explored:
            times = time_to_find(lab, source, test, options.runs)
            print(f"explorer finds the bug with {test}: {summarize(times)}", flush=True)
    jobs = default_jobs() if lab == "lab1" else 1
    count = options.submissions or (50 if lab == "lab1" else 5)
    total, per_submission = grade(lab, count, jobs)
    print(f"grading {count} submissions of {lab}, {jobs} jobs: {total:.1f} s total")
    if per_submission:
        print(f"per submission: {summarize(per_submission)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
