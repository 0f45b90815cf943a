"""Builds the mechanical mutants of one lab and runs the lab's judges on them.

The outcome of each mutant, including the test that caught it, is cached in
build/mechanical/. A mutant is retested only when one of its inputs changes. A retest
starts with the tests that previously caught this mutant or nearby mutants.
"""

from __future__ import annotations

import hashlib
import json
import subprocess
import threading
from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Collection, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, replace
from itertools import islice, product
from pathlib import Path
from queue import SimpleQueue

from labs.course.lab import SUITES, Lab
from labs.course.lab_loader import lab_of
from tests.support import ROOT
from tests.run_folder import file_lock
from tests.verdicts import workbench
from tests.verdicts.mechanical.changes import Change, changes
from tests.verdicts.mechanical.outcome import (
    BREAKS,
    CAUGHT,
    NOT_MUTANTS,
    REJECTED,
    SAME,
    SKIPPED,
    SURVIVES,
    Outcome,
)
from tests.verdicts.mutants.mutant import NO_ASSERTIONS

__all__ = ["MutationRun", "lab_of", "workbench"]

WORK = ROOT / "build" / "mechanical"
# NDEBUG keeps the line numbers in assertions out of the object code.
OPTIMISED = "gcc -std=c23 -D_DEFAULT_SOURCE= -DNDEBUG -O2 -fno-ident -w".split()
# Tests that are faster than this run before the check for identical machine code.
QUICK_MS = 10
SLOWER_MS = (50, 500)  # duration thresholds for ordering the remaining tests
# Maps each file with code that only a later lab exercises to that lab, whose tests must
# also run. In the coordinator, this code handles hints, disk loss and membership
# changes.
LATER_LAB = {"coordinator.c": "lab4"}
# Optional functions, which are worth no points and which no graded test calls.
OPTIONAL = {"ring_list_across_places", "in_place"}
# Files in which any strategy that reaches a target is correct, so that most small
# changes are legal. alternatives/test_outage_margins.py checks the targets instead,
# and shops/ does the same for the shop.
FREE_DESIGN = {"outage.c", "shop.c"}
NEAR = 4  # number of tests to try first because they caught nearby mutants


def digest(*parts: str | bytes) -> str:
    hasher = hashlib.sha256()
    for part in parts:
        data = part.encode() if isinstance(part, str) else part
        hasher.update(b"%d " % len(data) + data)
    return hasher.hexdigest()


class MutationRun:
    """Builds and tests the mutants of one lab."""

    def __init__(self, lab_id: str, jobs: int, progress: Callable[[str], None]) -> None:
        self.lab: Lab = lab_of(lab_id)
        workbench.require_built(self.lab)
        self.jobs, self.progress = jobs, progress
        self.out = WORK / lab_id
        self.out.mkdir(parents=True, exist_ok=True)
        self.store = WORK / f"{lab_id}-outcomes.json"
        self.outcomes: dict[str, Outcome] = {}
        if self.store.exists():
            cached = json.loads(self.store.read_text())
            self.outcomes = {name: Outcome(**each) for name, each in cached.items()}
        self.saving = threading.Lock()
        self.others: dict[str, MutationRun] = {}  # keyed by the ID of a later lab
        self.texts = {
            file: workbench.reference(file).read_text() for file in self.lab.sources
        }
        self.codes: dict[str, bytes] = {}
        # Cache keys: `compiled` covers the kit's headers and build script, and `judges`
        # covers the judges, the hosts and the reference solution.
        kit = [path for path in workbench.KIT.glob("include/*/*")]
        kit += [workbench.KIT / "build-host.sh"]
        self.compiled = digest(*(path.read_bytes() for path in sorted(kit)))
        self.judges = digest(workbench.fingerprint(self.lab), *self.texts.values())
        self.changes = {
            change.name: change
            for file in self.lab.files
            if file not in FREE_DESIGN
            for change in changes(workbench.reference(file), workbench.KIT / "include")
            if change.function not in OPTIONAL
        }
        # The duration of each test on the reference solution in ms, and the value of
        # `judges` when the durations were measured.
        self.measured = self.out / "measured.json"
        self.times: dict[str, int] = {}
        self.times_of = ""
        if self.measured.exists():
            self.times_of, self.times = json.loads(self.measured.read_text())

    def save(self, name: str, outcome: Outcome) -> None:
        with self.saving:
            self.outcomes[name] = outcome
            part = self.store.with_suffix(".part")
            entries = {
                name: asdict(each) for name, each in sorted(self.outcomes.items())
            }
            part.write_text(json.dumps(entries, indent=0))
            part.rename(self.store)

    def text(self, change: Change) -> str:
        return change.applied(self.texts[change.file])

    def optimised(self, text: str, out: Path) -> bytes:
        """Compiles `text` with optimisation and without debug information, and returns
        the object file."""
        command = [*OPTIMISED, f"-I{workbench.KIT}/include", "-x", "c", "-c", "-"]
        object_file = out / "optimised.o"
        subprocess.run([*command, "-o", object_file], input=text.encode(), check=True)
        return object_file.read_bytes()

    def reference_code(self, file: str, out: Path) -> bytes:
        """Returns the optimised object code of a reference file, compiling it once."""
        if file not in self.codes:
            self.codes[file] = self.optimised(self.texts[file], out)
        return self.codes[file]

    def first_failure(self, out: Path, groups: list[list[str]]) -> str:
        """Runs the groups in order. Returns the first failing test, or "" if none
        fails."""
        for tests, suite in product(groups, SUITES):
            names = [each for each in tests if self.lab.suites[each] == suite]
            if not names:
                continue
            workbench.clear_results(out)
            workbench.run_judge(
                self.lab,
                suite,
                out,
                f"--seed={workbench.SEED}",
                "--shrink-s=0",
                "--gtest_fail_fast",
                "--gtest_filter=" + ":".join(names),
            )
            for line in (out / "results.jsonl").read_text().splitlines():
                result = json.loads(line)
                if result["verdict"] != "passed":
                    return str(result["test"])
        return ""

    def measure(self) -> None:
        """Times each test on the reference solution, which must pass all of them."""
        if self.times_of == self.judges:
            return
        self.progress("testing the reference solution")
        out = workbench.reference_objects(self.lab.id)
        with file_lock(out / "judging"):
            workbench.clear_results(out)
            for suite in SUITES:
                workbench.run_judge(self.lab, suite, out, f"--seed={workbench.SEED}")
            lines = (out / "results.jsonl").read_text().splitlines()
        results = [json.loads(line) for line in lines]
        failed = [each["test"] for each in results if each["verdict"] != "passed"]
        if failed:
            raise RuntimeError(
                f"The reference solution fails {', '.join(failed)}. Fix that first, "
                "because such a test would catch every mutant."
            )
        self.times = {each["test"]: each["ms"] for each in results}
        self.times_of = self.judges
        self.measured.write_text(json.dumps([self.times_of, self.times]))

    def likely(self, change: Change) -> list[str]:
        """Returns the tests that previously caught this mutant or nearby mutants."""
        function, file = f"{change.file}:{change.function}:", f"{change.file}:"
        near: Counter[str] = Counter()
        far: Counter[str] = Counter()
        for name, outcome in list(self.outcomes.items()):
            if outcome.caught_by in self.lab.suites:
                near[outcome.caught_by] += name.startswith(function)
                far[outcome.caught_by] += name.startswith(file)
        before = (
            self.outcomes[change.name].caught_by if change.name in self.outcomes else ""
        )
        found = [before] if before in self.lab.suites else []
        for counts in (near, far):
            found += [test for test, count in counts.most_common(NEAR) if count]
        return list(dict.fromkeys(found))

    def ordered_tests(self, change: Change) -> tuple[list[list[str]], list[list[str]]]:
        """Returns all tests as two lists of groups, in execution order.

        The first list has the tests that are new, fast or likely to catch the mutant.
        The second has all other tests, with the slowest last.
        """
        likely = [
            test
            for number, test in enumerate(self.likely(change))
            if number == 0 or self.times.get(test, 0) < SLOWER_MS[-1]
        ]
        # Run new tests first, since they were probably written to catch a survivor.
        added = [test for test in self.lab.suites if test not in self.times]
        added = [test for test in added if self.times and test not in likely]
        others = [test for test in self.lab.suites if test not in likely + added]
        quick = [
            test for test in others if self.times.get(test, SLOWER_MS[0]) < QUICK_MS
        ]
        rest = [test for test in others if test not in quick]
        slower: list[list[str]] = [[] for _ in range(len(SLOWER_MS) + 1)]
        for test in rest:
            slower[bisect_left(SLOWER_MS, self.times.get(test, 0))].append(test)
        return [added, likely[:1], likely[1:] + quick], slower

    def later(self, change: Change) -> MutationRun | None:
        """Returns the run for the later lab that also tests this file, if any."""
        lab_id = LATER_LAB.get(change.file, self.lab.id)
        if lab_id == self.lab.id:
            return None
        with self.saving:
            if lab_id not in self.others:
                self.others[lab_id] = MutationRun(lab_id, self.jobs, self.progress)
        return self.others[lab_id]

    def is_fresh(self, outcome: Outcome, change: Change) -> bool:
        """Returns whether a cached outcome is still valid."""
        text = self.text(change)
        if outcome.status in NOT_MUTANTS:
            return outcome.key == digest(self.compiled, text)
        if outcome.key != digest(self.judges, text):
            return False
        later = None if outcome.caught_by in self.lab.suites else self.later(change)
        return outcome.later == (later.judges if later else "")

    def judge(self, change: Change, out: Path) -> Outcome:
        """Returns the outcome of a mutant, from the cache if possible."""
        outcome = self.outcomes.get(change.name)
        if outcome and self.is_fresh(outcome, change):
            return outcome
        outcome = self.judge_here(change, out)
        later = self.later(change)
        if outcome.status != SURVIVES or later is None:
            return outcome
        after = later.judge_here(change, out / later.lab.id)
        return replace(after, key=outcome.key, later=later.judges)

    def judge_here(self, change: Change, out: Path) -> Outcome:
        """Builds a mutant and runs only this lab's tests on it."""
        text = self.text(change)
        key = digest(self.judges, text)
        texts = {change.file: NO_ASSERTIONS + text}
        code, output = workbench.build_texts(self.lab, texts, out)
        if "terminated program" in output:
            raise RuntimeError(f"The compiler was killed externally:\n{output}")
        if code != 0 or output:
            return Outcome(digest(self.compiled, text), REJECTED)
        first, rest = self.ordered_tests(change)
        try:
            caught_by = self.first_failure(out, first)
            if not caught_by:
                # Compare the machine code only now. Most mutants are caught earlier and
                # never need this extra compilation.
                if self.optimised(text, out) == self.reference_code(change.file, out):
                    return Outcome(digest(self.compiled, text), SAME)
                caught_by = self.first_failure(out, rest)
        except RuntimeError as error:
            return Outcome(key, BREAKS, error=str(error))
        return Outcome(key, CAUGHT if caught_by else SURVIVES, caught_by)

    def judge_all(
        self, candidates: Iterable[Change], count: int, skipped: Collection[str] = ()
    ) -> dict[str, Outcome]:
        """Returns the outcomes of the first `count` changes that are valid mutants.

        Changes in `skipped` count toward the total but are not tested.
        """
        workbench.reference_objects(self.lab.id)
        work_dirs: SimpleQueue[Path] = SimpleQueue()
        for number in range(self.jobs):
            work_dirs.put(self.out / str(number))
        found: dict[str, Outcome] = {}

        def judge_and_save(change: Change) -> Outcome:
            if change.name in skipped:
                return Outcome("", SKIPPED)
            out = work_dirs.get()
            try:
                outcome = self.judge(change, out)
            finally:
                work_dirs.put(out)
            if outcome != self.outcomes.get(change.name):
                self.save(change.name, outcome)
            return outcome

        order = iter(candidates)
        with file_lock(self.out / "lock"):
            with ThreadPoolExecutor(self.jobs) as pool:
                while len(found) < count:
                    # Never take more changes than are still needed, so that the sample
                    # does not depend on --jobs.
                    block = list(islice(order, min(4 * self.jobs, count - len(found))))
                    if not block:
                        break
                    for change, outcome in zip(block, pool.map(judge_and_save, block)):
                        if outcome.status not in NOT_MUTANTS:
                            found[change.name] = outcome
                    caught = sum(outcome.status == CAUGHT for outcome in found.values())
                    self.progress(
                        f"{len(found)} of {count} mutants tested, {caught} caught"
                    )
        return found
