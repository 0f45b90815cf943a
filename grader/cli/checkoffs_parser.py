"""Declares the options and help of the command in checkoffs.py."""

from grader.cli.shared_parser import Commands, add_command, add_jobs
from grader.common.options import BUILT, declare


def add_commands(commands: Commands) -> None:
    sub = add_command(
        commands,
        "checkoffs",
        "checkoffs:checkoffs",
        "write a check-off sheet and an answer key for each student",
        "The questions are generated from the stored files of a graded class. Grades "
        "do not change.",
        out=True,
    )
    sub.add_argument(
        "--only",
        action="append",
        default=[],
        metavar="STUDENT",
        help="write only the sheet of the student with this name, login, ID or email "
        "address; can be repeated",
    )
    sub.add_argument(
        "--seed",
        dest="sheet_seed",
        metavar="N",
        help="draw different questions, for example for a second attempt (default: 0)",
    )
    add_jobs(sub)
    declare(sub.add_argument, "sandbox", "confine", *BUILT)
