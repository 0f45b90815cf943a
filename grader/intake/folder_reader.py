"""Reads the untrusted files of one submission from a folder.

Links are never followed, and every read has a size limit. A problem that the student
must fix raises Refusal. An OSError, such as a disk or permission error, is not the
student's fault and propagates to the caller.
"""

import errno
import os
import re
import stat
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from grader.common.text import one_line
from grader.intake import unpack_main
from labs.course.lab import Limits

NAME_MAX, DEPTH_MAX = unpack_main.NAME_MAX, 30
# This is the limit of file systems. Some of our filename patterns take quadratic time.
COMPONENT_MAX = 255
# Control characters and bidirectional overrides. Undecodable bytes are allowed, because
# they are harmless and common in zip files created on Windows.
_CONTROL_CHARS = re.compile("[\x00-\x1f\x7f\u202a-\u202e\u2066-\u2069]")
ONLY_SOURCES = (
    "Submit only answers.md and the .c and .h files from your starter/ folder."
)


class Refusal(Exception):
    """A submission cannot be accepted. The message is shown to the student."""


class Corrupt(Refusal):
    """A file in an archive fails its checksum or cannot be decompressed."""


class BrokenLink(Refusal):
    """An archive entry is a device, or a link to something outside the archive."""


@dataclass(frozen=True)
class LoadedFile:
    """A submitted file with its contents, or with the reason why they are unusable."""

    parts: tuple[str, ...]
    data: bytes | Refusal

    @property
    def name(self) -> str:
        return self.parts[-1]

    @property
    def folder(self) -> tuple[str, ...]:
        return self.parts[:-1]

    @property
    def quoted_path(self) -> str:
        return quoted("/".join(self.parts))


def quoted(name: str) -> str:
    """Returns a file name in quotes, escaped and shortened for use in a message."""
    raw = name.encode("utf-8", "surrogateescape").decode("utf-8", "backslashreplace")
    return f"'{one_line(raw, 80)}'"


def size_text(kb: int) -> str:
    return f"{kb} KB" if kb % 1024 else f"{kb // 1024} MB"


def source_too_large(name: str, limits: Limits) -> Refusal:
    return Refusal(
        f"{quoted(name)} is larger than {limits.source_kb} KB. Remove unused code and "
        "generated data from it."
    )


def split_path(name: str) -> tuple[str, ...]:
    """Validates a path and splits it into components. Replaces control characters, and
    truncates each component from the left, which preserves its extension."""
    if len(name) > NAME_MAX:
        raise Refusal(
            f"The path {quoted(name)} is too long. Use shorter file and folder names."
        )
    parts = tuple(
        part[-COMPONENT_MAX:]
        for part in _CONTROL_CHARS.sub("\ufffd", name).split("/")
        if part not in ("", ".")
    )
    if len(parts) > DEPTH_MAX:
        raise Refusal(
            f"The path {quoted(name)} is more than {DEPTH_MAX} folders deep. "
            f"{ONLY_SOURCES}"
        )
    return parts


def read_regular(path: Path, limit: int) -> bytes:
    """Reads at most `limit` bytes of a regular file. Raises Refusal for symbolic links,
    hard links and special files."""
    try:
        fd = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC)
    except OSError as error:
        if error.errno in (errno.ELOOP, errno.ENXIO):
            raise Refusal(
                f"{quoted(path.name)} is a link or a device, not a regular file. "
                "Submit the actual file instead."
            ) from None
        raise
    status = os.fstat(fd)
    if not stat.S_ISREG(status.st_mode):
        os.close(fd)
        raise Refusal(
            f"{quoted(path.name)} is not a regular file. Submit the actual file "
            "instead."
        )
    with os.fdopen(fd, "rb") as file:
        if status.st_nlink > 1:
            raise Refusal(
                f"{quoted(path.name)} is a hard link (its link count is "
                f"{status.st_nlink}). Submit a copy instead."
            )
        return file.read(limit)


def is_linked(parts: tuple[str, ...]) -> bool:
    """Returns whether `make handin` included a file because answers.md links to it."""
    return unpack_main.is_linked(os.fsencode("/".join(parts)))


def is_source(name: str) -> bool:
    """Returns whether the file extension is one that a C source file may have."""
    return os.fsencode(name).lower().endswith(unpack_main.SOURCES)


@dataclass(frozen=True)
class FileRef:
    """A submitted file that has not been read yet."""

    parts: tuple[str, ...]
    # Reads at most the given number of bytes. May raise Refusal or OSError.
    read: Callable[[int], bytes]

    @property
    def name(self) -> str:
        return self.parts[-1]


def file_ref(path: Path) -> FileRef:
    return FileRef((path.name,), partial(read_regular, path))


def files(folder: Path, limits: Limits) -> Iterator[FileRef]:
    """Yields all files under a folder, except for tool metadata such as .git."""
    remaining = limits.entries
    todo: list[tuple[Path, tuple[str, ...]]] = [(folder, ())]
    while todo:
        current, parts = todo.pop()
        with os.scandir(current) as listing:
            found = sorted(listing, key=lambda item: os.fsencode(item.name))
        for item in found:
            if unpack_main.is_tool_metadata([os.fsencode(item.name)]):
                continue
            inside = split_path("/".join((*parts, item.name)))
            remaining -= 1
            if remaining < 0:
                raise Refusal(
                    f"The submission contains more than {limits.entries} files. "
                    f"{ONLY_SOURCES}"
                )
            if item.is_dir(follow_symlinks=False):
                todo.append((Path(item.path), inside))
            else:  # the file type is checked when the file is read
                yield FileRef(inside, partial(read_regular, Path(item.path)))
