"""Declares the options and help of the command in handout.py."""

from grader.cli.shared_parser import Commands, add_command, add_course, add_update
from grader.common.options import declare


def add_commands(commands: Commands) -> None:
    sub = add_command(
        commands,
        "handout",
        "handout:handout",
        "build the student packages and the website",
        "In a course, this also freezes each lab's points and written questions.",
        default_labs="in a course, the labs that are already released; --lab all "
        "releases all of them",
    )
    sub.add_argument(
        "--out", metavar="DIR", help="the output folder (default: handout)"
    )
    sub.add_argument(
        "--force",
        action="store_true",
        help="release without the binaries for the other architecture, even if "
        "students on such machines would lose points",
    )
    add_course(sub)
    add_update(sub)
    declare(sub.add_argument, "sandbox")  # switching the rules compiles student code
