"""The time limit for all tests of one submission.

It counts wall time, since code may also wait. A busy machine must not cost points: if
the tests got less than half of that time from the processors, the limit is doubled. If
they are not finished then, the result is an infra-error.
"""

import os
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Protocol


class Spender(Protocol):
    """A judge."""

    def used_s(self) -> float:
        ...  # with all that it has run; hangs count in full


def processor_s(root: int) -> float:
    """The processor time of a process and all its descendants, dead ones too."""
    ticks, todo = 0, [root]
    while todo:
        folder = Path(f"/proc/{todo.pop()}")
        with suppress(OSError):
            fields = (folder / "stat").read_text().rpartition(")")[2].split()
            ticks += sum(map(int, fields[11:15]))  # own and children's, user and system
            children = (folder / "task" / folder.name / "children").read_text()
            todo += map(int, children.split())
    return ticks / os.sysconf("SC_CLK_TCK")


class Budget:
    def __init__(self, total_s: float, left_s: float) -> None:
        self.begun = time.monotonic()
        self.until = self.begun + max(0.0, left_s)
        self.more_s = total_s

    def is_over(self) -> bool:
        return time.monotonic() >= self.until

    def was_starved(self, spenders: Iterable[Spender]) -> bool:
        """Whether the tests did not get the time that went by."""
        passed = time.monotonic() - self.begun
        return sum(each.used_s() for each in spenders) < passed / 2

    def extend(self) -> bool:
        """Once; False: that was before."""
        more, self.more_s = self.more_s, 0.0
        self.until += more
        return more > 0
