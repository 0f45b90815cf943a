"""Shortens a judge's failure report so that it fits on a sheet or its key."""

import re
import textwrap
from typing import TypedDict

COLUMNS_MAX = 96
# The space for the steps on a sheet. A step or a result takes at most two rows.
STORY_ROWS, STORY_COLUMNS = 7, 105
# After the outcome, a report may continue with the expected result or with advice.
_AFTER_OUTCOME = re.compile(r"; expected | instead of |\. [A-Z]|(?<!:)\n")
_LARGE_NUMBER = re.compile(r"\b(?<!\b0\.)\d{10,}\b")
# The judge abbreviates a large value as in "... 300 entries" or "and 96 more".
_ABBREVIATED = re.compile(r"\.\.\. ?\(?\d+ [a-z]+|(and |\()\d+ more\b")
_MARGIN = 10


class Report(TypedDict, total=False):
    """The "report" object in a judge's results; see runner/output/results_file.cc."""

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


def outcome(report: Report) -> str:
    return _AFTER_OUTCOME.split(report.get("seen", ""))[0]


def has_large_values(report: Report) -> bool:
    """Returns whether the failed run uses a value that a sheet cannot show in full."""
    calls, steps = report.get("calls", []), report.get("story", [])
    if not steps and any(len(plain(call)) > 2 * STORY_COLUMNS for call in calls):
        return True
    return any(map(_ABBREVIATED.search, [*(steps or calls), outcome(report)]))


def story(report: Report) -> str:
    """Returns the excerpt shown to the student: the steps of the failed run, and its
    outcome. The rule and the expected result would give away the answer."""
    steps = list(map(_one_line, report.get("story") or report.get("calls", [])))
    setting = (
        [_one_line(f"Setup: {report['setting']}")] if report.get("setting") else []
    )
    first, last = steps[: len(steps) // 2], steps[len(steps) // 2 :]
    gap: list[str] = []
    while _rows(setting + first + gap + last) > STORY_ROWS:
        gap = ["…"]  # omit steps from the middle
        if len(first) <= len(last):
            last.pop(0)
        else:
            first.pop()
    lines = [*setting, *first, *gap, *last, f"Result: {_one_line(outcome(report))}"]
    return _with_small_numbers("\n".join(lines))


def _rows(lines: list[str]) -> int:
    return sum(1 + (len(line) > STORY_COLUMNS) for line in lines)


def _one_line(text: str) -> str:
    return textwrap.shorten(plain(text), 2 * STORY_COLUMNS, placeholder=" …")


def _with_small_numbers(text: str) -> str:
    """Replaces numbers that are too long to compare at a glance with names."""
    large = sorted(set(map(int, _LARGE_NUMBER.findall(text))))
    names = {number: f"BIG{index}" for index, number in enumerate(large, 1)}
    text = _LARGE_NUMBER.sub(lambda match: names[int(match[0])], text)
    legend = "huge numbers: BIG1 < BIG2 < …" if len(names) > 1 else "BIG1 is huge"
    return f"{text} ({legend})" if names else text


def summary(report: Report, command: str) -> str:
    """Returns the rule, the expected and actual results, and the command that repeats
    the failure. `command` is used if the report has no command of its own."""
    rule = _wrapped("Rule", report.get("rule", ""), 2)
    finding = _wrapped("Expected", report.get("expected", ""), 2)
    finding += _wrapped("Event", report.get("event", ""), 1)
    finding += _wrapped("Seen", report.get("seen", ""), 2)
    again = _wrapped("Again", report.get("again", command), 3, " \\")
    return "\n".join([*rule, *finding, *again])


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
