"""The pytest plugin that stores outcomes in the submission's result file."""

import pickle
import time
from dataclasses import dataclass, replace
from typing import Any

import pytest

from grader.common.errors import StoreError
from grader.common.text import one_line
from grader.run import follow_up
from grader.run.job import EXIT_STORE
from grader.run.judge_process import TestOutcome
from grader.run.submission_run import SubmissionRun
from grader.results.result import Attempt, Build, Need, Result
from grader.results.statuses import Kind, Status, Verdict

# Marks a parked submission, both in session.shouldstop and in the result's note.
PARKED = "parked"
SAVE_INTERVAL_S = 0.5  # at most this much work is lost if the process is killed


@dataclass(frozen=True)
class ItemRecord:
    """The outcome of one pytest item, and the build that it is based on."""

    name: str
    outcome: TestOutcome
    spent_ms: int
    build: Build | None
    needs: list[Need]
    files: list[str]

    def attach_to(self, report: Any) -> None:
        """Attaches this record to a pytest report. It is pickled because xdist
        transfers only built-in types."""
        report.graded = pickle.dumps(self)


class Recorder:
    """Receives the records of all items. With xdist, it runs in the controller.

    If `attempt` is None, nothing is stored.
    """

    def __init__(
        self, run: SubmissionRun, attempt: Attempt | None, session: pytest.Session
    ) -> None:
        self.run, self.attempt, self.session = run, attempt, session
        self.saved_at = 0.0
        # True if an earlier run was interrupted after it had stored the grade.
        self.was_graded = attempt is not None and attempt.result.status == Status.GRADED
        self.store_error = ""  # the error message if the result could not be written

    @property
    def parked(self) -> bool:
        return self.session.shouldstop == PARKED

    def start(self) -> None:
        if self.attempt is not None:
            level = self.run.job.slot_config.level
            self.attempt.result.level = level.name
            self.attempt.result.reason = level.reason
        self._save()

    def pytest_report_collectionfinish(self) -> list[str]:
        job = self.run.job
        level = job.slot_config.level
        lines = [
            f"seed: {job.fresh.seed}  sandbox: {level.name} ({one_line(level.reason)})"
        ]
        if job.test_command:
            lines.append(f"Run commands in {one_line(job.command_folder)}.")
        return lines

    def pytest_runtest_logreport(self, report: Any) -> None:
        if not hasattr(report, "graded"):
            return
        record: ItemRecord = pickle.loads(report.graded)
        if self.attempt is not None:
            if self._is_last_verdict(record, self.attempt.result):
                self._finish(record, self.attempt)
            else:
                self._add(record, self.attempt.result)
                if self.was_graded and record.name == self.run.lab.tests[-1].name:
                    follow_up.add_advice(self.run, self.attempt.result)
        if time.monotonic() > self.saved_at + SAVE_INTERVAL_S:
            self._save()
        hung = record.outcome.kind == Kind.HANG and record.spent_ms > 0
        may_park = self.run.job.park_after_s is not None
        if hung and may_park and record.name not in self.run.stored_tests:
            self.session.shouldstop = PARKED

    def pytest_sessionfinish(self) -> None:
        self._save(PARKED if self.parked else "")

    def _is_last_verdict(self, record: ItemRecord, result: Result) -> bool:
        judged = {t.name for t in result.tests if t.verdict != Verdict.INFRA_ERROR}
        is_last = self.run.lab.by_name.keys() - judged == {record.name}
        is_new = record.name not in self.run.stored_tests
        return is_last and is_new and record.outcome.verdict != Verdict.INFRA_ERROR

    def _finish(self, last: ItemRecord, attempt: Attempt) -> None:
        """Stores the last verdict together with the reruns that affect the score, so
        that an interrupted run never leaves a grade without them. Advice is added after
        the grade has been saved."""
        result = replace(attempt.result)
        self._add(last, result)
        result = attempt.result = follow_up.with_reruns(self.run, result)
        self._save()
        if result.status == Status.GRADED:
            follow_up.add_advice(self.run, result)

    def _add(self, record: ItemRecord, result: Result) -> None:
        if record.build is not None and result.status != Status.GRADED:
            result.build = record.build
            result.needs, result.files = record.needs, record.files
        result.spent_ms += record.spent_ms
        test, outcome = self.run.lab.by_name.get(record.name), record.outcome
        if test is None or test.name in self.run.stored_tests:
            return
        result.add(outcome.result_for(test), self.run.lab)

    def _save(self, note: str = "") -> None:
        if self.attempt is None:
            return
        self.attempt.result.settle(self.run.lab, note)
        try:
            self.run.job.kit_watch.check()
            self.attempt.save()
        except StoreError as error:
            self.store_error = str(error)
            pytest.exit(self.store_error, returncode=EXIT_STORE)
        self.saved_at = time.monotonic()
