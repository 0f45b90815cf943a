"""Declares the options and help of the command in sync.py."""

from argparse import SUPPRESS
from pathlib import Path

from grader.cli.shared_parser import (
    Commands,
    add_command,
    add_course_folder,
    add_decisions,
    add_hidden_scores,
    add_jobs,
)
from grader.common.options import BUILT


def add_commands(commands: Commands) -> None:
    sub = add_command(
        commands,
        "sync",
        "sync:sync",
        "grade Moodle's current submissions, and return the grades and reports",
        "Students get a provisional report until you publish the lab, and then the "
        "grade and the full report. The first run of a lab is a preview. Each run "
        "lists what you have to decide; from cron, only if that list has changed.",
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
        help="let this copy of the course folder write to Moodle from now on",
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
        "--publish",
        action="store_true",
        help="release the grades and the full reports, as soon as each student's "
        "deadline has passed; later runs remember this",
    )
    sub.add_argument(
        "--force",
        action="store_true",
        help="preview submissions that look like another lab or track",
    )
    add_hidden_scores(sub, ("visible", "after_due_date"))
    add_decisions(sub)
    add_jobs(sub)
    for name in ("confine", *BUILT):
        sub.add_argument(f"--{name}", type=Path, help=SUPPRESS)
