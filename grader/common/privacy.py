"""Keeps the grader's files away from other users.

Every command runs under private(), so each file and folder that it creates is private
unless it is created under public(). close() handles those that exist already.
"""

import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

GROUP_AND_OTHERS = 0o077
_outer_umasks: list[int] = []  # one for each active private(); the first is the user's


@contextmanager
def private() -> Iterator[None]:
    _outer_umasks.append(os.umask(GROUP_AND_OTHERS))
    try:
        yield
    finally:
        os.umask(_outer_umasks.pop())


@contextmanager
def public() -> Iterator[None]:
    """Restores the user's umask. This affects all threads of the process."""
    previous = os.umask(_outer_umasks[0]) if _outer_umasks else None
    try:
        yield
    finally:
        if previous is not None:
            os.umask(previous)


def close(path: Path, bits: int = GROUP_AND_OTHERS) -> None:
    """Removes other users' access to one of the kit's own files or folders. Skips
    links, devices, and shared folders such as /tmp."""
    with suppress(OSError):  # it may be missing, another user's, or on a read-only disk
        mode = path.lstat().st_mode
        is_shared = mode & stat.S_ISVTX
        if mode & bits and (stat.S_ISDIR(mode) or stat.S_ISREG(mode)) and not is_shared:
            path.chmod(stat.S_IMODE(mode) & ~bits)


def _chown(name: str | Path, owner: tuple[int, int], folder: int | None = None) -> None:
    with suppress(OSError):  # another shard may have renamed it
        status = os.stat(name, dir_fd=folder, follow_symlinks=False)
        # A file with another hard link may not be the kit's.
        is_file = stat.S_ISREG(status.st_mode) and status.st_nlink == 1
        if status.st_uid == 0 and (is_file or stat.S_ISDIR(status.st_mode)):
            os.chown(name, *owner, dir_fd=folder, follow_symlinks=False)


def hand_over(path: Path, owner: tuple[int, int]) -> None:
    """Gives root's files under `path` to a user and group. Follows no link."""
    if path.is_dir() and not path.is_symlink():
        if path.stat().st_mode & stat.S_ISVTX:
            return
        for _, folders, files, fd in os.fwalk(path):
            for name in (*folders, *files):
                _chown(name, owner, fd)
    _chown(path, owner)
