"""Selects a submission's answers to the lab's puzzles."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace

from grader.common.submission import Submission
from grader.intake.folder_reader import LoadedFile, Refusal
from grader.intake.select_files import Folder
from grader.intake.source_text import decode_source
from labs.course import puzzles
from labs.course.lab import Lab
from labs.course.puzzles import ANSWER_SUFFIX
from labs.framework.puzzles.referee import MAX_BYTES


def is_scenario(loaded: LoadedFile) -> bool:
    return loaded.name.lower().removesuffix(".txt").endswith(ANSWER_SUFFIX)


def _puzzle_name(loaded: LoadedFile) -> str:
    """Returns the file's stem, without any number that a platform or browser added."""
    stem = loaded.name.lower().partition(ANSWER_SUFFIX)[0]
    return re.sub(r"(-\d+| ?\(\d+\))+$", "", stem).replace("_", "-")


def _contents(loaded: LoadedFile) -> bytes:
    """Returns a file's decoded contents, truncated to one byte over the size limit."""
    data = loaded.data
    assert isinstance(data, bytes)
    with suppress(Refusal):
        data = decode_source(loaded.name, data)
    return data[: MAX_BYTES + 1]


def attach(
    submission: Submission,
    uploads: Sequence[Sequence[LoadedFile]],
    folders: Collection[Folder],
    lab: Lab,
) -> Submission:
    """Returns the submission with its answers. `uploads` are ordered newest first, and
    `folders` contain the graded files."""

    def rank(loaded: LoadedFile) -> tuple[bool, bool, bool, int]:
        return (
            loaded.folder not in {(*each, "puzzles") for each in folders},
            loaded.folder not in folders,
            loaded.folder[-1:] != ("puzzles",),
            len(loaded.name),
        )

    names, answers, remarks = puzzles.paths(lab), {}, list(submission.remarks)
    for upload in uploads:
        for loaded in sorted(filter(is_scenario, upload), key=rank):
            name = _puzzle_name(loaded)
            file = name + ANSWER_SUFFIX
            if name not in names or file in answers:
                continue
            if isinstance(loaded.data, Refusal):
                remarks.append(f"{loaded.quoted_path} was ignored: {loaded.data}")
            else:
                answers[file] = _contents(loaded)
    return replace(submission, puzzles=answers, remarks=tuple(remarks))
