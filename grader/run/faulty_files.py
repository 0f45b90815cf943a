"""Finds the files that cause a submission's failures.

A part's failed tests are first rerun with the reference versions of all files except
the part's own. If that changes an outcome, the search narrows the cause down to a
minimal set of files, and then tries that set on the remaining failures. A faulty file
from an earlier lab is replaced permanently, and the search restarts.

Students get a similar diagnosis from labs/framework/scripts/blame-earlier-labs.sh.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

from grader.results.score import MINOR_SHARE
from grader.results.statuses import Kind
from grader.run.judge_process import TestOutcome
from grader.run.reruns import Files, Reruns
from labs.course.lab import Part, Test

# A test on real processes can pass by luck, so it must give the same results this many
# more times before it implicates a file.
CONFIRMATIONS = 3
# The maximum number of a part's hung tests that are rerun to discover a faulty file.
# Once a file is known to be faulty, all of them are rerun.
HANG_SAMPLES = 6


def _is_correct(outcome: TestOutcome) -> bool:
    return outcome.passed or outcome.minor


def severity(outcome: TestOutcome) -> tuple[object, ...]:
    """Returns the fields that determine a failure's cost, ignoring minor errors."""
    return _is_correct(outcome), bool(outcome.harm), outcome.cause, outcome.rule


def _is_real(test: Test) -> bool:
    return test.name.startswith("Real")


class Search:
    """`earlier` and `own` are the files of earlier labs and of this lab that may be
    replaced. The results are in `faulty_earlier`, `outcomes` and `blamed`."""

    def __init__(
        self,
        reruns: Reruns,
        failures: Mapping[Test, TestOutcome],
        earlier: Files,
        own: Files,
    ) -> None:
        self.reruns, self.lab = reruns, reruns.bench.job.lab
        self.earlier, self.own = earlier, own
        self.faulty_earlier = Files()
        self.outcomes = dict(failures)  # with `faulty_earlier` replaced
        # Maps each test to the faulty files of other parts, and to the test's outcome
        # when the reference replaces those files.
        self.blamed: dict[Test, tuple[Files, TestOutcome]] = {}
        self.causes: set[Files] = set()  # the sets of faulty files found so far

    def run(self) -> None:
        while found := self._search_parts() or self._search_minor_errors():
            self.faulty_earlier |= found
            self.blamed.clear()
            for part in self.lab.parts:
                self.outcomes |= self._rerun(self._failed(part), Files())

    def _failed(self, part: Part) -> list[Test]:
        tests = self.outcomes.items()
        return [t for t, outcome in tests if t.part == part.id and not outcome.passed]

    def _latest(self, test: Test) -> tuple[Files, TestOutcome]:
        return self.blamed.get(test, (Files(), self.outcomes[test]))

    def _unexplained(self, part: Part) -> list[Test]:
        return [t for t in self._failed(part) if not _is_correct(self._latest(t)[1])]

    # ---- Searches. Each stops at faulty files of earlier labs, and returns them. ----

    def _search_parts(self) -> Files:
        return next(filter(None, map(self._search_part, self.lab.parts)), Files())

    def _search_part(self, part: Part) -> Files:
        others = self.own.difference(part.files or self.own)
        examined: set[Test] = set()
        while True:
            for files in sorted(self.causes, key=lambda f: (len(f), sorted(f))):
                todo = [t for t in self._unexplained(part) if t not in examined]
                if files <= others:
                    self._try_cause(todo, files)
            todo = [t for t in self._unexplained(part) if t not in examined]
            found = self._explain_one(todo, Files(), others, severity)
            if found is None:
                return Files()
            test, files, outcome = found
            examined.add(test)
            if files & self.earlier:
                return files & self.earlier
            if files:
                self.blamed[test] = files, outcome
                self.causes |= {files, *(Files([name]) for name in files)}
            else:  # for example, the test had not run because others used up the time
                self.outcomes[test] = outcome
                self.blamed.pop(test, None)

    def _search_minor_errors(self) -> Files:
        groups: dict[Files, list[Test]] = {}
        for test in self.outcomes:
            files, outcome = self._latest(test)
            group = groups.setdefault(files, [])
            # If all errors in a capped group come from this lab's files, additional
            # errors cannot increase the deduction.
            is_capped = sum(t.points for t in group) > MINOR_SHARE * self.lab.points
            if outcome.minor and not is_capped:
                group.append(test)
        for files, tests in groups.items():
            if found := self._explain_one(tests, files, Files(), lambda o: o.passed):
                return found[1]
        return Files()

    # ---- Reruns ----

    def _try_cause(self, tests: Sequence[Test], files: Files) -> None:
        """Blames files that are known to be faulty, if they affect these tests."""
        outcomes = self._rerun(tests, files)
        changed = {
            t for t, o in outcomes.items() if severity(o) != severity(self.outcomes[t])
        }
        for test, outcome in outcomes.items():
            # Record unchanged failures too, since they show that there is another bug.
            if test in changed or changed and test not in self.blamed:
                self.blamed[test] = files, outcome

    def _explain_one(
        self,
        tests: Sequence[Test],
        base: Files,
        others: Files,
        key: Callable[[TestOutcome], object],
    ) -> tuple[Test, Files, TestOutcome] | None:
        """Finds a test whose `key` changes when `others` and the earlier files are
        replaced in addition to `base`. Returns the test, a minimal set of files with
        the same effect, and the new outcome."""
        base |= self.faulty_earlier
        if not tests or others | self.earlier <= base:
            return None
        candidates = self.reruns.replaceable(others | self.earlier, base) - base

        def differs(test: Test, outcome: TestOutcome) -> bool:
            return key(outcome) != key(self._latest(test)[1])

        def matches(outcome: TestOutcome | None) -> bool:
            return outcome is not None and key(outcome) == key(best[test])

        def has_effect(files: Files) -> bool:
            return matches(self._rerun([test], base | files).get(test))

        tests = self._sampled(tests)
        while candidates:
            best = self.reruns.outcomes(tests, base | candidates, until=differs)
            changed = [t for t in best if differs(t, best[t])]
            if not changed:
                break
            test = changed[0]
            is_unclear = test in self.blamed or self.outcomes[test].kind == Kind.TIME
            if is_unclear and has_effect(Files()):
                files = Files()
            else:
                files = _minimal(self._by_suspicion(candidates), has_effect)
            if self.reruns.timed_out:
                break  # `files` may include correct ones
            outcome = self._rerun([test], base | files)[test]
            if not (files and _is_real(test)) or self._confirm(
                test, base, files, matches
            ):
                return test, files, outcome
            tests = [each for each in tests if each != test]
        return None

    def _confirm(
        self,
        test: Test,
        base: Files,
        files: Files,
        matches: Callable[[TestOutcome | None], bool],
    ) -> bool:
        return all(
            not matches(self.reruns.repeat(test, base))
            and matches(self.reruns.repeat(test, base | files))
            for _ in range(CONFIRMATIONS)
        )

    def _by_suspicion(self, files: Files) -> list[str]:
        """Puts files that fail their own tests first, then those of earlier labs."""
        failing = [n for p in self.lab.parts if self._unexplained(p) for n in p.files]
        order = dict.fromkeys([*failing, *self.lab.needs, *self.lab.files])
        return [name for name in order if name in files]

    def _rerun(self, tests: Sequence[Test], files: Files) -> dict[Test, TestOutcome]:
        return self.reruns.outcomes(tests, files | self.faulty_earlier)

    def _sampled(self, tests: Sequence[Test]) -> list[Test]:
        """Omits all but a few evenly spaced hung tests, because hangs are expensive."""
        hung = [test for test in tests if self._latest(test)[1].kind == Kind.HANG]
        kept = hung[:: 1 + len(hung) // HANG_SAMPLES]
        return [test for test in tests if test not in hung or test in kept]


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
