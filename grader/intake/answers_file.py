"""Selects the student's written work: answers.md, and attachments such as a PDF.

Written work is optional and has no effect on the tests. A problem with it therefore
never causes a refusal, and is only reported in a remark.
"""

import os
import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from hashlib import sha256
from urllib.parse import unquote

from grader.common.submission import Submission
from grader.common.text import format_names, visible
from grader.intake import unpack_main
from grader.intake.archives import MAX_CHAR_BYTES
from grader.intake.file_names import (
    is_backup,
    is_c_file,
    is_renamed_answers,
    strip_upload_suffix,
)
from grader.intake.folder_reader import (
    FileRef,
    LoadedFile,
    Refusal,
    is_linked,
    quoted,
    size_text,
)
from grader.intake.select_files import Folder, is_kit_file, lab_of_path
from grader.intake.source_text import decode_source
from labs.course.lab import ATTACHMENT_KB, ATTACHMENTS_KB, ATTACHMENTS_MAX, Lab
from labs.course.questions import FILE_NAME, FILE_TITLE, is_blank

NOT_KEPT = b""  # the contents of an attachment of which only the name is recorded
NOT_KEPT_HASH = sha256(NOT_KEPT).hexdigest()

_PACKAGE_PATH = re.compile(
    r"(^|/)(build|handouts|tests|venv|node_modules|\.[^/]+)/"
    r"|(^|/)labs/(experiments|framework)/"
    r"|(^|/)((readme|agents|contributing|license|cmakelists|compile_flags)(-\d+)?"
    r"\.(md|txt)|guide\.html)$",
    re.I,
)
_FIRST_QUESTION = re.compile(rb"^[ #*]{0,9}(question |q)1\b", re.I | re.M)
# The target of an image in Markdown or HTML, unless it is a URL.
_IMAGE = re.compile(
    r"""(?:!\[[^]\n]{0,200}\]\(<?|<img [^>]{0,200}?src=["'])(?!https?:|data:)"""
    r"""([^\n"'<>[\]]{1,200}?\.[a-z]{3,4})[ )>"']""",
    re.I,
)


def is_from_package(parts: Folder) -> bool:
    """Returns whether a path is part of the student package or of its build output."""
    usual = _PACKAGE_PATH.search("/".join(parts)) and not is_renamed_answers(parts[-1])
    return bool(usual) or is_kit_file(parts)


def may_be_written(parts: Folder) -> bool:
    """Returns whether a path may hold written work."""
    return is_linked(parts) or (
        unpack_main.is_written(os.fsencode("/".join(parts)))
        and not is_c_file(parts[-1])
        and not is_kit_file(parts)
    )


def _priority(file: FileRef | LoadedFile) -> tuple[bool, bool, bool, int]:
    """Sorts files so that the least relevant are dropped first."""
    return (
        not unpack_main.is_answers(os.fsencode(file.name)),
        not is_renamed_answers(file.name),
        is_from_package(file.parts),
        len(file.parts),
    )


def read(refs: Iterable[FileRef]) -> Iterator[LoadedFile]:
    """Reads the files of one upload that may hold written work."""
    remaining = 2 * ATTACHMENTS_KB * 1024  # some of these files will not be selected
    for ref in sorted((r for r in refs if may_be_written(r.parts)), key=_priority):
        limit = min(ATTACHMENT_KB * 1024, remaining)
        try:
            data = ref.read(limit + 1)
            if len(data) > limit:
                raise Refusal("It is too large.")
        except (Refusal, PermissionError) as error:
            yield LoadedFile(ref.parts, Refusal(str(error)))
        else:
            remaining -= len(data)
            yield LoadedFile(ref.parts, data)


def has_answers(text: bytes) -> bool:
    """Returns whether UTF-8 text is neither empty nor the blank form."""
    return bool(text.decode().strip()) and not is_blank(text.decode())


def attach(
    submission: Submission,
    uploads: Sequence[Sequence[LoadedFile]],
    folders: Collection[Folder],
    lab: Lab,
) -> Submission:
    """Returns the submission with its written work. `uploads` holds the candidates of
    each upload, newest upload first. `folders` contain the graded files."""
    labs = {None, lab.id, *map(lab_of_path, folders)}
    uploads = [
        [f for f in each if labs & {lab_of_path(f.folder), lab_of_path(f.parts)}]
        for each in uploads
    ]
    used = _choose(uploads, folders, lab)
    answers = _text(used, lab) if used else None
    remarks = list(submission.remarks)
    if used and used.name != FILE_NAME:
        remarks.append(f"{used.quoted_path} was used as {FILE_NAME}.")
    submission = replace(submission, answers=answers)
    attachments = _within_limits(_attachments(submission, uploads, lab))
    if kept := [quoted(name) for name, data in attachments.items() if data]:
        remarks.append(f"Kept for the marker: {format_names(kept)}.")
    if lost := [quoted(name) for name, data in attachments.items() if not data]:
        remarks.append(
            f"Not kept for the marker: {format_names(lost)}. Attachments must be "
            f"readable, and are limited to {ATTACHMENTS_MAX} files, "
            f"{size_text(ATTACHMENT_KB)} each and {size_text(ATTACHMENTS_KB)} in "
            "total. This does not affect the tests."
        )
    if missing := _missing_images(answers or b"", uploads):
        remarks.append(
            f"{FILE_NAME} refers to images that were not found in this submission: "
            f"{format_names(map(quoted, missing))}."
        )
    attachments = dict.fromkeys(missing, NOT_KEPT) | attachments
    return replace(submission, attachments=attachments, remarks=tuple(remarks))


# ---- answers.md ----


def _text(loaded: LoadedFile, lab: Lab) -> bytes | None:
    """Returns a file in UTF-8, or None unless it is plain text of acceptable size."""
    limit, name = lab.limits.source_kb * 1024, os.fsencode(loaded.name.lower())
    if b"." in name and not name.endswith(unpack_main.TEXTS):
        return None
    if isinstance(loaded.data, Refusal) or len(loaded.data) > MAX_CHAR_BYTES * limit:
        return None
    try:
        text = decode_source(loaded.name, loaded.data)
    except Refusal:
        return None
    return text if len(text) <= limit else None


def _choose(
    uploads: Sequence[Sequence[LoadedFile]], folders: Collection[Folder], lab: Lab
) -> LoadedFile | None:
    """Returns the file to use as answers.md, judging by its name or its title."""
    ranked = []
    for age, upload in enumerate(uploads):
        for loaded in upload:
            name, text = loaded.name, _text(loaded, lab)
            if text is None or is_backup(name):
                continue
            title = FILE_TITLE.match(text.decode())
            likely = is_renamed_answers(name) or (title and title[1] == lab.id)
            if likely and lab_of_path((name,)) in (None, lab.id):
                rank = (
                    not has_answers(text),
                    age,
                    loaded.folder not in folders,
                    lab_of_path(loaded.parts) != lab.id,
                    name != FILE_NAME,
                    -len(text),
                )
                ranked.append((rank, loaded))
    return min(ranked, key=lambda pair: pair[0])[1] if ranked else None


# ---- Attachments ----


def _answered_lab(text: bytes | None) -> str:
    """Returns the lab in the title of a filled-in answers.md, or an empty string."""
    title = FILE_TITLE.match(text.decode()) if text else None
    return title[1].casefold() if text and title and has_answers(text) else ""


def _attachments(
    submission: Submission, uploads: Sequence[Sequence[LoadedFile]], lab: Lab
) -> Iterator[LoadedFile]:
    """Yields the other files that a marker should see. Omits blank forms, copies of the
    answers or the code, and files that a newer upload replaces."""
    answers = submission.answers or b""
    mentions = unquote(answers.decode())
    seen = {b"".join(t.split()) for t in (answers, *submission.all_files.values())}
    is_answered = _answered_lab(answers) == lab.id
    replaced: set[Folder] = set()
    for upload in uploads:
        paths = set()
        for loaded in sorted(upload, key=_priority):
            text = _text(loaded, lab)
            if loaded.parts in replaced or loaded.data == b"":
                continue
            if is_linked(loaded.parts):
                wanted = True
            elif is_answered and _answered_lab(text) not in ("", lab.id):
                # A folder that is shared by all labs also contains the other labs'
                # answers.
                continue
            elif text is None:
                wanted = loaded.name in mentions and "handouts" not in loaded.folder
            elif has_answers(text):
                wanted = bool(_FIRST_QUESTION.search(text))  # answers in a README
            else:
                continue
            if not wanted and is_from_package(loaded.parts):
                continue
            paths.add(loaded.parts)
            contents = b"".join(text.split()) if text else loaded.data
            if contents not in seen:
                yield loaded
            if isinstance(contents, bytes):
                seen.add(contents)
        replaced |= paths


def _within_limits(files: Iterable[LoadedFile]) -> dict[str, bytes]:
    """Returns each file's contents, or NOT_KEPT, under a unique name."""
    found: dict[str, bytes] = {}
    count = size = 0
    for loaded in files:
        name = visible(loaded.name)
        while name in found:
            name = f"{len(found) + 1}-{name}"
        data = loaded.data if isinstance(loaded.data, bytes) else NOT_KEPT
        if count == ATTACHMENTS_MAX or size + len(data) > ATTACHMENTS_KB * 1024:
            data = NOT_KEPT
        found[name] = data
        count, size = count + bool(data), size + len(data)
    return found


def _missing_images(
    answers: bytes, uploads: Sequence[Sequence[LoadedFile]]
) -> list[str]:
    """Returns the names of the images that the answers use but the uploads lack."""

    def key(name: str) -> str:  # platforms replace spaces and append numbers
        return re.sub(r"[\W_]", "", strip_upload_suffix(name))

    present = {key(loaded.name) for upload in uploads for loaded in upload}
    targets = _IMAGE.findall(answers.decode())
    names = {re.split(r"[/\\]", unquote(target))[-1] for target in targets}
    return sorted(visible(n) for n in names if key(n) not in present)[:ATTACHMENTS_MAX]
