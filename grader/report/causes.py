"""Attributes a student's lost points to their causes, so that one bug is shown once.

The displayed costs add up to the maximum minus the score. Only text that visibility.py
has approved is used. The cost of a public cause is computed as if all hidden tests had
passed, so it does not reveal which rules they broke.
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


@dataclass(frozen=True)
class Failure:
    name: str  # the test's real name, which the student must not see
    test: ShownTest
    fields: dict[str, str]  # the fields of the judge's report, by label

    @property
    def is_expectation(self) -> bool:
        """Whether the failure came from a test assertion, not a monitor or
        sanitizer."""
        located = _LOCATION.search(self.fields.get("Seen", ""))
        return "Expected" in self.fields and not (self.test.rule or located)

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
    """Like _groups(), but also merges a part's assertion failures if a monitor detected
    a violation in that part. They often come from a single bug, even though their
    messages differ."""
    groups = _groups(failures)
    for part in dict.fromkeys(each.test.part for each in failures if each.test.rule):
        related = [
            cause
            for cause in groups
            if all(f.test.part == part and f.is_expectation for f in cause.failures)
        ]
        if len(related) > 1:
            tests = [failure for cause in related for failure in cause.failures]
            title = (
                f"{len(tests)} other tests failed (part {lab.part_name(part)}), "
                "possibly because of a broken rule in the same part."
            )
            groups = [cause for cause in groups if cause not in related]
            groups.append(Cause(title, _worth(tests), tests))
    return groups


def _worth(failures: Sequence[Failure]) -> float:
    return total(failure.test.max for failure in failures)


def _charged(cause: Cause, points: float, entry: Entry) -> Cause:
    """Sets the cause's cost, adding a note if it differs from its tests' points."""
    if isclose(points, _worth(cause.failures), abs_tol=1e-6):
        return replace(cause, points=points)
    allowance = entry.breakdown.allowance
    return replace(cause, points=points, note=allowance.reason if allowance else _ONCE)


def _test_causes(entry: Entry, failures: Sequence[Failure]) -> Iterator[Cause]:
    """Yields the causes of lost test points, before any adjustments."""
    charges, build = entry.breakdown.charges, entry.result and entry.result.build
    unbuilt = []
    if build and build.status != BuildStatus.OK:  # puzzles need no build
        unbuilt = [f for f in failures if not entry.lab.by_name[f.name].puzzle]
        failures = [f for f in failures if entry.lab.by_name[f.name].puzzle]
    public = _public_groups([f for f in failures if not f.test.hidden], entry.lab)
    hidden = [failure for failure in failures if failure.test.hidden]
    if charges is None:
        yield from public + _groups(hidden)
        return
    names: set[str] = set()
    cost = charges.cost

    def extra_cost(group: Sequence[Failure]) -> float:
        before = cost(names)
        names.update(failure.name for failure in group)
        return cost(names) - before

    if unbuilt:
        yield Cause("Your code was not built.", extra_cost(unbuilt))
    for cause in public:
        yield _charged(cause, extra_cost(cause.failures), entry)
    points = extra_cost(hidden)
    if isclose(points, _worth(hidden), abs_tol=1e-6):
        yield from _groups(hidden)
    else:  # a cost per hint would reveal which tests a monitor stopped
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
