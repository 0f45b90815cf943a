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
from grader.run.build import Built, Target
from grader.run.earlier_lab_blame import with_blame
from grader.run.job import Job
from grader.run.judge_launcher import STANDARD_SEED, JudgeLauncher
from grader.run.judge_process import Judge, JudgeDied, JudgeTimeout, TestOutcome
from grader.run.known_good import KnownGood, lost_its_host
from grader.run.reference_check import ReferenceCheck
from grader.run.reference_files import REFUSED, build_with_reference, unwritten_parts
from grader.run.time_budget import Budget
from grader.intake.folder_reader import Refusal, read_regular
from grader.results.result import STARTER, Build, Need, Result
from grader.results.statuses import BuildStatus, Fault, Kind, Status, Verdict
from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import Slot
from labs.course.lab import Test

_HOST = Path("host")
LIST_MAX = 64 * 1024  # the maximum size of the build's list of source files, in bytes
NOT_BUILT = "Not run, because your code did not build. See the build log for details."
UNWRITTEN = "Not run, because your {file} is missing, unmodified or does not build."
RETIRED = "This test no longer exists, so you get its points."
TIME_LIMIT_EXCEEDED = (
    "Not finished: the tests exceeded the total time limit of {limit} s per "
    "submission. An earlier test probably hung or was very slow."
)


class Parked(Exception):
    """Raised to postpone a slow submission until the others have been graded."""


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
        self.total_s = job.options.total_s or job.lab.limits.total_s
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
        self.needs: list[
            Need
        ] = previous.needs  # the origin of the files of earlier labs
        self.files = previous.files  # the student's files that the host was built from
        self.flags: list[str] = []
        self.slot: Slot | None = None
        slot_config = job.slot_config
        # The sandbox cannot read this folder.
        self.private = slot_config.root / f"private{slot_config.slot}"
        self.judges: dict[str, Judge] = {}
        self.all_judges: list[Judge] = []  # includes judges that have exited
        # Suites whose judge died. Each of their remaining tests gets its own judge.
        self.crashed_suites: set[str] = set()
        self.reference = ReferenceCheck(job, self.private / "reference")
        self.known_good = KnownGood(job, self.private / "known-good")
        # The tests whose verdicts arrived before the known-good host last started.
        self.confirmed: set[str] = set()
        # The tests that fell back to the standard seed, because the reference solution
        # failed a random case.
        self.reseeded: set[str] = set()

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
        built, self.needs = build_with_reference(
            self.lab, self.job.submission, self.options.reference, self._checked_build
        )
        if built.status == BuildStatus.OK:
            self.files = self._built_from(slot.host_file(_HOST)) or self.files
            self.flags = slot.host_flags(_HOST, host_limits(self.lab.limits.heap_mb))
        build = Build(built.status, built.log, fault=built.fault)
        return self._attribute_build(build) if built.fault == Fault.EXTERNAL else build

    def _checked_build(self, names: Sequence[str], files: Mapping[str, bytes]) -> Built:
        """Builds a host, and then checks the tools. Even a successful build needs the
        check, because a broken tool may exit with status 0."""
        assert self.slot is not None
        slot, kit, target = self.slot, self.options.kit, Target.of(self.lab)

        def build_once() -> Built:
            self.known_good.discard(slot)
            return self.backend.build(slot, kit, target, names, files, _HOST)

        built = build_once()
        with self.budget.paused():
            problem = self.known_good.check_build(slot)
            # Retry a failed build, in case a transient tool failure caused it.
            if not problem and built.status in REFUSED and not built.retryable:
                built = build_once()
                if built.status not in REFUSED:
                    problem = self.known_good.check_build(slot)
        return Built.infra_error(problem, Fault.MACHINE) if problem else built

    def _built_from(self, host: Path) -> list[str]:
        """Returns the source files that build-host.sh reports having compiled. The list
        comes from the sandbox and is untrusted, so only submitted files are accepted.
        """
        try:
            path = host.with_name("sources")
            listing = read_regular(path, LIST_MAX).decode("utf-8", "replace")
        except (OSError, Refusal):
            return []
        used = {Path(line).name for line in listing.splitlines()}
        submission = self.job.submission
        return [name for name in submission.files | submission.earlier if name in used]

    def _attribute_build(self, build: Build) -> Build:
        """Decides whether an external fault of the build counts against the student.
        machine_faults.py states the rule."""
        if "build" not in self.earlier_faults:
            return build
        problem = self._diagnose_machine()
        if problem is not None:
            return replace(build, log=f"{build.log}\n{problem}")
        return Build(
            BuildStatus.COMPILE_ERROR,
            f"{machine_faults.STUDENT_AT_FAULT}.\n{build.log}",
        )

    def _diagnose_machine(self) -> str | None:
        """Returns a description of this machine's problem, or None if it is healthy."""
        assert self.slot is not None
        self._stop_judges()
        slot, kit, heap_mb = self.slot, self.options.kit, self.lab.limits.heap_mb
        problem = self.known_good.check_build(slot)
        return problem or self.backend.check_memory(slot, kit, heap_mb)

    def outcome(self, test: Test) -> TestOutcome:
        """Returns the stored outcome of a test, or runs the test if there is none."""
        stored = self.stored_tests.get(test.name)
        if stored is not None:
            return TestOutcome(
                stored.verdict, stored.kind, stored.message, stored.ms, stored.measures
            )
        for _ in range(2):
            outcome = self._new_outcome(test)
            if outcome.drawn_cases and not outcome.unimplemented:
                outcome = self._checked_against_reference(test, outcome)
            if not lost_its_host(outcome) or test.name in self.confirmed:
                break
            if self._check_start() is None:
                break
            # The student's hosts may have exhausted the slot's resources, so stop them
            # and check again. If that passes, rerun the test in case the fault was
            # transient.
            self._stop_judges()
            if problem := self._check_start():
                return TestOutcome.infra_error(problem, Fault.MACHINE)
        return outcome

    def _check_start(self) -> str | None:
        """Returns a description of the problem if the known-good host no longer starts.
        One successful check covers all verdicts that have already arrived."""
        assert self.slot is not None
        arrived = {name for judge in self.judges.values() for name in judge.outcomes}
        with self.budget.paused():
            problem = self.known_good.check_start(self.slot)
        self.confirmed = set() if problem else arrived
        return problem

    def _checked_against_reference(
        self, test: Test, failure: TestOutcome
    ) -> TestOutcome:
        """Reruns a test with the standard seed if the reference fails the same case."""
        try:
            with self.budget.paused():
                if not self.reference.fails_any(test, failure.drawn_cases):
                    return failure
        except (GraderError, OSError) as error:
            return TestOutcome.infra_error(str(error))
        self._stop_judges()
        self.reseeded.add(test.name)
        # Measurements with another seed cannot be ranked with those of the class.
        return replace(self._new_outcome(test), measures=())

    def blame_earlier_labs(self, result: Result) -> list[Need]:
        """Returns `result.needs`, with any faulty earlier-lab files flagged."""
        if self.slot is None or self.build().status != BuildStatus.OK:
            return result.needs
        self._stop_judges()
        self.known_good.discard(self.slot)
        graded_s = min(result.spent_ms / 1000 + self.budget.paused_s, self.total_s)
        time_s = self.job.blame_share * graded_s
        return with_blame(self.job, self.slot, self.private, _HOST, result, time_s)

    def _new_outcome(self, test: Test) -> TestOutcome:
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
        try:
            outcome = self._run_test(test)
            if outcome.fault != Fault.EXTERNAL or self.budget.is_over():
                return outcome
            self._stop_judges()
            self.crashed_suites.add(test.suite)
            outcome = self._run_test(test)
            if outcome.fault != Fault.EXTERNAL:
                return outcome
            return self._attribute_test(test, outcome)
        except OSError as error:
            return TestOutcome.infra_error(f"{type(error).__name__}: {error}")

    def _attribute_test(self, test: Test, outcome: TestOutcome) -> TestOutcome:
        """Decides whether a repeated external fault of a test counts against the
        student. machine_faults.py states the rule."""
        if test.name not in self.earlier_faults:
            return outcome
        problem = self._diagnose_machine()
        if problem is not None:
            return replace(outcome, message=f"{outcome.message.strip()}\n{problem}")
        message = f"  Seen      {machine_faults.STUDENT_AT_FAULT}.\n{outcome.message}"
        return TestOutcome(Verdict.FAILED, Kind.CRASH, message, outcome.ms)

    def _run_test(self, test: Test) -> TestOutcome:
        for first in (True, False):
            judge = self._judge(test, alone=not first)
            try:
                return self._wait_for(judge, test)
            except JudgeDied as death:
                # Any test may have killed the judge, so retry this test in isolation.
                alone = len(judge.tests) == 1
                self.crashed_suites.add(test.suite)
                del self.judges[test.suite]
                if not first or alone:
                    return TestOutcome.infra_error(str(death), death.fault)
        raise AssertionError

    def _wait_for(self, judge: Judge, test: Test) -> TestOutcome:
        while True:
            try:
                return judge.wait(test.name, self.budget.until, self.job.park_after_s)
            except JudgeTimeout:
                if not self.budget.is_over():
                    judge.stop()
                    raise Parked from None
                starved = self.budget.was_starved(self.all_judges)
                if starved and self.budget.extend():
                    continue
                judge.stop()
                timeout_message = TIME_LIMIT_EXCEEDED.format(limit=self.total_s)
                if starved and not self._is_sleeping(test):
                    message = f"{machine_faults.BUSY}. {timeout_message}"
                    return TestOutcome.infra_error(message, Fault.EXTERNAL)
                return TestOutcome(Verdict.FAILED, Kind.TIME, timeout_message)

    def _is_sleeping(self, test: Test) -> bool:
        """Returns whether the student's code is sleeping rather than starved of CPU
        time. The code is assumed to be sleeping if the test barely used the CPU in two
        runs and the machine is not busy."""
        return test.name in self.earlier_faults and not self.backend.is_busy()

    def _unjudged(self, suite: str) -> list[str]:
        """Returns the names of the selected tests of a suite that need a verdict."""
        unwritten = unwritten_parts(self.lab, self.needs)
        return [
            test.name
            for test in self.remaining()
            if test.suite == suite
            and test.name not in self.stored_tests
            and test.part not in unwritten
            and not (test.retired or test.puzzle)
        ]

    def _judge(self, test: Test, alone: bool) -> Judge:
        running = self.judges.get(test.suite)
        if running is not None and test.name in running.tests:
            return running
        if running is not None:
            running.stop()
        alone = alone or self.one_by_one or test.suite in self.crashed_suites
        seed = STANDARD_SEED if test.name in self.reseeded else None
        todo = [test.name] if alone or seed else self._unjudged(test.suite)
        if test.name not in todo:
            todo = [test.name]
        launcher = JudgeLauncher(self.job, self.private, self.flags, seed)
        judge = launcher.start(test.suite, todo)
        self.judges[test.suite] = judge
        self.all_judges.append(judge)
        return judge

    def _stop_judges(self) -> None:
        for judge in self.judges.values():
            judge.stop()
        self.judges.clear()
        self.confirmed.clear()  # a new judge may repeat their tests

    def close(self) -> None:
        self._stop_judges()
        if self.slot is not None:
            self.slot.__exit__(None, None, None)
            self.slot = None
        shutil.rmtree(self.private, ignore_errors=True)
