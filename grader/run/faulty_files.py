"""Finds the files that cause a submission's failures.

A part's failed tests are first rerun with the reference versions of all files except
the part's own. If that changes an outcome, the search narrows the cause down to a
minimal set of files. Each of them is blamed only if it also fails a test on its own
(see evidence.py). The set is then tried on the remaining failures. A faulty file from
an earlier lab is replaced permanently, and the search restarts.

Students get a similar diagnosis from labs/framework/scripts/blame-earlier-labs.sh.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from itertools import accumulate

from grader.results.score import MINOR_SHARE
from grader.results.statuses import Kind
from grader.run.evidence import (
    Evidence,
    Symptom,
    any_failure,
    safety_failure,
    wrong_result,
)
from grader.run.judge_process import TestOutcome
from grader.run.reruns import Files, Reruns
from labs.course.lab import Part, Test

# A test on real processes can pass by luck, so it must give the same results this many
# more times before it implicates a file.
CONFIRMATIONS = 3
# The maximum number of a part's hung or timed-out tests that are rerun to discover a
# faulty file. Once a file is known to be faulty, all of them are rerun.
SLOW_SAMPLES = 6


def severity(outcome: TestOutcome) -> tuple[object, ...]:
    """Returns the fields that determine a failure's cost, ignoring minor errors."""
    return wrong_result(outcome), bool(outcome.harm), outcome.cause, outcome.rule


def _is_real(test: Test) -> bool:
    return test.name.startswith("Real")


class Search:
    """`earlier` and `own` are the files of earlier labs and of this lab that may be
    replaced. The results are in `faulty_earlier`, `leaky_earlier`, `outcomes` and
    `blamed`."""

    def __init__(
        self,
        reruns: Reruns,
        failures: Mapping[Test, TestOutcome],
        earlier: Files,
        own: Files,
        evidence: Evidence,
    ) -> None:
        self.reruns, self.lab = reruns, reruns.bench.job.lab
        self.earlier, self.own, self.evidence = earlier, own, evidence
        self.faulty_earlier = Files()
        # These files are replaced only when rerunning tests that have minor errors.
        self.leaky_earlier = Files()
        self.outcomes = dict(failures)  # with the files above replaced
        # Maps each test to the faulty files of other parts, and to the test's outcome
        # when the reference replaces those files.
        self.blamed: dict[Test, tuple[Files, TestOutcome]] = {}
        self.causes: set[Files] = set()  # the sets of faulty files found so far
        # The files that are known not to show a symptom on their own.
        self.cleared: dict[Symptom, Files] = {
            wrong_result: Files(),
            any_failure: Files(),
        }

    def run(self) -> None:
        while found := self._search_parts():
            self.faulty_earlier |= found
            self.blamed.clear()
            for part in self._parts_in_order():
                outcomes = self._rerun(self._failed(part), Files())
                self.outcomes |= self._credible(outcomes, Files())
        self._search_minor_errors()

    def is_cut_short(self) -> bool:
        """Returns whether more time could change the results."""
        kinds = (self._latest(test)[1].kind for test in self.outcomes)
        return self.reruns.timed_out or Kind.TIME in kinds

    def _failed(self, part: Part) -> list[Test]:
        tests = self.outcomes.items()
        return [t for t, outcome in tests if t.part == part.id and not outcome.passed]

    def _latest(self, test: Test) -> tuple[Files, TestOutcome]:
        return self.blamed.get(test, (Files(), self.outcomes[test]))

    def _unexplained(self, part: Part) -> list[Test]:
        return [t for t in self._failed(part) if wrong_result(self._latest(t)[1])]

    def _parts_in_order(self) -> list[Part]:
        """Moves the earliest part that hung to the end. Its own file probably has the
        endless loop, so its reruns would hang again and use up the others' time."""
        hung = (t for t, outcome in self.outcomes.items() if outcome.kind == Kind.HANG)
        parts = {test.part for test in hung}
        first = next((part for part in self.lab.parts if part.id in parts), None)
        return sorted(self.lab.parts, key=lambda part: part is first)

    # ---- Searches ----

    def _search_parts(self) -> Files:
        """Returns the first set of files from earlier labs that proves to be faulty."""
        found = map(self._search_part, self._parts_in_order())
        return next(filter(None, found), Files())

    def _search_part(self, part: Part) -> Files:
        others = self.own.difference(part.files or self.own)
        examined: set[Test] = set()
        while True:
            for files in sorted(self.causes, key=lambda f: (len(f), sorted(f))):
                todo = [t for t in self._unexplained(part) if t not in examined]
                if files <= others:
                    self._try_cause(todo, files)
            todo = [t for t in self._unexplained(part) if t not in examined]
            found = self._explain_one(todo, Files(), others, severity, wrong_result)
            if found is None:
                return Files()
            test, files, outcome = found
            examined.add(test)
            if files & self.earlier:
                return files & self.earlier
            if files:
                self.causes |= {files, *(Files([name]) for name in files)}
            if not self._credible({test: outcome}, files):
                continue
            if files:
                self.blamed[test] = files, outcome
            else:  # for example, the test had not run because others used up the time
                self.outcomes[test] = outcome
                self.blamed.pop(test, None)

    def _search_minor_errors(self) -> None:
        while found := self._explain_minor_error():
            self.leaky_earlier |= found
            for files, tests in self._minor_groups().items():
                outcomes = self._rerun(tests, files | self.leaky_earlier)
                for test in (test for test in outcomes if outcomes[test].passed):
                    if files:
                        self.blamed[test] = files, outcomes[test]
                    else:
                        self.outcomes[test] = outcomes[test]

    def _minor_groups(self) -> dict[Files, list[Test]]:
        """Groups the tests with only minor errors by the files that they blame."""
        groups: dict[Files, list[Test]] = {}
        for test in self.outcomes:
            files, outcome = self._latest(test)
            if outcome.minor:
                groups.setdefault(files, []).append(test)
        return groups

    def _explain_minor_error(self) -> Files:
        """Returns any additional files from earlier labs that cause a minor error."""
        cap = MINOR_SHARE * self.lab.points
        for files, group in self._minor_groups().items():
            # Once this lab's own errors reach the cap, more reruns cannot raise the
            # score.
            sums = accumulate((test.points for test in group), initial=0.0)
            tests = [test for test, before in zip(group, sums) if before <= cap]
            base = files | self.leaky_earlier
            found = self._explain_one(tests, base, Files(), any_failure, any_failure)
            if found and found[1]:
                return found[1]
        return Files()

    # ---- Reruns ----

    def _credible(
        self, outcomes: Mapping[Test, TestOutcome], files: Files
    ) -> dict[Test, TestOutcome]:
        """Omits each rerun in which a safety failure disappeared, unless the replaced
        files cause safety failures on their own. The rerun's schedule missed the bug.
        """
        replaced = files | self.faulty_earlier
        return {
            test: new
            for test, new in outcomes.items()
            if new.harm
            or not self.outcomes[test].harm
            or (replaced and self.evidence.shows(replaced, safety_failure, test))
        }

    def _try_cause(self, tests: Sequence[Test], files: Files) -> None:
        """Blames files that are known to be faulty, if they affect these tests."""
        outcomes = self._credible(self._rerun(tests, files), files)
        changed = {
            t for t, o in outcomes.items() if severity(o) != severity(self.outcomes[t])
        }
        for test, outcome in outcomes.items():
            # Also record an equally severe failure. It reveals a bug in the part's own
            # file, while the original report may show only the bug in `files`.
            is_same = outcome.site and outcome.site == self.outcomes[test].site
            if test in changed or changed and not (test in self.blamed or is_same):
                self.blamed[test] = files, outcome

    def _explain_one(
        self,
        tests: Sequence[Test],
        base: Files,
        others: Files,
        key: Callable[[TestOutcome], object],
        symptom: Symptom,
    ) -> tuple[Test, Files, TestOutcome] | None:
        """Finds a test whose `key` changes when more files than `base` are replaced,
        namely `others` and the files of earlier labs. Returns the test, a minimal set
        of files to replace, and the new outcome. Every file in that set shows `symptom`
        when it is the only student file."""
        base |= self.faulty_earlier

        def differs(test: Test, outcome: TestOutcome) -> bool:
            return key(outcome) != key(self._latest(test)[1])

        def matches(outcome: TestOutcome | None) -> bool:
            return outcome is not None and key(outcome) == key(best[test])

        def has_effect(files: Files) -> bool:
            return matches(self._rerun([test], base | files).get(test))

        tests = self._sampled(tests)
        while tests:
            suspects = (others | self.earlier) - self.cleared[symptom] - base
            candidates = suspects and self.reruns.replaceable(suspects, base) - base
            if not candidates:
                break
            best = self.reruns.outcomes(tests, base | candidates, until=differs)
            changed = [t for t in best if differs(t, best[t])]
            if not changed:
                break
            test = changed[0]
            # In these cases, the stored outcome may not be the one that `base` gives.
            old = self.outcomes[test]
            is_unclear = (
                test in self.blamed or old.kind == Kind.TIME or old.harm and base
            )
            if is_unclear and has_effect(Files()):
                files = Files()
            else:
                files = _minimal(self._by_suspicion(candidates), has_effect)
            innocent = Files(
                n for n in files if not self.evidence.shows(Files([n]), symptom, test)
            )
            if self.reruns.timed_out:
                break  # `files` may include correct ones
            if innocent:
                self.cleared[symptom] |= innocent
                continue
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
        """Omits all but a few evenly spaced tests that hung or ran out of time, because
        they are expensive to rerun."""
        slow = [t for t in tests if self._latest(t)[1].kind in (Kind.HANG, Kind.TIME)]
        kept = slow[:: 1 + len(slow) // SLOW_SAMPLES]
        return [test for test in tests if test not in slow or test in kept]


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
