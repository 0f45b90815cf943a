"""Hides files from the sandbox's user by means of file permissions.

Without namespaces and Landlock, student code can read every world-readable file. If the
grader runs as root, that code runs as a user who owns nothing and has no groups, so
removing the permissions of "other" users is enough to keep it out.
"""

import fcntl
import os
import stat
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from grader.common import toolchain
from grader.common.errors import GraderError, NoSandbox
from grader.common.paths import blocking_folder

OTHERS = 0o007


@contextmanager
def made_private(paths: Iterable[Path], required: bool = True) -> Iterator[None]:
    """Makes files and folders inaccessible to other users until the context exits. If
    that is `required` and a path stays readable, raises NoSandbox. Does nothing unless
    the grader runs as root, because student code otherwise runs as the grader's user.
    """
    resolved = {path.resolve() for path in paths if os.path.exists(path)}
    with ExitStack() as stack:
        hidden: set[Path] = set()
        problems = []
        for path in sorted(resolved) if os.geteuid() == 0 else ():
            if hidden.isdisjoint(path.parents) and (path.is_dir() or path.is_file()):
                try:
                    stack.enter_context(_private(path))
                    hidden.add(path)
                except OSError as error:
                    if required and not blocking_folder(path.parent):
                        problems.append(f"{path} ({error.strerror or error})")
        if problems:
            raise NoSandbox(
                f"this machine's sandbox cannot hide {problems[0]}, so no student code "
                "was run. Move it into a folder that other users cannot enter."
            )
        yield


def require_outside_toolchain(paths: Iterable[Path]) -> None:
    """Every sandbox exposes the compiler's folders, together with anything in them."""
    exposed = {p for p in toolchain.exposed_paths(compiles=True) if not p.is_symlink()}
    for path in paths:
        if inside := exposed.intersection(path.resolve().parents):
            raise GraderError(
                f"student code could read {path}, because the compiler needs "
                f"{min(inside)}; move it to another folder"
            )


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
