"""Declares the options and help of the command in init.py."""

from grader.cli.shared_parser import Commands
from grader.common.paths import INSTALLED
from labs.course import course_file


def add_commands(commands: Commands) -> None:
    sub = commands.add_parser(
        "init",
        help="create a course folder",
        description="Create the folder for one term of a course. It holds the "
        "settings, packages, grades and marks, and all other commands read it.",
    )
    sub.set_defaults(function="init:init")
    sub.add_argument("folder", metavar="DIR", help="the folder, outside the kit")
    names = ", ".join(sorted(p.stem for p in course_file.RECOMMENDED.glob("*.toml")))
    sub.add_argument(
        "--course",
        dest="template",
        metavar="NAME",
        help=f"{names}, or an earlier term's course folder (default: "
        f"{course_file.DEFAULT}, the core track of all labs)",
    )
    sub.add_argument(
        "--adopt",
        nargs="?",
        const="",
        metavar="RESULTS",
        help="copy a course, or results that were graded without one (default: "
        f"{'grades' if INSTALLED else 'build/grades'})",
    )
