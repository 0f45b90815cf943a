"""Unpacks archives for the grader. Intended to run in a sandbox.

    python3 -I -S unpack_main.py FOLDER OUT LIMIT,LIMIT,... =NAME...

Opens the files 0, 1, ... in FOLDER with libarchive, including nested archives, and
writes records to OUT/found. Each record is a header (HEAD) followed by a name and data.
The LIMITs are the arguments of Budget, and the NAMEs are the original names of the
archives. A path from an archive is never used to create a file, and the grader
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
import site
import struct
import sys
import zlib

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from typing import Any, BinaryIO

    Write = Callable[..., None]
    Record = tuple[int, bytes, bytes]  # kind, path, data

HEAD = struct.Struct(">BBII")  # kind, nesting depth, name length, data length
# Record kinds. READY precedes the entries of an archive. A kind of REFUSED or above
# gives the reason for rejecting an archive.
READY, LISTED, FILE, LARGE, ENCRYPTED, BROKEN, LINK, END = range(8)
REFUSED = 10
DAMAGED, TOO_MANY, TOO_BIG, PASSWORD, TOO_DEEP, BAD_NAME = range(REFUSED, REFUSED + 6)

DEPTH_MAX = 3  # maximum nesting depth of archives
CHAIN_MAX = 8  # maximum length of a chain of symbolic links or compression layers
HEADERS_MAX = 32 << 20  # bytes of tar headers that do not count as unpacked data
RECORDS_MAX = 128 << 20  # maximum size of the output file; exceeds Budget's quotas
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
C_FILES = (b".c", b".h", b".c.txt", b".h.txt")
HEADER = (b".h",)  # students' own headers, such as ring_walk.h
TEXTS = (b".md", b".markdown", b".txt", b".text")  # extensions of answers.md
PICTURES = tuple(b".png .jpg .jpeg .gif .webp .svg .bmp .tif .tiff .heic .avif".split())
OFFICE = tuple(b".docx .xlsx .pptx .odt .ods .odp .pages .epub".split())
REPORTS = tuple(b".pdf .doc .rtf .html .htm .tex .typ .rst .org .ipynb .csv".split())
SCENARIO = (b".scenario",)
LINKED = "for-markers"  # where `make handin` puts the files that answers.md links to
NOT_WRITTEN = (b".c", b".h", b".o", b".in", b".swp", b"~", b":zone.identifier")
ARCHIVES = (
    *(b".zip", b".tar", b".tgz", b".tbz", b".tbz2", b".txz", b".tlz", b".tzst"),
    *(b".gz", b".bz2", b".xz", b".lzma", b".lz", b".lz4", b".zst", b".z"),
    *(b".7z", b".rar", b".cab", b".lzh", b".lha", b".cpio", b".xar", b".iso"),
)
# These formats are technically archives, but are never unpacked.
DOCUMENTS = (*OFFICE, b".jar", b".whl", b".apk", b".svgz")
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
# (mtree). zlib handles gzip, because libarchive ignores gzip's checksum.
GZIP = b"\x1f\x8b"
FILTERS = "bzip2 compress lzip lzma xz lz4 zstd uu rpm".split()
ZIP, RAW, RAR4 = 0x50000, 0x90000, 0xD0000  # return values of archive_format()
KIND, REGULAR, FOLDER = 0o170000, 0o100000, 0o040000


def is_tool_metadata(parts: list[bytes]) -> bool:
    """Returns whether a path is tool metadata, such as .git/HEAD or ._ring.c."""
    return any(
        part in TOOL_METADATA or part.startswith((b"._", b".#")) for part in parts
    )


def is_linked(path: bytes) -> bool:
    """Returns whether a file is in the folder LINKED. Such a file is an attachment,
    whatever its name or contents."""
    return LINKED.encode() in path.split(b"/")[:-1]


def is_archive(name: bytes, start: bytes) -> bool:
    """Returns whether a file looks like an archive, given its name and first bytes."""
    if is_linked(name):
        return False
    if any(start[at : at + len(magic)] == magic for at, magic in MAGIC):
        return not name.lower().endswith(DOCUMENTS)
    return name.lower().endswith(ARCHIVES)


def is_answers(path: bytes) -> bool:
    """Returns whether a file may be a copy of answers.md, or a puzzle's answer."""
    name = path.lower().rpartition(b"/")[2]
    return name.endswith(SCENARIO) or (b"answer" in name and name.endswith(TEXTS))


def is_written(path: bytes) -> bool:
    """Returns whether a file may hold written work. Of the build output, only pictures
    qualify, because an answer may refer to a plot."""
    *folders, name = path.lower().split(b"/")
    if is_linked(path):
        return True
    if b"answer" in name:
        return not name.endswith(ARCHIVES + NOT_WRITTEN)
    if b"build" in folders:
        return name.endswith(PICTURES)
    return name.endswith(TEXTS + PICTURES + OFFICE + REPORTS + SCENARIO)


def is_wanted(path: bytes) -> bool:
    """Returns whether the grader needs the contents of a file."""
    return is_code(path) or is_written(path)


def is_code(path: bytes) -> bool:
    if is_answers(path) or is_linked(path):
        return False
    return path.lower().endswith(SOURCES + HEADER if b"_" in path else SOURCES)


class Unreadable(Exception):
    """An entry's data is corrupt, or is compressed in an unsupported way."""


class Refused(Exception):
    def __init__(self, kind: int, name: bytes = b"") -> None:
        super().__init__(kind)
        self.kind, self.name = kind, name


class Budget:
    """The limits that all archives of a submission share. Sizes are in bytes."""

    def __init__(
        self,
        entries: int,
        unpacked: int,
        source: int,
        archive: int,
        code: int,
        attachment: int,
        attachments: int,
    ) -> None:
        self.entries, self.bytes = entries, unpacked
        # size limits for one source file, one nested archive and one attachment
        self.source, self.archive, self.attachment = source, archive, attachment
        # Entries are read in the archive's order. Each kind of file has its own quota,
        # so that photos cannot displace code, and handouts cannot displace photos.
        self.quotas = dict.fromkeys(("answers", "text", "kit", "other"), attachments)
        self.quotas["code"] = code

    def unpack(self, size: int) -> None:
        self.bytes -= size
        if self.bytes < 0:
            raise Refused(TOO_BIG)

    def quota_of(self, path: bytes, size: int) -> str:
        """Returns the name of the quota that a wanted file counts toward."""
        if is_code(path) and path.lower().endswith(C_FILES):
            return "code"
        if size <= self.source and not is_linked(path):
            if is_answers(path):
                return "answers"
            if is_code(path):  # either notes or a renamed C file
                return "text"
        return "kit" if {b"build", b"handouts"} & set(path.split(b"/")) else "other"

    def limit(self, path: bytes, size: int) -> int:
        """Returns the size up to which a wanted file is unpacked, given the size that
        it declares."""
        quota = self.quota_of(path, size)
        if quota == "code":
            return self.source
        return min(self.attachment, self.quotas[quota])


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
        get("entry_symlink", [pointer], c_char_p)

    def open(self, data: bytes, formats: list[str], filters: list[str]) -> Any:
        archive = self.ffi.read_new()
        for name in formats:
            getattr(self.ffi, f"read_support_format_{name}")(archive)
        for name in filters:
            getattr(self.ffi, f"read_support_filter_{name}")(archive)
        self.ffi.read_open_memory(archive, data, len(data))
        return archive


class Archive:
    """A sequential reader for one archive. `raw_name` is the name of the only entry if
    the data is a plain file, or None if a plain file is not acceptable."""

    def __init__(
        self,
        library: Library,
        data: bytes,
        raw_name: bytes | None,
        formats: list[str] = FORMATS,
        filters: list[str] | None = None,
    ) -> None:
        self.library, self.ffi, self.raw_name = library, library.ffi, raw_name
        self.data = data  # keep the buffer alive, because libarchive does not copy it
        self.entry = self.ffi.entry_new()
        self.archive = None
        try:
            self.archive = library.open(data, formats, filters or [])
        except library.error:
            raise Refused(DAMAGED) from None

    def __enter__(self) -> Archive:
        return self

    def __exit__(self, *_: object) -> None:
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
                if self.raw_name is None:
                    raise Refused(DAMAGED)  # neither an archive nor a compressed file
                name = self.raw_name
            yield name.replace(b"\\", b"/")  # normalize Windows path separators

    @property
    def kind(self) -> int:
        return int(self.ffi.entry_filetype(self.entry)) & KIND or REGULAR

    @property
    def size(self) -> int:
        """Returns the size that the entry declares, or 0 if it is unknown."""
        return max(0, int(self.ffi.entry_size(self.entry)))

    @property
    def skipped(self) -> int:
        """Returns the number of bytes that must be decompressed to skip the entry."""
        return 0 if self.ffi.format(self.archive) & 0xFF0000 == ZIP else self.size

    @property
    def encrypted(self) -> bool:
        return bool(self.ffi.entry_is_encrypted(self.entry) > 0)

    def read(self, limit: int) -> bytes:
        """Reads up to `limit` more bytes of the current entry."""
        found, buffer = bytearray(), self.library.buffer
        while len(found) < limit:
            maximum = min(len(buffer), limit - len(found))
            try:
                size = self.ffi.read_data(self.archive, buffer, maximum)
            except self.library.error:
                raise Unreadable from None
            if size < 0:  # older versions of libarchive only warn about a bad checksum
                raise Unreadable
            if size == 0:
                break
            found += buffer.raw[:size]
        return bytes(found)

    def verify(self, contents: bytes) -> None:
        """Checks the entire contents of the current entry. libarchive ignores the CRC
        of an uncompressed RAR 4 entry and does not expose it, so search for it."""
        if self.ffi.format(self.archive) == RAR4:
            if struct.pack("<I", zlib.crc32(contents)) not in self.data:
                raise Unreadable


# ---- Compression ----


def _gunzip(data: bytes, limit: int) -> bytes:
    """Decompresses up to `limit` bytes of a gzip file, which may have many members."""
    found = bytearray()
    while data.startswith(GZIP) and len(found) < limit:
        member = zlib.decompressobj(16 + zlib.MAX_WBITS)
        found += member.decompress(data, limit - len(found))
        if not member.eof and len(found) < limit:
            raise Unreadable
        data = member.unused_data
    return bytes(found)


def decompress(library: Library, data: bytes, budget: Budget) -> bytes | None:
    """Removes all layers of compression, or returns None if there are none.

    A compressed stream ends with its checksum, so it must be read to the end before any
    of its contents can be trusted. A tar reader would stop before that.
    """
    limit = max(0, budget.bytes) + HEADERS_MAX
    for layers in range(CHAIN_MAX):
        try:
            if data.startswith(GZIP):
                data = _gunzip(data, limit)
            else:
                with Archive(library, data, b"data", ["raw"], FILTERS) as stream:
                    if library.ffi.filter_count(stream.archive) < 2:
                        return data if layers else None
                    next(stream.names(), None)
                    data = stream.read(limit)
        except (Unreadable, zlib.error):
            raise Refused(DAMAGED) from None
        if len(data) >= limit:
            raise Refused(TOO_BIG)
    raise Refused(DAMAGED)


# ---- Links ----


def find_contents(archive: Archive) -> list[tuple[bytes, int | None]]:
    """Returns each entry's path, and the index of the entry that holds its contents.
    The index is None for a device, and for a link to anything but a file of this
    archive. Links are resolved by name only, never through the file system."""
    paths: list[bytes] = []
    by_path: dict[bytes, int] = {}
    inodes: dict[int, int] = {}  # maps an entry to the first entry of the same file
    holders: dict[int, int] = {}  # maps that first entry to the entry with the data
    symlinks: dict[int, bytes] = {}
    for index, path in enumerate(archive.names()):
        hardlink = archive.ffi.entry_hardlink(archive.entry)
        symlink = archive.ffi.entry_symlink(archive.entry)
        inodes[index] = index
        if hardlink:
            first = by_path.get(os.path.normpath(hardlink.replace(b"\\", b"/")))
            inodes[index] = index if first is None else inodes[first]
            if archive.ffi.entry_size(archive.entry) > 0:  # cpio stores the data last
                holders[inodes[index]] = index
        elif symlink:
            target = os.path.join(os.path.dirname(path), symlink)
            symlinks[index] = os.path.normpath(target)
        elif archive.kind == REGULAR:
            holders[index] = index
        paths.append(path)
        by_path[os.path.normpath(path)] = index

    def holder_of(index: int) -> int | None:
        for _ in range(CHAIN_MAX):
            if inodes[index] not in symlinks:
                return holders.get(inodes[index])
            if symlinks[inodes[index]] not in by_path:
                break
            index = by_path[symlinks[inodes[index]]]
        return None

    return [(path, holder_of(index)) for index, path in enumerate(paths)]


# ---- Entries ----


def unpack(
    library: Library, data: bytes, name: bytes, depth: int, budget: Budget, write: Write
) -> None:
    """Writes records for all entries of an archive and of its nested archives."""
    raw_name = None
    if (plain := decompress(library, data, budget)) is not None:
        data, raw_name = plain, os.path.basename(name).rpartition(b".")[0] or b"data"
    with Archive(library, data, raw_name) as archive:
        contents = find_contents(archive)
    prefix = name + b"/" if depth else b""
    found: list[Record] = []
    try:
        with Archive(library, data, raw_name) as archive:
            for record in _entries(archive, contents, budget):
                found.append(record)
    except Refused as refused:
        if refused.kind == DAMAGED:  # the remaining files could be an older version
            found.clear()
        raise
    finally:
        for kind, path, text in found:
            write(kind, depth, prefix + path, text if kind == FILE else b"")
    for kind, path, inner in found:
        try:
            if kind == BROKEN and is_archive(path, b""):
                raise Refused(DAMAGED)
            if kind == LISTED and inner:
                if depth + 1 >= DEPTH_MAX:
                    raise Refused(TOO_DEEP)
                write(READY, depth + 1, prefix + path)
                unpack(library, inner, prefix + path, depth + 1, budget, write)
        # Record the refusal and continue. An unreadable nested archive matters only if
        # the lab's files are not found elsewhere.
        except Refused as refused:
            if not is_written(path):  # a document can resemble an archive
                write(refused.kind, depth + 1, prefix + path, refused.name)
        except MemoryError:
            write(TOO_BIG, depth + 1, prefix + path)


def _entries(
    archive: Archive, contents: list[tuple[bytes, int | None]], budget: Budget
) -> Iterator[Record]:
    """Yields a record for each entry. `contents` is the result of find_contents()."""
    names: dict[int | None, list[bytes]] = {}
    for path, holder in contents:
        if not is_tool_metadata(path.split(b"/")):
            names.setdefault(holder, []).append(path)
    for index, path in enumerate(archive.names()):
        if not is_tool_metadata(path.split(b"/")):
            budget.entries -= 1
            if budget.entries < 0:
                raise Refused(TOO_MANY)
            if contents[index][1] is None:
                unusable = archive.kind != FOLDER and is_wanted(path)
                yield LINK if unusable else LISTED, path, b""
        if index in names:
            yield from _file(archive, names[index], budget)
        else:
            budget.unpack(archive.skipped)


def _file(archive: Archive, paths: list[bytes], budget: Budget) -> Iterator[Record]:
    """Reads the current entry, and yields a record for each of its names. The record of
    a nested archive is LISTED and has data."""
    wanted = [path for path in paths if is_wanted(path)]
    others = [path for path in paths if not is_wanted(path)]
    if archive.encrypted:
        yield from ((ENCRYPTED, path, b"") for path in wanted)
        yield from ((LISTED, path, b"") for path in others)
        return
    limit = max((budget.limit(path, archive.size) for path in wanted), default=-1)
    if archive.size > limit:  # do not decompress a file only to discard it
        limit = budget.source if any(map(is_code, paths)) else -1
    try:
        start = archive.read(max(limit + 1, MAGIC_MAX))
        packed = [p for p in paths if is_archive(p, start) and not is_answers(p)]
        if packed:
            start += archive.read(budget.archive + 1 - len(start))
        if len(start) <= (budget.archive if packed else limit):
            archive.verify(start)
    except Unreadable:
        yield from ((BROKEN, path, b"") for path in paths)
        return
    budget.unpack(max(archive.skipped, len(start)))
    if packed:
        yield LISTED, packed[0], start if len(start) <= budget.archive else b""
        wanted = [path for path in wanted if not is_code(path)]
    yield from ((LISTED, path, b"") for path in others)
    for path in wanted:
        quota = budget.quota_of(path, archive.size)
        if path.lower().endswith(HEADER) and len(start) > budget.quotas[quota]:
            yield LISTED, path, b""
        elif len(start) > min(limit, budget.limit(path, archive.size)):
            yield LARGE, path, b""
        else:
            budget.quotas[quota] -= len(start)
            if budget.quotas[quota] < 0:
                raise Refused(TOO_BIG)
            yield FILE, path, start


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
        (resource.RLIMIT_FSIZE, RECORDS_MAX),
        (resource.RLIMIT_CORE, 0),
    ):
        hard = resource.getrlimit(rlimit)[1]
        maximum = maximum if hard == resource.RLIM_INFINITY else min(maximum, hard)
        # exceeding a soft limit raises a specific signal
        resource.setrlimit(rlimit, (maximum, hard))


def main(folder: str, out: str, limits: str, *names: str) -> None:
    set_resource_limits()
    # libarchive converts names to the encoding of the locale.
    locale.setlocale(locale.LC_CTYPE, "C.UTF-8")
    # Python runs with -S, so it has not added the folders of installed packages.
    sys.path += site.getsitepackages([os.path.dirname(os.path.dirname(sys.executable))])
    library = Library()
    budget = Budget(*map(int, limits.split(",")))
    with open(f"{out}/found", "wb", buffering=0) as file:
        write = records(file)
        write(READY, 0)
        for number, name in enumerate(names):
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
