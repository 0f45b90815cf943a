"""Declares the options and help of the commands in stored_files.py."""

from grader.cli.shared_parser import (
    Commands,
    add_class_options,
    add_command,
    add_jobs,
    add_no_report,
    add_student,
    add_update,
)
from grader.common.options import MACHINE, declare


def add_commands(commands: Commands) -> None:
    _regrade(commands)
    _test(commands)
    _extract(commands)


def _regrade(commands: Commands) -> None:
    sub = add_command(
        commands,
        "regrade",
        "stored_files:regrade",
        "regrade submissions after a change to the tests or points",
        "The stored copy of each submission is used, so the download is not needed.",
        out=True,
    )
    add_class_options(sub)
    add_update(sub, is_regrade=True)
    add_jobs(sub)
    add_no_report(sub)
    declare(sub.add_argument, *MACHINE)


def _test(commands: Commands) -> None:
    sub = add_command(
        commands,
        "test",
        "stored_files:test",
        "test one student's stored files and show the failures",
        "The tests run in the sandbox, with the same random inputs as during grading. "
        "The grade does not change. Failed cluster runs are drawn as pages in the "
        "results folder, under failures/STUDENT. Arguments after -- are passed to "
        "pytest, for example: -- -k Placement",
        out=True,
    )
    add_student(sub)
    declare(sub.add_argument, "seed", *MACHINE)


def _extract(commands: Commands) -> None:
    sub = add_command(
        commands,
        "extract",
        "stored_files:extract",
        "write one student's stored files to a folder",
        out=True,
    )
    add_student(sub)
    sub.add_argument(
        "--to",
        metavar="DIR",
        help="the folder to create (default: extracted/STUDENT in the results folder)",
    )
