"""Finds the files of this lab that cause failures in other parts.

A part's failed tests are first rerun with the reference versions of the other parts'
files. If that changes an outcome, the search narrows the cause down to a minimal set of
files. Each of them is blamed only if it also fails a test on its own (see evidence.py).
The set is then tried on the remaining failures.
"""

from collections.abc import Callable, Mapping, Sequence

from grader.results.result import Result
from grader.results.score import Rerun
from grader.results.statuses import Kind
from grader.run.evidence import Evidence, safety_failure, wrong_result
from grader.run.judge_process import TestOutcome
from grader.run.reruns import Reruns
from grader.run.selection import Files
from labs.course.lab import Lab, Part, Test

# Tests on real processes can be flaky. This is the number of reruns that must confirm a
# changed outcome.
CONFIRMATIONS = 3
# The maximum number of a part's hung or timed-out tests that are rerun to discover a
# faulty file. Once a file is known to be faulty, all of them are rerun.
SLOW_SAMPLES = 6
UNFINISHED = "\nThe reruns timed out, so another file may have caused this failure."


def severity(outcome: TestOutcome) -> tuple[object, ...]:
    """Returns the fields that determine a failure's cost, ignoring minor errors."""
    return wrong_result(outcome), bool(outcome.harm), outcome.cause, outcome.rule


def is_repeatable(test: Test, rerun_agrees: Callable[[], bool]) -> bool:
    return not test.is_real or all(rerun_agrees() for _ in range(CONFIRMATIONS))


def failures_of(result: Result, lab: Lab) -> dict[Test, TestOutcome]:
    """Returns the failures that a rerun could change."""
    return {
        test: TestOutcome.of(stored)
        for test, stored in zip(lab.tests, result.tests_of(lab))
        if stored and not (stored.passed or test.puzzle or test.retired)
        if stored.kind != Kind.BUILD and not result.untouched
    }


def sampled(failures: Mapping[Test, TestOutcome]) -> list[Test]:
    """Omits all but a few evenly spaced tests that hung or ran out of time, because
    they are expensive to rerun."""
    slow = [t for t in failures if failures[t].kind in (Kind.HANG, Kind.TIME)]
    kept = slow[:: 1 + len(slow) // SLOW_SAMPLES]
    return [test for test in failures if test not in slow or test in kept]


class Search:
    def __init__(self, reruns: Reruns, failures: Mapping[Test, TestOutcome]) -> None:
        self.reruns, self.lab = reruns, reruns.bench.job.lab
        self.evidence = Evidence(reruns, failures)
        self.failures = dict(failures)
        # Maps each test to the faulty files of other parts, and to the test's outcome
        # when the reference replaces those files.
        self.blamed: dict[Test, tuple[Files, TestOutcome]] = {}
        self.causes: set[Files] = set()  # the sets of faulty files found so far
        self.cleared = Files()  # the files that give no wrong result on their own

    def run(self) -> None:
        for part in self._parts_in_order():
            self._search_part(part)

    def update(self, result: Result) -> None:
        """Runs the search, and stores its findings in `result`."""
        self.run()
        kinds = {self.latest(test).kind for test in self.failures}
        result.out_of_time = self.reruns.timed_out or Kind.TIME in kinds
        for test, outcome in self.failures.items():
            stored = outcome.result_for(test)
            if test in self.blamed:
                files, new = self.blamed[test]
                details = new.passed, new.harm, new.cause, new.rule, new.minor
                stored.rerun = Rerun(tuple(sorted(files)), *details)
            elif self.reruns.timed_out and not stored.passed:
                stored.message += UNFINISHED
            result.add(stored, self.lab)
        self.failures = {t: o for t, o in self.failures.items() if not o.passed}

    def latest(self, test: Test) -> TestOutcome:
        """Returns a test's outcome when the files that it blames are replaced."""
        return self.blamed[test][1] if test in self.blamed else self.failures[test]

    def _unexplained(self, part: Part) -> list[Test]:
        tests = (test for test in self.failures if test.part == part.id)
        return [test for test in tests if wrong_result(self.latest(test))]

    def _parts_in_order(self) -> list[Part]:
        """Moves the earliest part that hung to the end. Its own file probably has the
        endless loop, so its reruns would hang again and use up the others' time."""
        hung = (t for t, outcome in self.failures.items() if outcome.kind == Kind.HANG)
        parts = {test.part for test in hung}
        first = next((part for part in self.lab.parts if part.id in parts), None)
        return sorted(self.lab.parts, key=lambda part: part is first)

    def _search_part(self, part: Part) -> None:
        own = self.reruns.hosts.files.compiled.intersection(self.lab.files)
        others = own.difference(part.files or own)
        examined: set[Test] = set()
        if self._unexplained(part) and not self.reruns.hosts.can_affect(others, part):
            # The other files cannot affect this part, so only rerun tests that timed
            # out.
            examined = {t for t, o in self.failures.items() if o.kind != Kind.TIME}
        while True:
            for files in sorted(self.causes, key=lambda f: (len(f), sorted(f))):
                todo = [t for t in self._unexplained(part) if t not in examined]
                if todo and self.reruns.can_replace(files, others):
                    self._try_cause(todo, files)
            todo = [t for t in self._unexplained(part) if t not in examined]
            found = self._explain_one(todo, others)
            if found is None:
                return
            test, files, outcome = found
            examined.add(test)
            if files:
                self.causes |= {files, *(Files([name]) for name in files)}
            if not self._credible({test: outcome}, files):
                continue
            if files:
                self.blamed[test] = files, outcome
            else:  # for example, the test had not run because others used up the time
                self.failures[test] = outcome
                self.blamed.pop(test, None)

    def _credible(
        self, outcomes: Mapping[Test, TestOutcome], files: Files
    ) -> dict[Test, TestOutcome]:
        """Omits each rerun in which a safety failure disappeared, unless the replaced
        files cause safety failures on their own. The rerun's schedule missed the bug.
        """
        return {
            test: new
            for test, new in outcomes.items()
            if new.harm
            or not self.failures[test].harm
            or (files and self.evidence.shows(files, safety_failure, test))
        }

    def _try_cause(self, tests: Sequence[Test], files: Files) -> None:
        """Blames files that are known to be faulty, if they affect these tests."""
        outcomes = self._credible(self.reruns.outcomes(tests, files), files)
        changed = {
            t for t, o in outcomes.items() if severity(o) != severity(self.failures[t])
        }
        for test, outcome in outcomes.items():
            # Also record an equally severe failure. It reveals a bug in the part's own
            # file, while the original report may show only the bug in `files`.
            is_same = outcome.site and outcome.site == self.failures[test].site
            if test in changed or changed and not (test in self.blamed or is_same):
                self.blamed[test] = files, outcome

    def _explain_one(
        self, tests: Sequence[Test], others: Files
    ) -> tuple[Test, Files, TestOutcome] | None:
        """Finds a test whose severity changes when `others` are replaced. Returns the
        test, a minimal set of faulty files to replace, and the new outcome."""

        def differs(test: Test, outcome: TestOutcome) -> bool:
            return severity(outcome) != severity(self.latest(test))

        def matches(outcome: TestOutcome | None) -> bool:
            return outcome is not None and severity(outcome) == severity(best[test])

        def has_effect(files: Files) -> bool:
            return matches(self.reruns.outcomes([test], files).get(test))

        def is_faulty(name: str) -> bool:
            return self.evidence.shows(Files([name]), wrong_result, test)

        def rerun_agrees() -> bool:
            before = self.reruns.repeat(test, Files())
            return not matches(before) and matches(self.reruns.repeat(test, files))

        tests = sampled({test: self.latest(test) for test in tests})
        while tests:
            candidates = self.reruns.replaceable(others - self.cleared, others)
            if not candidates:
                break
            best = self.reruns.outcomes(tests, candidates, until=differs)
            changed = [t for t in best if differs(t, best[t])]
            if not changed:
                break
            test = changed[0]
            # The stored outcome may be stale, so first rerun without replacing files.
            is_unclear = test in self.blamed or self.failures[test].kind == Kind.TIME
            if is_unclear and has_effect(Files()):
                files = Files()
            else:
                files = _minimal(self._by_suspicion(candidates), has_effect)
            innocent = Files(name for name in files if not is_faulty(name))
            if self.reruns.timed_out:
                break  # `files` may include correct ones
            if innocent:
                self.cleared |= innocent
                continue
            outcome = self.reruns.outcomes([test], files)[test]
            if not files or is_repeatable(test, rerun_agrees):
                return test, files, outcome
            tests = [each for each in tests if each != test]
        return None

    def _by_suspicion(self, files: Files) -> list[str]:
        """Puts files that fail their own tests first."""
        failing = [n for p in self.lab.parts if self._unexplained(p) for n in p.files]
        return [n for n in dict.fromkeys([*failing, *self.lab.files]) if n in files]


def _minimal(names: Sequence[str], suffices: Callable[[Files], bool]) -> Files:
    """Returns a minimal nonempty subset that suffices. The full set must suffice.
    Each attempt links a host, so the likeliest names should come first."""
    prefixes = (names[:size] for size in range(1, len(names)))
    *rest, last = next((p for p in prefixes if suffices(Files(p))), names)
    if suffices(Files([last])):
        return Files([last])
    needed = Files([*rest, last])
    for name in rest:
        if suffices(needed - {name}):
            needed -= {name}
    return needed
