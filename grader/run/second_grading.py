"""Grades a submission again with the student's files from earlier labs.

The higher total wins. Taking the best outcome of each test instead would let a run that
misses a bug erase the failure that the other run found.
"""

from dataclasses import replace

from grader.results.result import Result
from grader.run.faulty_files import (
    Search,
    failures_of,
    is_repeatable,
    sampled,
    severity,
)
from grader.run.host_tests import INFRA_ERRORS
from grader.run.judge_process import TestOutcome
from grader.run.reruns import Reruns
from grader.run.selection import Files, judged_tests
from grader.run.submission_run import SubmissionRun
from labs.course.lab import Test


def best_result(run: SubmissionRun, first: Result, search: Search) -> Result:
    """Returns the higher-scoring result, given the first grading and its search."""
    best, files = first, search.reruns.hosts.files
    can_improve = bool(search.failures)
    try:
        second = run.gradings.with_earlier
        broken = second.replaced if second else {}
        first.needs = [broken.get(n.file, n) if n.usable else n for n in first.needs]
        if not second or second.own < files.own:
            _mark_unusable(first)
        # If `first` had to link an earlier lab's file, also try without that file.
        for other in (second, run.gradings.without_earlier):
            if not (can_improve and other) or other.texts == files.texts:
                continue
            with Reruns(search.reruns.bench, run.hosts_for(other)) as reruns:
                if other.own == files.own and not _changes_a_failure(reruns, search):
                    continue
                result = _graded(run, reruns, first)
            if result.out_of_time:
                return replace(best, out_of_time=True)
            if result.score > best.score:
                best = replace(result, out_of_time=first.out_of_time)
                run.hosts = reruns.hosts
            elif other is second and result.score < first.score:
                _mark_unusable(first)
            if best.score >= best.max:
                return replace(best, out_of_time=False)
    except INFRA_ERRORS:
        return replace(best, out_of_time=can_improve)
    return best


def _mark_unusable(result: Result) -> None:
    result.needs = [replace(need, usable=False) for need in result.needs]


def _changes_a_failure(reruns: Reruns, first: Search) -> bool:
    """Returns whether any test that failed before behaves differently on this host."""

    def differs(test: Test, new: TestOutcome | None) -> bool:
        return not new or new.passed or severity(new) != severity(first.failures[test])

    def rerun_agrees() -> bool:
        before, after = (each.repeat(test, Files()) for each in (first.reruns, reruns))
        return not after or (not differs(test, before) and differs(test, after))

    outcomes = reruns.outcomes(sampled(first.failures), Files())
    for test in [test for test in outcomes if differs(test, outcomes[test])]:
        if is_repeatable(test, rerun_agrees):
            return True
        del outcomes[test]
    # A failure may now be traceable to another part's file, which caps its penalty.
    failing = [p.id for p in first.lab.parts if any(t.part == p.id for t in outcomes)]
    left = [t for t in outcomes if t.part in failing[1:] and not first.latest(t).passed]
    search = Search(reruns, {test: outcomes[test] for test in left})
    search.run()
    changed = (severity(search.latest(t)) != severity(first.latest(t)) for t in left)
    return reruns.timed_out or any(changed)


def _graded(run: SubmissionRun, reruns: Reruns, first: Result) -> Result:
    hosts, lab = reruns.hosts, run.lab
    result = replace(first, build=hosts.build, needs=hosts.files.needs)
    result.files = hosts.sources
    outcomes = reruns.outcomes(judged_tests(lab), Files())
    for test in lab.tests:
        if outcome := outcomes.get(test) or run.retired_outcome(test):
            result.add(outcome.result_for(test), lab)
    Search(reruns, failures_of(result, lab)).update(result)
    result.settle(lab)
    return result
