"""Declares the options and help of the commands for Gradescope."""

import argparse

from grader.cli.constants import DEFAULT_TIMEOUT, MAX_TIMEOUT
from grader.cli.shared_parser import (
    Commands,
    add_command,
    add_course,
    add_forget,
    add_hidden_scores,
)
from grader.common.options import MACHINE, declare
from grader.common.text import parse_number
from grader.decisions import waivers


def add_commands(commands: Commands) -> None:
    _gradescope_run(commands)
    _package_gradescope(commands)


def _points(text: str) -> float:
    points = parse_number(text)
    if points is None or points <= 0:
        raise argparse.ArgumentTypeError("the value must be a number above 0")
    return points


def _minutes(text: str) -> int:
    if not (text.isdecimal() and 1 <= int(text) <= MAX_TIMEOUT):
        raise argparse.ArgumentTypeError(
            f"the value must be a number of minutes from 1 to {MAX_TIMEOUT}"
        )
    return int(text)


def _add_assignment_settings(sub: argparse.ArgumentParser) -> None:
    add_hidden_scores(sub)
    sub.add_argument(
        "--autograder-points",
        type=_points,
        metavar="N",
        help="scale the scores to the assignment's autograder points, which exclude "
        "manual grading (default: the labs' points)",
    )
    sub.add_argument(
        "--autograder-timeout",
        type=_minutes,
        metavar="MINUTES",
        help="the assignment's timeout; grading stops just before it, without a score "
        f"(default: {DEFAULT_TIMEOUT})",
    )


def _gradescope_run(commands: Commands) -> None:
    sub = add_command(
        commands,
        "gradescope-run",
        "gradescope_run:gradescope_run",
        "grade one submission on Gradescope",
        "This command is run by the autograder. It reads submission/ and "
        "submission_metadata.json from FOLDER and writes results/results.json there.",
    )
    sub.add_argument(
        "--folder",
        default="/autograder",
        metavar="FOLDER",
        help="the autograder's folder (default: %(default)s)",
    )
    waivers.add_arguments(sub, stored=False)
    _add_assignment_settings(sub)
    declare(sub.add_argument, "seed", *MACHINE)


def _package_gradescope(commands: Commands) -> None:
    sub = add_command(
        commands,
        "package-gradescope",
        "gradescope:package_gradescope",
        "package the autograder for Gradescope as a zip file",
        "Upload the file under Configure Autograder. It contains the hidden tests and "
        "the reference solution, so keep it private.",
    )
    sub.add_argument("--to", metavar="ZIP", help="the output file")
    add_course(sub)
    waivers.add_arguments(sub, stored=False)
    _add_assignment_settings(sub)
    add_forget(sub)
    declare(sub.add_argument, "seed", "total_s", "sandbox")
