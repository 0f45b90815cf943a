"""Shortens a judge's failure report so that it fits on a sheet or its key."""

from __future__ import annotations

import re
import textwrap

from labs.framework.checkoff_questions.ranking import COLUMNS_MAX

LINES_MAX = 14
STORY_LINES_MAX, STORY_COLUMNS = 12, 120
_MARGIN = 10
_FIELD = re.compile(r"(?m)^  ([A-Z][a-z]+) +(\S.*(?:\n {12}.*)*)")
_STEP = re.compile(r"(?m)^ {2,8}\d+  (\S.*)")
_STORY = re.compile(r"(?m)^  What happened (\(.*\))((?:\n(?: +\d|   ).*)+)")
_STORY_STEP = re.compile(r"(?m)^ {1,4}(\d+\. .*(?:\n {7}\S.*)*)")
_MARKS = re.compile(r"\s*(\[#\d+\]|<- first wrong step)")
_HANDOUT_LINK = re.compile(r"\s*\(\S+\.html#\S*\)")
# Maps the labels in monitor violation reports to the standard labels.
_LABELS = {"Test": "Rule", "Broken": "Expected"}


def plain(text: str) -> str:
    """Removes terminal escape sequences."""
    return re.sub(r"\x1b\[[0-?]*[ -/]*[@-~]", "", text)


def _fields(report: str) -> dict[str, str]:
    fields: dict[str, str] = {}
    for label, text in _FIELD.findall(report):
        fields.setdefault(_LABELS.get(label, label), _HANDOUT_LINK.sub("", text))
    return fields


def _calls(report: str) -> list[str]:
    return _STEP.findall(report) if "\n  Steps\n" in report else []


def story(report: str) -> str:
    """Returns the excerpt shown to the student: the last steps of the failed run, and
    its outcome. For cluster tests, the violated rule is omitted because it often gives
    away the fix."""
    report = plain(report)
    fields, found = _fields(report), _STORY.search(report)
    seen = _wrapped("Seen", fields.get("Seen", ""), 3)
    if not found:
        seen = _wrapped("Expected", fields.get("Expected", ""), 2) + seen
        return "\n".join(
            _last_steps(_calls(report), STORY_LINES_MAX - len(seen)) + seen
        )
    lines: list[str] = []
    for step in reversed(_STORY_STEP.findall(_MARKS.sub("", found[2]))):
        text = " ".join(step.split())
        wrapped = textwrap.wrap(
            text, STORY_COLUMNS, subsequent_indent="   ", max_lines=3
        )
        if len(wrapped + lines + seen) >= STORY_LINES_MAX:
            break
        lines = wrapped + lines
    return "\n".join([found[1][:STORY_COLUMNS], *lines, *seen])


def summary(report: str, command: str) -> str:
    """Returns the rule, the expected and actual results, and the command that repeats
    the failure. Any remaining space shows the last calls that the test made. `command`
    is used if the report has no command of its own."""
    report = plain(report)
    fields = _fields(report)

    def field(label: str, limit: int) -> list[str]:
        return _wrapped(label, fields.get(label, ""), limit)

    rule = field("Rule", 2)
    finding = [*field("Expected", 3), *field("Event", 2), *field("Seen", 4)]
    again = _wrapped("Again", fields.get("Again", command), 3, " \\")
    spare = LINES_MAX - len(rule) - len(finding) - len(again)
    return "\n".join([*rule, *_last_steps(_calls(report), spare), *finding, *again])


def _wrapped(label: str, text: str, limit: int, continuation: str = "") -> list[str]:
    lines = textwrap.wrap(
        " ".join(text.split()),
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
