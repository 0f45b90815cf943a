"""Finds the processes and ports that a command has left behind."""

import os
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from tests.support import TIMEOUT_S

LISTENING = "0A"  # TCP_LISTEN in /proc/net/tcp


def wait_for(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting until {what}"
        time.sleep(0.01)


def processes_with(tmpdir: Path) -> dict[int, bytes]:
    """Maps the PID of each live process that has this TMPDIR to its command line."""
    found = {}
    for entry in Path("/proc").iterdir():
        # Skip entries that are not PIDs, and processes that have exited or belong to
        # another user.
        with suppress(OSError, ValueError):
            if f"TMPDIR={tmpdir}".encode() in (entry / "environ").read_bytes().split(
                b"\0"
            ):
                found[int(entry.name)] = (entry / "cmdline").read_bytes()
    return found


def nodes_with(tmpdir: Path) -> list[int]:
    return [
        pid for pid, command in processes_with(tmpdir).items() if b"--id=" in command
    ]


def listening() -> set[str]:
    """Returns the inodes of all listening TCP sockets on this machine."""
    lines = Path("/proc/net/tcp").read_text(encoding="ascii").splitlines()[1:]
    return {fields[9] for fields in map(str.split, lines) if fields[3] == LISTENING}


def sockets_of(tmpdir: Path) -> set[str]:
    """Returns the inodes of the listening sockets of the processes with this TMPDIR."""
    held = set()
    for pid in processes_with(tmpdir):
        with suppress(OSError):
            held |= {os.readlink(fd) for fd in Path(f"/proc/{pid}/fd").iterdir()}
    return {inode for inode in listening() if f"socket:[{inode}]" in held}


def peak_children(process: subprocess.Popen[bytes]) -> int:
    """Waits for the process to exit and returns its peak number of children."""
    children = Path(f"/proc/{process.pid}/task/{process.pid}/children")
    if not children.exists():
        process.kill()
        process.wait()
        pytest.skip("this kernel does not list the children of a process")
    peak = 0
    while process.poll() is None:
        peak = max(peak, len(children.read_text().split()))
        time.sleep(0.005)
    return peak


def check_nothing_is_left(tmpdir: Path, sockets: set[str]) -> None:
    wait_for("the processes have exited", lambda: not processes_with(tmpdir))
    wait_for("the ports are closed", lambda: not sockets & listening())
    assert not list(tmpdir.iterdir())
