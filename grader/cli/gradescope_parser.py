"""Declares the options and help of the commands in gradescope.py."""

from __future__ import annotations

from grader.cli.shared_parser import (
    Commands,
    add_command,
    add_course,
    add_earlier_packages,
    add_forget,
    add_hidden_scores,
)
from grader.common.options import MACHINE, declare
from grader.decisions import waivers


def add_commands(commands: Commands) -> None:
    _gradescope_run(commands)
    _package_gradescope(commands)


def _gradescope_run(commands: Commands) -> None:
    sub = add_command(
        commands,
        "gradescope-run",
        "gradescope:gradescope_run",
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
    add_earlier_packages(sub, stored=False)
    add_hidden_scores(sub)
    declare(sub.add_argument, "seed", *MACHINE)


def _package_gradescope(commands: Commands) -> None:
    sub = add_command(
        commands,
        "package-gradescope",
        "gradescope:package_gradescope",
        "package the autograder for Gradescope as a zip file",
        "Upload the file under Configure Autograder. It contains the hidden tests and "
        "the reference solution, so keep it private. If you package several labs, set "
        "the assignment's points to their sum.",
    )
    sub.add_argument("--to", metavar="ZIP", help="the output file")
    add_course(sub)
    waivers.add_arguments(sub, stored=False)
    add_earlier_packages(sub, stored=False)
    add_hidden_scores(sub)
    add_forget(sub)
    declare(sub.add_argument, "seed")
