"""Stored results, whose tests are read only when they are asked for.

Tests are most of a file, so the gradebook of thousands of students takes seconds.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from pathlib import Path

from grader.common.errors import GraderError, StoreError
from grader.common.paths import INSTALLED
from grader.results.result import (
    ATTEMPT,
    Result,
    TestResult,
    load,
    next_path,
    parse,
    parse_test,
    read_bytes,
)

# A member of a result begins a line, indented by one space. No text has such a line:
# JSON has no line breaks in texts.
TESTS = b'\n "tests": ['
AFTER_TESTS = b'\n "spent_ms": '


class Stored(Result):
    """A result whose tests are still in its file."""

    path: Path
    points: float | None = None  # their sum, if the file says so

    def __getattr__(self, name: str) -> list[TestResult]:
        """Called for what is not there yet."""
        if name != "tests":
            raise AttributeError(name)
        self.tests = self.parsed()
        return self.tests

    def parsed(self) -> list[TestResult]:
        """The tests. They are not kept: those of a large class fill the memory."""
        try:
            data = self.read()
            begin, end = _tests(data)
            tests = json.loads(data[begin:end].rstrip(b", \n"))
            return [parse_test(table) for table in tests]
        except (ValueError, TypeError, AttributeError, RecursionError):
            whole = load(self.path)  # it says what is wrong, or reads another layout
            if whole is None:
                raise
            return whole.tests

    def read(self) -> bytes:
        """The file, if it is still of this grading."""
        data = read_bytes(self.path) or b""
        graded_at = f'\n "graded_at": {json.dumps(self.graded_at)}'.encode()
        if data.find(graded_at, _tests(data)[1]) < 0:
            raise StoreError(f"{self.path} was changed while it was read; try again")
        return data

    @property
    def score(self) -> float:
        return super().score if self.points is None else self.points


def _tests(data: bytes) -> tuple[int, int]:
    """Where the list of tests begins in a result's file, and what comes after it. Both
    are 0 if it is not found."""
    begin = data.find(TESTS)
    end = data.rfind(AFTER_TESTS)
    return (begin + len(TESTS) - 1, end) if 0 <= begin < end else (0, 0)


def brief(path: Path) -> Result | None:
    """The result stored at a path; None when there is none."""
    data = read_bytes(path)
    if data is None:
        return None
    begin, end = _tests(data)
    if not end:
        return load(path)
    try:
        table = json.loads((data[:begin] + b"[]," + data[end:]).decode())
        points = float(table["score"])
    except (ValueError, KeyError, TypeError, RecursionError):
        return load(path)  # which says what is wrong
    result = parse(table, path, Stored)
    assert isinstance(result, Stored)
    result.path, result.points = path, points
    del result.tests
    return result


def _names(folder: Path) -> list[str]:
    """The files of results in a folder, which need not exist."""
    try:
        names = os.listdir(folder)
    except (FileNotFoundError, NotADirectoryError):
        return []
    except OSError as error:
        raise StoreError(f"cannot read {folder}: {error.strerror}") from None
    return sorted(name for name in names if name.endswith(".json") and name[0] != ".")


def grades_in(folder: Path) -> list[Path]:
    """The files of students' grades, without newer attempts and files being written."""
    return [folder / name for name in _names(folder) if not name.endswith(ATTEMPT)]


def results_in(out: Path) -> Iterator[Result]:
    """Students' results, read as they are asked for; none if there is no folder yet."""
    for path in grades_in(out / "results"):
        if result := brief(path):
            yield result


def everything(out: Path) -> list[tuple[Result, Result | None]]:
    """Each student's result, and the unfinished newer attempt if there is one."""
    folder = out / "results"
    if not folder.is_dir():
        grade = (
            "dynamo-labs grade folder" if INSTALLED else "make grade SUBMISSIONS=folder"
        )
        raise GraderError(f"{out} holds no results; make them with '{grade}'")
    attempts = {n.removesuffix(ATTEMPT) for n in _names(folder) if n.endswith(ATTEMPT)}
    pairs: list[tuple[Result, Result | None]] = []
    for path in grades_in(folder):
        if result := brief(path):
            has_newer = path.name.removesuffix(".json") in attempts
            pairs.append((result, load(next_path(path)) if has_newer else None))
    return pairs
