"""Parses the command line of `python3 -m grader COMMAND` and runs the command."""

from __future__ import annotations

import argparse
import gc
import io
import os
import signal
import sys
from typing import Sequence

from grader.cli import installed
from grader.cli.commands import (
    FAILED,
    check,
    collect,
    diff,
    examples,
    export,
    grade,
    gradescope_run,
    handout,
    leaderboard,
    package_gradescope,
    regrade,
    report,
)
from grader.cli.examples import MUTANTS
from grader.common.errors import GraderError
from grader.common.options import BUILT, MACHINE, declare
from grader.common.paths import COMMAND, INSTALLED, shown
from grader.grades import stored_syllabus
from grader.grading import scheduler
from grader.grading.backend import Backend
from grader.results import version

WRONG, INTERRUPTED = 2, 130


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(
        prog=" ".join(COMMAND),
        description="Grade submissions, and write gradebooks and reports. Each "
        "submission is built and run in a sandbox.",
        epilog=f"Each command has its own help, for example: "
        f"{' '.join(COMMAND)} grade --help",
    )
    top.add_argument(
        "--version", action="version", version=f"dynamo-labs {version.grader_version()}"
    )
    commands = top.add_subparsers(dest="command", metavar="COMMAND", required=True)

    def add(
        name: str, function: object, text: str, more: str = "", out: bool = False
    ) -> argparse.ArgumentParser:
        sub = commands.add_parser(
            name, help=text, description=f"{text[0].upper()}{text[1:]}. {more}"
        )
        sub.set_defaults(function=function)
        sub.add_argument(
            "--lab",
            action="append",
            metavar="LAB",
            help="the lab, such as lab1, or the path of a lab.toml; separate several "
            "labs with commas (default: all labs)",
        )
        if out:
            sub.add_argument(
                "--out",
                metavar="DIR",
                help="the folder of the results (default: "
                f"{shown('grades/LAB')}, or {shown('grades')} for several labs)",
            )
            stored_syllabus.add_arguments(sub)
        return sub

    sub = add(
        "grade",
        grade,
        "grade a folder of submissions",
        "Submissions that have a grade are skipped, so run the same command again "
        "after an interruption, or when there are more submissions. After a change of "
        "the tests or the kit, all submissions are graded again, with other random "
        "inputs. Arguments after -- go to pytest, for example: -- -k Placement",
        out=True,
    )
    _zero(sub)
    sub.add_argument(
        "submissions",
        nargs="?",
        default=argparse.SUPPRESS,
        metavar="SUBMISSIONS",
        help="the download of Canvas, Moodle or Gradescope (folder or .zip), the "
        "repositories of GitHub Classroom, or a folder with a folder, an archive or "
        "files of each student (default: a few example submissions)",
    )
    # make passes the folder as an option because its name may start with a dash.
    sub.add_argument("--submissions", help=argparse.SUPPRESS)
    _jobs(sub)
    sub.add_argument(
        "--only",
        action="append",
        default=[],
        metavar="STUDENT",
        help="grade only this student; can be repeated",
    )
    sub.add_argument(
        "--share",
        metavar="N/OF",
        help="grade only this share of the students, such as 3/40, while other "
        "machines grade the other shares into the same folder",
    )
    declare(sub.add_argument, "seed", "again", "park_after", *MACHINE)
    _no_report(sub)

    sub = add(
        "regrade",
        regrade,
        "grade submissions again whose tests or points have changed",
        "Reads each submission from the folder that it came from.",
        out=True,
    )
    _zero(sub)
    _jobs(sub)
    _no_report(sub)
    declare(sub.add_argument, *MACHINE)

    sub = add(
        "collect",
        collect,
        "write the gradebook, as CSV with Canvas's columns",
        "With --roster, fill in the gradebook that Canvas exported, so that you can "
        "import it again. Only cells of students with a grade change.",
        out=True,
    )
    _zero(sub)
    declare(sub.add_argument, *BUILT)
    sub.add_argument(
        "--add",
        action="append",
        default=[],
        metavar="DIR",
        help="first add the newer results from this folder of another machine; can be "
        "repeated",
    )
    sub.add_argument(
        "--roster",
        metavar="CSV",
        help="the gradebook that you exported from Canvas",
    )
    sub.add_argument(
        "--keep-scores",
        action="store_true",
        help="with --roster: change only empty cells, so that EX and scores that you "
        "entered by hand stay",
    )
    sub.add_argument(
        "--column",
        metavar="NAME",
        help="the assignment's column in the gradebook (default: the column with the "
        "lab's title or number)",
    )
    sub.add_argument(
        "--to",
        metavar="FILE",
        help="the file to write, or - for the terminal (default: gradebook.csv in the "
        "folder of the results)",
    )

    sub = add(
        "report",
        report,
        "write a page for each student and an overview of the class",
        "You can hand out the pages in students/. The overview names hidden tests.",
        out=True,
    )
    _zero(sub)
    declare(sub.add_argument, *BUILT)

    sub = add(
        "leaderboard",
        leaderboard,
        "rank the class by its race",
        "Print the ranks, and write them as a page. Gradescope shows the same numbers "
        "on its own leaderboard.",
        out=True,
    )
    sub.add_argument(
        "--codes",
        action="store_true",
        help="show codes instead of names, so that you can publish the page; students "
        "find their code at the end of their own page",
    )
    sub.add_argument(
        "--to",
        metavar="HTML",
        help="the file to write (default: leaderboard.html in the folder of the "
        "results)",
    )

    sub = add(
        "export",
        export,
        "write the results in another format",
        "gradescope: a results.json for each student. csv: the gradebook. junit: XML.",
        out=True,
    )
    _zero(sub)
    sub.add_argument("format", choices=("gradescope", "csv", "junit"))
    sub.add_argument(
        "--to",
        metavar="PATH",
        help="the file or folder to write; for csv and junit also - for the terminal",
    )

    sub = add(
        "diff",
        diff,
        "list the students whose grades changed, and the tests that changed them",
        "With two folders, compare their results. With one folder, or without any, "
        "compare each student's current grade with the one before it.",
        out=True,
    )
    sub.add_argument(
        "folders",
        nargs="*",
        metavar="DIR",
        help="folders of results, the older one first (default: the class's)",
    )

    sub = add(
        "check",
        check,
        "check that lab.toml and the judges agree",
        "Each graded test must be in its judge, and must count exactly once.",
    )
    declare(sub.add_argument, "judges")

    sub = add(
        "examples",
        examples,
        "make a folder of example submissions",
        "They are the reference, the starter, and several wrong and hostile ones.",
    )
    sub.add_argument(
        "folder", metavar="DIR", help="the folder to make; it must be empty or missing"
    )
    sub.add_argument(
        "--mutants",
        type=int,
        default=MUTANTS,
        metavar="N",
        help="the number of wrong submissions for each lab (default: %(default)s)",
    )
    sub.add_argument(
        "--every-attack",
        action="store_true",
        help="include all hostile submissions (default: only those whose attack.toml "
        "says 'example')",
    )
    sub.add_argument(
        "--attacks",
        type=int,
        metavar="N",
        help="the highest number of hostile submissions for each lab (default: no "
        "limit)",
    )

    sub = add(
        "gradescope-run",
        gradescope_run,
        "grade one submission on Gradescope",
        "The autograder calls this. It reads submission/ and submission_metadata.json "
        "in FOLDER, and writes results/results.json there.",
    )
    sub.add_argument(
        "--folder",
        default="/autograder",
        metavar="FOLDER",
        help="the autograder's folder (default: %(default)s)",
    )
    declare(sub.add_argument, "seed", *MACHINE)

    sub = add(
        "package-gradescope",
        package_gradescope,
        "make the zip of an autograder for Gradescope",
        "Upload it under Configure Autograder. It contains the judges, and the "
        "reference's files of earlier labs for students without their own. If it has "
        "several labs, set the assignment's points to their sum.",
    )
    sub.add_argument("--to", metavar="ZIP", help="the file to write")
    stored_syllabus.add_arguments(sub, stored=False)
    declare(sub.add_argument, "seed")

    if INSTALLED:
        sub = add("handout", handout, "make the packages for students")
        sub.add_argument(
            "--out", metavar="DIR", help="the folder to write (default: handout)"
        )
        stored_syllabus.add_arguments(sub, stored=False)
        # Registered only for the help text. main() passes the arguments to cluster.py,
        # which has its own parser.
        commands.add_parser("cluster", help="start a store on this machine")
    return top


def _zero(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--zero-refused",
        action="store_true",
        help="count refused submissions as 0 (default: they have no grade); look at "
        "them first",
    )


def _jobs(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--jobs",
        type=int,
        default=scheduler.default_jobs(),
        metavar="N",
        help="grade this many submissions at the same time (default: one for each "
        "core)",
    )


def _no_report(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--no-report",
        action="store_true",
        help="do not write the gradebook and the pages",
    )


def _interrupt(*_: object) -> None:
    raise KeyboardInterrupt


def main(arguments: Sequence[str] | None = None, backend: Backend = Backend()) -> int:
    given = list(sys.argv[1:] if arguments is None else arguments)
    if INSTALLED and given[:1] == ["cluster"]:
        return installed.cluster(given[1:])
    for_pytest: list[str] = []
    if "--" in given:
        at = given.index("--")
        given, for_pytest = given[:at], given[at + 1 :]
    options = parser().parse_args(given)
    if for_pytest and options.command != "grade":
        parser().error("only the command grade takes arguments after --")
    options.pytest_args, options.backend = for_pytest, backend
    if arguments is None:
        # Collect less often, because a large class creates many long-lived objects and
        # little garbage.
        gc.set_threshold(100_000)
        signal.signal(signal.SIGTERM, _interrupt)
        for stream in (sys.stdout, sys.stderr):
            if isinstance(stream, io.TextIOWrapper):
                # An unencodable character in a file name must not abort grading.
                stream.reconfigure(errors="backslashreplace")
    try:
        return int(options.function(options))
    except GraderError as error:
        print(f"grader: {error}", file=sys.stderr)
        return WRONG
    except KeyboardInterrupt:
        print(
            "\ngrader: stopped; the same command goes on where it was", file=sys.stderr
        )
        return INTERRUPTED
    except BrokenPipeError:  # for example, when the output is piped to head
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return FAILED
    except OSError as error:
        print(f"grader: {error}", file=sys.stderr)
        return WRONG
