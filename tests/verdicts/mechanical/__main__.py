"""Mutation testing for the graded tests: makes one small change at a time to the
reference solutions and reports the changes that no test catches.

    python3 tests/verdicts/mechanical --labs lab1,lab2   test a sample for each lab
    python3 tests/verdicts/mechanical NAME ...           test only these mutants

A mutant that builds without warnings and whose optimised code differs from the
reference's must fail a test, unless reviewed/LAB.toml explains why it should not. A lab
fails if fewer than 95% of its mutants are caught. Each surviving mutant is printed with
the command that reruns it.
"""

import argparse
import difflib
import json
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))  # run as a script

from tests.support import ROOT
from tests.verdicts.mechanical.changes import KINDS, Change
from tests.verdicts.mechanical.mutation_run import MutationRun, lab_of, workbench
from tests.verdicts.mechanical.outcome import CAUGHT
from tests.verdicts.mechanical.reviewed import edit_of, reviewed, stale
from tests.verdicts.mechanical.sampling import sampling_order
from tests.verdicts.mechanical.score import Score

COUNT = 200
PROGRESS_S = 30  # interval between progress lines when stdout is not a terminal


class Progress:
    """Shows progress continuously on a terminal, and periodically otherwise."""

    def __init__(self, lab_id: str) -> None:
        self.lab_id, self.last_printed = lab_id, time.monotonic()

    def __call__(self, text: str) -> None:
        if sys.stdout.isatty():
            print(f"\r{self.lab_id}: {text}\x1b[K", end="", flush=True)
        elif time.monotonic() - self.last_printed > PROGRESS_S:
            print(f"{self.lab_id}: {text}", flush=True)
            self.last_printed = time.monotonic()

    def end(self) -> None:
        if sys.stdout.isatty():
            print("\r\x1b[K", end="")


def describe(run: MutationRun, change: Change) -> str:
    """Formats a change as a diff, the command to rerun it, and a reviewed/ entry."""
    text = run.texts[change.file]
    file = str(workbench.reference(change.file).relative_to(ROOT))
    diff = difflib.unified_diff(
        text.splitlines(), run.text(change).splitlines(), file, file, "", "", 2, ""
    )
    return "\n".join(
        [
            "",
            *diff,
            f"rerun: /usr/bin/python3 -B tests/verdicts/mechanical {change.name}",
            f"name = {json.dumps(change.name)}",
            f"edit = {json.dumps(edit_of(change, text), ensure_ascii=False)}",
            "",
        ]
    )


def run_lab(lab_id: str, options: argparse.Namespace) -> bool:
    """Tests a lab's mutants and returns whether the lab passes."""
    progress = Progress(lab_id)
    run = MutationRun(lab_id, options.jobs, progress)
    known = reviewed(lab_id)
    skipped = set() if options.reviewed else set(known)
    run.measure()
    order = sampling_order(run.changes.values(), options.seed)
    outcomes = run.judge_all(order, options.count, skipped)
    progress.end()

    score = Score(outcomes, known)
    for name in score.missed:
        print(describe(run, run.changes[name]) + outcomes[name].error)
    problems = stale(known, run.changes, run.texts) + score.contradictions
    for problem in problems:
        print(f"tests/solutions/mechanical/reviewed/{lab_id}.toml: {problem}")
    print(f"{lab_id}: {score} (seed {options.seed:#x})", flush=True)
    return score.is_enough and not problems


def run_named(names: list[str], options: argparse.Namespace) -> bool:
    """Tests the named mutants and prints the test that catches each of them."""
    files = {name.split(":")[0] for name in names}
    runs = [
        MutationRun(lab_id, options.jobs, Progress(lab_id))
        for lab_id in LABS
        if files & set(lab_of(lab_id).files)
    ]
    all_caught = True
    for name in names:
        run = next((each for each in runs if name in each.changes), None)
        if run is None:
            sys.exit(f"There is no mutant '{name}'. Use --list to see all names.")
        change = run.changes[name]
        run.judge_all([change], 1)
        outcome = run.outcomes[name]
        print(
            describe(run, change)
            + f"{name}: {outcome.status} "
            + outcome.caught_by
            + outcome.error
        )
        all_caught = all_caught and outcome.status == CAUGHT
    return all_caught


LABS = sorted(path.parent.name.split("-")[0] for path in ROOT.glob("labs/*/lab.toml"))


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="python3 tests/verdicts/mechanical",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="kinds of changes:\n"
        + "\n".join(f"  {kind:<12}{text}" for kind, text in KINDS.items()),
    )
    parser.add_argument("names", nargs="*", metavar="NAME", help="mutants to test")
    parser.add_argument(
        "--labs", default=",".join(LABS), help="comma-separated labs (default: all)"
    )
    parser.add_argument(
        "--count", type=int, default=COUNT, help=f"mutants per lab (default: {COUNT})"
    )
    parser.add_argument(
        "--seed",
        type=lambda text: int(text, 0),
        default=1,
        help="seed for sampling the mutants (default: 0x1)",
    )
    parser.add_argument(
        "--jobs", type=int, default=1, help="parallel jobs (default: 1)"
    )
    parser.add_argument(
        "--reviewed",
        action="store_true",
        help="also test the mutants listed in reviewed/",
    )
    parser.add_argument("--list", action="store_true", help="list all mutants and exit")
    parser.add_argument(
        "--results", type=Path, help="append one JSON line per lab, for prove.py"
    )
    options = parser.parse_args()
    labs = options.labs.split(",")
    if set(labs) - set(LABS):
        parser.error(
            f"unknown lab {', '.join(set(labs) - set(LABS))}; choose from "
            f"{', '.join(LABS)}"
        )
    if options.count < 1 or options.jobs < 1:
        parser.error("--count and --jobs must be at least 1")
    if options.list:
        for lab_id in labs:
            run = MutationRun(lab_id, 1, Progress(lab_id))
            for change in run.changes.values():
                print(f"{change.name}  {edit_of(change, run.texts[change.file])}")
        return 0
    if options.names:
        return 0 if run_named(options.names, options) else 1
    all_passed = True
    for lab_id in labs:
        passed = run_lab(lab_id, options)
        all_passed = all_passed and passed
        if options.results:
            line = {"test": lab_id, "verdict": "passed" if passed else "failed"}
            with options.results.open("a") as results:
                results.write(json.dumps(line) + "\n")
    return 0 if all_passed else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (FileNotFoundError, RuntimeError, ValueError) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)  # results so far are already saved
