"""Reads all results in a folder.

The per-test results of 5,000 students would take gigabytes of memory, and most commands
need only the outcomes. Everything else is therefore discarded after reading, and is
reloaded on demand.
"""

import os
from collections.abc import Callable, Iterator, Sequence
from copy import copy
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError, StoreError
from grader.common.paths import INSTALLED
from grader.results.result import (
    ATTEMPT,
    Result,
    TestResult,
    load,
    next_path,
    parse,
    parse_rerun,
    read_json,
)
from grader.results.score import Outcome
from grader.results.statuses import Verdict

Convert = Callable[[TestResult], TestResult]


class LazyResult(Result):
    """A stored result that loads its tests on first use."""

    path: Path
    # None in a copy made by dataclasses.replace.
    stored_outcomes: Sequence[Outcome] | None = None
    convert: Convert | None = None  # applied to each test when it is loaded

    @cached_property
    def tests(self) -> list[TestResult]:  # type: ignore[override]
        return self.load_tests()

    def load_tests(self) -> list[TestResult]:
        """Reads the tests from the file without caching them."""
        current = load(self.path)
        if current is None or current.graded_at != self.graded_at:
            raise StoreError(f"{self.path} changed while it was being read; try again")
        return list(map(self.convert, current.tests)) if self.convert else current.tests

    @property
    def outcomes(self) -> Sequence[Outcome]:
        stored = self.stored_outcomes
        return super().outcomes if stored is None else stored


@cache  # a whole class shares a few hundred distinct outcomes
def _outcome(
    name: str, part: str, points: float, verdict: str, *details: Any
) -> Outcome:
    return Outcome(name, part, round(points, 6), verdict == Verdict.PASSED, *details)


def load_lazily(path: Path, convert: Convert | None = None) -> Result | None:
    """Returns the result stored at `path`, or None if the file does not exist."""
    table = read_json(path)
    if table is None:
        return None
    try:
        outcomes = [
            _outcome(
                t["name"],
                t["part"],
                t["max"],
                t["verdict"],
                t.get("harm", ""),
                t.get("cause", ""),
                t.get("rule", ""),
                t.get("minor", False),
                parse_rerun(t.get("rerun")),
            )
            for t in table["tests"]
        ]
    except (KeyError, TypeError):
        return parse(table, path)  # reports the problem
    result = parse(table | {"tests": []}, path, LazyResult)
    assert isinstance(result, LazyResult)
    result.path, result.stored_outcomes, result.convert = path, outcomes, convert
    del result.tests
    return result


def with_tests(result: Result) -> Result:
    """Returns a result whose tests are in memory. A lazy result is copied, so that its
    tests are freed together with the copy."""
    if not isinstance(result, LazyResult) or "tests" in vars(result):
        return result
    loaded = copy(result)
    loaded.tests = result.load_tests()
    return loaded


def _names(folder: Path) -> list[str]:
    """Returns the names of the result files in a folder, which need not exist."""
    try:
        names = os.listdir(folder)
    except (FileNotFoundError, NotADirectoryError):
        return []
    except OSError as error:
        raise StoreError(f"cannot read {folder}: {error.strerror}") from None
    return sorted(name for name in names if name.endswith(".json") and name[0] != ".")


def grades_in(folder: Path) -> list[Path]:
    """Returns the paths of the current results, excluding newer attempts and temporary
    files."""
    return [folder / name for name in _names(folder) if not name.endswith(ATTEMPT)]


def results_in(out: Path) -> Iterator[Result]:
    """Yields each student's result. Yields nothing if the folder does not exist."""
    for path in grades_in(out / "results"):
        if result := load_lazily(path):
            yield result


def everything(
    out: Path, convert: Convert | None = None
) -> list[tuple[Result, Result | None]]:
    """Returns a (result, attempt) pair for each student. `attempt` is a newer attempt
    that has no grade yet, or None. `convert` is applied to the tests of each result."""
    folder = out / "results"
    if not folder.is_dir():
        grade = (
            "dynamo-labs grade folder" if INSTALLED else "make grade SUBMISSIONS=folder"
        )
        raise GraderError(f"{out} contains no results; run '{grade}' first")
    attempts = {n.removesuffix(ATTEMPT) for n in _names(folder) if n.endswith(ATTEMPT)}
    pairs: list[tuple[Result, Result | None]] = []
    for path in grades_in(folder):
        if result := load_lazily(path, convert):
            has_newer = path.name.removesuffix(".json") in attempts
            pairs.append((result, load(next_path(path)) if has_newer else None))
    return pairs
