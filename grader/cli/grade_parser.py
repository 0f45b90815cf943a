"""Declares the options and help of the command in grade.py."""

import argparse

from grader.cli.shared_parser import (
    Commands,
    add_class_options,
    add_command,
    add_jobs,
    add_no_report,
    add_update,
)
from grader.common.options import MACHINE, declare


def add_commands(commands: Commands) -> None:
    sub = add_command(
        commands,
        "grade",
        "grade:grade",
        "grade a folder of submissions",
        "Submissions that already have a grade are skipped, so you can rerun the "
        "command after an interruption or when new submissions arrive. To update their "
        "grades after the tests or the kit have changed, use regrade. Arguments after "
        "-- are passed to pytest, for example: -- -k Placement",
        out=True,
    )
    add_class_options(sub)
    sub.add_argument(
        "submissions",
        nargs="?",
        default=argparse.SUPPRESS,
        metavar="SUBMISSIONS",
        help="a download from a course platform (folder or .zip), a folder "
        "of git repositories, or a folder that contains a "
        "subfolder, an archive or source files for each student. One student's archive "
        "or repository works too, and --only then names its author (default: a few "
        "example submissions)",
    )
    # make passes the folder as an option because its name may start with a dash.
    sub.add_argument("--submissions", help=argparse.SUPPRESS)
    add_jobs(sub)
    sub.add_argument(
        "--only",
        action="append",
        default=[],
        metavar="STUDENT",
        help="grade only the student with this name, login, ID or email address; can "
        "be repeated",
    )
    sub.add_argument(
        "--share",
        metavar="N/OF",
        help="grade only one shard of the class, such as 3/40; other machines can "
        "grade the remaining shards into the same folder",
    )
    sub.add_argument(
        "--resume-shards",
        action="store_true",
        help="with --share, keep the previous run's number of shards if it is larger "
        "than OF; slurm.sh uses this when you resubmit some of the tasks",
    )
    sub.add_argument(
        "--force",
        action="store_true",
        help="grade the download even if it looks like another lab or track",
    )
    add_update(sub)
    declare(sub.add_argument, "seed", "again", "park_after", *MACHINE)
    add_no_report(sub)
