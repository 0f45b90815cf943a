"""Unpacks archives for the grader. Intended to run in a sandbox.

    python3 -I -S unpack_main.py FOLDER OUT ENTRIES UNPACKED FILE ARCHIVE =NAME...

Opens the files 0, 1, ... in FOLDER with libarchive, including nested archives, and
writes records to OUT/found. Each record is a header (HEAD) followed by a name and data.
The numeric arguments are limits (see Budget), and the NAMEs are the original names of
the archives. A path from an archive is never used to create a file, and the grader
validates all output (see archives.py).

This file must not import other grader modules, because they are not available in the
sandbox. It also keeps other imports to a minimum, because startup dominates its run
time.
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

HEAD = struct.Struct(">BBII")  # kind, nesting depth, name length, data length
# Record kinds. A kind of REFUSED or above gives the reason for rejecting an archive.
READY, LISTED, FILE, LARGE, ENCRYPTED, BROKEN, END = range(7)
REFUSED = 10
DAMAGED, TOO_MANY, TOO_BIG, LINK, PASSWORD, TOO_DEEP, BAD_NAME = range(
    REFUSED, REFUSED + 7
)

DEPTH_MAX = 3  # maximum nesting depth of archives
OUTPUT_MAX = 32 << 20  # maximum total bytes of file contents in the output
NAME_MAX = 1_000  # longer names are truncated here and refused by the grader
MEMORY_MAX = 1 << 30  # address space limit in bytes

NO_SPACE = 74  # exit status if OUT cannot be written

# Files and folders that operating systems and tools create in students' folders.
TOOL_METADATA = frozenset(
    b".git .svn .hg .vscode .idea .vs .history .cache .ccls-cache .clangd .DS_Store "
    b"__MACOSX __pycache__ .Trashes .Spotlight-V100 .fseventsd .TemporaryItems "
    b".AppleDouble $RECYCLE.BIN Thumbs.db desktop.ini Icon\r".split(b" ")
)
SOURCES = (b".c", b".txt", b".text")
HEADER = (b".h",)  # students' own headers, such as ring_walk.h
ARCHIVES = (
    *(b".zip", b".tar", b".tgz", b".tbz", b".tbz2", b".txz", b".tlz", b".tzst"),
    *(b".gz", b".bz2", b".xz", b".lzma", b".lz", b".lz4", b".zst", b".z"),
    *(b".7z", b".rar", b".cab", b".lzh", b".lha", b".cpio", b".xar", b".iso"),
)
# These formats are technically archives, but are never unpacked.
DOCUMENTS = (
    *(b".docx", b".xlsx", b".pptx", b".odt", b".ods", b".odp", b".pages", b".epub"),
    *(b".jar", b".whl", b".apk", b".svgz"),
)
# Magic numbers of archive formats, as (offset, bytes).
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
# Omit filters that run external programs, and formats that refer to external files
# (mtree).
FILTERS = "gzip bzip2 compress lzip lzma xz lz4 zstd uu rpm".split()
ZIP, RAW = 0x50000, 0x90000  # return values of archive_format()
KIND, REGULAR, FOLDER = 0o170000, 0o100000, 0o040000


def is_tool_metadata(parts: list[bytes]) -> bool:
    """Returns whether a path is tool metadata, such as .git/HEAD or ._ring.c."""
    return any(
        part in TOOL_METADATA or part.startswith((b"._", b".#")) for part in parts
    )


def is_archive(name: bytes, start: bytes) -> bool:
    """Returns whether a file looks like an archive, given its name and first bytes."""
    if any(start[at : at + len(magic)] == magic for at, magic in MAGIC):
        return not name.lower().endswith(DOCUMENTS)
    return name.lower().endswith(ARCHIVES)


class Refused(Exception):
    def __init__(self, kind: int, name: bytes = b"") -> None:
        super().__init__(kind)
        self.kind, self.name = kind, name


class Budget:
    """The limits that all archives of a submission share."""

    def __init__(self, entries: int, unpacked: int, file: int, archive: int) -> None:
        self.entries, self.bytes, self.output = entries, unpacked, OUTPUT_MAX
        # size limits for one file and for one nested archive
        self.file, self.archive = file, archive

    def unpack(self, size: int) -> None:
        self.bytes -= size
        if self.bytes < 0:
            raise Refused(TOO_BIG)


class Library:
    """Bindings for the required libarchive functions."""

    def __init__(self) -> None:
        from ctypes import c_char_p, c_int, c_void_p, create_string_buffer

        self.buffer = create_string_buffer(65_536)
        # Without this variable, ctypes runs a compiler to locate the library.
        os.environ.setdefault("LIBARCHIVE", "libarchive.so.13")
        self.ffi: Any = importlib.import_module("libarchive.ffi")
        self.ffi.logger.disabled = True  # suppress warnings about odd archives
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
    """A sequential reader for one archive."""

    def __init__(self, library: Library, data: bytes, name: bytes) -> None:
        self.library, self.ffi, self.name = library, library.ffi, name
        self.data = data  # keep the buffer alive, because libarchive does not copy it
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
                encrypted = self.ffi.read_has_encrypted_entries(self.archive) > 0
                raise Refused(PASSWORD if encrypted else DAMAGED) from None
            if end == self.ffi.ARCHIVE_EOF:
                return
            name = self.ffi.entry_pathname(self.entry)
            if name is None:  # the name is flagged as Unicode but is invalid
                raise Refused(BAD_NAME)
            if self.ffi.format(self.archive) == RAW:
                if self.ffi.filter_count(self.archive) < 2:
                    raise Refused(DAMAGED)  # neither an archive nor a compressed file
                name = self.name.rpartition(b".")[0] or b"data"
            yield name.replace(b"\\", b"/")  # normalize Windows path separators

    @property
    def kind(self) -> int:
        if self.ffi.entry_hardlink(self.entry):
            return 0
        return int(self.ffi.entry_filetype(self.entry)) & KIND or REGULAR

    @property
    def skipped(self) -> int:
        """Returns the number of bytes that must be decompressed to skip the entry."""
        if self.ffi.format(self.archive) & 0xFF0000 == ZIP:
            return 0
        return max(0, int(self.ffi.entry_size(self.entry)))

    @property
    def encrypted(self) -> bool:
        return bool(self.ffi.entry_is_encrypted(self.entry) > 0)

    def read(self, limit: int) -> bytes:
        """Reads up to `limit` more bytes of the current entry."""
        found, buffer = bytearray(), self.library.buffer
        while len(found) < limit:
            maximum = min(len(buffer), limit - len(found))
            size = self.ffi.read_data(self.archive, buffer, maximum)
            if size == 0:
                break
            found += buffer.raw[:size]
        return bytes(found)


def unpack(
    library: Library, data: bytes, name: bytes, depth: int, budget: Budget, write: Write
) -> None:
    """Writes records for all entries of an archive and of its nested archives."""
    inner: list[tuple[bytes, bytes]] = []
    archive = Archive(library, data, name.rpartition(b"/")[2])
    prefix = name + b"/" if depth else b""
    try:
        for path in archive.names():
            if is_tool_metadata(path.split(b"/")):
                budget.unpack(archive.skipped)
                continue
            budget.entries -= 1
            if budget.entries < 0:
                raise Refused(TOO_MANY)
            kind = archive.kind
            if kind not in (REGULAR, FOLDER):
                raise Refused(LINK, path)
            full = prefix + path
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
                raise Refused(TOO_DEEP)
            unpack(library, found, path, depth + 1, budget, write)
        # Record the refusal and continue. An unreadable nested archive matters only if
        # the lab's files are not found elsewhere.
        except Refused as refused:
            write(refused.kind, depth + 1, path, refused.name)


def _file(
    archive: Archive, path: bytes, full: bytes, depth: int, budget: Budget, write: Write
) -> bytes | None:
    """Writes the record for one file. Returns its contents if it is an archive."""
    header = b"_" in path and path.lower().endswith(HEADER)
    wanted = header or path.lower().endswith(SOURCES)
    if archive.encrypted:
        write(ENCRYPTED if wanted else LISTED, depth, full)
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
    if not wanted or (header and len(start) > budget.output):
        write(LISTED, depth, full)
    elif len(start) > budget.file:
        write(LARGE, depth, full)
    else:
        budget.output -= len(start)
        if budget.output < 0:
            raise Refused(TOO_BIG)
        write(FILE, depth, full, start)
    return None


def records(file: BinaryIO) -> Write:
    def write(kind: int, depth: int, name: bytes = b"", data: bytes = b"") -> None:
        name = name[: NAME_MAX + 1]
        try:
            file.write(HEAD.pack(kind, depth, len(name), len(data)) + name + data)
        except OSError:
            os._exit(NO_SPACE)

    return write


def set_resource_limits() -> None:
    """Sets resource limits, in case the program runs without a sandbox."""
    for rlimit, maximum in (
        (resource.RLIMIT_AS, MEMORY_MAX),
        (resource.RLIMIT_CPU, 20),
        (resource.RLIMIT_FSIZE, 2 * OUTPUT_MAX),
        (resource.RLIMIT_CORE, 0),
    ):
        hard = resource.getrlimit(rlimit)[1]
        maximum = maximum if hard == resource.RLIM_INFINITY else min(maximum, hard)
        # exceeding a soft limit raises a specific signal
        resource.setrlimit(rlimit, (maximum, hard))


def main(folder: str, out: str, *args: str) -> None:
    set_resource_limits()
    # libarchive converts names to the encoding of the locale.
    locale.setlocale(locale.LC_CTYPE, "C.UTF-8")
    sys.path += ["/usr/lib/python3/dist-packages"]
    library = Library()
    budget = Budget(*map(int, args[:4]))
    with open(f"{out}/found", "wb", buffering=0) as file:
        write = records(file)
        write(READY, 0)
        for number, name in enumerate(args[4:]):
            with open(f"{folder}/{number}", "rb") as archive:
                data = archive.read()
            try:
                unpack(library, data, os.fsencode(name[1:]), 0, budget, write)
            except Refused as refused:
                write(refused.kind, 0, b"", refused.name)
            except MemoryError:
                write(TOO_BIG, 0)
            write(END, 0)


if __name__ == "__main__":
    main(*sys.argv[1:])
