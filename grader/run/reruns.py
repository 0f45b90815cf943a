"""Reruns tests with reference files in place of some of the student's files."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from pathlib import Path

from grader.results.result import Build
from grader.results.statuses import Kind, Verdict
from grader.run import call_graph
from grader.run.build import listed_files
from grader.run.builder import OUT, Builder
from grader.run.host_tests import Bench, HostTests, InfraError
from grader.run.judge_process import TestOutcome
from grader.run.selection import Files, Selection
from labs.course.lab import Part, Test

Predicate = Callable[[Test, TestOutcome], bool]


class Hosts:
    """The host that was just built from `files`, plus variants that substitute
    reference files. No test may run in the slot while a variant is being linked."""

    def __init__(self, builder: Builder, files: Selection, build: Build) -> None:
        self.builder, self.files, self.build = builder, files, build
        used = set(listed_files(builder.slot, OUT, "sources")) - set(files.replaced)
        self.sources = [name for name in files.texts if name in used]
        symbols = builder.slot.host_file(OUT).with_name("symbols")
        self.symbols = call_graph.read_symbols(symbols)
        self.graded = builder.take_host()
        self.variants: dict[Files, tuple[Path | None, Files]] = {}

    def can_affect(self, names: Files, part: Part) -> bool:
        """Returns whether the part's tests might run any code of these files."""
        if not part.standalone:
            return True
        roots = *part.files, *self.files.earlier
        return bool(names & call_graph.reachable(self.symbols, self.files, roots))

    def get(self, names: Files) -> tuple[Path | None, Files]:
        """Replaces these files, and any that call their helpers. Returns the host's
        build folder, or None if it does not link, and all of the replaced files."""
        if names and names not in self.variants:
            self.variants[names] = self._link(names)
        return self.variants.get(names, (self.graded, names))

    def _link(self, names: Files) -> tuple[Path | None, Files]:
        files = self.files.with_reference(names)
        built = self.builder.link(files)
        if built.ok:
            return self.builder.take_host(), names
        self.builder.check_tools()
        callers = [n for n in map(files.main_file, built.culprits) if n in files.texts]
        return self.get(names | {callers[0]}) if callers else (None, names)


class Reruns:
    """Reruns tests until the bench's time limit expires, and caches their outcomes."""

    def __init__(self, bench: Bench, hosts: Hosts) -> None:
        self.bench, self.hosts = bench, hosts
        self.cache: dict[Files, dict[Test, TestOutcome]] = {}
        self.timed_out = False

    def __enter__(self) -> Reruns:
        return self

    def __exit__(self, *_: object) -> None:
        """Deletes the hosts with reference code, which a later build could read."""
        for host in {host for host, _ in self.hosts.variants.values() if host}:
            self.bench.slot.discard(host)
        self.hosts.variants.clear()

    def can_replace(self, files: Files, allowed: Files) -> bool:
        """Returns whether replacing `files` affects only the `allowed` files."""
        if self.timed_out or not files <= allowed:
            return files <= allowed
        host, replaced = self.hosts.get(files)
        return host is not None and replaced <= allowed

    def replaceable(self, files: Files, allowed: Files) -> Files:
        """Returns the largest subset of `files` for which can_replace() holds."""
        if self.can_replace(files, allowed):
            return files
        return Files(n for n in sorted(files) if self.can_replace(Files([n]), allowed))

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
        host = None
        if tests and not self.timed_out:
            host, replaced = self.hosts.get(replaced)
        if host is None:
            return {test: cached[test] for test in tests if test in cached}

        def batch(suite: str) -> list[str]:
            return [t.name for t in tests if t.suite == suite and t not in cached]

        # Reports are never shown if the host has reference files of this lab, because
        # student code could print their machine code.
        is_secret = not replaced.isdisjoint(self.bench.job.lab.files)
        runner = HostTests(
            self.bench, host, batch, shrink=shrink, verdicts_only=is_secret
        )
        try:
            for test in tests:
                outcome = cached.get(test) or runner.outcome(test)
                if outcome.verdict == Verdict.INFRA_ERROR:
                    raise InfraError(outcome.message, outcome.fault)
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
