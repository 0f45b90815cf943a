"""Detects a full disk or a read-only folder, and formats the message for each.

main() passes every error to explain(), so a command only has to let the OSError
propagate, or raise its own error while it handles the OSError.
"""

import errno
import os
import tempfile
from collections.abc import Iterable
from pathlib import Path

from grader.common.errors import StoreError

MB = 1 << 20
# The free space that building and testing one submission may need.
WORK_BYTES = 128 * MB
# A disk with less free space than this is assumed to have caused a failure.
ALMOST_FULL_BYTES = MB
FULL = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)


def is_almost_full(folder: Path, size: int = ALMOST_FULL_BYTES) -> bool:
    """A quick check, which does not detect a disk quota."""
    try:
        stats = os.statvfs(folder)
    except OSError:
        return False
    if stats.f_blocks == 0:  # some virtual file systems report no size
        return False
    has_no_inodes = stats.f_files > 0 and stats.f_favail == 0
    return has_no_inodes or stats.f_bavail * stats.f_frsize < size


def has_work_space(folder: Path) -> bool:
    if is_almost_full(folder, WORK_BYTES):
        return False
    try:  # Allocate the space to detect a disk quota, which statvfs omits.
        with tempfile.TemporaryFile(dir=folder) as file:
            os.posix_fallocate(file.fileno(), 0, WORK_BYTES)
    except OSError:
        return False
    return True


def temporary_folder() -> Path:
    """Unlike tempfile.gettempdir(), does not skip a folder that is full."""
    folder = os.environ.get("TMPDIR") or "/tmp"
    return Path(folder if os.access(folder, os.W_OK) else tempfile.gettempdir())


def _existing(path: Path) -> Path:
    path = path.absolute()
    return next(each for each in (path, *path.parents) if os.path.exists(each))


def full(path: Path | str, number: int = errno.ENOSPC) -> str:
    return (
        f"cannot write {path}: {os.strerror(number)}. Stored data is intact; free some "
        "disk space, and run the same command again"
    )


def no_work_space(folder: Path) -> str:
    return (
        f"the disk that contains {folder} is full: grading needs {WORK_BYTES // MB} MB "
        "for temporary files. Stored data is intact; free some disk space or set "
        "TMPDIR, and run the same command again"
    )


def require_work_space() -> None:
    """Raises StoreError if TMPDIR lacks the space to grade a submission."""
    if is_almost_full(folder := temporary_folder(), WORK_BYTES):
        raise StoreError(no_work_space(folder))


def _read_only_part(path: Path) -> Path | None:
    """Returns the folder or file that keeps this user from writing `path`. Returns None
    if it is unreadable too, because the denied operation may then have been a read."""
    parts = _existing(path.absolute().parent), _existing(path)
    if not all(os.access(p, os.R_OK | (os.X_OK if p.is_dir() else 0)) for p in parts):
        return None
    return next((each for each in parts if not os.access(each, os.W_OK)), None)


def describe(error: OSError, path: Path) -> str | None:
    """Returns the message if `path` is on a full disk or in a read-only folder."""
    if error.errno in FULL:
        return full(path, error.errno)
    if error.errno in (errno.EROFS, errno.EACCES) and (part := _read_only_part(path)):
        return (
            f"cannot write {path}, because {part} is read-only. Make it writable or "
            "work in a copy, and run the same command again"
        )
    return None


def explain(error: BaseException, folders: Iterable[Path] = ()) -> str | None:
    """Returns the message if a full disk or a read-only folder caused `error`, or else
    None. A failed write() does not name its file, so `folders` and TMPDIR are then
    searched for the full disk."""
    cause: BaseException | None = error
    while cause is not None and not isinstance(cause, OSError):
        cause = cause.__cause__ or cause.__context__
    if cause is None:
        return None
    if isinstance(name := cause.filename2 or cause.filename, (str, bytes, Path)):
        return describe(cause, Path(os.fsdecode(name)))
    places = [*folders, temporary_folder()]
    place = next((each for each in places if is_almost_full(_existing(each))), None)
    if cause.errno in FULL:
        return full(place or "a file", cause.errno)
    # shutil.copytree() and tempfile.gettempdir() discard the original error.
    is_vague = cause is error and cause.errno in (None, errno.ENOENT)
    return full(place) if place and is_vague else None
