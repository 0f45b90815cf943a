"""Where one submission is tried: built in a sandbox, then judged.

The bench does each step when the first test needs it, and once. Student code never
runs in this process nor in the judge's; see slot.py for where it runs.
"""

from __future__ import annotations

import shutil
import time
from dataclasses import replace
from pathlib import Path
from typing import Any, Callable, Sequence

from grader.common.errors import GraderError
from grader.common.paths import judge_path
from grader.grading import machine_faults
from grader.grading.job import Job
from grader.grading.judge_process import (
    Judge,
    JudgeDied,
    Slow,
    Verdict,
    judge_memory_mb,
)
from grader.grading.reference_files import build_with_reference
from grader.grading.time_budget import Budget
from grader.intake.folder_reader import Refusal, read_regular
from grader.results.result import Build, Need, Result
from grader.results.version import grading_seed_of, race_seed
from grader.sandbox.command_prefix import host_limits
from labs.course.lab import Test

LIST_MAX = 64 * 1024  # bytes of the list of files
NOT_BUILT = "Not run, because your code did not build. The build log says why."
TIME_UP = (
    "Not finished: the tests of one submission may take {limit} s together, "
    "and the time was up. A test above that hangs or is very slow used it."
)


class Parked(Exception):
    """This submission is slow: let the others go first."""


def _ended(known: Result) -> set[str]:
    """The tests, and "build", that an earlier run left as ended from outside."""
    found = {
        t.name
        for t in known.tests
        if t.verdict == "infra-error" and machine_faults.is_outside(t.message)
    }
    if known.build is not None and machine_faults.is_outside(known.build.log):
        found.add("build")
    return found


def _from_outside(verdict: Verdict) -> bool:
    return verdict.verdict == "infra-error" and machine_faults.is_outside(
        verdict.message
    )


class Bench:
    """`known`: what earlier runs of this grading have stored. `selected`: gives the
    tests of a suite that still need a verdict."""

    def __init__(
        self,
        job: Job,
        known: Result,
        selected: Callable[[str], Sequence[str]],
        one_by_one: bool = False,
    ) -> None:
        self.job, self.lab, self.options = job, job.lab, job.options
        self.selected, self.one_by_one = selected, one_by_one
        self.total_s = job.options.total_s or job.lab.limits.total_s
        # Time that the grader itself lost does not count.
        spent_ms = 0 if known.status == "infra-error" else known.spent_ms
        self.left_s = self.total_s - spent_ms / 1000
        self.budget = Budget(self.total_s, self.left_s)  # starts again with the build
        self.ended = _ended(known)
        self.built: Build | None = None
        self.needs: list[Need] = []  # whose files of earlier labs, once it is built
        self.files: list[str] = []  # the student's that the host was built from
        self.flags: list[str] = []
        self.slot: Any = None
        shelter = job.shelter
        self.private = shelter.root / f"bench{shelter.slot}"  # not for the sandbox
        self.judges: dict[str, Judge] = {}
        self.every_judge: list[Judge] = []  # also those that are gone
        self.died: set[str] = set()  # suites whose judge died: now one judge per test

    def build(self) -> Build:
        """Build the submission, once."""
        if self.built is None:
            begun = time.monotonic()
            self.budget = Budget(self.total_s, self.left_s)
            try:
                refusal = self.job.submission.refusal
                self.built = Build("refused", refusal) if refusal else self._build()
            except (OSError, GraderError) as error:
                self.built = Build("infra-error", f"{type(error).__name__}: {error}")
            self.built.ms = int((time.monotonic() - begun) * 1000)
        return self.built

    def _build(self) -> Build:
        sandbox, builder = self.options.module("sandbox.slot"), self.options.module(
            "grading.build"
        )
        shelter = self.job.shelter
        self.slot = sandbox.Slot(
            shelter.confine, shelter.level, shelter.slot, shelter.root
        ).__enter__()
        shutil.rmtree(self.private, ignore_errors=True)
        self.private.mkdir(parents=True, mode=0o700)
        out = Path("host")
        done, self.needs = build_with_reference(
            self.lab,
            self.job.submission,
            self.options.reference,
            lambda names, files: builder.build(
                self.slot, self.options.kit, self.lab.id, names, files, out
            ),
        )
        if done.status == "ok":
            self.files = self._built_from(out)
            limits = host_limits(self.lab.limits.heap_mb)
            self.flags = self.slot.host_flags(out, limits)
        if done.status == "infra-error" and machine_faults.is_outside(done.log):
            return self._whose_build(done.log)
        return Build(done.status, done.log)

    def _built_from(self, out: Path) -> list[str]:
        """As build-host.sh lists them. The list comes from the sandbox, so it can only
        choose among the files that were handed in."""
        try:
            place = self.slot.host_file(out).with_name("sources")
            said = read_regular(place, LIST_MAX).decode("utf-8", "replace")
        except (OSError, Refusal):
            return []
        used = {Path(line).name for line in said.splitlines()}
        submission = self.job.submission
        return [name for name in submission.files | submission.earlier if name in used]

    def _whose_build(self, log: str) -> Build:
        """Of a build that was ended from outside; see machine_faults.py for the
        rule."""
        if "build" not in self.ended:
            return Build("infra-error", log)
        trouble = self._trouble()
        if trouble is not None:
            return Build("infra-error", f"{log}\n{trouble}")
        return Build("compile-error", f"{machine_faults.OWN}.\n{log}")

    def _trouble(self) -> str | None:
        """What is wrong with this machine, or None."""
        self._stop_judges()
        module = self.options.module("grading.machine_faults")
        trouble: str | None = module.trouble(
            self.slot, self.options.kit, self.lab.limits.heap_mb
        )
        return trouble

    def verdict(self, test: Test) -> Verdict:
        """The judge's verdict on a test, or the grader's if there is no host."""
        built = self.build()
        if built.status == "infra-error":
            return Verdict("infra-error", "infra", f"The build failed: {built.log}")
        if built.status != "ok":
            return Verdict("failed", "build", NOT_BUILT)
        try:
            found = self._judged(test)
            if not _from_outside(found) or self.budget.is_over():
                return found
            self._stop_judges()
            self.died.add(test.suite)
            found = self._judged(test)
            return self._whose_end(test, found) if _from_outside(found) else found
        except OSError as error:
            return Verdict("infra-error", "infra", f"{type(error).__name__}: {error}")

    def _whose_end(self, test: Test, found: Verdict) -> Verdict:
        """Of a host or judge that was ended from outside; machine_faults.py has the
        rule."""
        if test.name not in self.ended:
            return found
        trouble = self._trouble()
        if trouble is not None:
            return replace(found, message=f"{found.message.strip()}\n{trouble}")
        message = f"  Seen      {machine_faults.OWN}.\n{found.message}"
        return replace(found, verdict="failed", kind="crash", message=message)

    def _judged(self, test: Test) -> Verdict:
        for first in (True, False):
            judge = self._judge(test, alone=not first)
            try:
                return self._waited(judge, test)
            except JudgeDied as death:
                # Which test killed it is unknown: try this one alone.
                alone = len(judge.tests) == 1
                self.died.add(test.suite)
                del self.judges[test.suite]
                if not first or alone:
                    return Verdict("infra-error", "infra", str(death))
        raise AssertionError

    def _waited(self, judge: Judge, test: Test) -> Verdict:
        while True:
            try:
                return judge.wait(test.name, self.budget.until, self.job.patience)
            except Slow:
                if not self.budget.is_over():
                    judge.stop()
                    raise Parked from None
                starved = self.budget.was_starved(self.every_judge)
                if starved and self.budget.extend():
                    continue
                judge.stop()
                late = TIME_UP.format(limit=self.total_s)
                if starved and not self._is_sleeper(test):
                    return Verdict(
                        "infra-error", "infra", f"{machine_faults.BUSY}. {late}"
                    )
                return Verdict("failed", "time", late)

    def _is_sleeper(self, test: Test) -> bool:
        """Whether this code waits by itself: for the second time it took no time of a
        machine that has some."""
        return (
            test.name in self.ended
            and not self.options.module("grading.machine_faults").is_busy()
        )

    def _judge(self, test: Test, alone: bool) -> Judge:
        running = self.judges.get(test.suite)
        if running is not None and test.name in running.tests:
            return running
        if running is not None:
            running.stop()
        alone = alone or self.one_by_one or test.suite in self.died
        todo = [test.name] if alone else list(self.selected(test.suite))
        if test.name not in todo:
            todo = [test.name]
        grading_seed = grading_seed_of(self.job.fresh)
        race = self.private / "race"  # unlike arguments, only the grader can read it
        race.touch(mode=0o600)
        race.write_text(race_seed(self.options.judges, self.lab, grading_seed))
        command = [
            str(judge_path(self.options.judges, self.lab, test.suite)),
            *self.flags,
            f"--lab={self.lab.path}",
            f"--seed={self.job.fresh.seed}",
            f"--shrink-s={self.lab.limits.shrink_s}",
            f"--race={race}",
        ]
        judge = Judge(
            self.options.confine,
            command,
            todo,
            self.private,
            test.suite,
            memory_mb=judge_memory_mb(self.lab.limits.heap_mb),
        )
        self.judges[test.suite] = judge
        self.every_judge.append(judge)
        return judge

    def _stop_judges(self) -> None:
        for judge in self.judges.values():
            judge.stop()
        self.judges.clear()

    def close(self) -> None:
        self._stop_judges()
        if self.slot is not None:
            self.slot.__exit__(None, None, None)
            self.slot = None
        shutil.rmtree(self.private, ignore_errors=True)
