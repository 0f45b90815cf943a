"""Decides who is at fault when a build or a test is killed externally.

An external fault is caused by another program, or by a lack of memory, processes, disk
space or tools. By default it is an infrastructure error: the step is retried
immediately, and no grade is recorded if it fails again. The fault counts against the
student only if both of these conditions hold:

- It occurred on every attempt, in both this run and the previous run.
- Known-good files still build and start (see known_good.py), and a test program in the
  same sandbox can use as much memory as student code is allowed.

As a result, other programs on the machine never cost a student points, but code that
overloads the machine still gets a grade.
"""

import fcntl
import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from grader.common import toolchain
from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import Slot
from grader.sandbox.users import LOCK_FOLDER
from labs.course.jobs import quota_cores

# Message prefixes for the external faults that the grader detects.
BUILD = "the build was terminated externally"
JUDGE = "the judge was terminated externally"
BUSY = "This machine was busy with other programs"

STUDENT_AT_FAULT = (
    "This happened on every attempt, even when your code ran alone, but a test "
    "program that used the same memory allowance succeeded. The cause is therefore "
    "in your code; look for a loop that keeps allocating memory"
)
BUILD_AT_FAULT = (
    "The build failed on every attempt, although known-good files build on this "
    "machine. The cause is therefore in your code; see the messages below"
)

AT_FAULT = "This machine is at fault"

_FILLS_MEMORY = b"""\
#include <stdlib.h>
#include <string.h>
int main(void)
{
    size_t size = (size_t)HEAP_MB << 20;
    char *held = malloc(size);
    return held == NULL || *(volatile char *)memset(held, 1, size) != 1;
}
"""


def is_busy() -> bool:
    """Returns whether the load average exceeds twice the number of available cores, or
    a quota allows less than one core."""
    try:
        cores = min(len(os.sched_getaffinity(0)), quota_cores())
    except (OSError, subprocess.CalledProcessError):  # out of processes or memory
        return True
    return cores < 1 or os.getloadavg()[0] > 2 * cores


def check_memory(slot: Slot, kit: Path, heap_mb: int) -> str | None:
    """Checks that a sandboxed program can use `heap_mb` of memory. Returns a
    description of the problem, or None on success. The slot must be idle."""
    out = Path("memory")
    command = ["gcc", "-O0", f"-DHEAP_MB={heap_mb}", "memory.c", "-o", "@out/host"]
    completed = slot.run_build(
        [*toolchain.compiler_launcher(), toolchain.tool("env"), *command],
        kit=kit,
        files={"memory.c": _FILLS_MEMORY},
        out=out,
    )
    if completed.returncode == 0:
        completed = slot.run_host(out, host_limits(heap_mb))
        if completed.returncode == 0:
            return None
        action = f"run with {heap_mb} MB of memory"
    else:
        action = "be built"
    output = completed.output.decode("utf-8", "replace").strip()[-500:]
    why = completed.reason or f"exit status {completed.returncode}"
    return f"{AT_FAULT}: the grader's test program cannot {action} ({why})\n{output}"


@contextmanager
def retry_lock() -> Iterator[None]:
    """Serializes build retries across all grader processes of the current user."""
    writable = os.access(LOCK_FOLDER, os.W_OK)
    folder = LOCK_FOLDER if writable else Path(tempfile.gettempdir())
    path = Path(folder, f"dynamo-grader-again-{os.geteuid()}.lock")
    flags = os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC
    try:
        lock = os.open(path, flags, 0o600)
    except OSError:  # the file belongs to another user, so proceed without the lock
        yield
        return
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield
    finally:
        os.close(lock)
