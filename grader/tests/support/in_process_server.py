"""Runs grading jobs in the test's own process, without a pytest session for each.

Starting that session costs more than a job with scripted judges. A test that depends
on the worker process, for example by killing it, must use the `workers` fixture.
"""

from contextlib import closing
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from grader.results.result import attempt
from grader.run.fork_server import ForkServer, JobExit
from grader.run.host_tests import Parked
from grader.run.job import Job, unpacked
from grader.run.recorder import PARKED, ItemRecord, Recorder
from grader.run.submission_run import SubmissionRun


class InProcessServer(ForkServer):
    def run(self, job: Job, log: Path, limit: float) -> JobExit:
        if job.pytest_args:
            return super().run(job, log, limit)
        job = unpacked(job.packed())  # a worker gets a copy too
        assert job.result is not None
        log.touch()
        stored = attempt(job.result, job.fresh, job.options.again)
        remaining = list(job.lab.tests)
        session: Any = SimpleNamespace(shouldstop=False)
        with closing(SubmissionRun(job, stored.result, remaining.copy)) as run:
            recorder = Recorder(run, stored, session)
            recorder.start()
            for test in (None, *job.lab.tests):
                start = run.budget.clock_s()
                try:
                    outcome = run.outcome(test) if test else run.build_outcome()
                except Parked:
                    session.shouldstop = PARKED
                    break
                spent_ms = int((run.budget.clock_s() - start) * 1000)
                name = remaining.pop(0).name if test else "build"
                report = SimpleNamespace()
                ItemRecord(
                    name, outcome, spent_ms, run.last_build, run.needs, run.files
                ).attach_to(report)
                recorder.pytest_runtest_logreport(report)
                if session.shouldstop:
                    break
            recorder.pytest_sessionfinish()
        return JobExit(0, recorder.parked)
