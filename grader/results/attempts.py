"""Decides which of two attempts by one student is the older one.

The platform's time or upload number decides. Some downloads have neither, so a result
also lists the fingerprints of the attempts in the order of their arrival.
A fingerprint that reappears usually means an old download. It means a return to earlier
code if the files were edited in place, or have newer timestamps inside a zip file.
Copying only ever makes timestamps newer, so older ones always mean an old download.
"""

from dataclasses import replace
from datetime import UTC, datetime
from hashlib import sha256
from pathlib import Path

from grader.common.students import Receipt
from grader.common.submission import Submission
from grader.results.result import Result


def order(receipt: Receipt) -> float:
    """Returns a number that is larger for later submissions to the same platform, or 0
    if the order is unknown."""
    if not receipt.time:
        return int(receipt.upload or 0)
    time = datetime.fromisoformat(receipt.time)
    return time.replace(tzinfo=time.tzinfo or UTC).timestamp()


def fingerprint(submission: Submission) -> str:
    """Returns CODE/WRITTEN, which are short hashes of the two kinds of work."""
    # Include the unused files, so that --with-reference does not look like an attempt.
    code = replace(submission, files=submission.all_files).hash
    written = [submission.answers or b"", *sorted(submission.attachments.values())]
    return f"{code[:12]}/{sha256(b''.join(written)).hexdigest()[:12]}"


def seen(result: Result) -> list[str]:
    """Results of earlier releases have only the CODE part of each fingerprint."""
    hashes = [*(each["submission"] for each in result.history), result.submission]
    return result.attempts or [each[:12] for each in hashes]


def is_same(one: str, other: str) -> bool:
    return bool(one and other) and (one.startswith(other) or other.startswith(one))


def extended(previous: Result | None, attempt: str) -> list[str]:
    """Returns the fingerprints of a result that replaces `previous`."""
    earlier = seen(previous) if previous else []
    return [*(each for each in earlier if not is_same(each, attempt)), attempt]


def with_location(receipt: Receipt, download: Path) -> Receipt:
    """Records where hand-made folders and repositories are. The path is hashed, because
    a course folder is shared."""
    is_editable = receipt.repository or not receipt.platform
    if not (is_editable and download.is_dir()):
        return receipt
    return replace(receipt, location=sha256(bytes(download.resolve())).hexdigest()[:12])


def is_edited_in_place(new: Result, stored: Result) -> bool:
    """Returns whether `new` was read from the same folder as `stored`."""
    if stored.receipt.location:
        return new.receipt.location == stored.receipt.location
    return bool(new.folder and new.folder == stored.folder and not new.receipt.platform)


def is_older(one: Result, other: Result) -> bool:
    """Returns whether `one` is known to be an earlier attempt than `other`."""
    first, second = order(one.receipt), order(other.receipt)
    if first and second and one.receipt.platform == other.receipt.platform:
        if first != second:
            return first < second
    attempt, (*earlier, latest) = seen(one)[-1], seen(other)
    if is_same(attempt, latest):
        return False
    if one.receipt.zipped and one.receipt.file_time > other.receipt.file_time > "":
        return False
    has_older_files = "" < one.receipt.file_time < other.receipt.file_time
    return has_older_files or any(is_same(attempt, each) for each in earlier)


def has_several_answers(result: Result) -> bool:
    """Returns whether the written work has changed since the first attempt."""
    return len({each.partition("/")[2] for each in result.attempts} - {""}) > 1
