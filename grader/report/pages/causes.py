"""Groups a student's failed tests by their cause, so that one bug is shown once.

Only text that visibility.py has approved is used. Hidden tests are therefore grouped by
their hints.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from grader.common.text import cut
from grader.report.visibility import ShownStatus, ShownTest
from labs.course.lab import total

SHOWN_FIELDS = ("Expected", "Seen", "Again")
FIELD_MAX = 800  # characters; the full report has the rest
# A field of the judge's report starts with a label. Further lines are indented.
_FIELD = re.compile(r"(?m)^  ([A-Z][a-z]+) +(.*(?:\n {12}.*)*)")
_LOCATION = re.compile(r"\bin \w+ at [\w.-]+:\d+")
_HANDOUT_LINK = re.compile(r"\(\S+\.html#\S+\)")


@dataclass(frozen=True)
class Failure:
    test: ShownTest
    fields: list[tuple[str, str]]  # the labels and texts of the main fields


@dataclass(frozen=True)
class Cause:
    title: str
    failures: list[Failure]

    @property
    def points(self) -> float:
        return total(failure.test.max for failure in self.failures)


def _fields(message: str) -> dict[str, str]:
    found: dict[str, str] = {}
    for label, text in _FIELD.findall(message):
        found.setdefault(label, text.replace("\n" + " " * 12, "\n"))
    return found


def _title(test: ShownTest, fields: dict[str, str]) -> str:
    """Describes the cause of a failure. Failures with equal titles are grouped."""
    if test.hidden:
        return test.message
    if test.unimplemented:
        return "These tests call functions that are not implemented yet."
    # "Test" means that the broken rule is not the test's own. Results from earlier
    # releases label that rule "Broken".
    label = "Expected" if "Test" in fields else "Rule"
    rule = _HANDOUT_LINK.sub("", fields.get("Broken", fields.get(label, "")))
    if not rule.strip():
        return test.message.strip().partition("\n")[0][:200] or test.name
    title = f"Broken rule: {' '.join(rule.split())}"
    location = _LOCATION.search(fields.get("Seen", ""))
    return f"{title} ({location[0]})" if location else title


def causes(tests: Sequence[ShownTest]) -> list[Cause]:
    """Returns the causes of the failed tests. Public tests come first, because their
    reports have details, and costlier causes precede cheaper ones."""
    groups: dict[tuple[bool, str], list[Failure]] = {}
    for test in tests:
        if test.status == ShownStatus.FAILED:
            fields = _fields(test.message)
            shown = [
                (k, cut(fields[k], FIELD_MAX)) for k in SHOWN_FIELDS if k in fields
            ]
            key = test.hidden, _title(test, fields)
            groups.setdefault(key, []).append(Failure(test, shown))
    found = [Cause(title, failures) for (_, title), failures in groups.items()]
    return sorted(found, key=lambda c: (c.failures[0].test.hidden, -c.points))
