"""Attributes a student's lost points to their causes, so that one bug is shown once.

The displayed costs add up to the maximum minus the score. Only text that visibility.py
has approved is used. No cost reveals which rule a particular hidden test broke.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate
from math import isclose

from grader.common.text import counted, cut, number, visible
from grader.report.class_results import Entry
from grader.report.visibility import ShownStatus, ShownTest
from grader.results.score import CAUSE_SHARE, MINOR_SHARE
from grader.results.statuses import BuildStatus, Status
from labs.course.lab import Lab, total

STORY = "What happened"
SHOWN_FIELDS = ("Expected", "Seen", STORY, "Again")
TITLE_MAX = 200  # characters
FIELD_MAX = 800  # characters; the full report has the rest
STORY_STEPS_MAX = 12  # a longer story is only in the full report
# A field of the judge's report starts with a label. Further lines are indented.
_FIELD = re.compile(r"(?m)^  ([A-Z][a-z]+) +(.*(?:\n {12}.*)*)")
_STORY = re.compile(rf"(?m)^  {STORY} (\(.*\))((?:\n(?: +\d|   ).*)+)")
_STEP_START = re.compile(r"\n {1,4}(?=\d+\. )")
_STEP_NOTE = re.compile(r"\n {9}.*")  # output of the student's code
_LOCATION = re.compile(r"\bin \w+ at [\w.-]+:\d+")
_HANDOUT_LINK = re.compile(r"\(\S+\.html#\S+\)")
_ONCE = (
    "You lost only part of these tests' points, because a broken rule is charged once, "
    "however many unrelated tests it stops."
)
_MINOR = "Memory leaks or undefined behaviour"
_MINOR_NOTE = (
    "These tests gave the right results, so together they cost at most "
    f"{MINOR_SHARE:.0%} of the lab."
)
_INHERITED_NOTE = (
    "These tests give the right results with the reference version of {files}. A "
    f"faulty file costs at most {CAUSE_SHARE:.0%} of the lab in other parts."
)


@dataclass(frozen=True)
class Failure:
    name: str  # the test's real name, which the student must not see
    test: ShownTest
    fields: dict[str, str]  # the fields of the judge's report, by label

    @property
    def is_wrong_result(self) -> bool:
        """Whether an assertion or a monitor failed, rather than a stub or sanitizer."""
        located = _LOCATION.search(self.fields.get("Seen", ""))
        is_other = self.test.unimplemented or located
        return bool(self.test.rule) or "Expected" in self.fields and not is_other

    @property
    def main_fields(self) -> list[tuple[str, str]]:
        labels = filter(self.fields.__contains__, SHOWN_FIELDS)
        return [(label, self._shown(label)) for label in labels]

    def _shown(self, label: str) -> str:
        text = self.fields[label]
        return text if label == STORY else cut(text, FIELD_MAX)


@dataclass(frozen=True)
class Cause:
    title: str
    points: float | None  # negative for a bonus; None if there is no score
    failures: Sequence[Failure] = ()
    note: str = ""
    shows_hints: bool = True  # False if the hidden tests' hints do not apply

    @property
    def cost(self) -> str:
        if self.points is None:
            return ""
        unit = "point" if abs(self.points) == 1 else "points"
        return f"{number(abs(self.points))} {unit}{' added' * (self.points < 0)}"


def _fields(message: str) -> dict[str, str]:
    found: dict[str, str] = {}
    for label, text in _FIELD.findall(message):
        found.setdefault(label, text.replace("\n" + " " * 12, "\n"))
    if story := _STORY.search(message):
        # Undo the terminal's line wrapping, so that the steps fit any width.
        wrapped = _STEP_START.split(_STEP_NOTE.sub("", story[2]))[1:]
        steps = [" ".join(step.split()) for step in wrapped]
        if 0 < len(steps) <= STORY_STEPS_MAX:
            found[STORY] = "\n".join([*steps, story[1]])
    return found


def _title(failure: Failure) -> str:
    """Describes the cause of a failure. Failures with equal titles are grouped."""
    test, fields = failure.test, failure.fields
    if test.hidden:
        return test.message
    if test.rule:
        return f"Broken rule: {test.rule}"
    if test.unimplemented:
        return "These tests call functions that are not implemented yet."
    # If there is a "Test" field, the violated rule is not the one under test. Earlier
    # releases stored the violated rule in the "Broken" field.
    label = "Expected" if "Test" in fields else "Rule"
    rule = _HANDOUT_LINK.sub("", fields.get("Broken", fields.get(label, "")))
    if not rule.strip():
        line = test.message.strip().partition("\n")[0]
        return line if 0 < len(line) <= TITLE_MAX else f"{test.name} failed."
    title = f"Broken rule: {' '.join(rule.split())}"
    location = _LOCATION.search(fields.get("Seen", ""))
    return f"{title} ({location[0]})" if location else title


def _groups(failures: Sequence[Failure]) -> list[Cause]:
    """Groups failures by title. Each group costs the full points of its tests."""
    groups: dict[str, list[Failure]] = {}
    for failure in failures:
        groups.setdefault(_title(failure), []).append(failure)
    return [Cause(title, _worth(group), group) for title, group in groups.items()]


def _public_groups(failures: Sequence[Failure], lab: Lab) -> list[Cause]:
    """Like _groups(), but merges each part's wrong results. They often come from a
    single bug, even though their messages differ."""
    groups = _groups([each for each in failures if not each.test.faulty_files])
    for part in lab.parts:
        related = [
            cause
            for cause in groups
            if cause.failures[0].test.part == part.id
            and cause.failures[0].is_wrong_result
        ]
        if len(related) > 1:
            groups = [cause for cause in groups if cause not in related]
            groups.append(_merged(related, part.name))
        if tests := [
            f for f in failures if f.test.part == part.id and f.test.faulty_files
        ]:
            files = _faulty_files(tests)
            title = (
                f"Part {part.name} fails even with the reference version of {files}."
            )
            note = (
                f"Fix {files} first, because the reports below may show that mistake."
            )
            rules = dict.fromkeys(_title(each) for each in tests if each.test.rule)
            groups.append(Cause("\n".join([title, *rules]), _worth(tests), tests, note))
    return groups


def _merged(groups: Sequence[Cause], part: str) -> Cause:
    """Lists the monitors' rules first, because they stop a run closest to the bug."""
    monitored = [cause for cause in groups if cause.failures[0].test.rule]
    groups = monitored + [cause for cause in groups if cause not in monitored]
    tests = [failure for cause in groups for failure in cause.failures]
    lines = [f"Wrong results in part {part}."]
    lines += [cause.title for cause in monitored or groups[:1]]
    return Cause("\n".join(lines), _worth(tests), tests)


def _faulty_files(failures: Sequence[Failure]) -> str:
    names = {name for each in failures for name in each.test.faulty_files}
    return visible(" and ".join(sorted(names)))


def _capped_groups(failures: Sequence[Failure]) -> Iterator[Cause]:
    """Yields one cause for all minor errors, and one for each set of faulty files."""
    if minor := [each for each in failures if each.test.minor]:
        location = _LOCATION.search(minor[0].fields.get("Seen", ""))
        title = f"{_MINOR} (first seen {location[0]})" if location else _MINOR
        yield Cause(title, None, minor, _MINOR_NOTE, shows_hints=False)
    inherited = [each for each in failures if each.test.inherited]
    for names in sorted(dict.fromkeys(f.test.faulty_files for f in inherited), key=len):
        tests = [each for each in inherited if each.test.faulty_files == names]
        files = _faulty_files(tests)
        title = f"Tests of other parts failed because of {files}."
        note = _INHERITED_NOTE.format(files=files)
        yield Cause(title, None, tests, note, shows_hints=False)


def _with_hidden(public: Sequence[Cause], hidden: Sequence[Failure]) -> list[Cause]:
    """Adds each hidden failure to its part's wrong results or stubs, if there are any.
    The other hidden failures are grouped by their hints."""
    found = []
    for cause in public:
        parts = {
            each.test.part
            for each in cause.failures
            if each.is_wrong_result or each.test.unimplemented
        }
        own = [each for each in hidden if each.test.part in parts]
        hidden = [each for each in hidden if each.test.part not in parts]
        points = (cause.points or 0) + _worth(own)
        found.append(replace(cause, points=points, failures=[*cause.failures, *own]))
    return found + _groups(hidden)


def _worth(failures: Sequence[Failure]) -> float:
    return total(failure.test.max for failure in failures)


def _charged(cause: Cause, points: float, entry: Entry) -> Cause:
    """Sets the cause's cost, adding a note if it differs from its tests' points."""
    if isclose(points, _worth(cause.failures), abs_tol=1e-6):
        return replace(cause, points=points)
    allowance = entry.breakdown.allowance
    note = allowance.reason if allowance else cause.note or _ONCE
    return replace(cause, points=points, note=note)


def _test_causes(entry: Entry, failures: Sequence[Failure]) -> Iterator[Cause]:
    """Yields the causes of lost test points, before any adjustments."""
    charges, build = entry.breakdown.charges, entry.result and entry.result.build
    unbuilt = []
    if build and build.status != BuildStatus.OK:  # puzzles need no build
        unbuilt = [f for f in failures if not entry.lab.by_name[f.name].puzzle]
        failures = [f for f in failures if entry.lab.by_name[f.name].puzzle]
    capped = list(_capped_groups(failures))
    failures = [f for f in failures if not (f.test.minor or f.test.inherited)]
    public = _public_groups([f for f in failures if not f.test.hidden], entry.lab)
    hidden = [failure for failure in failures if failure.test.hidden]
    if charges is None:
        yield from _with_hidden(public, hidden) + capped
        return
    names: set[str] = set()
    cost = charges.cost

    def extra_cost(group: Sequence[Failure]) -> float:
        before = cost(names)
        names.update(failure.name for failure in group)
        return cost(names) - before

    if unbuilt:
        yield Cause("Your code was not built.", extra_cost(unbuilt))
    # A faulty file's cap comes first, because it can lower the cost of other causes.
    yield from (_charged(cause, extra_cost(cause.failures), entry) for cause in capped)
    public = [_charged(cause, extra_cost(cause.failures), entry) for cause in public]
    points = extra_cost(hidden)
    merged = _with_hidden(public, hidden)
    if isclose(points, _worth(hidden), abs_tol=1e-6):
        yield from merged
    elif len(merged) == len(public) == 1:
        yield _charged(merged[0], (public[0].points or 0) + points, entry)
    else:  # a cost per hint would reveal which tests a monitor stopped
        yield from public
        title = f"{counted(len(hidden), 'hidden test')} failed."
        yield _charged(Cause(title, None, hidden), points, entry)
    if points := total([cost(charges.failed), -cost(names)]):
        yield Cause("Tests that are no longer part of this lab failed.", points)
    if harm := charges.harm:
        title = "Additional deduction for a safety failure"
        yield Cause(title, harm.points * charges.scale, note=visible(harm.reason))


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
    yield Cause("Adjustment by the instructor", total([tested, -score.code]))
    for mark in entry.marks:
        if mark.value is not None and not mark.upcoming:
            yield Cause(f"{mark.title}: {mark.text}", total([mark.max, -mark.value]))


def points_lost(entry: Entry) -> float | None:
    """Returns the displayed maximum minus the displayed score, or None if there is no
    score. Marks that are still missing cost nothing."""
    if entry.code_score is None:
        return None
    marks = (m.max if m.value is None or m.upcoming else m.value for m in entry.marks)
    score = total([entry.code_score, *marks])
    return total([float(number(entry.max)), -float(number(score))])


def _rounded(points: Sequence[float], target: float) -> list[float]:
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
        Failure(test.name, shown, _fields(shown.message))
        for test, shown in zip(entry.lab.tests, tests)
        if shown.status == ShownStatus.FAILED
    ]
    found = list(_test_causes(entry, failures))
    lost = points_lost(entry)
    if entry.breakdown.charges is None or lost is None:
        found = [replace(c, points=None, note="") for c in found if c.failures]
    found += [cause for cause in _other_causes(entry) if cause.points]
    priced = [cause for cause in found if cause.points is not None]
    points = _rounded([cause.points or 0 for cause in priced], lost or 0)
    priced = [replace(cause, points=each) for cause, each in zip(priced, points)]
    priced.sort(key=lambda cause: -(cause.points or 0))
    return priced + [cause for cause in found if cause.points is None]
