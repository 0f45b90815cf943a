"""A program that reads archives for the grader, to be run in a sandbox.

    python3 -I -S unpack_main.py FOLDER OUT ENTRIES UNPACKED FILE ARCHIVE =NAME...

It opens the FOLDER's files 0, 1, ... with libarchive, archives within them too, and
writes what it found to the file OUT/found as records: a kind, a depth, and a name and
data with their lengths (HEAD). The numbers are limits (Budget), the names those that
the archives had. Nothing is ever written under a name that an archive gives. The grader
believes none of it (archives.py). This file imports nothing of the grader, since the
sandbox has this file alone, and little else, since most of its time is to begin.
"""

from __future__ import annotations

import importlib
import locale
import os
import resource
import struct
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from typing import Any, BinaryIO

    Write = Callable[..., None]

HEAD = struct.Struct(">BBII")  # kind, depth of the archive, length of name and data
# The kinds of records. Those from REFUSED on say why an archive was given up.
READY, LISTED, FILE, LARGE, LOCKED, BROKEN, END = range(7)
REFUSED = 10
DAMAGED, MANY, BIG, LINK, PASSWORD, DEEP, UNNAMED = range(REFUSED, REFUSED + 7)

DEPTH_MAX = 3  # archives in archives
FOUND_MAX = 32 << 20  # bytes of files that are handed on
NAME_MAX = 1_000  # a longer name is cut here and refused by the grader
HOLD_MAX = 1 << 30  # bytes of memory

NO_ROOM = 74  # exit status: OUT cannot be written

# Of every system and tool that leaves folders and files in students' folders.
NOISE = frozenset(
    b".git .svn .hg .vscode .idea .vs .history .cache .ccls-cache .clangd .DS_Store "
    b"__MACOSX __pycache__ .Trashes .Spotlight-V100 .fseventsd .TemporaryItems "
    b".AppleDouble $RECYCLE.BIN Thumbs.db desktop.ini Icon\r".split(b" ")
)
SOURCES = (b".c", b".txt", b".text")
HEADER = (b".h",)  # of a student's own, such as ring_walk.h
ARCHIVES = (
    *(b".zip", b".tar", b".tgz", b".tbz", b".tbz2", b".txz", b".tlz", b".tzst"),
    *(b".gz", b".bz2", b".xz", b".lzma", b".lz", b".lz4", b".zst", b".z"),
    *(b".7z", b".rar", b".cab", b".lzh", b".lha", b".cpio", b".xar", b".iso"),
)
# Archives too, but of no interest here.
DOCUMENTS = (
    *(b".docx", b".xlsx", b".pptx", b".odt", b".ods", b".odp", b".pages", b".epub"),
    *(b".jar", b".whl", b".apk", b".svgz"),
)
# How archives begin, or what stands at an offset.
MAGIC = (
    *(
        (0, start)
        for start in (b"PK\3\4", b"PK\5\6", b"7z\xbc\xaf\x27\x1c", b"Rar!\x1a")
    ),
    *((0, start) for start in (b"\x1f\x8b", b"BZh", b"\xfd7zXZ\0", b"\x1f\x9d")),
    *((0, start) for start in (b"\x28\xb5\x2f\xfd", b"\x04\x22\x4d\x18", b"LZIP")),
    *((0, start) for start in (b"MSCF", b"xar!", b"07070")),
    (2, b"-lh"),
    (257, b"ustar"),
)
MAGIC_MAX = 262

FORMATS = "tar zip 7zip rar rar5 cab lha cpio xar iso9660 ar raw".split()
# No filter that starts a program, and no format that names files to be read (mtree).
FILTERS = "gzip bzip2 compress lzip lzma xz lz4 zstd uu rpm".split()
ZIP, RAW = 0x50000, 0x90000  # archive_format()
KIND, REGULAR, FOLDER = 0o170000, 0o100000, 0o040000


def is_noise(parts: list[bytes]) -> bool:
    """What tools leave behind: .git, __MACOSX and what is in them, ._ring.c."""
    return any(part in NOISE or part.startswith((b"._", b".#")) for part in parts)


def is_archive(name: bytes, start: bytes) -> bool:
    """Whether a file that begins so is worth opening."""
    if any(start[at : at + len(magic)] == magic for at, magic in MAGIC):
        return not name.lower().endswith(DOCUMENTS)
    return name.lower().endswith(ARCHIVES)


class Refused(Exception):
    def __init__(self, kind: int, name: bytes = b"") -> None:
        super().__init__(kind)
        self.kind, self.name = kind, name


class Budget:
    """What all archives of a submission may take together."""

    def __init__(self, entries: int, unpacked: int, file: int, archive: int) -> None:
        self.entries, self.bytes, self.found = entries, unpacked, FOUND_MAX
        self.file, self.archive = file, archive  # the largest that are read

    def unpack(self, size: int) -> None:
        self.bytes -= size
        if self.bytes < 0:
            raise Refused(BIG)


class Library:
    """The calls of libarchive that are needed."""

    def __init__(self) -> None:
        from ctypes import c_char_p, c_int, c_void_p, create_string_buffer

        self.buffer = create_string_buffer(65_536)
        # Without it, a compiler is started to find the library.
        os.environ.setdefault("LIBARCHIVE", "libarchive.so.13")
        self.ffi: Any = importlib.import_module("libarchive.ffi")
        self.ffi.logger.disabled = True  # warnings on what students packed
        self.error: Any = importlib.import_module("libarchive.exception").ArchiveError
        get, pointer = self.ffi.ffi, c_void_p
        get("read_support_format_rar5", [pointer], c_int)
        get("entry_is_encrypted", [pointer], c_int)
        get("read_has_encrypted_entries", [pointer], c_int)
        get("format", [pointer], c_int)
        get("filter_count", [pointer], c_int)
        get("entry_hardlink", [pointer], c_char_p)

    def open(self, data: bytes) -> Any:
        archive = self.ffi.read_new()
        for name in FORMATS:
            getattr(self.ffi, f"read_support_format_{name}")(archive)
        for name in FILTERS:
            getattr(self.ffi, f"read_support_filter_{name}")(archive)
        self.ffi.read_open_memory(archive, data, len(data))
        return archive


class Archive:
    """One archive, read from its beginning to its end."""

    def __init__(self, library: Library, data: bytes, name: bytes) -> None:
        self.library, self.ffi, self.name = library, library.ffi, name
        self.data = data  # libarchive reads it in place
        self.entry = self.ffi.entry_new()
        self.archive = None
        try:
            self.archive = library.open(data)
        except library.error:
            raise Refused(DAMAGED) from None

    def close(self) -> None:
        self.ffi.entry_free(self.entry)
        if self.archive is not None:
            self.ffi.read_free(self.archive)

    def names(self) -> Iterator[bytes]:
        while True:
            try:
                end = self.ffi.read_next_header2(self.archive, self.entry)
            except self.library.error:
                locked = self.ffi.read_has_encrypted_entries(self.archive) > 0
                raise Refused(PASSWORD if locked else DAMAGED) from None
            if end == self.ffi.ARCHIVE_EOF:
                return
            name = self.ffi.entry_pathname(self.entry)
            if name is None:  # marked as Unicode, but no valid Unicode
                raise Refused(UNNAMED)
            if self.ffi.format(self.archive) == RAW:
                if self.ffi.filter_count(self.archive) < 2:
                    raise Refused(DAMAGED)  # a file that is no archive at all
                name = self.name.rpartition(b".")[0] or b"data"
            yield name.replace(b"\\", b"/")  # as Windows writes it

    @property
    def kind(self) -> int:
        if self.ffi.entry_hardlink(self.entry):
            return 0
        return int(self.ffi.entry_filetype(self.entry)) & KIND or REGULAR

    @property
    def skipped(self) -> int:
        """The bytes that must be unpacked to get past the entry."""
        if self.ffi.format(self.archive) & 0xFF0000 == ZIP:
            return 0
        return max(0, int(self.ffi.entry_size(self.entry)))

    @property
    def locked(self) -> bool:
        return bool(self.ffi.entry_is_encrypted(self.entry) > 0)

    def read(self, limit: int) -> bytes:
        """At most so many bytes more of the entry."""
        found, buffer = bytearray(), self.library.buffer
        while len(found) < limit:
            most = min(len(buffer), limit - len(found))
            size = self.ffi.read_data(self.archive, buffer, most)
            if size == 0:
                break
            found += buffer.raw[:size]
        return bytes(found)


def unpack(
    library: Library, data: bytes, name: bytes, depth: int, budget: Budget, write: Write
) -> None:
    """Reports all entries of an archive, and of archives in it."""
    inner: list[tuple[bytes, bytes]] = []
    archive = Archive(library, data, name.rpartition(b"/")[2])
    above = name + b"/" if depth else b""
    try:
        for path in archive.names():
            if is_noise(path.split(b"/")):
                budget.unpack(archive.skipped)
                continue
            budget.entries -= 1
            if budget.entries < 0:
                raise Refused(MANY)
            kind = archive.kind
            if kind not in (REGULAR, FOLDER):
                raise Refused(LINK, path)
            full = above + path
            if kind == FOLDER or path.endswith(b"/"):
                write(LISTED, depth, full)
                budget.unpack(archive.skipped)
            elif (
                found := _file(archive, path, full, depth, budget, write)
            ) is not None:
                inner.append((full, found))
    finally:
        archive.close()
    for path, found in inner:
        try:
            if depth + 1 >= DEPTH_MAX:
                raise Refused(DEEP)
            unpack(library, found, path, depth + 1, budget, write)
        except Refused as refused:  # it counts only if nothing else has the files
            write(refused.kind, depth + 1, path, refused.name)


def _file(
    archive: Archive, path: bytes, full: bytes, depth: int, budget: Budget, write: Write
) -> bytes | None:
    """Reports one file. Returns its content if it is an archive."""
    header = b"_" in path and path.lower().endswith(HEADER)
    wanted = header or path.lower().endswith(SOURCES)
    if archive.locked:
        write(LOCKED if wanted else LISTED, depth, full)
        return None
    try:
        start = archive.read(budget.file + 1 if wanted else MAGIC_MAX)
        if is_archive(path, start):
            start += archive.read(budget.archive + 1 - len(start))
            budget.unpack(max(archive.skipped, len(start)))
            write(LISTED, depth, full)
            return start if len(start) <= budget.archive else None
    except archive.library.error:
        write(BROKEN if wanted else LISTED, depth, full)
        return None
    budget.unpack(max(archive.skipped, len(start)))
    if not wanted or (header and len(start) > budget.found):
        write(LISTED, depth, full)
    elif len(start) > budget.file:
        write(LARGE, depth, full)
    else:
        budget.found -= len(start)
        if budget.found < 0:
            raise Refused(BIG)
        write(FILE, depth, full, start)
    return None


def records(file: BinaryIO) -> Write:
    def write(kind: int, depth: int, name: bytes = b"", data: bytes = b"") -> None:
        name = name[: NAME_MAX + 1]
        try:
            file.write(HEAD.pack(kind, depth, len(name), len(data)) + name + data)
        except OSError:
            os._exit(NO_ROOM)

    return write


def limit_itself() -> None:
    """Where no sandbox does it."""
    for what, most in (
        (resource.RLIMIT_AS, HOLD_MAX),
        (resource.RLIMIT_CPU, 20),
        (resource.RLIMIT_FSIZE, 2 * FOUND_MAX),
        (resource.RLIMIT_CORE, 0),
    ):
        hard = resource.getrlimit(what)[1]
        most = most if hard == resource.RLIM_INFINITY else min(most, hard)
        resource.setrlimit(what, (most, hard))  # beyond it, a signal names the cause


def main(folder: str, out: str, *words: str) -> None:
    limit_itself()
    locale.setlocale(locale.LC_CTYPE, "C.UTF-8")  # libarchive converts names to it
    sys.path += ["/usr/lib/python3/dist-packages"]
    library = Library()
    budget = Budget(*map(int, words[:4]))
    with open(f"{out}/found", "wb", buffering=0) as file:
        write = records(file)
        write(READY, 0)
        for number, name in enumerate(words[4:]):
            with open(f"{folder}/{number}", "rb") as archive:
                data = archive.read()
            try:
                unpack(library, data, os.fsencode(name[1:]), 0, budget, write)
            except Refused as refused:
                write(refused.kind, 0, b"", refused.name)
            except MemoryError:
                write(BIG, 0)
            write(END, 0)


if __name__ == "__main__":
    main(*sys.argv[1:])
