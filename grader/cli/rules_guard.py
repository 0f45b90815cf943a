"""Stops a command that would build or run student code for a class whose build or
scoring rules this kit does not support.

Each command calls this module before it writes anything.
"""

import sys
from collections.abc import Sequence
from pathlib import Path

from grader.common import other_rules
from grader.common.errors import GraderError
from grader.scores import class_results
from labs.course.course_file import Course
from labs.course.lab import Lab


def check(course: Course, lab: Lab, out: Path) -> None:
    """Raises GraderError unless this kit supports the rules that `lab` was handed out
    with."""
    if not lab.has_current_rules:
        regrade = class_results.regrade_command(course, lab, out)
        raise GraderError(other_rules.refusal(lab, regrade))


def report_skipped(course: Course, lab: Lab, out: Path) -> None:
    choices = other_rules.choices(lab, class_results.regrade_command(course, lab, out))
    print(f"{other_rules.problem(lab)}, so it is skipped. {choices}", file=sys.stderr)


def check_all(course: Course, targets: Sequence[tuple[Lab, Path]], named: bool) -> None:
    """Like check(), for several labs. If the user did not name the labs and at least
    one can be run, prints a notice for each unsupported lab instead of raising. The
    caller must then skip those labs."""
    must_stop = named or not any(lab.has_current_rules for lab, _ in targets)
    for lab, out in targets:
        if must_stop:
            check(course, lab, out)
        elif not lab.has_current_rules:
            report_skipped(course, lab, out)
