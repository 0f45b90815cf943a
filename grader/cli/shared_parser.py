"""Declares the options that several commands accept."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from typing import TYPE_CHECKING

from grader.cli import stored_options
from grader.cli.constants import POINTS, QUESTIONS, RULES, TESTS
from grader.decisions import waivers
from labs.course.jobs import default_jobs

if TYPE_CHECKING:
    Commands = argparse._SubParsersAction[argparse.ArgumentParser]
else:  # the class cannot be subscripted at run time
    Commands = argparse._SubParsersAction


def add_command(
    commands: Commands,
    name: str,
    function: str,
    text: str,
    details: str = "",
    out: bool = False,
    default_labs: str = "all labs",
) -> argparse.ArgumentParser:
    """`function` is MODULE:NAME in this package. It is imported only if it runs."""
    sub = commands.add_parser(
        name, help=text, description=f"{text[0].upper()}{text[1:]}. {details}"
    )
    sub.set_defaults(function=function)
    sub.add_argument(
        "--lab",
        action="append",
        metavar="LAB",
        help="the lab, such as lab1, or the path of a lab.toml; separate several "
        f"labs with commas (default: {default_labs})",
    )
    if out:
        sub.add_argument(
            "--out",
            metavar="DIR",
            help="the results folder (default: grades/LAB in the course folder, or "
            "grades for several labs)",
        )
        add_course(sub)
    return sub


def add_course_folder(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--course",
        dest="course_folder",
        metavar="DIR",
        help="the course folder (default: the one that contains the current folder)",
    )


def add_course(sub: argparse.ArgumentParser) -> None:
    add_course_folder(sub)
    sub.add_argument("--track", help="without a course: core or full")
    sub.add_argument(
        "--parts", metavar="A,B", help="without a course: a list of parts, or all"
    )


def add_update(sub: argparse.ArgumentParser, is_regrade: bool = False) -> None:
    more = (
        f". With {RULES}, switch an older class to the current build and "
        f"scoring rules, but keep its points. With {TESTS}, discard any corrections "
        "that this kit lacks"
    )
    sub.add_argument(
        "--update",
        action="append",
        default=[],
        choices=(POINTS, QUESTIONS, *((RULES, TESTS) if is_regrade else ())),
        help="replace the frozen points or questions with the kit's current ones. "
        "Updating the points also applies the current tests and scoring rules"
        + (more if is_regrade else ""),
    )
    sub.add_argument(
        "--confirm-rules",
        action="store_true",
        help="let --update switch an older class to the current rules, even if some "
        "students' files would no longer build",
    )


def add_class_options(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--roster",
        metavar="CSV",
        help="the gradebook or grading worksheet that you exported from your course "
        "platform; later commands remember it",
    )
    sub.add_argument(
        "--new-teams",
        action="store_true",
        help="apply the roster's teams to a lab that was graded with other teams",
    )
    add_decisions(sub)


def add_decisions(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--same-class",
        action="store_true",
        help="accept a roster or download that seems to be from another term or "
        "assignment",
    )
    sub.add_argument(
        "--confirm-marks",
        action="append",
        default=[],
        metavar="STUDENT",
        help="confirm that this student's marks still apply after a resubmission; can "
        "be repeated",
    )
    add_zero_refused(sub)
    waivers.add_arguments(sub)
    add_forget(sub)


def add_forget(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--forget",
        action="append",
        default=[],
        choices=stored_options.FIELDS,
        metavar="OPTION",
        help="remove one of the options that are stored with the lab on first use: "
        "%(choices)s; can be repeated",
    )


def add_hidden_scores(
    sub: argparse.ArgumentParser,
    choices: Sequence[str] = ("visible", "after_due_date", "after_published"),
) -> None:
    """The last choice must be the command's default."""
    sub.add_argument(
        "--hidden-scores",
        choices=choices,
        help=f"when students see their scores on hidden tests (default: {choices[-1]})",
    )


def add_student(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "student", metavar="STUDENT", help="a name, login, ID or email address"
    )


def add_zero_refused(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--zero-refused",
        action="store_true",
        help="give refused submissions a score of 0 (default: no grade); review them "
        "before you use this option",
    )


def add_mixed_versions(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--mixed-versions",
        action="store_true",
        help="export the grades even if grading is unfinished, or used different "
        "versions of the tests or the grader",
    )


def add_jobs(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--jobs",
        type=int,
        default=default_jobs(),
        metavar="N",
        help="the number of submissions to run in parallel (default: one per core, "
        "or fewer if the CPU quota, memory or the process limit is low)",
    )


def add_no_report(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--no-report",
        action="store_true",
        help="do not write the gradebook or the HTML reports",
    )
