"""The total time limit for the tests of one submission.

The limit applies to wall-clock time, because student code can block without using the
CPU. A busy machine must not cost points, so the limit is doubled if the tests received
less than half of the elapsed time as CPU time. If they are still starved when the
doubled limit expires, the result is an infrastructure error.
"""

import os
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Protocol


class CpuConsumer(Protocol):
    """A process whose CPU time is tracked. Judge implements this protocol."""

    def used_s(
        self,
    ) -> float: ...  # includes descendants, and the full wall time of hung tests


def cpu_time_s(root: int) -> float:
    """Returns the CPU time of a process and its descendants, including dead ones."""
    ticks, todo = 0, [root]
    while todo:
        folder = Path(f"/proc/{todo.pop()}")
        with suppress(OSError):
            fields = (folder / "stat").read_text().rpartition(")")[2].split()
            ticks += sum(map(int, fields[11:15]))  # utime, stime, cutime, cstime
            children = (folder / "task" / folder.name / "children").read_text()
            todo += map(int, children.split())
    return ticks / os.sysconf("SC_CLK_TCK")


class Budget:
    def __init__(self, total_s: float, left_s: float) -> None:
        self.started = time.monotonic()
        self.until = self.started + max(0.0, left_s)
        self.extension_s = total_s
        self.paused_s = 0.0

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Excludes the grader's own work from the submission's time."""
        began = time.monotonic()
        try:
            yield
        finally:
            elapsed = time.monotonic() - began
            self.started += elapsed
            self.until += elapsed
            self.paused_s += elapsed

    def clock_s(self) -> float:
        """Returns the time on a monotonic clock that stops during pauses."""
        return time.monotonic() - self.paused_s

    def is_over(self) -> bool:
        return time.monotonic() >= self.until

    def was_starved(self, consumers: Iterable[CpuConsumer]) -> bool:
        """Returns whether the tests' CPU time is less than half of the elapsed time."""
        elapsed = time.monotonic() - self.started
        return sum(each.used_s() for each in consumers) < elapsed / 2

    def extend(self) -> bool:
        """Extends the deadline by the total limit. Returns False if the deadline has
        already been extended."""
        extension, self.extension_s = self.extension_s, 0.0
        self.until += extension
        return extension > 0
