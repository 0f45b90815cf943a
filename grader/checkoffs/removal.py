"""Searches for lines of a student's code whose removal makes a passing test fail.

Each attempt removes one candidate, rebuilds the host, and runs the public tests of that
file's parts until one fails. The search is limited by the number of attempts, so its
result does not depend on the speed of the machine.
"""

import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from grader.checkoffs import candidates
from grader.checkoffs.workbench import Workbench
from grader.run.judge_process import JudgeDied, JudgeTimeout, TestOutcome
from grader.results.result import Result
from grader.results.statuses import Kind, Verdict
from labs.framework.checkoff_questions.missing_lines import (
    code_question,
    is_fair_question,
)
from labs.framework.checkoff_questions.ranking import ATTEMPTS, Candidate
from labs.framework.checkoff_questions.sheet import CodeQuestion
from labs.framework.checkoff_questions.statements import without_statement
from labs.course.lab import Lab
from labs.course.starter import to_write

# After this many attempts, a crash is accepted in place of a wrong result.
ATTEMPTS_FOR_WRONG_RESULT = 3
# A test is assumed to hang if it uses this much more CPU time than the slowest test
# took during grading. Waiting for the judge's own timeout would take much longer.
HANG_FACTOR, HANG_MARGIN_S = 2, 1.0
_POLL_S = 0.02


@dataclass(frozen=True)
class _Failure:
    candidate: Candidate
    test: str
    outcome: TestOutcome


def find_question(bench: Workbench, result: Result, seed: int) -> CodeQuestion | None:
    """Returns a question about the code that `bench` has built, or None if the search
    finds none. `result` is the stored result for that code."""
    lab = bench.lab
    files = {name: bench.files[name] for name in result.files if name in bench.files}
    tests = {name: usable_tests(lab, result, name) for name in files or bench.files}
    tested = {name: bench.files[name] for name in tests if tests[name]}
    crash: _Failure | None = None
    for attempt, candidate in enumerate(
        candidates.ranked(lab, tested, seed)[:ATTEMPTS]
    ):
        if bench.is_over() or (crash and attempt >= ATTEMPTS_FOR_WRONG_RESULT):
            break
        failure = _attempt(bench, candidate, tests[candidate.file], result.seed)
        if failure and failure.outcome.kind == Kind.EXPECTATION:
            return _question(bench, failure, result.seed)
        crash = crash or failure
    return _question(bench, crash, result.seed) if crash else None


def usable_tests(lab: Lab, result: Result, file: str) -> dict[str, int]:
    """Returns the tests to run after a change to `file`, with their durations in
    milliseconds. These are public tests that the submission passed. If it has passed
    all such tests of some parts, only those parts are used."""
    parent = candidates.lab_file(lab, file)
    passed = {test.name: test.ms for test in result.tests if test.passed}
    tests = [
        test
        for test in lab.of("public")
        if not (test.robustness or test.puzzle or test.is_real)
    ]
    broken = {test.part for test in tests if test.name not in passed}
    working = {test.part for test in tests} - broken
    parts = (working or broken) & set(to_write(lab, parent) if parent else ())
    return {
        t.name: passed[t.name] for t in tests if t.part in parts and t.name in passed
    }


def _attempt(
    bench: Workbench, candidate: Candidate, tests: Mapping[str, int], seed: str
) -> _Failure | None:
    """Removes a candidate, and returns the resulting failure if a sheet can use it."""
    source = bench.files[candidate.file]
    edited = without_statement(source, candidate.statement)
    flags = bench.build_variant({candidate.file: edited})
    if flags is None:
        return None
    outcomes = _run(bench, flags, tests, seed)
    name = next((n for n, o in outcomes.items() if o.verdict != Verdict.PASSED), None)
    if name is None or outcomes[name].unimplemented:
        return None
    if outcomes[name].kind not in (Kind.EXPECTATION, Kind.SANITIZER, Kind.CRASH):
        return None
    if not is_fair_question(candidate, source, outcomes[name].report or {}):
        return None
    # The stored verdict is not enough, because the test may have changed since then.
    original = _run(bench, bench.flags, {name: tests[name]}, seed).get(name)
    if original is None or original.verdict != Verdict.PASSED:
        return None
    return _Failure(candidate, name, outcomes[name])


def _run(
    bench: Workbench, flags: Sequence[str], tests: Mapping[str, int], seed: str
) -> dict[str, TestOutcome]:
    """Runs tests until one of them fails or hangs. Returns the outcomes so far."""
    limit_s = HANG_FACTOR * max(tests.values()) / 1000 + HANG_MARGIN_S + bench.SHRINK_S
    judge = bench.start_judge(flags, list(tests), seed)
    finished, started_s = 0, 0.0
    try:
        while not bench.is_over() and judge.used_s() - started_s < limit_s:
            waiting = [name for name in tests if name not in judge.outcomes]
            verdicts = {outcome.verdict for outcome in judge.outcomes.values()}
            if not waiting or verdicts - {Verdict.PASSED}:
                break
            with suppress(JudgeTimeout):
                judge.wait(waiting[-1], time.monotonic() + _POLL_S, None)
            if len(judge.outcomes) > finished:
                finished, started_s = len(judge.outcomes), judge.used_s()
    except JudgeDied:
        pass  # the tests without an outcome are simply not used
    finally:
        judge.stop()
    return judge.outcomes


def _question(bench: Workbench, failure: _Failure, seed: str) -> CodeQuestion:
    source, report = bench.files[failure.candidate.file], failure.outcome.report or {}
    command = f"make test-{bench.lab.id} T={failure.test} SEED={seed}"
    return code_question(failure.candidate, source, report, command)
