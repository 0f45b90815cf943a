"""Reports the grades and test outcomes that changed between two grading runs."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Any, Iterator, Optional

from grader.common.errors import GraderError
from grader.common.text import number, one_line
from grader.grades import identity
from grader.results.deduction import Deduction
from grader.results.reader import everything
from grader.results.result import Result


@dataclass(frozen=True)
class Grade:
    score: float | None  # None if there is no complete grade
    tests: dict[str, float]
    max: float | None = None  # None if unknown
    deduction: Deduction | None = None


def of_result(result: Result) -> Grade:
    return Grade(
        result.score if result.counts else None,
        {test.name: test.points for test in result.tests},
        result.max,
        result.deduction,
    )


def of_history(result: Result) -> Grade | None:
    if not result.history:
        return None
    last: dict[str, Any] = result.history[-1]
    deduction = Deduction(**last["deduction"]) if "deduction" in last else None
    return Grade(last["score"], dict(last["tests"]), last.get("max"), deduction)


# (old, new) grades, keyed by the student's unique file name and display name.
Pairs = dict[tuple[str, str], tuple[Optional[Grade], Optional[Grade]]]


def between(old: Path, new: Path) -> Pairs:
    """Pairs each student's grades from two folders, even if the submissions have
    different names."""
    sides = [[result for result, _ in everything(folder)] for folder in (old, new)]
    pairs: Pairs = {}
    for group in identity.join([[r.student for r in side] for side in sides]).groups:
        grades: list[Grade | None] = [None, None]
        for member in group:
            grades[member.list_index] = of_result(
                sides[member.list_index][member.index]
            )
        student = group[-1].student
        pairs[student.file, student.name] = (grades[0], grades[1])
    return dict(sorted(pairs.items()))


def within(out: Path) -> Pairs:
    """Pairs the previous and current grades of each student who has both."""
    pairs: Pairs = {}
    for result, attempt in everything(out):
        latest = attempt or result
        earlier = of_result(result) if attempt is not None else of_history(result)
        if earlier is not None:
            key = (result.student.file, result.student.name)
            pairs[key] = (earlier, of_result(latest))
    return pairs


def lines(pairs: Pairs) -> Iterator[str]:
    unchanged = 0
    for (_, name), (old, new) in pairs.items():
        changed = [*_tests(old, new), *_deduction(old, new)]
        # Scores are not comparable if the maximum changed, so show both maximums.
        other_max = bool(old and new and old.max and new.max and old.max != new.max)
        scores = _score(old, other_max), _score(new, other_max)
        if scores[0] == scores[1] and not changed:
            unchanged += 1
            continue
        change = None
        if old and new and old.score is not None and new.score is not None:
            change = new.score - old.score
        delta = ""
        if change is not None and not other_max:
            delta = f"  ({'+' if change >= 0 else '-'}{number(abs(change))})"
        yield f"{one_line(name, 60)}: {scores[0]} -> {scores[1]}{delta}"
        yield from (f"    {line}" for line in changed)
        if change is not None and not changed:
            yield "    the point values of the tests changed"
    yield f"{len(pairs) - unchanged} changed, {unchanged} unchanged."


def _score(grade: Grade | None, with_max: bool = False) -> str:
    if grade is None:
        return "absent"
    if grade.score is None:
        return "no grade"
    maximum = f" of {number(grade.max)}" if with_max and grade.max else ""
    return number(grade.score) + maximum


def _tests(old: Grade | None, new: Grade | None) -> Iterator[str]:
    """Yields a line for each test whose outcome changed. A test whose point value
    changed but whose outcome did not is omitted."""
    if old is None or new is None or not old.tests or not new.tests:
        return
    for name in sorted(old.tests.keys() | new.tests.keys()):
        before, after = old.tests.get(name), new.tests.get(name)
        if before is None or after is None:
            changed = _score(old, True) != _score(new, True)  # added or deleted
        else:
            changed = (before > 0) != (after > 0)
        if changed:
            yield f"{name}: {_points(before)} -> {_points(after)}"


def _deduction(old: Grade | None, new: Grade | None) -> Iterator[str]:
    """Yields a line if the deduction changed between two complete grades."""
    if old is None or new is None or old.score is None or new.score is None:
        return
    before, after = (g.deduction.points if g.deduction else 0 for g in (old, new))
    if before != after:
        reason = f". {one_line(new.deduction.reason, 240)}" if new.deduction else ""
        yield f"deduction: {number(before)} -> {number(after)}{reason}"


def _points(points: float | None) -> str:
    return "-" if points is None else number(points)


def compare(folders: list[Path]) -> Iterator[str]:
    if len(folders) == 1:
        return lines(within(folders[0]))
    if len(folders) == 2:
        return lines(between(*folders))
    raise GraderError(
        "diff takes one results folder (to compare previous and current grades) or "
        "two"
    )
