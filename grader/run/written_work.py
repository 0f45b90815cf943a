"""Stores a submission's written work with its result."""

from collections.abc import Sequence
from pathlib import Path

from grader.common.submission import Submission
from grader.common.text import format_names
from grader.intake.answers_file import NOT_KEPT_HASH, has_answers
from grader.results import file_store
from grader.results.result import Result

EARLIER_ANSWERS = "The answers.md from your previous submission was kept."


def store(
    out: Path, fresh: Result, submission: Submission, attempts: Sequence[Result]
) -> None:
    """Stores answers.md and the attachments. Keeps the earlier written work that this
    submission does not replace. `attempts` are the stored results, newest first."""
    if submission.answers is not None:
        fresh.answers = file_store.save_one(out, submission.answers)
    fresh.attachments = file_store.save(out, submission.attachments)
    answered = has_answers(submission.answers or b"")
    earlier = next((each.answers for each in attempts if each.answers), "")
    if not answered and earlier not in ("", fresh.answers):
        fresh.answers = earlier
        fresh.remarks.append(EARLIER_ANSWERS)

    attached = next((each for each in attempts if each.attachments), fresh).attachments
    kept = {
        name: digest
        for name, digest in attached.items()
        if not submission.attachments.get(name)
        and digest not in (NOT_KEPT_HASH, fresh.answers, *fresh.attachments.values())
    }
    if kept:
        fresh.remarks.append(f"Kept from an earlier submission: {format_names(kept)}.")
    # Report discarded files to the marker even if there is no new written work.
    fresh.attachments |= kept if answered or submission.attachments else attached
