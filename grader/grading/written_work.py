"""Stores a submission's written work with its result."""

from __future__ import annotations

from pathlib import Path

from grader.common.submission import Submission
from grader.results import file_store
from grader.results import result as results
from grader.results.result import Result
from labs.course.questions import is_blank

EARLIER_ANSWERS = "The answers.md from your previous submission was kept."


def store(out: Path, fresh: Result, submission: Submission) -> None:
    """Stores answers.md. If a resubmission lacks it or has only the blank form, the
    earlier answers are kept."""
    if submission.answers is not None:
        fresh.answers = file_store.save_one(out, submission.answers)
        if not is_blank(submission.answers.decode()):
            return
    path = out / "results" / f"{fresh.student.file}.json"
    # A refused upload, such as one with only answers.md, is stored separately.
    attempts = filter(None, map(results.load, (results.next_path(path), path)))
    earlier = next((each.answers for each in attempts if each.answers), "")
    if earlier not in ("", fresh.answers):
        fresh.answers = earlier
        fresh.remarks.append(EARLIER_ANSWERS)
