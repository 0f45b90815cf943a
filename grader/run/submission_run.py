"""Builds one submission in a sandbox and runs its tests.

Each step runs once, when the first test needs it. Student code never runs in this
process or in the judge. It runs only in the sandbox; see sandbox/slot.py.
"""

from __future__ import annotations

import shutil
import time
from dataclasses import replace
from pathlib import Path
from typing import Callable, Mapping, Sequence

from grader.common.errors import GraderError
from grader.run import machine_faults, puzzle_run
from grader.run.build import BuildTime, Built, Target, listed_files
from grader.run.host_tests import Bench, HostTests
from grader.run.job import Job
from grader.run.judge_process import TestOutcome
from grader.run.known_good import KnownGood
from grader.run.reference_check import ReferenceCheck
from grader.run.reference_files import REFUSED, unwritten_parts
from grader.run.reruns import Hosts, RerunError, Reruns
from grader.run.starter_fallback import build_with_fallbacks, starter_files
from grader.run.time_budget import Budget
from grader.results.result import STARTER, Build, Need, Result
from grader.results.statuses import BuildStatus, Fault, Kind, Status, Verdict
from grader.sandbox.slot import Slot
from labs.course.lab import Test

_HOST = Path("host")
NOT_BUILT = "Not run, because your code did not build. See the build log for details."
UNWRITTEN = "Not run, because your {file} is missing, unmodified or does not build."
RETIRED = "This test no longer exists, so you get its points."


def _external_faults(previous: Result) -> set[str]:
    """Returns the names of the tests that had an external fault in the previous run,
    plus "build" if the build had one. Results from earlier releases do not record
    faults, so a fault in the current run then counts as the first occurrence."""
    names = {test.name for test in previous.tests if test.fault == Fault.EXTERNAL}
    if previous.build is not None and previous.build.fault == Fault.EXTERNAL:
        names.add("build")
    return names


class SubmissionRun:
    """Builds one submission and runs its tests.

    `previous` is the result that earlier runs stored for this submission. `remaining`
    returns the selected tests that have no outcome yet. With `one_by_one`, each test
    gets its own judge process.
    """

    def __init__(
        self,
        job: Job,
        previous: Result,
        remaining: Callable[[], Sequence[Test]],
        one_by_one: bool = False,
    ) -> None:
        self.job, self.lab, self.options = job, job.lab, job.options
        self.backend = job.backend
        self.remaining, self.one_by_one = remaining, one_by_one
        self.total_s = job.total_s
        # An attempt that ended in an infrastructure error does not count against the
        # time limit.
        spent_ms = 0 if previous.status == Status.INFRA_ERROR else previous.spent_ms
        self.remaining_s = self.total_s - spent_ms / 1000
        self.budget = Budget(self.total_s, self.remaining_s)  # build() resets the timer
        # A low --total-s limits the tests, but must not make correct code fail to
        # build.
        self.build_time = BuildTime(max(self.total_s, self.lab.limits.total_s))
        self.earlier_faults = _external_faults(previous)
        self.stored_tests = {
            test.name: test
            for test in previous.tests
            if test.verdict != Verdict.INFRA_ERROR
        }
        self.stored_build: Build | None = None
        if (
            previous.build is not None
            and previous.build.status != BuildStatus.INFRA_ERROR
        ):
            self.stored_build = previous.build
        self.built: Build | None = None
        self.needs: list[
            Need
        ] = previous.needs  # the origin of the files of earlier labs
        self.files = previous.files  # the student's files that the host was built from
        self.slot: Slot | None = None
        slot_config = job.slot_config
        # The sandbox cannot read this folder.
        self.private = slot_config.root / f"private{slot_config.slot}"
        self.known_good = KnownGood(job, self.private / "known-good")
        # These are set once the slot is open, the host is built, and reruns begin.
        self.bench: Bench | None = None
        self.tests: HostTests | None = None
        self.hosts: Hosts | None = None

    @property
    def last_build(self) -> Build | None:
        """The build of this run if there is one, otherwise the stored build."""
        return self.built or self.stored_build

    def build_outcome(self) -> TestOutcome:
        """Returns the outcome of the build. The submission is not rebuilt if all of its
        tests have stored verdicts."""
        build = self.stored_build
        if build is None or any(
            t.name not in self.stored_tests for t in self.lab.tests
        ):
            build = self.build()
        if build.status == BuildStatus.OK:
            return TestOutcome(Verdict.PASSED, ms=build.ms)
        if build.status == BuildStatus.INFRA_ERROR:
            return TestOutcome.infra_error(build.log)
        message = build.log or "The code does not build."
        return TestOutcome(Verdict.FAILED, Kind.BUILD, message, build.ms)

    def build(self) -> Build:
        """Builds the submission on the first call, and returns the cached build on
        later calls."""
        if self.built is None:
            started = time.monotonic()
            self.budget = Budget(self.total_s, self.remaining_s)
            try:
                refusal = self.job.submission.refusal
                self.built = (
                    Build(BuildStatus.REFUSED, refusal) if refusal else self._build()
                )
            except (OSError, GraderError) as error:
                log = f"{type(error).__name__}: {error}"
                self.built = Build(BuildStatus.INFRA_ERROR, log, fault=Fault.KIT)
            self.built.ms = int((time.monotonic() - started) * 1000)
        return self.built

    def _build(self) -> Build:
        slot = self.slot = self.backend.slot(self.job.slot_config).__enter__()
        shutil.rmtree(self.private, ignore_errors=True)
        self.private.mkdir(parents=True, mode=0o700)
        reference = ReferenceCheck(self.job, self.private / "reference")
        self.bench = Bench(
            self.job,
            slot,
            self.private,
            self.known_good,
            reference,
            self.budget,
            self.earlier_faults,
        )
        built, self.needs = build_with_fallbacks(
            self.lab, self.job.submission, self.options.reference, self._checked_build
        )
        if built.status == BuildStatus.OK:
            self.files = self._built_from(slot) or self.files
            self.tests = HostTests(
                self.bench,
                _HOST,
                self._unjudged,
                self.job.park_after_s,
                shrink=self.job.shrinks_every_failure,
            )
        build = Build(built.status, built.log, fault=built.fault)
        return self._attribute_build(build) if built.fault == Fault.EXTERNAL else build

    def _checked_build(self, names: Sequence[str], files: Mapping[str, bytes]) -> Built:
        """Builds a host, and then checks the tools. Even a successful build needs the
        check, because a broken tool may exit with status 0."""
        assert self.slot is not None
        slot, kit, target = self.slot, self.options.kit, Target.of(self.lab)

        def build_once() -> Built:
            self.known_good.discard(slot)
            return self.backend.build(
                slot, kit, target, names, files, _HOST, time_left=self.build_time
            )

        built = build_once()
        with self.budget.paused():
            problem = self.known_good.check_build(slot)
            # Retry a failed build, in case a transient tool failure caused it.
            if not problem and built.status in REFUSED and not built.retryable:
                built = build_once()
                if built.status not in REFUSED:
                    problem = self.known_good.check_build(slot)
        return Built.infra_error(problem, Fault.MACHINE) if problem else built

    def _built_from(self, slot: Slot) -> list[str]:
        """Returns the submitted files that build-host.sh reports having compiled."""
        used = set(listed_files(slot, _HOST, "sources")) - set(
            starter_files(self.needs)
        )
        submission = self.job.submission
        return [name for name in submission.files | submission.earlier if name in used]

    def _attribute_build(self, build: Build) -> Build:
        """Decides whether an external fault of the build counts against the student.
        machine_faults.py states the rule."""
        if "build" not in self.earlier_faults:
            return build
        assert self.bench is not None
        problem = self.bench.diagnose_machine()
        if problem is not None:
            return replace(build, log=f"{build.log}\n{problem}")
        return Build(
            BuildStatus.COMPILE_ERROR,
            f"{machine_faults.BUILD_AT_FAULT}.\n{build.log}",
        )

    def outcome(self, test: Test) -> TestOutcome:
        """Returns the stored outcome of a test, or runs the test if there is none."""
        stored = self.stored_tests.get(test.name)
        if stored is not None:
            return TestOutcome.of(stored)
        build = self.build()
        if build.status == BuildStatus.INFRA_ERROR:
            # The test has not run, so do not record an external fault for it.
            return TestOutcome.infra_error(f"The build failed: {build.log}")
        if test.puzzle and not test.retired and self.slot is not None:
            self._stop_judges()
            return puzzle_run.outcome(self.job, self.slot, self.private, test.puzzle)
        if build.status != BuildStatus.OK:
            return TestOutcome(Verdict.FAILED, Kind.BUILD, NOT_BUILT)
        if file := unwritten_parts(self.lab, self.needs).get(test.part):
            message = UNWRITTEN.format(file=file)
            return TestOutcome(Verdict.FAILED, Kind.UNWRITTEN, message)
        if test.retired:  # only the unmodified starter is sure to have failed it
            if self.job.submission.untouched:
                return TestOutcome(Verdict.FAILED, Kind.EXPECTATION, STARTER)
            return TestOutcome(Verdict.PASSED, message=RETIRED)
        assert self.tests is not None
        return self.tests.outcome(test)

    def _unjudged(self, suite: str) -> list[str]:
        """Returns the names of the tests that a new judge of this suite should run."""
        if self.one_by_one:
            return []
        unwritten = unwritten_parts(self.lab, self.needs)
        return [
            test.name
            for test in self.remaining()
            if test.suite == suite
            and test.name not in self.stored_tests
            and test.part not in unwritten
            and not (test.retired or test.puzzle)
        ]

    def reruns(self, budget: Budget) -> Reruns:
        """Stops the tests, and prepares to rerun some of them within `budget`."""
        if self.build().status != BuildStatus.OK:
            raise RerunError(TestOutcome.infra_error(self.build().log))
        assert self.bench is not None
        self._stop_judges()
        self.hosts = self.hosts or Hosts(self.bench, _HOST, self.needs)
        # The search stops at its first external fault, so the previous run has recorded
        # only one of the affected tests.
        faults = set(self.lab.by_name) if self.earlier_faults else set()
        bench = replace(self.bench, budget=budget, earlier_faults=faults, judges=[])
        return Reruns(bench, self.hosts)

    def _stop_judges(self) -> None:
        if self.tests is not None:
            self.tests.stop()

    def close(self) -> None:
        self._stop_judges()
        if self.slot is not None:
            self.slot.__exit__(None, None, None)
            self.slot = None
        shutil.rmtree(self.private, ignore_errors=True)
