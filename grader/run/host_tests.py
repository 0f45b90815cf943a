"""Runs tests on one host, and retries those whose failure may not be the student's."""

from collections.abc import Callable, Collection
from dataclasses import dataclass, field, replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.results import traces
from grader.results.report_fields import SEEN, Field
from grader.results.statuses import Fault, Kind, Verdict
from grader.run import machine_faults
from grader.run.job import Job
from grader.run.judge_launcher import STANDARD_SEED, JudgeLauncher
from grader.run.judge_process import Judge, JudgeDied, JudgeTimeout, TestOutcome
from grader.run.known_good import KnownGood, lost_its_host
from grader.run.reference_check import ReferenceCheck
from grader.run.time_budget import Budget
from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import Slot
from labs.course.lab import Test

TIME_LIMIT_EXCEEDED = (
    "Not finished: the tests exceeded the total time limit of {limit} s per "
    "submission. An earlier test probably hung or was very slow."
)


class Parked(Exception):
    """Raised to postpone a slow submission until the others have been graded."""


class InfraError(Exception):
    """Raised if a build or a rerun hits an infrastructure error."""

    def __init__(self, message: str, fault: Fault | None = None) -> None:
        super().__init__(message)
        self.fault = fault or Fault.KIT


INFRA_ERRORS = (InfraError, GraderError, OSError)


@dataclass(frozen=True)
class Bench:
    """The sandbox, checks and time limit that all hosts of a submission share."""

    job: Job
    slot: Slot
    private: Path  # a folder that the sandbox cannot read
    known_good: KnownGood
    reference: ReferenceCheck
    budget: Budget
    earlier_faults: Collection[str]  # tests with an external fault in the previous run
    judges: list[Judge] = field(default_factory=list)  # including those that exited

    def diagnose_machine(self) -> str | None:
        """Returns a description of this machine's problem, or None if it is healthy.
        The slot must be idle."""
        kit = self.job.options.kit
        heap_mb = self.job.options.required_mb or self.job.lab.limits.heap_mb
        problem = self.known_good.check_build(self.slot)
        return problem or self.job.backend.check_memory(self.slot, kit, heap_mb)


class HostTests:
    """Runs tests on the host from build `out`. Given a suite, `batch` returns the names
    of the tests that one judge should run together."""

    def __init__(
        self,
        bench: Bench,
        out: Path,
        batch: Callable[[str], list[str]],
        park_after_s: float | None = None,
        shrink: bool = False,
        verdicts_only: bool = False,
    ) -> None:
        self.bench, self.job, self.budget = bench, bench.job, bench.budget
        self.batch, self.park_after_s, self.shrink = batch, park_after_s, shrink
        limits = host_limits(self.job.lab.limits.heap_mb)
        self.flags = bench.slot.host_flags(out, limits)
        self.flags += ["--verdicts-only"] if verdicts_only else []
        self.judges: dict[str, Judge] = {}
        # Suites whose judge died. Each of their remaining tests gets its own judge.
        self.crashed_suites: set[str] = set()
        # The tests whose verdicts arrived before the known-good host last started.
        self.confirmed: set[str] = set()
        # The tests that fell back to the standard seed, because the reference solution
        # failed a random case.
        self.reseeded: set[str] = set()

    def outcome(self, test: Test) -> TestOutcome:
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
            self.stop()
            if problem := self._check_start():
                return TestOutcome.infra_error(problem, Fault.MACHINE)
        return outcome

    def _check_start(self) -> str | None:
        """Returns a description of the problem if the known-good host no longer starts.
        One successful check covers all verdicts that have already arrived."""
        arrived = {name for judge in self.judges.values() for name in judge.outcomes}
        with self.budget.paused():
            problem = self.bench.known_good.check_start(self.bench.slot)
        self.confirmed = set() if problem else arrived
        return problem

    def _checked_against_reference(
        self, test: Test, failure: TestOutcome
    ) -> TestOutcome:
        """Reruns a test with the standard seed if the reference fails the same case."""
        try:
            with self.budget.paused():
                if not self.bench.reference.fails_any(test, failure.drawn_cases):
                    return failure
        except (GraderError, OSError) as error:
            return TestOutcome.infra_error(str(error))
        self.stop()
        self.reseeded.add(test.name)
        # Measurements with another seed cannot be ranked with those of the class.
        return replace(self._new_outcome(test), measures=())

    def _new_outcome(self, test: Test) -> TestOutcome:
        try:
            outcome = self._run_test(test)
            if outcome.fault != Fault.EXTERNAL or self.budget.is_over():
                return outcome
            self.stop()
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
        if test.name not in self.bench.earlier_faults:
            return outcome
        self.stop()
        problem = self.bench.diagnose_machine()
        if problem is not None:
            return replace(outcome, message=f"{outcome.message.strip()}\n{problem}")
        seen = Field(SEEN, "  Seen      ", f"{machine_faults.STUDENT_AT_FAULT}.")
        return TestOutcome(
            Verdict.FAILED, Kind.CRASH, outcome.message, outcome.ms, fields=(seen,)
        )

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
                outcome = judge.wait(test.name, self.budget.until, self.park_after_s)
                is_kept = self.job.replayed or len(outcome.trace) <= traces.MAX_PACKED
                return outcome if is_kept else replace(outcome, trace="")
            except JudgeTimeout:
                if not self.budget.is_over():
                    judge.stop()
                    raise Parked from None
                starved = self.budget.was_starved(self.bench.judges)
                if starved and self.budget.extend():
                    continue
                judge.stop()
                timeout_message = TIME_LIMIT_EXCEEDED.format(limit=self.job.total_s)
                if starved and not self._is_sleeping(test):
                    message = f"{machine_faults.BUSY}. {timeout_message}"
                    return TestOutcome.infra_error(message, Fault.EXTERNAL)
                return TestOutcome(Verdict.FAILED, Kind.TIME, timeout_message)

    def _is_sleeping(self, test: Test) -> bool:
        """Returns whether the student's code is sleeping rather than starved of CPU
        time. The code is assumed to be sleeping if the test barely used the CPU in two
        runs and the machine is not busy."""
        return test.name in self.bench.earlier_faults and not self.job.backend.is_busy()

    def _judge(self, test: Test, alone: bool) -> Judge:
        running = self.judges.get(test.suite)
        if running is not None and test.name in running.tests:
            return running
        if running is not None:
            running.stop()
        alone = alone or test.suite in self.crashed_suites
        seed = STANDARD_SEED if test.name in self.reseeded else None
        todo = [test.name] if alone or seed else self.batch(test.suite)
        if test.name not in todo:
            todo = [test.name]
        launcher = JudgeLauncher(self.job, self.bench.private, self.flags, seed)
        judge = launcher.start(test.suite, todo, shrink=self.shrink)
        self.judges[test.suite] = judge
        self.bench.judges.append(judge)
        return judge

    def stop(self) -> None:
        """Stops the judges. The next call to outcome() starts a new one."""
        for judge in self.judges.values():
            judge.stop()
        self.judges.clear()
        self.confirmed.clear()  # a new judge may repeat their tests
