"""Selects the student's answers.md, which holds the written work.

The file is optional and has no effect on the tests. A problem with it therefore never
causes a refusal, and is only reported to the student in a remark.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from grader.common.submission import Submission
from grader.common.text import format_names
from grader.intake import unpack_main
from grader.intake.archives import MAX_CHAR_BYTES
from grader.intake.file_names import is_renamed_answers
from grader.intake.folder_reader import FileRef, LoadedFile, Refusal
from grader.intake.select_files import Folder, is_kit_file, lab_of_path
from grader.intake.source_text import decode_source
from labs.course.lab import Lab
from labs.course.questions import FILE_NAME, is_blank

CANDIDATES_MAX = 16  # per upload


@dataclass(frozen=True)
class _Candidate:
    loaded: LoadedFile
    text: bytes  # in UTF-8


def may_be_answers(parts: tuple[str, ...], lab: Lab) -> bool:
    """Returns whether a path may be answers.md, or a renamed copy, for this lab."""
    return (
        unpack_main.is_answers(os.fsencode(parts[-1]))
        and is_renamed_answers(parts[-1])
        and lab_of_path(parts[-1:]) in (None, lab.id)
        and not is_kit_file(parts)
    )


def read(refs: Iterable[FileRef], lab: Lab) -> Iterator[LoadedFile]:
    """Reads the files of one upload that may be answers.md."""
    found = [ref for ref in refs if may_be_answers(ref.parts, lab)]
    for ref in sorted(found, key=lambda ref: len(ref.parts))[:CANDIDATES_MAX]:
        try:
            data = ref.read(MAX_CHAR_BYTES * lab.limits.source_kb * 1024 + 1)
        except Refusal as refusal:
            yield LoadedFile(ref.parts, refusal)
        except PermissionError:
            yield LoadedFile(ref.parts, Refusal("The grader may not read it."))
        else:
            yield LoadedFile(ref.parts, data)


def _decoded(loaded: LoadedFile, lab: Lab) -> bytes:
    if isinstance(loaded.data, Refusal):
        raise loaded.data
    limit = lab.limits.source_kb * 1024
    text = loaded.data
    if len(text) <= MAX_CHAR_BYTES * limit:  # otherwise it was not read to the end
        text = decode_source(loaded.name, text)
    if len(text) > limit:
        raise Refusal("It is too large.")
    return text


def attach(
    submission: Submission,
    uploads: Sequence[Sequence[LoadedFile]],
    folders: Collection[Folder],
    lab: Lab,
) -> Submission:
    """Returns the submission with its written work."""
    answers, notes = choose(uploads, folders, lab)
    return replace(submission, answers=answers, remarks=(*submission.remarks, *notes))


def choose(
    uploads: Sequence[Sequence[LoadedFile]], folders: Collection[Folder], lab: Lab
) -> tuple[bytes | None, list[str]]:
    """Returns the text of the student's answers, or None, and remarks for the student.
    `uploads` holds the candidates of each upload, newest upload first. `folders` are
    the folders that contain the graded files."""
    ranked: list[tuple[tuple[int, ...], _Candidate]] = []
    unusable: list[LoadedFile] = []
    for age, upload in enumerate(uploads):
        for loaded in upload:
            adjacent, named = loaded.folder in folders, lab_of_path(loaded.parts)
            if not adjacent and named not in (None, lab.id):
                continue
            try:
                text = _decoded(loaded, lab)
            except Refusal:
                unusable.append(loaded)
                continue
            rank = (age, not adjacent, named != lab.id, loaded.name != FILE_NAME)
            ranked.append(((*rank, -len(text)), _Candidate(loaded, text)))
    remarks = [
        f"{loaded.quoted_path} was ignored, because it is not a readable text file of "
        f"at most {lab.limits.source_kb} KB. Submit {FILE_NAME} as plain text (UTF-8). "
        "This does not affect the tests."
        for loaded in unusable[:1]
    ]
    found = _distinct([each for _, each in sorted(ranked, key=lambda pair: pair[0])])
    if not found:
        return None, remarks
    used, *others = (each.loaded for each in found)
    ignored = [each.quoted_path for each in others if each.parts != used.parts]
    if used.name != FILE_NAME or ignored:
        remark = f"{used.quoted_path} was used as {FILE_NAME}"
        if ignored:
            verb = "differ and were" if ignored[1:] else "differs and was"
            remark += f"; {format_names(ignored, 3)} {verb} ignored"
        remarks.append(remark + ".")
    return found[0].text, remarks


def _distinct(found: list[_Candidate]) -> list[_Candidate]:
    """Removes copies that differ only in whitespace. Also removes the blank form,
    unless there is nothing else."""
    by_words: dict[bytes, _Candidate] = {}
    for each in [c for c in found if not is_blank(c.text.decode())] or found[:1]:
        by_words.setdefault(b"".join(each.text.split()), each)
    return list(by_words.values())
