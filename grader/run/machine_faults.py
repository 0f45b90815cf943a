"""Decides who is at fault when a build or a test is killed externally.

An external fault is caused by another program, or by a lack of memory, processes, disk
space or tools. By default it is an infrastructure error: the step is retried
immediately, and no grade is recorded if it fails again. The fault counts against the
student only if both of these conditions hold:

- It occurred on every attempt, in both this run and the previous run.
- A test program then succeeds when it is built with the same tools, runs in the same
  sandbox, and uses as much memory as student code is allowed.

As a result, other programs on the machine never cost a student points, but code that
overloads the machine still gets a grade.
"""

from __future__ import annotations

import fcntl
import os
import re
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import Slot
from grader.sandbox.users import LOCK_FOLDER

# Message prefixes for the external faults that the grader detects.
BUILD = "the build was terminated externally"
JUDGE = "the judge was terminated externally"
BUSY = "This machine was busy with other programs"

STUDENT_AT_FAULT = (
    "This happened on every attempt, even when your code ran alone, but a test "
    "program that used the same memory allowance succeeded. The cause is therefore "
    "in your code; look for a loop that keeps allocating memory"
)

SOURCE = """\
#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <math.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
/* Leak detection needs a thread, so disable it, as labs/framework/host/main.c does. */
const char *__asan_default_options(void);
const char *__asan_default_options(void) { return "detect_leaks=0"; }
int main(void)
{
    size_t size = (size_t)HEAP_MB << 20;
    char *held = malloc(size);
    if (held == NULL)
        return 1;
    memset(held, 1, size);
    free(held);
    return 0;
}
"""
HEADERS = frozenset(re.findall(r"<(\S+)>", SOURCE))
# Uses the same tools and libraries as build-host.sh.
SCRIPT = """\
set -e
out=$0
gcc -std=c11 -D_DEFAULT_SOURCE= -DHEAP_MB="$1" -gdwarf-4 -O0 \\
    -fsanitize=address,undefined -c trial.c -o "$out/part.o"
nm "$out/part.o" | awk '/ T main/ { found = 1 } END { exit !found }'
objcopy "$out/part.o" "$out/trial.o"
gcc -fsanitize=address,undefined -no-pie \\
    -o "$out/host" "$out/trial.o" -lcrypto -lseccomp -lmsgpuck -lm
"""


def is_busy() -> bool:
    """Returns whether the load average exceeds twice the number of available cores."""
    return os.getloadavg()[0] > 2 * len(os.sched_getaffinity(0))


def diagnose(slot: Slot, kit: Path, heap_mb: int) -> str | None:
    """Builds and runs a test program to check the machine. Returns a description of the
    problem, or None on success. The slot must be idle."""
    out = Path("trial")
    completed = slot.run_build(
        ["/bin/sh", "-c", SCRIPT, "@out", str(heap_mb)],
        kit=kit,
        files={"trial.c": SOURCE.encode()},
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
    return (
        f"This machine is at fault: the grader's test program cannot {action} "
        f"({why})\n{output}"
    )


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
