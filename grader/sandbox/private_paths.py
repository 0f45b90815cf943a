"""Hides files from the sandbox's user by means of file permissions.

Without namespaces and Landlock, student code can read every world-readable file. If the
grader runs as root, that code runs as a user who owns nothing and has no groups, so
removing the permissions of "other" users is enough to keep it out.
"""

from __future__ import annotations

import fcntl
import os
import stat
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

OTHERS = 0o007


@contextmanager
def made_private(paths: Iterable[Path]) -> Iterator[None]:
    """Makes files and folders inaccessible to other users until the context exits.
    Prints a warning for each path that stays readable. Does nothing unless the grader
    runs as root, because student code otherwise runs as the grader's own user."""
    resolved = {path.resolve() for path in paths if path.exists()}
    with ExitStack() as stack:
        hidden: set[Path] = set()
        for path in sorted(resolved) if os.geteuid() == 0 else ():
            if hidden.isdisjoint(path.parents):
                try:
                    stack.enter_context(_private(path))
                    hidden.add(path)
                except OSError as error:
                    print(f"Warning: cannot hide {path} from student code: {error}")
        yield


@contextmanager
def _private(path: Path) -> Iterator[None]:
    """Concurrent graders each hold a shared lock on the path. The permissions are
    restored only if no other grader is running, so the path may stay private."""
    if Path(tempfile.gettempdir()).resolve().is_relative_to(path):
        raise OSError("it contains the sandbox; set TMPDIR to a folder outside it")
    fd = os.open(path, os.O_RDONLY | os.O_CLOEXEC)
    try:
        with suppress(OSError):  # some file systems have no locks
            fcntl.flock(fd, fcntl.LOCK_SH)
        mode = stat.S_IMODE(os.fstat(fd).st_mode)
        if mode & OTHERS:
            os.fchmod(fd, mode & ~OTHERS)
        try:
            yield
        finally:
            if mode & OTHERS and not _is_locked_by_another_grader(fd):
                with suppress(OSError):
                    os.fchmod(fd, mode)
    finally:
        os.close(fd)


def _is_locked_by_another_grader(fd: int) -> bool:
    """Takes the exclusive lock if possible. Returns False if locks are unsupported."""
    try:
        fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False
