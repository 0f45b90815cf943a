"""Adapts a judge's failure report for the staff.

The report's make commands are meant for the student's own folder. They use no sandbox,
so staff get a command that reruns the stored files in one.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence

_MAKE_COMMAND = re.compile(r"(?m)^  ([A-Z][a-z]+) +make .*(?:\n {12}.*)*\n?")
_FAULT_REPLAY = re.compile(r"(?m)^ {12}\(make .*\n +replays these faults\)\n?")


def with_sandboxed_command(message: str, test: str, command: Sequence[str]) -> str:
    """`command` runs all of the student's tests. If it is empty, nothing changes."""
    if not command:
        return message
    again = f"  Again     {shlex.join([*command, '--', '-k', test])}\n"
    message = _FAULT_REPLAY.sub("", message)
    return _MAKE_COMMAND.sub(lambda m: again if m[1] == "Again" else "", message)
