"""Declares the options and help of the command in collect.py."""

from grader.cli.shared_parser import (
    Commands,
    add_class_options,
    add_command,
    add_mixed_versions,
)
from grader.common.options import BUILT, declare


def add_commands(commands: Commands) -> None:
    sub = add_command(
        commands,
        "collect",
        "collect:collect",
        "write the grades as a CSV file",
        "With --roster, fill in Moodle's grading worksheet, or a gradebook exported "
        "from Canvas, Brightspace or Blackboard, so that you can import it again. "
        "Scores are scaled to the column's maximum, and cells that the grader did not "
        "write are kept.",
        out=True,
    )
    add_class_options(sub)
    add_mixed_versions(sub)
    declare(sub.add_argument, *BUILT)
    sub.add_argument(
        "--add",
        action="append",
        default=[],
        metavar="DIR",
        help="first merge the newer results and the marks from a colleague's folder; "
        "can be repeated",
    )
    sub.add_argument(
        "--keep-scores",
        action="store_true",
        help="with --roster, fill in only empty cells, even if a grade has changed",
    )
    sub.add_argument(
        "--overwrite",
        action="append",
        default=[],
        metavar="STUDENT",
        help="with --roster, replace this student's cell even if the grader did not "
        "write it; can be repeated, and 'all' selects every student",
    )
    sub.add_argument(
        "--individual-grades",
        action="store_true",
        help="confirm that the Canvas assignment grades each member of a group "
        "individually; later commands remember this",
    )
    sub.add_argument(
        "--confirm-score",
        action="append",
        default=[],
        metavar="STUDENT",
        help="export this student's score although the tests ran out of time; can be "
        "repeated",
    )
    sub.add_argument(
        "--left",
        action="append",
        default=[],
        metavar="STUDENT",
        help="confirm that a student who is missing from Moodle's worksheet has left "
        "the course; can be repeated",
    )
    sub.add_argument(
        "--no-scale",
        action="store_true",
        help="with --roster, write the lab's own points, whatever the column is worth",
    )
    sub.add_argument(
        "--column",
        metavar="NAME",
        help="the assignment's column in the gradebook (default: the column that "
        "matches the lab's title or number)",
    )
    sub.add_argument(
        "--to",
        metavar="FILE",
        help="the output file, or - for standard output (default: gradebook.csv in "
        "the results folder, or import.csv with --roster). If each lab needs its own "
        "import file, the lab's ID is added to the name",
    )
