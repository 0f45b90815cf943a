"""Declares the options and help of the command in sync.py."""

from grader.cli.shared_parser import (
    Commands,
    add_command,
    add_course_folder,
    add_decisions,
    add_hidden_scores,
    add_jobs,
)
from grader.common.options import BUILT, declare


def add_commands(commands: Commands) -> None:
    sub = add_command(
        commands,
        "sync",
        "sync:sync",
        "grade Moodle's current submissions, and return the grades and reports",
        "Students get a provisional report before their deadline, and the grade and "
        "the full report afterwards. The first run of a lab is a preview. A run that "
        "changes nothing prints nothing, so you can run this command from cron.",
        default_labs="all labs that have an assignment in course.toml",
    )
    sub.set_defaults(track=None, parts=None)
    add_course_folder(sub)
    sub.add_argument(
        "--login",
        action="store_true",
        help="first obtain a new token, with your password or through single sign-on",
    )
    mode = sub.add_mutually_exclusive_group()
    mode.add_argument(
        "--preview",
        action="store_true",
        help="show what would change in Moodle, and write nothing there",
    )
    mode.add_argument(
        "--start",
        action="store_true",
        help="start writing to Moodle after a preview; later runs remember this",
    )
    mode.add_argument(
        "--accept",
        action="append",
        default=[],
        metavar="STUDENT",
        help="accept the change for which this student is held; can be repeated, and "
        "'all' accepts every lowered grade",
    )
    sub.add_argument(
        "--force",
        action="store_true",
        help="preview submissions that look like another lab or track",
    )
    add_hidden_scores(sub, ("visible", "after_due_date"))
    add_decisions(sub)
    add_jobs(sub)
    declare(sub.add_argument, "confine", *BUILT)
