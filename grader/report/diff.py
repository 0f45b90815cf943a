"""Reports the grades and test outcomes that changed between two grading runs."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from grader.common.text import number, one_line
from grader.results.result import Result
from grader.results.score import Breakdown, Deduction
from grader.rosters import identity
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults


@dataclass(frozen=True)
class Grade:
    score: float | None  # without marks if some are missing; None if there is no grade
    tests: dict[str, float]
    max: float | None = None
    deduction: Deduction | None = None


def _grade(entry: Entry, score: Breakdown, tests: dict[str, float]) -> Grade:
    tests = {entry.lab.current_name(name): points for name, points in tests.items()}
    tests = {n: points for n, points in tests.items() if n not in entry.scheme.waivers}
    if score.score is None:
        return Grade(score.code, tests, score.code_max, score.deduction)
    return Grade(score.score, tests, score.max, score.deduction)


def _of_result(entry: Entry, result: Result | None) -> Grade:
    tests = {o.name: o.points * o.passed for o in result.outcomes} if result else {}
    return _grade(entry, entry.breakdown_of(result), tests)


# (old, new) grades, keyed by the student's unique file name and display name.
Pairs = dict[tuple[str, str], tuple[Grade | None, Grade | None]]


def between(old: LabResults, new: LabResults) -> Pairs:
    """Pairs each student's grades from two folders, even if the submissions have
    different names."""
    sides = [class_results.rows([each]) for each in (old, new)]
    pairs: Pairs = {}
    for group in identity.join([[r.student for r in side] for side in sides]).groups:
        grades: list[Grade | None] = [None, None]
        for member in group:
            (entry,) = sides[member.list_index][member.index].entries
            grades[member.list_index] = _of_result(entry, entry.result)
        student = group[-1].student
        pairs[student.file, student.name] = (grades[0], grades[1])
    return dict(sorted(pairs.items()))


def within(lab_results: LabResults) -> Pairs:
    """Pairs the previous and current grades of each student who has both."""
    pairs: Pairs = {}
    for row in class_results.rows([lab_results]):
        (entry,), key = row.entries, (row.student.file, row.name)
        if entry.newer is not None:
            pairs[key] = _of_result(entry, entry.result), _of_result(entry, entry.newer)
        elif entry.result is not None and entry.result.history:
            last = entry.result.history[-1]
            old = _grade(entry, entry.earlier_breakdown(last), last["tests"])
            if "deduction" in last and "harms" not in last:  # from an earlier release
                old = replace(old, deduction=Deduction(**last["deduction"]))
            pairs[key] = old, _of_result(entry, entry.result)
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
            yield "    the point values, adjustments or marks changed"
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
