"""Adapts a judge's failure report for the staff.

The report's make commands and its link to the handout are meant for the student's own
folder. Those commands are not sandboxed, so staff instead get a command that reruns the
stored files in the sandbox and draws the failure.
"""

import shlex
from collections.abc import Sequence

from grader.results.report_fields import AGAIN, COMMANDS, LINK, PICTURE, Field
from grader.results.result import TestResult
from labs.course.lab import Test


def rerun_command(test_command: str, test: Test) -> str:
    """Narrows `test_command`, which runs all of a student's tests, to a single test."""
    return f"{test_command} -- -k {shlex.quote(test.name)}"


def picture_note(test: Test, failure: TestResult) -> str:
    """Describes the picture that rerun_command() draws. Returns "" if it draws none."""
    if failure.trace:
        return "the command above draws the graded run"
    if not failure.has_run:
        return ""
    condition = ", if the test fails again" if test.is_real else ""
    return f"the command above draws the run{condition}"


def staff_fields(fields: Sequence[Field], again: str, picture: str) -> list[Field]:
    """Replaces the student's commands with the command `again`, followed by `picture`.
    Either is omitted if it is empty."""
    found = []
    for field in fields:
        if field.name == AGAIN:
            picture_label = "  Picture".ljust(len(field.label))
            added = field._replace(text=again), Field(PICTURE, picture_label, picture)
            found += [each for each in added if each.text]
        elif field.name not in (*COMMANDS, LINK):
            found.append(field)
    return found
