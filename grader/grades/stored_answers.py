"""Reads a student's written answers from the results folder."""

from __future__ import annotations

from pathlib import Path

from grader.results import file_store
from grader.results.result import Result


def answers_of(folder: Path, result: Result) -> str | None:
    """Returns the text of the student's answers.md with LF line endings, or None if
    there is none. `folder` is the lab's results folder. Raises StoreError if the stored
    file is missing or damaged. The text is untrusted."""
    if not result.answers:
        return None
    text = file_store.load(folder, result.answers).decode("utf-8", "replace")
    return text.replace("\r\n", "\n")
