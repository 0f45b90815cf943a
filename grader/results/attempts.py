"""Decides which of two attempts by one student is the older one.

The platform's time or upload number decides. Moodle and plain folders have neither, so
a result also lists the fingerprints of the attempts in the order of their arrival.
An old Moodle download that was never graded is recognized by its files' timestamps.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone
from hashlib import sha256

from grader.common.students import Receipt
from grader.common.submission import Submission
from grader.results.result import Result


def order(receipt: Receipt) -> float:
    """Returns a number that is larger for later submissions to the same platform, or 0
    if the order is unknown."""
    if not receipt.time:
        return int(receipt.upload or 0)
    time = datetime.fromisoformat(receipt.time)
    return time.replace(tzinfo=time.tzinfo or timezone.utc).timestamp()


def fingerprint(submission: Submission) -> str:
    """Returns CODE/WRITTEN, which are short hashes of the two kinds of work."""
    # Include the unused files, so that --with-reference does not look like an attempt.
    code = replace(submission, files=submission.all_files).hash
    written = [submission.answers or b"", *sorted(submission.attachments.values())]
    return f"{code[:12]}/{sha256(b''.join(written)).hexdigest()[:12]}"


def _seen(result: Result) -> list[str]:
    """Results of earlier releases have only the CODE part of each fingerprint."""
    hashes = [*(each["submission"] for each in result.history), result.submission]
    return result.attempts or [each[:12] for each in hashes]


def _is_same(one: str, other: str) -> bool:
    return bool(one and other) and (one.startswith(other) or other.startswith(one))


def extended(previous: Result | None, attempt: str) -> list[str]:
    """Returns the fingerprints of a result that replaces `previous`."""
    earlier = _seen(previous) if previous else []
    return [*(each for each in earlier if not _is_same(each, attempt)), attempt]


def is_older(one: Result, other: Result) -> bool:
    """Returns whether `one` is known to be an earlier attempt than `other`."""
    first, second = order(one.receipt), order(other.receipt)
    if first and second and one.receipt.platform == other.receipt.platform:
        if first != second:
            return first < second
    elif one.folder and one.folder == other.folder and not one.receipt.platform:
        return False  # a hand-made folder was edited in place
    attempt, (*earlier, latest) = _seen(one)[-1], _seen(other)
    if _is_same(attempt, latest):
        return False
    has_older_files = "" < one.receipt.file_time < other.receipt.file_time
    return has_older_files or any(_is_same(attempt, each) for each in earlier)


def has_several_answers(result: Result) -> bool:
    """Returns whether the written work has changed since the first attempt."""
    return len({each.partition("/")[2] for each in result.attempts} - {""}) > 1
