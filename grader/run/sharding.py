"""Divides a class into shards, so that several machines can grade it.

All machines write to the same results folder. A shard may safely be graded twice, even
concurrently. Each student is graded under a lock, so the second grader finds the stored
grade.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TextIO, TypeVar

from grader.common.errors import GraderError, StoreError

T = TypeVar("T")


@dataclass(frozen=True)
class Share:
    """Shard number `part` out of `of`, counting from 1."""

    part: int
    of: int

    def select(self, items: Sequence[T]) -> list[T]:
        return list(items[self.part - 1 :: self.of])


def parse(text: str) -> Share:
    found = re.fullmatch(r"0*(\d{1,6})/0*(\d{1,6})", text, re.ASCII)
    if found and 1 <= int(found[1]) <= int(found[2]):
        return Share(int(found[1]), int(found[2]))
    raise GraderError(
        f"--share {text}: expected the shard number and the number of shards, for "
        "example from 1/40 to 40/40"
    )


def fingerprint(download: Path, version: str) -> str:
    """Returns a hash that changes when submissions are added or replaced, or when
    `version` changes. It covers file names and sizes, which are the same in every copy
    of the download."""
    sizes = [("", download.stat().st_size)] if download.is_file() else []
    for folder, subfolders, names in os.walk(download):
        subfolders[:] = [name for name in subfolders if not name.startswith(".")]
        # Limit the depth, because os.walk may be recursive. Intake enforces a much
        # lower limit, so valid submissions are unaffected.
        if len(Path(folder).relative_to(download).parts) > 100:
            subfolders.clear()
        if "results" in subfolders and ".lock" in names:  # the grader's own output
            subfolders.clear()
            continue
        paths = [Path(folder, name) for name in names if not name.startswith(".")]
        sizes += [(str(p.relative_to(download)), p.lstat().st_size) for p in paths]
    return hashlib.sha256(ascii((version, sorted(sizes))).encode()).hexdigest()


class StudentLocks:
    """Per-student locks, implemented as byte-range locks on a single file. Such locks
    work on network file systems and are released when their holder dies. No locks are
    taken unless `shared` is set."""

    def __init__(self, out: Path, shared: bool) -> None:
        self.path, self.shared = out / ".turns", shared
        self.file: TextIO | None = None

    def __enter__(self) -> StudentLocks:
        if not self.shared:
            return self
        try:  # Keep the file open, because closing it would release all of the locks.
            self.file = open(self.path, "a", encoding="ascii")
        except OSError as error:
            raise StoreError(f"cannot write {self.path}: {error.strerror}") from None
        return self

    def __exit__(self, *_: object) -> None:
        if self.file is not None:
            self.file.close()

    @contextmanager
    def lock(self, student: str) -> Iterator[None]:
        """Holds a student's lock, waiting while another machine grades that student."""
        if self.file is None:
            yield
            return
        offset = int.from_bytes(hashlib.sha256(student.encode()).digest()[:7], "big")
        try:
            fcntl.lockf(self.file, fcntl.LOCK_EX, 1, offset)
        except OSError as error:
            raise StoreError(
                f"cannot lock {self.path}: {error.strerror}; grade on a single "
                "machine, or give each machine its own --out folder and merge them "
                "with 'collect --add'"
            ) from None
        try:
            yield
        finally:
            fcntl.lockf(self.file, fcntl.LOCK_UN, 1, offset)
