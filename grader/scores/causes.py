"""Lists the points that a student lost, by failure group (see results/grouping.py).

The displayed costs add up to the maximum minus the score. Only text that visibility.py
has approved is used. A cost reveals which rule a hidden test broke only if a public
test broke that rule too.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate
from math import isclose

from grader.common.text import counted, cut, format_names, number, visible
from grader.results.grouping import GroupKey, GroupKind
from grader.results.report_fields import (
    AGAIN,
    EXPECTED,
    SEEN,
    STORY,
    STORY_STEP,
    WHERE,
    Field,
    unwrapped,
)
from grader.results.score import CAUSE_SHARE, MINOR_SHARE
from grader.results.statuses import BuildStatus, Status
from grader.scores.entries import Entry
from grader.scores.visibility import ShownStatus, ShownTest
from labs.course.lab import total

SHOWN_FIELDS = (EXPECTED, SEEN, WHERE, STORY, AGAIN)
TITLE_MAX = 200  # characters
FIELD_MAX = 800  # characters; the full report has the rest
STORY_STEPS_MAX = 12  # a longer story is only in the full report
_ONCE = (
    "These tests are worth {worth} points, but they all failed because of this rule, "
    "so their combined cost is capped."
)
_MINOR_NOTE = (
    "These tests gave the right results, so together they cost at most "
    f"{MINOR_SHARE:.0%} of the lab."
)
_INHERITED_NOTE = (
    "These tests give the right results with the reference version of {files}. The "
    "failures that one file causes outside its own part are capped at "
    f"{CAUSE_SHARE:.0%} of the lab."
)
_MASKED_NOTE = "Fix {files} first, because the reports below may show its mistake."
_CAPPED = (GroupKind.MINOR, GroupKind.INHERITED)


@dataclass(frozen=True)
class Failure:
    name: str  # the test's real name, which the student must not see
    test: ShownTest

    @property
    def main_fields(self) -> list[Field]:
        """The fields that a page shows above the full report."""
        by_name = {field.name: field for field in self.test.fields}
        fields = (by_name[name] for name in SHOWN_FIELDS if name in by_name)
        return [
            Field(field.name, field.label.strip(), text)
            for field in fields
            if (text := self._excerpt(field)) is not None
        ]

    def _excerpt(self, field: Field) -> str | None:
        if field.name != STORY:
            return cut(unwrapped(field.text), FIELD_MAX)
        # Join the lines of each step, so that the steps fit any width.
        steps = [
            " ".join(f"{label}{text}".split())
            for name, label, text in self.test.fields
            if name == STORY_STEP
        ]
        is_short = 0 < len(steps) <= STORY_STEPS_MAX
        return "\n".join([*steps, field.text]) if is_short else None


@dataclass(frozen=True)
class Cause:
    title: str
    points: float | None  # negative for a bonus; None if there is no score
    failures: Sequence[Failure] = ()
    note: str = ""
    group: GroupKey | None = None  # None for hints, and for causes other than tests
    is_safety_deduction: bool = False

    @property
    def cost(self) -> str:
        if self.points is None:
            return ""
        if not self.points:
            return "no additional cost"
        unit = "point" if abs(self.points) == 1 else "points"
        return f"{number(abs(self.points))} {unit}{' added' * (self.points < 0)}"


def _worth(failures: Sequence[Failure]) -> float:
    return total(failure.test.max for failure in failures)


def _faulty_files(failures: Sequence[Failure]) -> str:
    names = {name for each in failures for name in each.test.faulty_files}
    return visible(" and ".join(sorted(names)))


def _stub_title(entry: Entry, part_id: str) -> str:
    needs = entry.result.needs if entry.result else []
    files = next(part.files for part in entry.lab.parts if part.id == part_id)
    subject = f"Part {entry.lab.part_name(part_id)}"
    starters = [n for n in needs if n.whose == "starter" and n.file in files]
    if names := " and ".join(dict.fromkeys(n.cause or n.file for n in starters)):
        if all(need.cause for need in starters):
            return visible(f"{subject} depends on {names}, which did not build.")
        return visible(f"{subject}: {names} did not build.")
    return f"{subject} calls functions that are not implemented yet."


def _described(key: GroupKey, failures: Sequence[Failure], entry: Entry) -> Cause:
    """Returns a group's cause, with a title that describes every failure in it."""
    files, note = _faulty_files(failures), ""
    if key.kind == GroupKind.MINOR:
        title, note = "Memory leaks or undefined behaviour", _MINOR_NOTE
        if sites := [*dict.fromkeys(f.test.site for f in failures if f.test.site)]:
            title += f" (in {format_names(sites, 3)})"
    elif key.kind == GroupKind.INHERITED:
        title = f"Tests of other parts failed because of {files}."
        note = _INHERITED_NOTE.format(files=files)
    elif key.kind == GroupKind.MASKED:
        part = entry.lab.part_name(key.part)
        title = f"Part {part} fails even with the reference version of {files}."
    elif key.kind == GroupKind.STUB:
        title = _stub_title(entry, key.part)
    elif key.kind == GroupKind.RULE:
        title = f"Broken rule: {key.text}" + f" (in {key.site})" * bool(key.site)
    elif 0 < len(key.text) <= TITLE_MAX:
        title = key.text
    else:
        title = f"{format_names(each.test.name for each in failures)} failed."
    # The first report is shown in full, so prefer one that is not affected by a bug in
    # another file.
    failures = sorted(
        failures, key=lambda f: (f.test.hidden, bool(f.test.faulty_files))
    )
    if failures[0].test.faulty_files and not note:
        note = _MASKED_NOTE.format(files=files)
    return Cause(title, _worth(failures), failures, note, key)


def _groups(failures: Sequence[Failure], entry: Entry) -> list[Cause]:
    """Returns a cause for each group. Capped groups come first, because a faulty file's
    cap can lower the cost of the other groups."""
    groups: dict[GroupKey, list[Failure]] = {GroupKey(kind): [] for kind in _CAPPED}
    for failure in failures:
        if failure.test.group:
            groups.setdefault(failure.test.group, []).append(failure)
    return [_described(key, each, entry) for key, each in groups.items() if each]


def _by_hint(failures: Sequence[Failure]) -> list[Cause]:
    groups: dict[str, list[Failure]] = {}
    for failure in failures:
        groups.setdefault(failure.test.message, []).append(failure)
    return [Cause(hint, _worth(group), group) for hint, group in groups.items()]


def _charged(cause: Cause, points: float, entry: Entry) -> Cause:
    """Sets the cause's cost, adding a note if it differs from its tests' points."""
    worth, note = _worth(cause.failures), cause.note
    if isclose(points, worth, abs_tol=1e-6):
        return replace(cause, points=points)
    if allowance := entry.breakdown.allowance:
        note = allowance.reason
    elif points < worth and not (cause.group and cause.group.kind in _CAPPED):
        note = f"{_ONCE.format(worth=number(worth))} {note}".strip()
    return replace(cause, points=points, note=note)


def _test_causes(entry: Entry, failures: Sequence[Failure]) -> Iterator[Cause]:
    """Yields the causes of lost test points, before any adjustments."""
    charges, build = entry.breakdown.charges, entry.result and entry.result.build
    unbuilt = []
    if build and build.status != BuildStatus.OK:  # puzzles need no build
        unbuilt = [f for f in failures if not entry.lab.by_name[f.name].puzzle]
        failures = [f for f in failures if entry.lab.by_name[f.name].puzzle]
    groups = _groups(failures, entry)
    hinted = [failure for failure in failures if not failure.test.group]
    if charges is None:
        yield from groups + _by_hint(hinted)
        return
    names: set[str] = set()
    cost = charges.cost

    def extra_cost(group: Sequence[Failure]) -> float:
        before = cost(names)
        names.update(failure.name for failure in group)
        return cost(names) - before

    if unbuilt:
        yield Cause("Your code was not built.", extra_cost(unbuilt))
    yield from (_charged(cause, extra_cost(cause.failures), entry) for cause in groups)
    points = extra_cost(hinted)
    if isclose(points, _worth(hinted), abs_tol=1e-6):
        yield from _by_hint(hinted)
    else:  # a cost per hint would reveal which tests a monitor stopped
        title = f"{counted(len(hinted), 'hidden test')} failed."
        yield _charged(Cause(title, None, hinted), points, entry)
    if points := total([cost(charges.failed), -cost(names)]):
        yield Cause("Tests that are no longer part of this lab failed.", points)
    if harm := charges.harm:
        title = "Additional deduction for a safety failure"
        points, note = harm.points * charges.scale, visible(harm.reason)
        yield Cause(title, points, note=note, is_safety_deduction=True)


def _other_causes(entry: Entry) -> Iterator[Cause]:
    """Yields the causes that do not come from failed tests."""
    score = entry.breakdown
    if score.code is None:
        return
    tested = score.code_max if score.tests is None else score.tests
    if score.charges and not score.charges.scale:
        refused = entry.result and entry.result.status == Status.REFUSED
        title = "Your submission was refused." if refused else "No tests were graded."
        yield Cause(title, score.code_max)
    adjusted = total([tested, -score.late[0], -score.code])
    if entry.adjustment.total is not None:
        marks = total([score.max, -score.code_max, score.code, -(score.score or 0)])
        yield Cause("Adjustment by the instructor", total([adjusted, marks]))
        return
    yield Cause("Adjustment by the instructor", adjusted)
    late = total(score.late)
    yield Cause("Late upload" if late > 0 else "Your on-time upload counts", late)
    for mark in entry.marks:
        if mark.value is not None and not mark.upcoming:
            yield Cause(f"{mark.title}: {mark.text}", total([mark.max, -mark.value]))


def points_lost(entry: Entry) -> float | None:
    """Returns the displayed maximum minus the displayed score, or None if there is no
    score. Marks that are still missing cost nothing."""
    if entry.code_score is None:
        return None
    marks = (m.max if m.value is None or m.upcoming else m.value for m in entry.marks)
    score = total([entry.code_score, *marks, -entry.breakdown.late[1]])
    if entry.adjustment.total is not None:
        score = entry.score or 0
    return total([float(number(entry.max)), -float(number(score))])


def rounded_to_sum(points: Sequence[float], target: float) -> list[float]:
    """Rounds the values to two decimal places so that they sum to `target`. Rounding
    the running sum leaves exact values unchanged. Any remainder goes to the largest
    value."""
    ends = [int((100 * each + 0.500001) // 1) for each in accumulate(points)]
    shares = [end - start for start, end in zip([0, *ends], ends)]
    if shares:
        shares[shares.index(max(shares, key=abs))] += round(100 * target) - ends[-1]
    return [share / 100 for share in shares]


def causes(entry: Entry, tests: Sequence[ShownTest]) -> list[Cause]:
    """Returns the causes, costliest first. `tests` has one item per test of the lab."""
    failures = [
        Failure(test.name, shown)
        for test, shown in zip(entry.lab.tests, tests)
        if shown.status == ShownStatus.FAILED
    ]
    found = list(_test_causes(entry, failures))
    lost = points_lost(entry)
    if entry.breakdown.charges is None or lost is None:
        found = [replace(c, points=None, note="") for c in found if c.failures]
    found += [cause for cause in _other_causes(entry) if cause.points]
    priced = [cause for cause in found if cause.points is not None]
    points = rounded_to_sum([cause.points or 0 for cause in priced], lost or 0)
    priced = [replace(cause, points=each) for cause, each in zip(priced, points)]
    priced.sort(key=lambda cause: -(cause.points or 0))
    return priced + [cause for cause in found if cause.points is None]
