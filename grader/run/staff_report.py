"""Adapts a judge's failure report for the staff.

The report's make commands are meant for the student's own folder. They use no sandbox,
so staff get a command that reruns the stored files in one.
"""

from __future__ import annotations

import shlex
from collections.abc import Sequence

from grader.results.report_fields import AGAIN, COMMANDS, Field


def with_sandboxed_command(
    fields: Sequence[Field], test: str, command: Sequence[str]
) -> Sequence[Field]:
    """`command` runs all of the student's tests. If it is empty, nothing changes."""
    if not command:
        return fields
    again = shlex.join([*command, "--", "-k", test])
    return [
        field._replace(text=again) if field.name == AGAIN else field
        for field in fields
        if field.name == AGAIN or field.name not in COMMANDS
    ]
