"""Lists a student's attempts, and stores the instructor's choice of one of them.

The log is part of the result, in the order in which the grader first saw the attempts.
A chosen attempt stays current until the student uploads something new. It then keeps
its flag, so that reports can say that the choice was replaced.
"""

import time
from collections.abc import Sequence
from dataclasses import replace

from grader.common.text import one_line
from grader.results import attempts
from grader.results.result import LogEntry, Result
from grader.results.statuses import Chosen, Status


def entry_for(result: Result, by_hand: str = "") -> LogEntry:
    """Creates the log entry for a result's current attempt. See Source.by_hand."""
    receipt, work = result.receipt, (attempts.seen(result)[-1], result.submission[:12])
    if by_hand:
        return LogEntry(*work, one_line(by_hand, 60), 0, by_hand=True)
    source = f"{receipt.platform} upload" if receipt.platform else "submitted files"
    when = receipt.upload or (receipt.time or receipt.file_time).replace("T", " ")
    source = f"{source} {when}".strip() + " (late)" * receipt.late
    return LogEntry(*work, source, 0, attempts.order(receipt), receipt.file_time)


def of(result: Result) -> list[LogEntry]:
    """Returns the log. Earlier releases stored only the attempts' fingerprints."""
    if result.attempt_log:
        return result.attempt_log
    *earlier, own = attempts.seen(result)
    distinct = dict.fromkeys(each for each in earlier if each != own)
    log = [LogEntry(each, each[:12], "earlier upload", -1) for each in distinct]
    return [*log, entry_for(result)]


def current(result: Result) -> LogEntry:
    return max(of(result), key=lambda entry: entry.since)


def has_choice(result: Result) -> bool:
    """Returns whether an attempt was chosen, even if it has since been replaced."""
    return any(entry.chosen for entry in result.attempt_log)


def last_upload(result: Result) -> float:
    """Returns the sort key of the latest upload, or 0 if it is unknown."""
    return max(entry.order for entry in of(result))


def _is_same(one: LogEntry, other: LogEntry) -> bool:
    return (
        one.by_hand == other.by_hand
        and (one.order == other.order or not (one.order and other.order))
        and attempts.is_same(one.fingerprint, other.fingerprint)
    )


def _is_new(upload: LogEntry, log: Sequence[LogEntry]) -> bool:
    """Returns whether an upload is later than all those in the log."""
    if upload.order and (last := max(max(e.order, e.horizon) for e in log)):
        return upload.order > last
    return not any(
        _is_same(upload, each) or "" < upload.file_time < each.file_time for each in log
    )


def is_overruled(upload: LogEntry, known: Sequence[Result], request: Chosen) -> bool:
    """Returns whether an attempt that the instructor chose takes priority over
    `upload`. `known` holds the stored results, newest first. `request` says whether
    this command chooses attempts for one student, for the class or not at all."""
    holder = next((each for each in known if each.status != Status.REFUSED), None)
    if holder is None or request == Chosen.FOR_STUDENT:
        return False
    entry = current(holder)
    if entry.chosen in (Chosen.NO, request):
        return False
    return not (_is_same(upload, entry) or _is_new(upload, of(holder)))


def _is_default(entry: LogEntry, fresh: Result, last: Result, request: Chosen) -> bool:
    """Returns whether an upload would count even without being chosen."""
    if entry.order:
        return entry.order >= last_upload(last)
    if _is_same(entry, current(last)):
        return not current(last).chosen
    is_resubmission = request == Chosen.FOR_CLASS and _is_new(entry, of(last))
    return is_resubmission or attempts.is_edited_in_place(fresh, last)


def record(
    fresh: Result, entry: LogEntry, last: Result | None, request: Chosen, force: bool
) -> None:
    """Records `entry` as the current attempt in `fresh`, the result that will replace
    `last`. If `request` is set, the attempt is marked as chosen by the instructor, but
    only if it would not count otherwise or `force` is set."""
    log = list(of(last)) if last else []
    before = current(last) if last else None
    if before and _is_same(entry, before) and request != Chosen.FOR_STUDENT:
        fresh.attempt_log = log
    else:
        matters = force or last and not _is_default(entry, fresh, last, request)
        since = max(time.time(), before.since + 0.001 if before else 0)  # clock skew
        entry = replace(entry, since=since, chosen=request if matters else Chosen.NO)
        if request:
            log = [replace(each, chosen=Chosen.NO) for each in log]
        index = next((i for i, e in enumerate(log) if _is_same(entry, e)), len(log))
        fresh.attempt_log = [*log[:index], entry, *log[index + 1 :]]
    # Platforms deliver feedback only to the newest upload.
    if last and last.receipt.feedback and entry.order < last_upload(last):
        fresh.receipt = replace(fresh.receipt, feedback=last.receipt.feedback)


def preferred(results: Sequence[Result]) -> list[Result]:
    """Applies the instructor's latest choice to a student who has results under several
    names. Returns the results uploaded after that choice, or else the chosen result.
    Returns an empty list if no attempt was ever chosen."""
    log = [entry for each in results for entry in of(each)]
    since = max((entry.since for entry in log if entry.chosen), default=None)
    if since is None:
        return []
    seen = [entry for entry in log if entry.since <= since]
    newer = [each for each in results if _is_new(current(each), seen)]
    return newer or [each for each in results if current(each).since == since]


def prevails(one: Result, other: Result) -> bool:
    """Compares one student's results from two copies of a folder. Returns whether `one`
    must be kept, because the instructor chose it or because it supersedes the chosen
    attempt."""
    own, theirs = current(one), current(other)
    if own.chosen and not theirs.chosen:
        return not prevails(other, one)
    if theirs.chosen and not own.chosen:
        knows_choice = any(each.since == theirs.since for each in of(one))
        return knows_choice or _is_new(own, of(other))
    return bool(own.chosen) and own.since > theirs.since


def absorb(result: Result, replaced: Result) -> None:
    """Merges the attempt log of `replaced` into `result`."""
    log, own = of(result), current(result)
    extra = [e for e in of(replaced) if not any(_is_same(e, each) for each in log)]
    if (since := current(replaced).since) > own.since or extra and since == own.since:
        log = [replace(e, since=since + 0.001) if e == own else e for e in log]
    result.attempt_log = [*extra, *log]
