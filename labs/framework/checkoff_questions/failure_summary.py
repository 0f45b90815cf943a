"""Shortens a judge's failure report so that it fits on a sheet or its key."""

from __future__ import annotations

import re
import textwrap
from typing import TypedDict

from labs.framework.checkoff_questions.ranking import COLUMNS_MAX

LINES_MAX = 14
STORY_LINES_MAX, STORY_COLUMNS = 12, 120
_MARGIN = 10


class Report(TypedDict, total=False):
    """The "report" object in a judge's results; see judge/output/report_fields.h."""

    rule: str
    expected: str
    event: str
    seen: str
    again: str
    calls: list[str]
    setting: str
    story: list[str]


def plain(text: str) -> str:
    """Removes terminal escape sequences."""
    return re.sub(r"\x1b\[[0-?]*[ -/]*[@-~]", "", text)


def story(report: Report) -> str:
    """Returns the excerpt shown to the student: the last steps of the failed run, and
    its outcome. For cluster tests, the violated rule is omitted because it often gives
    away the fix."""
    seen = _wrapped("Seen", report.get("seen", ""), 3)
    if not report.get("story"):
        seen = _wrapped("Expected", report.get("expected", ""), 2) + seen
        calls = _last_steps(report.get("calls", []), STORY_LINES_MAX - len(seen))
        return "\n".join(calls + seen)
    lines: list[str] = []
    for step in reversed(report["story"]):
        text = " ".join(plain(step).split())
        wrapped = textwrap.wrap(
            text, STORY_COLUMNS, subsequent_indent="   ", max_lines=3
        )
        if len(wrapped + lines + seen) >= STORY_LINES_MAX:
            break
        lines = wrapped + lines
    setting = f"({report.get('setting', '')})"
    return "\n".join([setting[:STORY_COLUMNS], *lines, *seen])


def summary(report: Report, command: str) -> str:
    """Returns the rule, the expected and actual results, and the command that repeats
    the failure. Any remaining space shows the last calls that the test made. `command`
    is used if the report has no command of its own."""
    rule = _wrapped("Rule", report.get("rule", ""), 2)
    finding = _wrapped("Expected", report.get("expected", ""), 3)
    finding += _wrapped("Event", report.get("event", ""), 2)
    finding += _wrapped("Seen", report.get("seen", ""), 4)
    again = _wrapped("Again", report.get("again", command), 3, " \\")
    spare = LINES_MAX - len(rule) - len(finding) - len(again)
    calls = _last_steps(report.get("calls", []), spare)
    return "\n".join([*rule, *calls, *finding, *again])


def _wrapped(label: str, text: str, limit: int, continuation: str = "") -> list[str]:
    lines = textwrap.wrap(
        " ".join(plain(text).split()),
        COLUMNS_MAX - len(continuation),
        initial_indent=label.ljust(_MARGIN),
        subsequent_indent=" " * _MARGIN,
        break_on_hyphens=False,
        max_lines=limit,
        placeholder=" ...",
    )
    return [line + continuation for line in lines[:-1]] + lines[-1:]


def _last_steps(steps: list[str], limit: int) -> list[str]:
    """Formats as many of the last steps as fit. The final step may take two lines."""
    if not steps or limit < 3:
        return []
    lines = [line for step in steps[:-1] for line in _wrapped("", step, 1)]
    lines += _wrapped("", steps[-1], 2)
    if len(lines) > limit:
        lines = [" " * _MARGIN + "...", *lines[1 - limit :]]
    return ["Steps".ljust(_MARGIN) + lines[0][_MARGIN:], *lines[1:]]
