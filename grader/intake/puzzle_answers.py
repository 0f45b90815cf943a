"""Selects a submission's answers to the lab's puzzles."""

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from difflib import get_close_matches
from functools import cache

from grader.common.submission import Submission
from grader.intake.folder_reader import LoadedFile, Refusal
from grader.intake.select_files import Folder
from grader.intake.source_text import decode_source
from labs.course import puzzles
from labs.course.lab import ROOT, Lab
from labs.course.puzzles import ANSWER_SUFFIX
from labs.framework.puzzles.referee import MAX_BYTES


def is_scenario(loaded: LoadedFile) -> bool:
    return loaded.name.lower().removesuffix(".txt").endswith(ANSWER_SUFFIX)


def _puzzle_name(loaded: LoadedFile) -> str:
    """Returns the file's stem, without any suffix that marks it as a copy."""
    stem = loaded.name.lower().partition(ANSWER_SUFFIX)[0]
    return re.sub(r"(-\d+| ?\(\d+\)|( -)? copy( \d+)?)+$", "", stem).replace("_", "-")


def _contents(loaded: LoadedFile) -> bytes:
    """Returns a file's decoded contents, truncated to one byte over the size limit."""
    data = loaded.data
    assert isinstance(data, bytes)
    with suppress(Refusal):
        data = decode_source(loaded.name, data)
    return data[: MAX_BYTES + 1]


@cache
def _all_puzzles() -> set[str]:
    return {path.stem for path in ROOT.glob("labs/*/puzzles/*.toml")}


def _misnamed(loaded: LoadedFile, missing: list[str]) -> list[str]:
    """Returns a remark if an unused file may answer one of the `missing` puzzles."""
    name = _puzzle_name(loaded).partition(".")[0]
    is_from_package = not {"labs", "tests", "build"}.isdisjoint(loaded.folder)
    if is_from_package or name in _all_puzzles().difference(missing):
        return []
    similar = get_close_matches(name, missing, 1, 0.8)
    if not (similar or is_scenario(loaded)):
        return []
    files = " or ".join(each + ANSWER_SUFFIX for each in similar or missing)
    return [
        f"{loaded.quoted_path} was not used for a puzzle. If it is an answer, "
        f"name it {files}."
    ]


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
    missing = [name for name in names if name + ANSWER_SUFFIX not in answers]
    for loaded in (each for upload in uploads for each in upload if missing):
        if not (is_scenario(loaded) and _puzzle_name(loaded) in names):
            remarks += _misnamed(loaded, missing)
    return replace(submission, puzzles=answers, remarks=tuple(remarks))
