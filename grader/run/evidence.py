"""Finds out what a file does wrong when it is the only student file in the host.

Replacing a correct file changes the schedule of a simulation, so a test may then miss a
bug in another file. A changed outcome is therefore no evidence against the replaced
file. Only a failure that occurs with reference versions of all other files is.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from grader.run.judge_process import TestOutcome
from grader.run.reruns import Files, Reruns
from labs.course.lab import Test

Symptom = Callable[[TestOutcome], bool]


def any_failure(outcome: TestOutcome) -> bool:
    return not outcome.passed


def wrong_result(outcome: TestOutcome) -> bool:
    """Returns whether a test failed for a reason other than a minor error."""
    return not (outcome.passed or outcome.minor)


def safety_failure(outcome: TestOutcome) -> bool:
    return bool(outcome.harm)


class Evidence:
    """`files` are all of the student's files. `tests` are all tests that the host can
    run, starting with those that are most likely to fail."""

    def __init__(self, reruns: Reruns, files: Files, tests: Sequence[Test]) -> None:
        self.reruns, self.files, self.tests = reruns, files, tests

    def shows(self, files: Files, symptom: Symptom, likeliest: Test) -> bool:
        """Returns whether any test has this symptom when `files` are the only student
        files. Stops at the first one. Returns False if the reruns time out."""
        replaced = self.reruns.replaceable(self.files - files, Files())
        if any(map(symptom, self.reruns.cache.get(replaced, {}).values())):
            return True
        for tests in ([likeliest], self.tests):
            found = self.reruns.outcomes(tests, replaced, lambda _, o: symptom(o))
            if any(map(symptom, found.values())):
                return True
        return False
