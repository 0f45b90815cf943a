"""Updates a result with the reruns of its failed tests, once all tests have run."""

import time
from contextlib import suppress
from dataclasses import replace

from grader.results import grouping
from grader.results.result import Result, TestResult
from grader.results.statuses import BuildStatus, Fault, Kind
from grader.run import second_grading
from grader.run.faulty_files import Search, failures_of, severity
from grader.run.host_tests import INFRA_ERRORS, InfraError
from grader.run.job import ADVICE_SHARE
from grader.run.judge_process import TestOutcome
from grader.run.selection import Files
from grader.run.submission_run import SubmissionRun
from grader.run.time_budget import Budget


def with_reruns(run: SubmissionRun, result: Result) -> Result:
    """Adds the reruns that affect the score. They have a time limit of their own, which
    is as long as that of the tests. An infrastructure error leaves no grade."""
    lab, failures = run.lab, failures_of(result, run.lab)
    result.out_of_time = any(each.kind == Kind.TIME for each in failures.values())
    is_built = result.build and result.build.status == BuildStatus.OK
    has_work = (failures and len(lab.files) > 1) or run.job.submission.earlier
    if not (is_built and has_work):
        return result
    budget = Budget(run.total_s, run.total_s)
    started_s = budget.clock_s()
    try:
        with run.reruns(budget) as reruns:
            search = Search(reruns, failures)
            search.update(result)
    except INFRA_ERRORS as error:
        fault = error.fault if isinstance(error, InfraError) else Fault.KIT
        test = next(iter(failures or lab.tests))
        result.add(TestOutcome.infra_error(str(error), fault).result_for(test), lab)
        return result
    if run.gradings.submitted.earlier:
        # Add any unused test time to the budget for the second grading.
        budget.until += max(0, run.total_s - result.spent_ms / 1000)
        run.builder.left_s = min(run.builder.left_s, budget.until - time.monotonic())
        result.settle(lab)
        result = second_grading.best_result(run, result, search)
    result.spent_ms += int((budget.clock_s() - started_s) * 1000)
    return result


def add_advice(run: SubmissionRun, result: Result) -> None:
    """Improves the report until a deadline, without changing the score."""
    budget = Budget(0, ADVICE_SHARE * run.total_s)
    with suppress(*INFRA_ERRORS):
        if run.lab.limits.shrink_s:
            _shrink_shown_failures(run, result, budget)


def _shrink_shown_failures(run: SubmissionRun, result: Result, budget: Budget) -> None:
    """Shrinks the first public failure of each cause, which is shown in full."""
    first: dict[object, TestResult] = {}
    for stored in sorted(result.tests, key=lambda test: bool(test.rerun)):
        if stored.suite == "public" and not (stored.passed or stored.unimplemented):
            first.setdefault(grouping.key_of(stored), stored)
    shown = {run.lab.by_name[t.name]: t for t in first.values() if t.shrinkable}
    if not shown:
        return
    shrunk = run.reruns(budget).outcomes([*shown], Files(), shrink=True)
    for test, outcome in shrunk.items():
        old = TestOutcome.of(shown[test])
        if (outcome.kind, severity(outcome)) == (old.kind, severity(old)):
            stored = replace(shown[test], shrinkable=False)
            stored.fields, stored.message = outcome.fields, outcome.message
            stored.has_run, stored.trace = outcome.has_run, outcome.trace
            result.add(stored, run.lab)
