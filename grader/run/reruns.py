"""Reruns tests with reference files in place of some of the student's files."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from pathlib import Path

from grader.results.result import Need
from grader.results.statuses import BuildStatus, Fault, Kind, Verdict
from grader.run.build import Target
from grader.run.host_tests import Bench, HostTests
from grader.run.judge_process import TestOutcome
from grader.run.reference_files import build_inputs
from grader.run.starter_fallback import starter_files, with_starters
from grader.sandbox.command_prefix import BUILD_LIMITS
from labs.course.lab import Test

Files = frozenset[str]  # the names of the files that the reference replaces
Predicate = Callable[[Test, TestOutcome], bool]


class RerunError(Exception):
    """Raised if a rerun hits an infrastructure error."""

    def __init__(self, outcome: TestOutcome) -> None:
        super().__init__(outcome.message)
        self.outcome = outcome


class Hosts:
    """Links one host for each set of replaced files, from the objects of the graded
    build `out`. The slot must be idle."""

    def __init__(self, bench: Bench, out: Path, needs: Sequence[Need]) -> None:
        self.bench, self.out = bench, out
        self.given = Files(need.file for need in needs if need.whose == "reference")
        job = bench.job
        self.submission = with_starters(job.lab, job.submission, starter_files(needs))
        self.linked: dict[Files, Path | None] = {}
        self.linked[Files()] = self._set_aside()

    def get(self, replaced: Files) -> Path | None:
        """Returns the host's build folder, or None if the files do not link."""
        replaced -= self.given
        if replaced not in self.linked:
            self.linked[replaced] = self._link(replaced)
        return self.linked[replaced]

    def _link(self, replaced: Files) -> Path | None:
        job, slot = self.bench.job, self.bench.slot
        names, files = build_inputs(
            job.lab, self.submission, job.options.reference, self.given | replaced
        )
        deadline = time.monotonic() + BUILD_LIMITS.wall_s
        built = job.backend.build(
            slot, job.options.kit, Target.of(job.lab), names, files, self.out, deadline
        )
        if built.status == BuildStatus.OK:
            return self._set_aside()
        if built.status == BuildStatus.INFRA_ERROR:
            raise RerunError(TestOutcome.infra_error(built.log))
        if problem := self.bench.known_good.check_build(slot):
            raise RerunError(TestOutcome.infra_error(problem, Fault.MACHINE))
        return None

    def _set_aside(self) -> Path:
        """Moves the host binary so that the next build does not overwrite it."""
        kept = Path(f"rerun{len(self.linked)}")
        self.bench.slot.move_host(self.out, kept)
        return kept


class Reruns:
    """Reruns tests until the bench's time limit expires, and caches their outcomes."""

    def __init__(self, bench: Bench, hosts: Hosts) -> None:
        self.bench, self.hosts = bench, hosts
        self.cache: dict[Files, dict[Test, TestOutcome]] = {}
        self.timed_out = False

    def replaceable(self, files: Files, base: Files) -> Files:
        """Returns `base` plus as many of the files as can be replaced. Linking fails if
        a file calls a helper that is defined only in the student's version of a
        replaced file."""
        if self.timed_out or self.hosts.get(base | files):
            return base | files
        for name in sorted(files):
            if self.hosts.get(base | {name}):
                base |= {name}
        return base

    def outcomes(
        self,
        tests: Sequence[Test],
        replaced: Files,
        until: Predicate = lambda *_: False,
        shrink: bool = False,
    ) -> dict[Test, TestOutcome]:
        """Returns the tests' outcomes in order, up to the first that satisfies `until`.
        Tests are omitted if the files do not link or the time limit has expired."""
        cached, found = self.cache.setdefault(replaced, {}), {}
        host = self.hosts.get(replaced) if tests and not self.timed_out else None
        if host is None:
            return {test: cached[test] for test in tests if test in cached}

        def batch(suite: str) -> list[str]:
            return [t.name for t in tests if t.suite == suite and t not in cached]

        # Reports are never shown if the host has reference files of this lab, because
        # student code could print their machine code.
        is_secret = not (replaced - self.hosts.given).isdisjoint(
            self.bench.job.lab.files
        )
        runner = HostTests(
            self.bench, host, batch, shrink=shrink, verdicts_only=is_secret
        )
        try:
            for test in tests:
                outcome = cached.get(test) or runner.outcome(test)
                if outcome.verdict == Verdict.INFRA_ERROR:
                    raise RerunError(outcome)
                if outcome.kind == Kind.TIME:
                    self.timed_out = True
                    break
                found[test] = cached[test] = outcome
                if until(test, outcome):
                    break
        finally:
            runner.stop()
        return found

    def repeat(self, test: Test, replaced: Files) -> TestOutcome | None:
        """Runs one test, even if its outcome is cached."""
        self.cache.get(replaced, {}).pop(test, None)
        return self.outcomes([test], replaced).get(test)
