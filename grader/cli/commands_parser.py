"""Declares the options and help of the commands in commands.py."""

from grader.cli.constants import EXAMPLE_MUTANTS
from grader.cli.shared_parser import (
    Commands,
    add_class_options,
    add_command,
    add_mixed_versions,
    add_zero_refused,
)
from grader.common.options import BUILT, declare


def add_commands(commands: Commands) -> None:
    _report(commands)
    _similar(commands)
    _leaderboard(commands)
    _export(commands)
    _diff(commands)
    _check(commands)
    _examples(commands)


def _report(commands: Commands) -> None:
    sub = add_command(
        commands,
        "report",
        "commands:report",
        "write a page for each student and an overview of the class",
        "The pages in students/ are safe to distribute. The overview reveals the "
        "names of hidden tests.",
        out=True,
    )
    add_class_options(sub)
    declare(sub.add_argument, *BUILT)


def _similar(commands: Commands) -> None:
    sub = add_command(
        commands,
        "similar",
        "commands:similar",
        "list similar submissions and show them side by side",
        "Submissions are compared with each other, with earlier terms and with the "
        "reference solution. Similarity is a reason to look, not proof of copying.",
        out=True,
    )
    add_zero_refused(sub)
    earlier = sub.add_mutually_exclusive_group()
    earlier.add_argument(
        "--earlier",
        action="append",
        default=[],
        metavar="DIR",
        help="also compare with this results folder from an earlier term; can be "
        "repeated, and later commands remember the folders",
    )
    earlier.add_argument(
        "--no-earlier", action="store_true", help="stop comparing with earlier terms"
    )
    declare(sub.add_argument, *BUILT)


def _leaderboard(commands: Commands) -> None:
    sub = add_command(
        commands,
        "leaderboard",
        "commands:leaderboard",
        "rank students by their results in the open tasks",
        "Print the rankings and write them to an HTML page. Gradescope shows the "
        "same numbers on its own leaderboard.",
        out=True,
    )
    sub.add_argument(
        "--codes",
        action="store_true",
        help="show anonymous codes instead of names, so that you can publish the "
        "page; each student's code is at the bottom of that student's report",
    )
    sub.add_argument(
        "--to",
        metavar="HTML",
        help="the output file (default: leaderboard.html in the results folder)",
    )


def _export(commands: Commands) -> None:
    sub = add_command(
        commands,
        "export",
        "commands:export",
        "write the results in another format",
        "The formats are gradescope (one results.json per student), csv (the "
        "gradebook), junit (JUnit XML) and similarity (the submitted files and the "
        "starter, for JPlag, MOSS and Dolos).",
        out=True,
    )
    add_zero_refused(sub)
    add_mixed_versions(sub)
    sub.add_argument("format", choices=("gradescope", "csv", "junit", "similarity"))
    sub.add_argument(
        "--to",
        metavar="PATH",
        help="the output file or folder; for csv and junit, - writes to standard "
        "output",
    )


def _diff(commands: Commands) -> None:
    sub = add_command(
        commands,
        "diff",
        "commands:diff",
        "list changed grades and the tests responsible for the changes",
        "Given two folders, compare their results. Otherwise, compare each student's "
        "current grade with the previous one.",
        out=True,
    )
    sub.add_argument(
        "folders",
        nargs="*",
        metavar="DIR",
        help="results folders, the older one first (default: the class's results "
        "folder)",
    )


def _check(commands: Commands) -> None:
    sub = add_command(
        commands,
        "check",
        "commands:check",
        "check that lab.toml and the judges agree",
        "Every graded test must exist in its judge and count exactly once.",
    )
    sub.add_argument(
        "--strict",
        action="store_true",
        help="also fail if a judge has a test that lab.toml does not list",
    )
    declare(sub.add_argument, "judges")


def _examples(commands: Commands) -> None:
    sub = add_command(
        commands,
        "examples",
        "commands:examples",
        "create a folder of example submissions",
        "The examples are the reference solution, the starter, and several incorrect "
        "and malicious submissions.",
    )
    sub.add_argument(
        "folder",
        metavar="DIR",
        help="the folder to create; it must be empty or not exist",
    )
    sub.add_argument(
        "--mutants",
        type=int,
        default=EXAMPLE_MUTANTS,
        metavar="N",
        help="the number of incorrect submissions per lab (default: %(default)s)",
    )
    sub.add_argument(
        "--every-attack",
        action="store_true",
        help="include all malicious submissions (default: only those marked with "
        "'example' in attacks.toml)",
    )
    sub.add_argument(
        "--attacks",
        type=int,
        metavar="N",
        help="the maximum number of malicious submissions per lab (default: no limit)",
    )
