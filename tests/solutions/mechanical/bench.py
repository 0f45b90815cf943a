"""Builds mechanical mutants of one lab and has the lab's judges look at them.

What became of each is kept in build/mechanical/LAB.json, with the test that caught it.
The next run begins with that test, also for mutants near it. Nothing is judged again
while all that it depends on stays.
"""

from __future__ import annotations

import hashlib
import json
import shutil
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

from labs.course.lab import SUITES, Lab, lab_of
from tests.solutions.mechanical.changes import Change, changes
from tests.solutions.mechanical.fate import (
    BREAKS,
    CAUGHT,
    NEITHER,
    REFUSED,
    SAME,
    SPARED,
    SURVIVES,
    Fate,
)
from tests.solutions.mutants import workbench

ROOT = Path(__file__).resolve().parents[3]

__all__ = ["Bench", "lab_of", "workbench"]

WORK = ROOT / "build" / "mechanical"
OPTIMISED = ["gcc", "-std=c11", "-D_DEFAULT_SOURCE=", "-O2", "-fno-ident", "-w"]
QUICK_MS = 10  # tests that take less are run before a mutant is compiled once more
SLOWER_MS = (50, 500)  # tests that take longer are run after those that do not
# Some of what a file does has a use only in a later lab, whose tests then must see it:
# the coordinator's hints, lost disks and changes of membership.
LATER = {"coordinator.c": "lab4"}
# Functions that bring no points, so that no graded test calls them.
VOLUNTARY = {"ring_list_across_places", "in_place"}
NEAR = 4  # so many tests that caught neighbours are run before all others


def digest(*parts: str | bytes) -> str:
    whole = hashlib.sha256()
    for part in parts:
        data = part.encode() if isinstance(part, str) else part
        whole.update(b"%d " % len(data) + data)
    return whole.hexdigest()


class Bench:
    """One lab's mutants."""

    def __init__(self, lab_id: str, jobs: int, say: Callable[[str], None]) -> None:
        self.lab: Lab = lab_of(lab_id)
        workbench.must_be_made(self.lab)
        self.jobs, self.say = jobs, say
        self.out = WORK / lab_id
        self.out.mkdir(parents=True, exist_ok=True)
        self.store = WORK / f"{lab_id}.json"
        self.fates: dict[str, Fate] = {}
        if self.store.exists():
            kept = json.loads(self.store.read_text())
            self.fates = {name: Fate(**each) for name, each in kept.items()}
        self.saving = threading.Lock()
        self.others: dict[str, Bench] = {}  # later labs
        self.texts = {
            file: workbench.reference(file).read_text() for file in self.lab.sources
        }
        self.codes: dict[str, bytes] = {}
        # What compilers see, and what judges and hosts are made of.
        kit = [path for path in workbench.KIT.glob("include/*/*")]
        kit += [workbench.KIT / "build-host.sh"]
        self.compiled = digest(*(path.read_bytes() for path in sorted(kit)))
        self.judges = digest(workbench.fingerprint(self.lab), *self.texts.values())
        self.changes = {
            change.name: change
            for file in self.lab.files
            for change in changes(workbench.reference(file), workbench.KIT / "include")
            if change.function not in VOLUNTARY
        }
        # How long each test took on the reference, in ms, and with which judges.
        self.measured = self.out / "measured.json"
        self.times: dict[str, int] = {}
        self.times_of = ""
        if self.measured.exists():
            self.times_of, self.times = json.loads(self.measured.read_text())

    def keep(self, name: str, fate: Fate) -> None:
        with self.saving:
            self.fates[name] = fate
            part = self.store.with_suffix(".part")
            told = {name: asdict(each) for name, each in sorted(self.fates.items())}
            part.write_text(json.dumps(told, indent=0))
            part.rename(self.store)

    def text(self, change: Change) -> str:
        return change.applied(self.texts[change.file])

    def optimised(self, text: str, out: Path) -> bytes:
        """The machine code of a file, without its names and lines."""
        command = [*OPTIMISED, f"-I{workbench.KIT}/include", "-x", "c", "-c", "-"]
        made = out / "optimised.o"
        subprocess.run([*command, "-o", made], input=text.encode(), check=True)
        return made.read_bytes()

    def reference_code(self, file: str, out: Path) -> bytes:
        """The same of the reference's file, which is compiled once."""
        if file not in self.codes:
            self.codes[file] = self.optimised(self.texts[file], out)
        return self.codes[file]

    def run(self, out: Path, groups: list[list[str]]) -> str:
        """The first test that fails, or nothing."""
        for tests, suite in product(groups, SUITES):
            names = [each for each in tests if self.lab.suites[each] == suite]
            if not names:
                continue
            workbench.forget_results(out)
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
        """How long each test takes on the reference, which must pass them all."""
        if self.times_of == self.judges:
            return
        self.say("the reference is judged")
        out = workbench.reference_objects(self.lab.id)
        with workbench.only_one(out / "judging"):
            workbench.forget_results(out)
            for suite in SUITES:
                workbench.run_judge(self.lab, suite, out, f"--seed={workbench.SEED}")
            lines = (out / "results.jsonl").read_text().splitlines()
        results = [json.loads(line) for line in lines]
        failed = [each["test"] for each in results if each["verdict"] != "passed"]
        if failed:
            raise RuntimeError(
                f"The reference fails {', '.join(failed)}: mend that first, since "
                "such a test would catch every mutant."
            )
        self.times = {each["test"]: each["ms"] for each in results}
        self.times_of = self.judges
        self.measured.write_text(json.dumps([self.times_of, self.times]))

    def likely(self, change: Change) -> list[str]:
        """The tests that caught it before, or its neighbours."""
        function, file = f"{change.file}:{change.function}:", f"{change.file}:"
        near: Counter[str] = Counter()
        far: Counter[str] = Counter()
        for name, fate in list(self.fates.items()):
            if fate.caught_by in self.lab.suites:
                near[fate.caught_by] += name.startswith(function)
                far[fate.caught_by] += name.startswith(file)
        before = self.fates[change.name].caught_by if change.name in self.fates else ""
        found = [before] if before in self.lab.suites else []
        for counts in (near, far):
            found += [test for test, count in counts.most_common(NEAR) if count]
        return list(dict.fromkeys(found))

    def in_turn(self, change: Change) -> tuple[list[list[str]], list[list[str]]]:
        """All tests, in groups that are run one after the other: the likely ones and
        those that take no time, and the rest, the slow ones last."""
        likely = [
            test
            for number, test in enumerate(self.likely(change))
            if number == 0 or self.times.get(test, 0) < SLOWER_MS[-1]
        ]
        # Whoever writes a test for a mutant wants to know whether it catches it.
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

    def later(self, change: Change) -> Bench | None:
        """The lab that has a say after this one."""
        lab_id = LATER.get(change.file, self.lab.id)
        if lab_id == self.lab.id:
            return None
        with self.saving:
            if lab_id not in self.others:
                self.others[lab_id] = Bench(lab_id, self.jobs, self.say)
        return self.others[lab_id]

    def is_fresh(self, fate: Fate, change: Change) -> bool:
        """Whether nothing has changed that it depends on."""
        text = self.text(change)
        if fate.what in NEITHER:
            return fate.key == digest(self.compiled, text)
        if fate.key != digest(self.judges, text):
            return False
        later = None if fate.caught_by in self.lab.suites else self.later(change)
        return fate.later == (later.judges if later else "")

    def judge(self, change: Change, out: Path) -> Fate:
        """What becomes of a mutant."""
        fate = self.fates.get(change.name)
        if fate and self.is_fresh(fate, change):
            return fate
        fate = self.judge_here(change, out)
        later = self.later(change)
        if fate.what != SURVIVES or later is None:
            return fate
        after = later.judge_here(change, out / later.lab.id)
        return replace(after, key=fate.key, later=later.judges)

    def judge_here(self, change: Change, out: Path) -> Fate:
        """What this lab's tests make of it."""
        text = self.text(change)
        key = digest(self.judges, text)
        source = out / "source"
        shutil.rmtree(source, ignore_errors=True)
        source.mkdir(parents=True)
        (source / change.file).write_text(text)
        code, said = workbench.build(self.lab, source, out)
        if "terminated program" in said:
            raise RuntimeError(f"The compiler was ended from outside:\n{said}")
        if code != 0 or said:
            return Fate(digest(self.compiled, text), REFUSED)
        first, rest = self.in_turn(change)
        try:
            caught_by = self.run(out, first)
            if not caught_by:
                # Few get as far as here: most need not be compiled once more.
                if self.optimised(text, out) == self.reference_code(change.file, out):
                    return Fate(digest(self.compiled, text), SAME)
                caught_by = self.run(out, rest)
        except RuntimeError as error:
            return Fate(key, BREAKS, said=str(error))
        return Fate(key, CAUGHT if caught_by else SURVIVES, caught_by)

    def judge_all(
        self, some: Iterable[Change], count: int, spared: Collection[str] = ()
    ) -> dict[str, Fate]:
        """What becomes of the first so many that are mutants; those that are spared
        count, but are not judged."""
        workbench.reference_objects(self.lab.id)
        places: SimpleQueue[Path] = SimpleQueue()
        for number in range(self.jobs):
            places.put(self.out / str(number))
        found: dict[str, Fate] = {}

        def look(change: Change) -> Fate:
            if change.name in spared:
                return Fate("", SPARED)
            out = places.get()
            try:
                fate = self.judge(change, out)
            finally:
                places.put(out)
            if fate != self.fates.get(change.name):
                self.keep(change.name, fate)
            return fate

        order = iter(some)
        with workbench.only_one(self.out / "lock"):
            with ThreadPoolExecutor(self.jobs) as pool:
                while len(found) < count:
                    # Never more than are missing: the same ones with any --jobs.
                    block = list(islice(order, min(4 * self.jobs, count - len(found))))
                    if not block:
                        break
                    for change, fate in zip(block, pool.map(look, block)):
                        if fate.what not in NEITHER:
                            found[change.name] = fate
                    caught = sum(fate.what == CAUGHT for fate in found.values())
                    self.say(f"{len(found)} of {count} mutants judged, {caught} caught")
        return found
