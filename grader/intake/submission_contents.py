"""Searches a submission for the lab's files, first directly and then in its archives.

Archives are opened only if the lab's files are not found outside them, because an
archive next to a student's files may be the handout or an old backup.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Sequence

from grader.intake import unpack_main
from grader.intake.archives import WIDEST, Packed, opened, too_large
from grader.intake.file_names import meant
from grader.intake.folder_reader import Leaf, Piece, Refusal, is_source
from grader.intake.select_files import Choice, choose
from grader.intake.split_files import whole
from grader.sandbox.slot import Shelter
from labs.course.lab import Lab


def taken(leaves: Sequence[Leaf], lab: Lab, shelter: Shelter | None) -> Choice:
    """Selects the lab's files from one upload, unpacking its archives if necessary."""
    wanted = {*lab.files, *lab.needs}
    first = [leaf for leaf in leaves if _may_be(leaf.name, wanted)]
    pieces = list(_read(first, lab))
    choice = choose(pieces, lab)
    if choice.complete(lab):
        return choice
    rest = [leaf for leaf in leaves if not _may_be(leaf.name, wanted)]
    packed: list[Packed] = []
    room = lab.limits.archive_kb * 1024  # shared by all archives of the upload
    refusals: list[Refusal] = []
    for leaf in rest:
        name = os.fsencode(leaf.name)
        try:
            if unpack_main.is_archive(name, leaf.read(unpack_main.MAGIC_MAX)):
                data = leaf.read(lab.limits.archive_kb * 1024 + 1)
                parts = leaf.parts if len(leaves) > 1 else ()
                room -= len(data)
                if room < 0:
                    raise too_large(lab.limits)
                packed.append(Packed(leaf.name, data, parts))
        except Refusal as refusal:  # for example, a link
            refusals += [refusal] if unpack_main.is_archive(name, b"") else []
    for found in opened(packed, lab.limits, shelter):
        if found.refusal is not None and len(leaves) == 1:
            raise found.refusal
        pieces += found.pieces
        refusals += [r for r in (found.refusal, found.inner) if r is not None]
    pieces += _read([leaf for leaf in rest if is_source(leaf.name)], lab)
    choice = choose(pieces, lab)
    if refusals and all(c.unwritten for c in choice.files.values()):
        raise refusals[0]
    return choice


def _may_be(name: str, files: Collection[str]) -> bool:
    """Returns whether `name` may be one of `files` or a file split from one of them."""
    return meant(name, files) is not None or whole(name, files) is not None


def _read(leaves: Iterable[Leaf], lab: Lab) -> Iterable[Piece]:
    limit, left = WIDEST * lab.limits.source_kb * 1024 + 1, unpack_main.FOUND_MAX
    for leaf in leaves:
        data: bytes | Refusal
        try:
            data = read = leaf.read(limit)
            left -= len(read)
        except Refusal as refusal:
            data = refusal
        if left < 0:
            raise Refusal(
                "The total size of the C files is too large. Submit only the files "
                "for this lab."
            )
        yield Piece(leaf.parts, data)


def layered(
    uploads: Sequence[Sequence[Leaf]], lab: Lab, shelter: Shelter | None
) -> Choice:
    """Selects the lab's files from several uploads, which are ordered newest first."""
    choice = Choice()
    for leaves in uploads:
        if not choice.complete(lab):
            choice.add(taken(leaves, lab, shelter))
    return choice
