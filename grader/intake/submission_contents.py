"""Searches a submission for the lab's files, first directly and then in its archives.

Code is taken from archives only if the lab's files are not found outside them, because
an archive next to a student's files may be the handout or an old backup. Written work
is taken from both.
"""

import os
import re
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress

from grader.intake import answers_file, misnamed_helpers, unpack_main
from grader.intake.archives import (
    MAX_CHAR_BYTES,
    Packed,
    archive_stem,
    too_large,
    unpack_all,
)
from grader.intake.file_names import match_lab_file
from grader.intake.folder_reader import (
    ONLY_SOURCES,
    BrokenLink,
    Corrupt,
    FileRef,
    LoadedFile,
    Refusal,
    is_source,
)
from grader.intake.select_files import Choice, Folder, choose
from grader.intake.split_files import parent_file
from grader.sandbox.slot import SlotConfig
from labs.course.lab import CODE_KB, Lab

IGNORED_MAX = 5  # the maximum number of remarks about broken links
_HANDIN = re.compile(r"(^|/)build/handin-[^/]*[.]tar[.]gz(/|$)")


def _select_from_upload(
    refs: Sequence[FileRef], lab: Lab, slot_config: SlotConfig | None
) -> Choice:
    """Selects the lab's files from one upload, unpacking its archives if necessary."""
    wanted = {*lab.files, *lab.needs}
    first = [ref for ref in refs if _may_be_lab_file(ref.name, wanted)]
    loaded_files = list(_read(first, lab))
    choice = _choose(loaded_files, lab)
    if choice.complete(lab):
        choice.packed_answers = _packed_answers(refs, lab, slot_config)
        with suppress(Refusal, OSError):  # these files only improve an error message
            choice.adjacent = list(
                _read(misnamed_helpers.adjacent(refs, choice, lab), lab)
            )
        return choice
    rest = [ref for ref in refs if not _may_be_lab_file(ref.name, wanted)]
    unpacked, failed = _unpack(rest, len(refs) == 1, lab, slot_config)
    with suppress(Refusal):  # large text files must not cause a refusal
        loaded_files += list(_read([ref for ref in rest if is_source(ref.name)], lab))
    # A project folder may contain outdated archives from `make handin`.
    current = [each for each in unpacked if not _HANDIN.search("/".join(each.folder))]
    if len(current) < len(unpacked):
        if _choose(loaded_files + current, lab).complete(lab):
            unpacked = current
    loaded_files += unpacked
    choice = _choose(loaded_files, lab)
    choice.adjacent = misnamed_helpers.adjacent(loaded_files, choice, lab)
    choice.packed_answers = _written_work(unpacked, failed)
    if failed and all(c.is_starter for c in choice.files.values()):
        raise next(iter(failed.values()))
    return choice


def _unpack(
    refs: Sequence[FileRef], alone: bool, lab: Lab, slot_config: SlotConfig | None
) -> tuple[list[LoadedFile], dict[Folder, Refusal]]:
    """Returns the files in the archives among `refs`, and the errors by archive.
    `alone` means that one file is the entire upload, so its error is raised."""
    packed: list[Packed] = []
    remaining_bytes = lab.limits.archive_kb * 1024  # shared by all archives
    failed: dict[Folder, Refusal] = {}
    for ref in refs:
        name = os.fsencode("/".join(ref.parts))
        try:
            if unpack_main.is_archive(name, ref.read(unpack_main.MAGIC_MAX)):
                data = ref.read(remaining_bytes + 1)
                if len(data) > remaining_bytes:
                    raise too_large(lab.limits)
                remaining_bytes -= len(data)
                packed.append(Packed(ref.name, data, () if alone else ref.parts))
        except Refusal as refusal:  # for example, a link
            if unpack_main.is_archive(name, b""):
                failed[ref.parts] = refusal
    unpacked: list[LoadedFile] = []
    for archive, found in zip(packed, unpack_all(packed, lab.limits, slot_config)):
        if found.refusal is not None and answers_file.may_be_written((archive.name,)):
            continue  # a document can resemble an archive
        if found.refusal is not None and alone:
            raise found.refusal
        unpacked += found.loaded_files
        if found.refusal is not None:
            failed[archive.parts] = found.refusal
        elif found.inner is not None:
            failed[(f"an archive in {archive.name}",)] = found.inner
    return unpacked, failed


def _written_work(
    unpacked: Iterable[LoadedFile], failed: dict[Folder, Refusal]
) -> list[LoadedFile]:
    """Returns the files that may hold written work, including unreadable archives."""
    found = [each for each in unpacked if answers_file.may_be_written(each.parts)]
    return found + [LoadedFile(parts, refusal) for parts, refusal in failed.items()]


def _packed_answers(
    refs: Sequence[FileRef], lab: Lab, slot_config: SlotConfig | None
) -> list[LoadedFile]:
    """Searches archives for written work only. An error must not hold up the grade."""
    refs = [
        ref
        for ref in refs
        if archive_stem(ref.name) and not answers_file.is_from_package(ref.parts)
    ]
    try:
        return _written_work(*_unpack(refs, False, lab, slot_config))
    except OSError as error:
        return [LoadedFile(ref.parts, Refusal(str(error))) for ref in refs]


def _choose(loaded_files: Sequence[LoadedFile], lab: Lab) -> Choice:
    """Selects the lab's files. Broken links are ignored if the selection is complete
    without them. A corrupt lab file causes a refusal unless it is an old copy in a
    subfolder, because grading without it would not grade the student's work."""
    links = [each for each in loaded_files if isinstance(each.data, BrokenLink)]
    usable = [each for each in loaded_files if not isinstance(each.data, BrokenLink)]
    choice = choose(usable, lab)
    renamed = {name for name, found in choice.files.items() if not found.exact}
    if any(not choice.complete(lab) or link.name in renamed for link in links):
        choice = choose(loaded_files, lab)
    else:
        choice.ignored += [
            f"{link.quoted_path} was ignored, because it is a link to a file that is "
            "not in the archive."
            for link in links
            if _may_be_lab_file(link.name, lab.sources)
        ][:IGNORED_MAX]
    folders = {found.loaded.folder for found in choice.files.values()}
    for each in loaded_files:
        if isinstance(each.data, Corrupt) and _may_be_lab_file(each.name, lab.sources):
            parents = {each.folder[:depth] for depth in range(len(each.folder))}
            if each.folder in folders or not (
                choice.complete(lab) and parents & folders
            ):
                raise each.data
    return choice


def _may_be_lab_file(name: str, files: Collection[str]) -> bool:
    """Returns whether `name` may be one of `files` or a file split from one of them."""
    return (
        match_lab_file(name, files) is not None or parent_file(name, files) is not None
    )


def _read(refs: Iterable[FileRef], lab: Lab) -> Iterable[LoadedFile]:
    limit, remaining = (
        MAX_CHAR_BYTES * lab.limits.source_kb * 1024 + 1,
        CODE_KB * 1024,
    )
    for ref in refs:
        data: bytes | Refusal
        try:
            data = read = ref.read(limit)
            remaining -= len(read)
        except Refusal as refusal:
            data = refusal
        if remaining < 0:
            raise Refusal(f"The C files are too large in total. {ONLY_SOURCES}")
        yield LoadedFile(ref.parts, data)


def read_all(
    refs: Sequence[FileRef], lab: Lab, slot_config: SlotConfig
) -> list[LoadedFile]:
    """Reads the source files and Markdown files of one upload, for any lab."""
    loose = [r for r in refs if is_source(r.name) or r.name.lower().endswith(".md")]
    unpacked, _ = _unpack(refs, len(refs) == 1, lab, slot_config)
    return [*_read(loose, lab), *unpacked]


def select_from_uploads(
    uploads: Sequence[Sequence[FileRef]], lab: Lab, slot_config: SlotConfig | None
) -> tuple[Choice, list[list[LoadedFile]]]:
    """Selects the lab's files from several uploads, which are ordered newest first.
    Also returns the files of each upload that may hold written work."""
    choice, answers = Choice(), []
    for refs in uploads:
        answers.append(list(answers_file.read(refs)))
        if choice.complete(lab):
            answers[-1] += _packed_answers(refs, lab, slot_config)
        else:
            found = _select_from_upload(refs, lab, slot_config)
            answers[-1] += found.packed_answers
            choice.add(found)
    return choice, answers
