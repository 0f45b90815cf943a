"""Allocates a user ID to each slot, so that resource limits and process cleanup affect
only that slot.

Switching users requires root. The IDs have no entry in the password file. Two graders
must never share an ID, because each grader cleans up by killing all processes of that
user. An ID is therefore reserved with a lock file, and also with an abstract Unix
socket, which is visible to graders in a chroot. Neither is shared between containers,
so each container starts its search at a different ID.
"""

import fcntl
import os
import pwd
import socket
import stat
from contextlib import suppress
from pathlib import Path

from grader.common.errors import GraderError

FIRST_ID = 64700
LAST_ID = 65499  # the IDs around 65534 are reserved
COUNT = LAST_ID - FIRST_ID + 1
LOCK_FOLDER = Path("/run/lock")


class SlotUser:
    """A lease on one user ID, held until release() is called."""

    def __init__(self, index: int) -> None:
        self.uid, self._lock, self._socket = _lease(index)

    def release(self) -> None:
        self._socket.close()
        os.close(self._lock)


def _lease(index: int) -> tuple[int, int, socket.socket]:
    first = _first_offset()
    for offset in range(COUNT):
        uid = FIRST_ID + (first + index + offset) % COUNT
        if _is_in_passwd(uid):
            continue
        lock = _try_lock(uid)
        if lock is None:
            continue
        sock = _try_bind(uid)
        if sock is not None and not _is_running(uid):
            return uid, lock, sock
        if sock is not None:
            sock.close()
        os.close(lock)
    raise GraderError(
        f"no user ID from {FIRST_ID} to {LAST_ID} is free for slot {index}; stop "
        "other graders on this machine or use fewer jobs"
    )


def _first_offset() -> int:
    """Returns an offset derived from the PID namespace, or 0 if /proc is missing."""
    try:
        return os.stat("/proc/self/ns/pid").st_ino * 61 % COUNT
    except OSError:
        return 0


def _try_bind(uid: int) -> socket.socket | None:
    """Binds the abstract socket for a user ID, or returns None if it is in use. The
    kernel releases the address when the process exits."""
    sock = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    try:
        sock.bind(f"\0dynamo-grader-{uid}")
    except OSError:
        sock.close()
        return None
    return sock


def _is_in_passwd(uid: int) -> bool:
    try:
        pwd.getpwuid(uid)
    except KeyError:
        return False
    return True


def _try_lock(uid: int) -> int | None:
    folder = LOCK_FOLDER if os.access(LOCK_FOLDER, os.W_OK) else Path("/tmp")
    path = folder / f"dynamo-grader-{uid}.lock"
    try:
        flags = os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC
        lock = os.open(path, flags, 0o600)
    except OSError:
        return None
    status = os.fstat(lock)
    with suppress(OSError):
        if stat.S_ISREG(status.st_mode) and status.st_uid == os.geteuid():
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return lock
    os.close(lock)
    return None


def processes_of(uid: int) -> list[int]:
    """Returns the PIDs of a user's processes, excluding zombies."""
    found = []
    for folder in Path("/proc").iterdir():
        if not folder.name.isdigit():
            continue
        with suppress(OSError):
            if folder.stat().st_uid != uid:
                continue
            after_name = (folder / "stat").read_text().rpartition(")")[2]
            if after_name.split()[0] != "Z":
                found.append(int(folder.name))
    return found


def _is_running(uid: int) -> bool:
    return bool(processes_of(uid))
