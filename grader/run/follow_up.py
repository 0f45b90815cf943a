"""Updates a result with the reruns of its failed tests, once all tests have run."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from grader.common.errors import GraderError
from grader.results import grouping
from grader.results.result import Need, Result, TestResult
from grader.results.score import Rerun
from grader.results.statuses import Kind
from grader.run.evidence import Evidence
from grader.run.faulty_files import Search, severity
from grader.run.job import ADVICE_SHARE
from grader.run.judge_process import TestOutcome
from grader.run.reference_files import unwritten_parts
from grader.run.reruns import Files, RerunError
from grader.run.submission_run import SubmissionRun
from grader.run.time_budget import Budget
from labs.course.lab import Lab, Test

_ERRORS = (RerunError, GraderError, OSError)
UNFINISHED = "\nThe reruns timed out, so another file may have caused this failure."


def _failures(run: SubmissionRun, result: Result) -> dict[Test, TestOutcome]:
    """Returns the failures that a rerun could change."""
    if run.job.submission.untouched:
        return {}
    return {
        test: TestOutcome.of(stored)
        for test, stored in zip(run.lab.tests, result.tests_of(run.lab))
        if stored and not (stored.passed or test.puzzle or test.retired)
        if stored.kind not in (Kind.BUILD, Kind.UNWRITTEN)
    }


def _replaced(result: Result) -> Files:
    return Files(need.file for need in result.needs if need.whose == "reference")


def _search(run: SubmissionRun, result: Result, budget: Budget, own: Files) -> Search:
    """Runs a search that may replace the files of earlier labs, and those in `own`."""
    lab, failures, reruns = run.lab, _failures(run, result), run.reruns(budget)
    unwritten, given = unwritten_parts(lab, result.needs), _replaced(result)
    tests = [t for t in lab.tests if not (t.puzzle or t.retired or t.part in unwritten)]
    tests.sort(key=lambda test: test not in failures)
    evidence = Evidence(reruns, Files(lab.sources) - given, tests)
    search = Search(reruns, failures, Files(lab.needs) - given, own, evidence)
    search.run()
    return search


def carry_errors_forward(run: SubmissionRun, result: Result) -> None:
    """Adds the reruns that affect the score. They have a time limit of their own, which
    is as long as that of the tests. An infrastructure error leaves no grade."""
    lab, failures = run.lab, _failures(run, result)
    earlier, own = (Files(each) - _replaced(result) for each in (lab.needs, lab.files))
    result.out_of_time = any(each.kind == Kind.TIME for each in failures.values())
    if not (failures and lab.has_rule("carry_forward") and len(earlier | own) > 1):
        return
    budget = Budget(run.total_s, run.total_s)
    started_s = budget.clock_s()
    try:
        search = _search(run, result, budget, own)
    except _ERRORS as error:
        fault = TestOutcome.infra_error(str(error))
        fault = error.outcome if isinstance(error, RerunError) else fault
        result.add(fault.result_for(next(iter(failures))), lab)
        return
    result.spent_ms += int((budget.clock_s() - started_s) * 1000)
    result.out_of_time = search.is_cut_short()
    for test, outcome in search.outcomes.items():
        stored = outcome.result_for(test)
        if test in search.blamed:
            files, new = search.blamed[test]
            details = new.passed, new.harm, new.cause, new.rule, new.minor
            stored.rerun = Rerun(tuple(sorted(files)), *details)
        elif search.reruns.timed_out and not stored.passed:
            stored.message += UNFINISHED
        result.add(stored, lab)
    fixed = [test for test, outcome in search.outcomes.items() if outcome.passed]
    result.needs = [
        _replaced_need(need.file, lab, fixed)
        if need.file in search.faulty_earlier | search.leaky_earlier
        else need
        for need in result.needs
    ]


def _replaced_need(file: str, lab: Lab, fixed: list[Test]) -> Need:
    """The text must not reveal whether any hidden test failed."""
    why = "your version changes the results of some tests"
    advice = f"To check {file}, run the tests of the lab in which you wrote it."
    if public := [test.name for test in fixed if test.suite == "public"]:
        why = "some tests fail only with your version"
        advice = (
            f"To see a failure with your {file}, run: make test-{lab.id} T={public[0]}"
        )
    return Need(file, "reference", why, advice)


def add_advice(run: SubmissionRun, result: Result) -> None:
    """Improves the report until a deadline, without changing the score."""
    budget = Budget(0, ADVICE_SHARE * run.total_s)
    with suppress(*_ERRORS):
        if not run.lab.has_rule("carry_forward"):
            _name_faulty_earlier_files(run, result, budget)
        if run.lab.limits.shrink_s:
            _shrink_shown_failures(run, result, budget)


def _name_faulty_earlier_files(
    run: SubmissionRun, result: Result, budget: Budget
) -> None:
    failures, earlier = _failures(run, result), Files(run.lab.needs) - _replaced(result)
    if not (failures and earlier):
        return
    search = _search(run, result, budget, Files())
    passed, faulty = [o.passed for o in search.outcomes.values()], search.faulty_earlier
    if any(passed):
        why = (
            f"{'the' if all(passed) else 'some of the'} failed tests pass with the "
            f"reference version of {' and '.join(sorted(faulty))}"
        )
        result.needs = [
            replace(n, why=why) if n.file in faulty else n for n in result.needs
        ]


def _shrink_shown_failures(run: SubmissionRun, result: Result, budget: Budget) -> None:
    """Shrinks the first public failure of each cause, which is shown in full."""
    first: dict[object, TestResult] = {}
    for stored in sorted(result.tests, key=lambda test: bool(test.rerun)):
        if stored.suite == "public" and not (stored.passed or stored.unimplemented):
            first.setdefault(grouping.key_of(stored), stored)
    shown = {run.lab.by_name[t.name]: t for t in first.values() if t.shrinkable}
    if not shown:
        return
    shrunk = run.reruns(budget).outcomes([*shown], _replaced(result), shrink=True)
    for test, outcome in shrunk.items():
        old = TestOutcome.of(shown[test])
        if (outcome.kind, severity(outcome)) == (old.kind, severity(old)):
            result.add(
                replace(shown[test], message=outcome.message, shrinkable=False), run.lab
            )
