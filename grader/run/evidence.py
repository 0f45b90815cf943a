"""Finds out what a file does wrong when it is the only student file in the host.

Replacing a correct file changes the schedule of a simulation, so a test may then miss a
bug in another file. A changed outcome is therefore no evidence against the replaced
file. Only a failure that occurs with reference versions of all other files is.
"""

from collections.abc import Callable, Collection

from grader.run.judge_process import TestOutcome
from grader.run.reruns import Reruns
from grader.run.selection import Files, judged_tests
from labs.course.lab import Test

Symptom = Callable[[TestOutcome], bool]


def wrong_result(outcome: TestOutcome) -> bool:
    """Returns whether a test failed for a reason other than a minor error."""
    return not (outcome.passed or outcome.minor)


def safety_failure(outcome: TestOutcome) -> bool:
    return bool(outcome.harm)


class Evidence:
    def __init__(self, reruns: Reruns, failed: Collection[Test]) -> None:
        self.reruns, self.files = reruns, reruns.hosts.files.compiled
        self.tests = judged_tests(reruns.hosts.files.lab)
        self.tests.sort(key=lambda test: test not in failed)

    def shows(self, files: Files, symptom: Symptom, likeliest: Test) -> bool:
        """Returns whether any test has this symptom when `files` are the only student
        files. Stops at the first one. Returns False if the reruns time out."""
        others, tests = self.files - files, self.tests
        replaced = self.reruns.replaceable(others, others)
        if replaced != others:
            # Some other student files define shared helpers, and cannot be replaced.
            # Ignore any part that fails because of those helper files alone.
            control = self.reruns.outcomes(tests, replaced | files)
            broken = {test.part for test in control if symptom(control[test])}
            tests = [test for test in tests if test.part not in broken]
        cached = self.reruns.cache.get(replaced, {})
        for group in (cached, [likeliest], tests):
            todo = [test for test in group if test in tests]
            found = self.reruns.outcomes(todo, replaced, lambda _, o: symptom(o))
            if any(map(symptom, found.values())):
                return True
        return False
