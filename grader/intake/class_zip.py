"""Reads the zip file in which a platform exports all submissions of a class."""

import os
import zipfile
import zlib
from bisect import bisect_left
from collections.abc import Iterator
from contextlib import contextmanager
from functools import lru_cache, partial
from pathlib import Path
from typing import IO

from grader.common.errors import GraderError
from grader.intake import unpack_main
from grader.intake.archives import member_path
from grader.intake.folder_reader import ONLY_SOURCES, Corrupt, FileRef, Refusal, quoted
from labs.course.lab import Limits


class ClassZip:
    """An open zip file with an index of its members. The zip structure comes from the
    platform and is trusted, but the students' files inside it are not."""

    def __init__(self, path: Path) -> None:
        self.path = path
        try:
            self.file = zipfile.ZipFile(path)
        except (zipfile.BadZipFile, NotImplementedError, ValueError) as error:
            raise GraderError(f"cannot read {path} as a zip file: {error}") from None
        self.members = {_name(info): info for info in self.file.infolist()}
        self.names = sorted(self.members)

    def read(self, name: str, limit: int) -> bytes:
        info = self.members[name]
        try:
            with self.file.open(info) as stream:
                return stream.read(limit)
        except (zipfile.BadZipFile, zlib.error, RuntimeError, EOFError):
            raise Corrupt(
                f"{quoted(name)} cannot be read from the platform's zip file. "
                "Download the zip file again."
            ) from None

    @contextmanager
    def stream(self, name: str) -> Iterator[IO[bytes]]:
        """Opens a member that may be too large to hold in memory."""
        try:
            with self.file.open(self.members[name]) as stream:
                yield stream
        except (zipfile.BadZipFile, zlib.error, RuntimeError, EOFError):
            raise GraderError(
                f"{quoted(name)} in {self.path} is damaged; download the file again"
            ) from None

    def children(self, prefix: str) -> dict[str, bool]:
        """Maps the name of each item directly under `prefix` to whether it is a
        folder."""
        found = {}
        for index in range(bisect_left(self.names, prefix), len(self.names)):
            if not self.names[index].startswith(prefix):
                break
            name, slash, _ = self.names[index].removeprefix(prefix).partition("/")
            if name:
                found[name] = bool(slash)
        return found

    def file_ref(self, name: str, parts: tuple[str, ...]) -> FileRef:
        return FileRef(parts, partial(self.read, name))

    def files(self, prefix: str, limits: Limits) -> Iterator[FileRef]:
        """Yields all files under `prefix`, except for tool metadata such as .git."""
        remaining = limits.entries
        for index in range(bisect_left(self.names, prefix), len(self.names)):
            name = self.names[index]
            if not name.startswith(prefix):
                return
            inside = name.removeprefix(prefix)
            if unpack_main.is_tool_metadata(
                [os.fsencode(part) for part in inside.split("/")]
            ):
                continue
            remaining -= 1
            if remaining < 0:
                raise Refusal(
                    f"The submission contains more than {limits.entries} files. "
                    f"{ONLY_SOURCES}"
                )
            parts = member_path(inside)
            if parts and not name.endswith("/"):
                yield self.file_ref(name, parts)


def _name(info: zipfile.ZipInfo) -> str:
    """Returns a member's name. Tries UTF-8 even if the UTF-8 flag is not set, because
    many tools omit the flag."""
    name = info.orig_filename
    if not info.flag_bits & 0x800:
        try:
            name = name.encode("cp437").decode("utf-8")
        except UnicodeError:
            pass
    return name.replace("\\", "/")


@lru_cache(maxsize=2)
def _open_cached(path: Path, _size: int, _mtime_ns: int) -> ClassZip:
    return ClassZip(path)


def open_zip(path: Path) -> ClassZip:
    """Opens the zip file. The result is cached, because every submission is read from
    the same file."""
    status = path.stat()
    return _open_cached(path, status.st_size, status.st_mtime_ns)
