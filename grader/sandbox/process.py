"""Runs one program in a sandbox and reports how it exited."""

import os
import signal
import subprocess
import threading
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from grader.sandbox.command_prefix import Limits

OUTPUT_MAX = 64 * 1024
TAIL_MAX = 8 * 1024  # the part of OUTPUT_MAX reserved for the end of long output
OMITTED = b"\n[... output omitted ...]\n"

NO_ENVIRONMENT: dict[str, str] = {}


@dataclass(frozen=True)
class Completed:
    """The exit status, output and resource usage of a sandboxed program."""

    returncode: int  # a negative value is the number of the fatal signal
    output: bytes  # stdout and stderr, truncated to OUTPUT_MAX bytes
    # The cause of an abnormal exit. This is an exceeded limit ("time", "wall", "memory"
    # or "size"), "signal N", or "outside" if the supervisor was terminated or killed.
    reason: str | None = None
    cpu_s: float = 0.0
    peak_mb: int = field(default=0, compare=False)  # peak RSS of the largest process


def run_confined(
    prefix: Callable[[int], list[str]], argv: Sequence[str], limits: Limits
) -> Completed:
    """Runs `argv` in a sandbox. `prefix` receives the descriptor for the supervisor's
    report and returns the sandbox's command prefix."""
    read_end, write_end = os.pipe()
    try:
        process = subprocess.Popen(
            [*prefix(write_end), *argv],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            pass_fds=(write_end,),
            env=NO_ENVIRONMENT,
            cwd="/",
        )
    except BaseException:
        os.close(read_end)
        raise
    finally:
        os.close(write_end)
    with open(read_end, encoding="ascii") as report_file:
        output = _output_of(process, limits.wall_s)
        report = dict(word.split("=", 1) for word in report_file.read().split())
    return _completed(process.returncode, output, report, limits)


def _completed(
    returncode: int, output: bytes, report: dict[str, str], limits: Limits
) -> Completed:
    cpu_s = int(report.get("cpu_ms", 0)) / 1000
    reason: str | None = None
    stopped = report.get("stopped", "signal")
    if stopped in ("wall", "memory"):
        reason = stopped
    elif stopped == "signal":
        reason = "outside"
    elif returncode == -signal.SIGXCPU or (
        returncode != 0 and cpu_s >= limits.cpu_s * 0.95
    ):
        reason = "time"
    elif returncode == -signal.SIGXFSZ:
        reason = "size"
    elif returncode < 0:
        reason = f"signal {-returncode}"
    peak_mb = int(report.get("peak_kb", 0)) // 1024
    return Completed(returncode, output, reason, cpu_s, peak_mb)


def _output_of(process: subprocess.Popen[bytes], wall_s: float) -> bytes:
    """Waits for a process and returns its truncated output. Kills the process if its
    supervisor fails to enforce the time limit."""
    assert process.stdout is not None
    watchdog = threading.Timer(wall_s + 10, process.kill)
    watchdog.start()
    head, tail = bytearray(), bytearray()
    try:
        while chunk := os.read(process.stdout.fileno(), 65536):
            available = OUTPUT_MAX - len(head)
            head += chunk[:available]
            tail += chunk[available:]
            del tail[:-TAIL_MAX]
        process.wait()
    except BaseException:  # the grader was interrupted
        process.send_signal(signal.SIGTERM)
        process.wait()
        raise
    finally:
        watchdog.cancel()
        process.stdout.close()
    if not tail:
        return bytes(head)
    # Keep the start and the end of the output. The start contains the first error, and
    # the end shows why the compiler stopped.
    del head[OUTPUT_MAX - TAIL_MAX - len(OMITTED) :]
    return bytes(head) + OMITTED + bytes(tail[-TAIL_MAX:])
