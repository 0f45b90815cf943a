"""Builds one submission in a sandbox and runs its tests.

Each step runs once, when the first test needs it. Student code never runs in this
process or in the judge. It runs only in the sandbox; see sandbox/slot.py.
"""

import shutil
import time
from collections.abc import Callable, Sequence
from dataclasses import replace

from grader.common.errors import GraderError
from grader.results.result import STARTER, Build, Result
from grader.results.statuses import BuildStatus, Fault, Kind, Status, Verdict
from grader.run import puzzle_run
from grader.run.builder import Builder
from grader.run.fallbacks import Gradings
from grader.run.host_tests import Bench, HostTests, InfraError
from grader.run.job import Job
from grader.run.judge_process import TestOutcome
from grader.run.known_good import KnownGood
from grader.run.reference_check import ReferenceCheck
from grader.run.reruns import Hosts, Reruns
from grader.run.selection import Selection, judged_tests
from grader.run.time_budget import Budget
from grader.sandbox.slot import Slot
from labs.course.lab import Test

NOT_BUILT = "Not run, because your code did not build. See the build log for details."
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

    # build() sets these. `tests` and `hosts` exist only if the build succeeds.
    builder: Builder
    gradings: Gradings
    hosts: Hosts  # of the grading that counts
    tests: HostTests | None = None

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
        self.needs = previous.needs  # the origin of the files of earlier labs
        self.files = previous.files  # the student's files that the host was built from
        self.slot: Slot | None = None
        slot_config = job.slot_config
        # The sandbox cannot read this folder.
        self.private = slot_config.root / f"private{slot_config.slot}"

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
            except InfraError as error:
                self.built = Build(BuildStatus.INFRA_ERROR, str(error), 0, error.fault)
            except (OSError, GraderError) as error:
                log = f"{type(error).__name__}: {error}"
                self.built = Build(BuildStatus.INFRA_ERROR, log, fault=Fault.KIT)
            self.built.ms = int((time.monotonic() - started) * 1000)
        return self.built

    def prepare(self) -> None:
        """Creates the sandbox slot, `builder` and `gradings`."""
        slot = self.slot = self.backend.slot(self.job.slot_config).__enter__()
        shutil.rmtree(self.private, ignore_errors=True)
        self.private.mkdir(parents=True, mode=0o700)
        reference = ReferenceCheck(self.job, self.private / "reference")
        known_good = KnownGood(self.job, self.private / "known-good")
        budget, faults = self.budget, self.earlier_faults
        bench = Bench(
            self.job, slot, self.private, known_good, reference, budget, faults
        )
        self.builder = Builder(bench)
        submitted = Selection.of(self.lab, self.job.submission)
        self.gradings = Gradings(submitted, self.builder.build)

    def _build(self) -> Build:
        self.prepare()
        budget, bench = self.budget, self.builder.bench
        with budget.paused():
            if self.job.replayed:
                files = self.gradings.as_graded(self.job.replayed.needs)
            else:
                files = self.gradings.first()
            built, self.needs = self.builder.build(files), files.needs
            if not built.ok:
                return Build(built.status, built.log)
            self.hosts = self.hosts_for(files)
        # Deduct the build time from the extension, to keep the overall time bounded.
        budget.extension_s = max(0, budget.extension_s - budget.paused_s)
        self.files = self.hosts.sources or self.files
        park_after_s, shrink = self.job.park_after_s, self.job.shrinks_every_failure
        self.tests = HostTests(
            bench, self.hosts.graded, self._unjudged, park_after_s, shrink=shrink
        )
        return self.hosts.build

    def hosts_for(self, files: Selection) -> Hosts:
        """Returns the hosts for files that are known to build."""
        built = self.builder.build(files)
        if not built.ok:
            raise InfraError(built.log)
        self.builder.check_tools()
        return Hosts(self.builder, files, Build(built.status, built.log))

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
        assert self.tests is not None
        return self.retired_outcome(test) or self.tests.outcome(test)

    def retired_outcome(self, test: Test) -> TestOutcome | None:
        """Returns the preset outcome of a retired test, or None for any other test."""
        if test.retired:  # only the unmodified starter is sure to have failed it
            if self.job.submission.untouched:
                return TestOutcome(Verdict.FAILED, Kind.EXPECTATION, STARTER)
            return TestOutcome(Verdict.PASSED, message=RETIRED)
        return None

    def _unjudged(self, suite: str) -> list[str]:
        """Returns the names of the tests that a new judge of this suite should run."""
        if self.one_by_one:
            return []
        judged = set(judged_tests(self.lab))
        names = (t.name for t in self.remaining() if t.suite == suite and t in judged)
        return [name for name in names if name not in self.stored_tests]

    def reruns(self, budget: Budget) -> Reruns:
        """Stops the tests, and prepares to rerun some of them within `budget`."""
        if self.build().status != BuildStatus.OK:
            raise InfraError(self.build().log)
        self._stop_judges()
        # The search stops at its first external fault, so the previous run has recorded
        # only one of the affected tests.
        faults = set(self.lab.by_name) if self.earlier_faults else set()
        bench = replace(self.builder.bench, budget=budget, judges=[])
        return Reruns(replace(bench, earlier_faults=faults), self.hosts)

    def _stop_judges(self) -> None:
        if self.tests is not None:
            self.tests.stop()

    def close(self) -> None:
        self._stop_judges()
        if self.slot is not None:
            self.slot.__exit__(None, None, None)
            self.slot = None
        shutil.rmtree(self.private, ignore_errors=True)
