"""Creates and locks the work folder and the output folder of a grading run."""

import fcntl
import os
import socket
import tempfile
from contextlib import suppress
from pathlib import Path

from grader.common import disk
from grader.common.cleanup import remove_tree
from grader.common.errors import GraderError, StoreError
from grader.results import result as results


class work_folder:
    """A temporary folder that other users can traverse. Entering the context also
    removes stale folders left by killed runs."""

    def __enter__(self) -> Path:
        _remove_stale_folders(disk.temporary_folder())  # they may have filled the disk
        disk.require_work_space()
        parent = Path(tempfile.gettempdir())
        _remove_stale_folders(parent)
        try:
            new = Path(tempfile.mkdtemp(prefix="dynamo-new-"))
            new.chmod(0o711)
            self.lock = _lock(new)
            self.path = parent / f"dynamo-grade-{os.getpid()}-{new.name[11:]}"
            new.rename(self.path)
        except OSError as error:
            raise GraderError(
                f"cannot create a folder in {parent}: {error.strerror}; free some "
                "disk space or set TMPDIR"
            ) from None
        return self.path

    def __exit__(self, *_: object) -> None:
        remove_tree(self.path)
        if self.lock is not None:
            os.close(self.lock)


def _remove_stale_folders(parent: Path) -> None:
    for old in parent.glob("dynamo-grade-*"):
        with suppress(OSError):  # another run may have removed it first
            _remove_if_stale(old)


def _remove_if_stale(folder: Path) -> None:
    """Removes a work folder whose owner has exited. The owner's PID is meaningless if
    it runs in another container, so the folder's lock is checked as well."""
    owner = folder.name.split("-")[2]
    if not owner.isdigit() or Path("/proc", owner).exists():
        return
    if folder.is_symlink() or folder.stat().st_uid != os.geteuid():
        return
    lock = _lock(folder)
    if lock is not None:
        remove_tree(folder)
        os.close(lock)


def _lock(folder: Path) -> int | None:
    """Locks a folder and returns the descriptor, or None if it is already locked."""
    fd = os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
    try:
        fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        os.close(fd)
        return None
    return fd


class out_folder:
    """Creates and locks the output folder, and checks that it is writable. The lock is
    exclusive unless `shared` is set, which allows several shards to run at once."""

    def __init__(self, out: Path, shared: bool = False) -> None:
        self.out = out
        self.lock_mode = fcntl.LOCK_SH if shared else fcntl.LOCK_EX

    def __enter__(self) -> Path:
        try:
            for name in ("results", "logs"):
                (self.out / name).mkdir(parents=True, exist_ok=True)
            # NFS grants a shared lock only on a file that is open for reading.
            self.lock = open(self.out / ".lock", "a+", encoding="ascii")
        except OSError as error:
            raise StoreError(
                f"cannot write to {self.out}: {error.strerror}; choose another "
                "folder with --out"
            ) from None
        try:
            fcntl.flock(self.lock, self.lock_mode | fcntl.LOCK_NB)
        except OSError as error:
            self.lock.close()
            if not isinstance(error, (BlockingIOError, PermissionError)):
                raise StoreError(
                    f"cannot lock {self.out}: {error.strerror}; use --out to choose a "
                    "folder on a file system that supports locks"
                ) from None
            raise GraderError(
                f"another grading run is using {self.out}; wait for it to finish or "
                "choose another folder with --out"
            ) from None
        probe = self.out / f".probe-{socket.gethostname()}-{os.getpid()}"
        results.write_atomically(probe, b"x" * 4096)
        probe.unlink(missing_ok=True)
        return self.out

    def __exit__(self, *_: object) -> None:
        self.lock.close()
