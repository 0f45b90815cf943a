"""Unpacks students' archives in a sandbox, or refuses them with a reason.

unpack_main.py is the program that runs in the sandbox. Its output is treated as
untrusted input. A problem that the student must fix is reported as a Refusal, and a
failure of the grading machine as an OSError.
"""

import errno
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from grader.common import toolchain
from grader.intake import unpack_main
from grader.intake.folder_reader import (
    ONLY_SOURCES,
    BrokenLink,
    Corrupt,
    LoadedFile,
    Refusal,
    quoted,
    read_regular,
    size_text,
    source_too_large,
    split_path,
)
from grader.sandbox.command_prefix import BUILD_LIMITS
from grader.sandbox.process import NO_ENVIRONMENT
from grader.sandbox.slot import Slot, SlotConfig
from labs.course.lab import ATTACHMENT_KB, ATTACHMENTS_KB, CODE_KB, Limits

PROGRAM = Path(unpack_main.__file__)
NOBODY = 65534
MAX_CHAR_BYTES = 4  # maximum input bytes per decoded byte (CRLF in UTF-16)
DAMAGED = (
    "The archive cannot be read: it is damaged or in an unsupported format. Create a "
    "new .zip file and check its contents before you submit it."
)


@dataclass(frozen=True)
class Packed:
    """An archive in a submission. `parts` is its path within the submission, and is
    empty if the archive is the entire submission."""

    name: str
    data: bytes
    parts: tuple[str, ...] = ()


@dataclass(frozen=True)
class Unpacked:
    """The files unpacked from an archive. If the archive could not be read, `refusal`
    gives the reason. `inner` does the same for a nested archive."""

    loaded_files: list[LoadedFile]
    refusal: Refusal | None = None
    inner: Refusal | None = None


_EXTENSION = re.compile(
    r"(\.(tar|cpio))?("
    + "|".join(re.escape(extension.decode()) for extension in unpack_main.ARCHIVES)
    + r")$",
    re.IGNORECASE,
)


def archive_stem(name: str) -> str | None:
    """Returns the name without its archive extension, or None if it has no such
    extension."""
    extension = _EXTENSION.search(name)
    return name[: extension.start()] or None if extension is not None else None


def member_path(name: str) -> tuple[str, ...]:
    """Splits the path of an archive member into components. Raises Refusal if the path
    points outside the archive. For a document or picture, strips the components that
    point outside instead."""
    parts = split_path(name)
    if unpack_main.is_written(os.fsencode(name)):
        return tuple(part for part in parts if part != "..")
    if name.startswith("/") or name[1:3] == ":/":
        raise Refusal(
            f"The path {quoted(name)} is absolute. Create the archive from inside "
            "your folder, using relative paths."
        )
    if ".." in parts:
        raise Refusal(
            f"The path {quoted(name)} uses '..' to point outside the archive. Create "
            "the archive from inside your folder."
        )
    return parts


def too_large(limits: Limits) -> Refusal:
    limit = size_text(limits.archive_kb)
    return Refusal(f"The archive is larger than {limit}. {ONLY_SOURCES}")


def unpack_all(
    archives: Sequence[Packed], limits: Limits, slot_config: SlotConfig | None
) -> list[Unpacked]:
    """Unpacks the archives and returns one result for each, in the same order."""
    if not archives:
        return []
    source_kb = MAX_CHAR_BYTES * limits.source_kb
    sizes_kb = [limits.unpacked_kb, source_kb, limits.archive_kb]
    sizes_kb += [CODE_KB, ATTACHMENT_KB, ATTACHMENTS_KB]
    budget = [limits.entries, *(1024 * each for each in sizes_kb)]
    args = [",".join(map(str, budget)), *(f"={each.name}" for each in archives)]
    files = {str(number): each.data for number, each in enumerate(archives)}
    if slot_config is None:
        records, fault = _run_unsandboxed(files, args)
    else:
        records, fault = _run_sandboxed(files, args, slot_config)
    return _parse_output(records, fault, archives, limits)


# ---- Running the unpacker ----

# The unpacker's records, and a refusal if it stopped early.
Output = tuple[bytes, Refusal | None]


def _run_sandboxed(
    files: Mapping[str, bytes], args: list[str], slot_config: SlotConfig
) -> Output:
    out = Path("archives")
    with Slot(
        slot_config.confine, slot_config.level, slot_config.slot, slot_config.root
    ) as slot:
        done = slot.run_build(
            [toolchain.python(), "-I", "-S", "-B", "@kit", "@source", "@out", *args],
            kit=PROGRAM,
            files=files,
            out=out,
            limits=replace(
                BUILD_LIMITS, processes=8, file_mb=unpack_main.RECORDS_MAX >> 20
            ),
        )
        records = _read_output(slot.host_file(out).with_name("found"))
    return records, _check_exit(
        records, done.returncode, done.reason or "", done.output
    )


def _run_unsandboxed(files: Mapping[str, bytes], args: list[str]) -> Output:
    """Runs the unpacker without a sandbox. The unpacker sets its own resource limits,
    and runs as the user nobody if the grader runs as root."""
    with tempfile.TemporaryDirectory(prefix="archives-") as folder:
        work_dir = Path(folder)
        program, out = work_dir / "unpack_main.py", work_dir / "out"
        shutil.copyfile(PROGRAM, program)
        out.mkdir()
        for name, data in files.items():
            (work_dir / name).write_bytes(data)
        user: dict[str, Any] = {}
        if os.geteuid() == 0:
            for path in (work_dir, *work_dir.iterdir()):
                os.chown(path, NOBODY, NOBODY)
            user = {"user": NOBODY, "group": NOBODY, "extra_groups": ()}
        try:
            done: subprocess.CompletedProcess[bytes] = subprocess.run(
                [toolchain.python(), "-I", "-S", "-B", program, work_dir, out, *args],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                cwd="/",
                env=NO_ENVIRONMENT,
                timeout=60,
                check=False,
                **user,
            )
        except subprocess.TimeoutExpired as error:
            raise OSError(errno.ETIMEDOUT, "the archive unpacker timed out") from error
        records = _read_output(out / "found")
    return records, _check_exit(records, done.returncode, "", done.stdout)


def _read_output(path: Path) -> bytes:
    try:
        return read_regular(path, unpack_main.RECORDS_MAX)
    except (FileNotFoundError, Refusal):
        return b""


def _check_exit(
    records: bytes, status: int, reason: str, output: bytes
) -> Refusal | None:
    """Returns a Refusal if the archive made the unpacker fail, or None on success.
    Raises OSError for other failures, such as a failed start, a full disk or an
    external kill."""
    if status == 0:
        return None
    last_line = output.decode("utf-8", "replace").strip().rpartition("\n")[2]
    if status == unpack_main.NO_SPACE:
        raise OSError(errno.ENOSPC, "not enough disk space to unpack an archive")
    if "No module named 'libarchive" in last_line or "libarchive.so" in last_line:
        raise OSError(
            errno.ENOENT,
            "cannot unpack archives; install python3-libarchive-c",
        )
    if (
        not records
        or reason == "wall"
        or (status == -9 and reason not in ("time", "memory"))
    ):
        raise OSError(
            errno.EIO, f"the archive unpacker exited with status {status}: {last_line}"
        )
    if reason in ("time", "memory") or status == -24:  # SIGXCPU
        return Refusal(
            f"Unpacking the archive takes too much time or memory. {ONLY_SOURCES}"
        )
    return Refusal(DAMAGED)


# ---- Parsing the unpacker's output ----


def _records(records: bytes) -> Iterator[tuple[int, int, bytes, bytes]]:
    """Yields (kind, depth, name, data) for each record, ignoring a truncated last
    record."""
    offset = 0
    while offset + unpack_main.HEAD.size <= len(records):
        kind, depth, name, data = unpack_main.HEAD.unpack_from(records, offset)
        offset += unpack_main.HEAD.size
        if offset + name + data > len(records):
            return
        yield (
            kind,
            depth,
            records[offset : offset + name],
            records[offset + name : offset + name + data],
        )
        offset += name + data


def _parse_output(
    records: bytes, fault: Refusal | None, archives: Sequence[Packed], limits: Limits
) -> list[Unpacked]:
    done: list[Unpacked] = []
    current = Unpacked([])
    is_nested = False  # whether only archives inside the current one remain
    for kind, depth, name, data in _records(records):
        if len(done) == len(archives):
            break
        if kind == unpack_main.END:
            done.append(current)
            current, is_nested = Unpacked([]), False
        elif kind == unpack_main.READY:
            is_nested = depth > 0
        elif current.refusal is None:
            try:
                _add_record(
                    current.loaded_files,
                    kind,
                    os.fsdecode(name),
                    data,
                    archives[len(done)],
                    limits,
                )
            except Refusal as refusal:
                current = (
                    replace(current, inner=current.inner or refusal)
                    if depth
                    else replace(current, refusal=refusal)
                )
    if is_nested and fault:
        done.append(replace(current, inner=current.inner or fault))
        current = Unpacked([])
    while len(done) < len(archives):
        done.append(
            replace(current, refusal=current.refusal or fault or Refusal(DAMAGED))
        )
        current = Unpacked([])
    return done


def _add_record(
    loaded_files: list[LoadedFile],
    kind: int,
    name: str,
    data: bytes,
    archive: Packed,
    limits: Limits,
) -> None:
    if kind >= unpack_main.REFUSED:
        raise _refusal_for(kind, os.fsdecode(data) or archive.name, limits)
    parts = (*archive.parts, *member_path(name))
    if not parts or not unpack_main.is_wanted(os.fsencode(name)):
        return
    if kind == unpack_main.LISTED:
        return
    problem = {
        unpack_main.LARGE: source_too_large(name, limits),
        unpack_main.ENCRYPTED: Refusal(
            f"{quoted(name)} is encrypted. Create the archive without a password."
        ),
        unpack_main.BROKEN: Corrupt(
            f"{quoted(name)} cannot be unpacked. Create a new .zip file and check "
            "its contents before you submit it."
        ),
        unpack_main.LINK: BrokenLink(
            f"{quoted(name)} is a device, or a link to a file that is not in the "
            "archive. Submit the actual file instead."
        ),
    }.get(kind)
    loaded_files.append(LoadedFile(parts, problem or data))


def _refusal_for(kind: int, name: str, limits: Limits) -> Refusal:
    messages = {
        unpack_main.TOO_MANY: (
            f"The archive contains more than {limits.entries} files. {ONLY_SOURCES}"
        ),
        unpack_main.TOO_BIG: (
            f"The archive unpacks to more than {size_text(limits.unpacked_kb)}. "
            f"{ONLY_SOURCES}"
        ),
        unpack_main.PASSWORD: "The archive is encrypted. Create it without a password.",
        unpack_main.TOO_DEEP: (
            f"Archives are nested too deeply in {quoted(name)}. "
            "Submit a single archive."
        ),
        unpack_main.BAD_NAME: (
            "The archive contains a file name that cannot be decoded. "
            "Use only ASCII characters in file names."
        ),
    }
    return Refusal(messages.get(kind, DAMAGED))
