"""The files of one submission in a folder, read without trust.

Links are never followed, and only a limited number of bytes is read of each file. Where
the student must change something, a Refusal is raised. An OSError (a disk, a
permission) is no fault of the student's and passes through.
"""

from __future__ import annotations

import errno
import os
import re
import stat
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Callable, Iterator

from grader.common.text import one_line
from grader.intake import unpack_main
from labs.course.lab import Limits

NAME_MAX, DEPTH_MAX = unpack_main.NAME_MAX, 30
# Control characters, and marks that make a name read in another order. Bytes that are
# no text come from Windows' zips; they do no harm.
_ODD = re.compile("[\x00-\x1f\x7f\u202a-\u202e\u2066-\u2069]")


class Refusal(Exception):
    """Why a submission is not taken: a sentence for the student."""


@dataclass(frozen=True)
class Piece:
    """A file of a submission: its bytes, or why they cannot be taken."""

    parts: tuple[str, ...]
    data: bytes | Refusal

    @property
    def name(self) -> str:
        return self.parts[-1]

    @property
    def folder(self) -> tuple[str, ...]:
        return self.parts[:-1]

    @property
    def shown(self) -> str:
        return shown("/".join(self.parts))


def shown(name: str) -> str:
    """A file's name as it can be printed, quoted."""
    raw = name.encode("utf-8", "surrogateescape").decode("utf-8", "backslashreplace")
    return f"'{one_line(raw, 80)}'"


def checked(name: str) -> tuple[str, ...]:
    """The parts of a file's name, with its folders."""
    if len(name) > NAME_MAX:
        raise Refusal(
            f"The name {shown(name)} is too long. "
            "Hand in the files with short names."
        )
    if _ODD.search(name):
        raise Refusal(
            f"The name {shown(name)} holds characters that no file of this "
            "lab needs. Rename the file or leave it out."
        )
    parts = tuple(p for p in name.split("/") if p not in ("", "."))
    if len(parts) > DEPTH_MAX:
        raise Refusal(f"The name {shown(name)} is more than {DEPTH_MAX} folders deep.")
    return parts


def read_regular(path: Path, limit: int) -> bytes:
    """At most `limit` bytes of a regular file, which is not reached by a link."""
    try:
        fd = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC)
    except OSError as error:
        if error.errno in (errno.ELOOP, errno.ENXIO):
            raise Refusal(
                f"{shown(path.name)} is a link or a device, not a regular "
                "file. Hand in the file itself."
            ) from None
        raise
    status = os.fstat(fd)
    if not stat.S_ISREG(status.st_mode):
        os.close(fd)
        raise Refusal(
            f"{shown(path.name)} is not a regular file. Hand in the file itself."
        )
    with os.fdopen(fd, "rb") as file:
        if status.st_nlink > 1:
            raise Refusal(
                f"{shown(path.name)} is a hard link (the file has "
                f"{status.st_nlink} names). Hand in a copy."
            )
        return file.read(limit)


def is_source(name: str) -> bool:
    """Whether a file may be one of C, by its name."""
    return os.fsencode(name).lower().endswith(unpack_main.SOURCES)


@dataclass(frozen=True)
class Leaf:
    """A file of a submission that has not been read."""

    parts: tuple[str, ...]
    read: Callable[[int], bytes]  # at most so many bytes; raises Refusal, OSError

    @property
    def name(self) -> str:
        return self.parts[-1]


def leaf(path: Path, *folders: str) -> Leaf:
    return Leaf((*folders, path.name), partial(read_regular, path))


def files(folder: Path, limits: Limits) -> Iterator[Leaf]:
    """All files beneath a folder but those that tools leave behind."""
    left = limits.entries
    todo: list[tuple[Path, tuple[str, ...]]] = [(folder, ())]
    while todo:
        here, parts = todo.pop()
        with os.scandir(here) as listing:
            found = sorted(listing, key=lambda item: os.fsencode(item.name))
        for item in found:
            if unpack_main.is_noise([os.fsencode(item.name)]):
                continue
            inside = checked("/".join((*parts, item.name)))
            left -= 1
            if left < 0:
                raise Refusal(
                    f"It holds more than {limits.entries} files. "
                    "Hand in only the files of this lab."
                )
            if item.is_dir(follow_symlinks=False):
                todo.append((Path(item.path), inside))
            else:  # what it is, is found out when it is read
                yield leaf(Path(item.path), *parts)
