"""Lists a student's attempts from all sources, and explains which one counts."""

from typing import NamedTuple

from grader.results import attempt_log
from grader.results.result import LogEntry, Result
from grader.scores.entries import Entry
from grader.scores.row_builder import is_ordered

CHOSEN = "you chose it"
REPLACED = "it arrived after the attempt that you chose"


class Item(NamedTuple):
    source: str
    tests: float | None  # the points from the tests when it was last graded
    reason: str  # why this attempt counts, or "" if it does not


def reason(entry: Entry) -> str:
    """Explains why the entry's result is the one that counts."""
    if entry.result is None or not entry.result.counts:
        return ""
    results = entry.result, *entry.others
    if entry.overruled:
        return "a submission line selects it"
    if entry.is_chosen:
        return CHOSEN
    if any(attempt_log.has_choice(each) for each in results if each.counts):
        return REPLACED
    if entry.others and not is_ordered(results):
        return "it has the highest score, and the order is unknown"
    return "it is the latest with a grade" if entry.newer else "it is the latest"


def source(entry: Entry) -> str:
    return attempt_log.current(entry.result).source if entry.result else ""


def _item(entry: Entry, result: Result, attempt: LogEntry) -> Item:
    counts = result is entry.result and attempt == attempt_log.current(result)
    earlier = {each["submission"][:12]: each for each in result.history}
    tests = None
    if counts or result.submission.startswith(attempt.submission):
        tests = entry.breakdown_of(result).tests
    elif attempt.submission in earlier:
        tests = entry.earlier_breakdown(earlier[attempt.submission]).tests
    return Item(attempt.source, tests, reason(entry) if counts else "")


def items(entry: Entry) -> list[Item]:
    """Returns the student's attempts, grouped by result and in order of arrival."""
    results = filter(None, (*entry.overruled, *entry.others, entry.result))
    found = [_item(entry, r, attempt) for r in results for attempt in attempt_log.of(r)]
    if (
        entry.newer
        and entry.result
        and entry.newer.submission != entry.result.submission
    ):
        found.append(Item(attempt_log.current(entry.newer).source, None, ""))
    return found
