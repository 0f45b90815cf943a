"""Parses the command line of `python3 -m grader COMMAND` and runs the command."""

from __future__ import annotations

import argparse
import gc
import io
import os
import pkgutil
import signal
import sys
from typing import Any, Sequence

from grader.cli import stored_options
from grader.cli.constants import EXAMPLE_MUTANTS, FAILED, POINTS, QUESTIONS
from grader.cli.secret_guard import guard_secret
from grader.common.errors import GraderError
from grader.common.options import BUILT, MACHINE, declare
from grader.common.paths import COMMAND, IMPLICIT_COURSE, INSTALLED, find_course
from grader.decisions import waivers
from grader.run.backend import Backend
from labs.course import course_file
from labs.course.file_url import in_container
from labs.course.jobs import default_jobs

EXIT_ERROR, EXIT_INTERRUPTED = 2, 130
UNSHARED_DOWNLOADS = (
    "The container cannot see your computer's downloads. Drag the file into your "
    "course folder in the editor, and give its path there."
)


class _PrintVersion(argparse.Action):
    """Computes the version only on request, because it hashes the grader's files."""

    def __call__(self, parser: argparse.ArgumentParser, *_: Any, **__: Any) -> None:
        from grader.results.version import grader_version

        print(f"dynamo-labs {grader_version()}")
        parser.exit()


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(
        prog=" ".join(COMMAND),
        description="Grade submissions and write gradebooks and reports. Each "
        "submission is built and run in a sandbox.",
        epilog=f"Each command has its own help, for example: "
        f"{' '.join(COMMAND)} grade --help",
    )
    top.add_argument(
        "--version",
        action=_PrintVersion,
        nargs=0,
        default=argparse.SUPPRESS,
        help="show program's version number and exit",
    )
    commands = top.add_subparsers(dest="command", metavar="COMMAND", required=True)
    # Code that all commands share reads these options, although only some accept them.
    top.set_defaults(add=[], update=[], confirm_marks=[], zero_refused=False)
    top.set_defaults(out=None, roster=None, earlier_packages=None)
    top.set_defaults(new_teams=False, same_class=False, course=IMPLICIT_COURSE)
    top.set_defaults(forget=[])

    def add(
        name: str, function: str, text: str, details: str = "", out: bool = False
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
            "labs with commas (default: all labs)",
        )
        if out:
            sub.add_argument(
                "--out",
                metavar="DIR",
                help="the results folder (default: grades/LAB in the course folder, or "
                "grades for several labs)",
            )
            _add_course(sub)
        return sub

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

    sub = add(
        "handout",
        "handout:handout",
        "build the student packages and the website",
        "In a course, this also freezes each lab's points and written questions.",
    )
    sub.add_argument(
        "--out", metavar="DIR", help="the output folder (default: handout)"
    )
    _add_course(sub)
    _add_update(sub)

    sub = add(
        "grade",
        "grade:grade",
        "grade a folder of submissions",
        "Submissions that already have a grade are skipped, so you can rerun the "
        "command after an interruption or when new submissions arrive. If the tests "
        "or the kit have changed, all submissions are regraded. Arguments after -- "
        "are passed to pytest, for example: -- -k Placement",
        out=True,
    )
    _add_class_options(sub)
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
    _add_jobs(sub)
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
    _add_update(sub)
    declare(sub.add_argument, "seed", "again", "park_after", *MACHINE)
    _add_no_report(sub)

    sub = add(
        "regrade",
        "stored_files:regrade",
        "regrade submissions after a change to the tests or points",
        "The stored copy of each submission is used, so the download is not needed.",
        out=True,
    )
    _add_class_options(sub)
    _add_update(sub)
    _add_jobs(sub)
    _add_no_report(sub)
    declare(sub.add_argument, *MACHINE)

    sub = add(
        "test",
        "stored_files:test",
        "test one student's stored files and print the failures",
        "The tests run in the sandbox, with the same random inputs as during grading. "
        "The grade does not change. Arguments after -- are passed to pytest, for "
        "example: -- -k Placement",
        out=True,
    )
    _add_student(sub)
    declare(sub.add_argument, "seed", *MACHINE)

    sub = add(
        "extract",
        "stored_files:extract",
        "write one student's stored files to a folder",
        out=True,
    )
    _add_student(sub)
    sub.add_argument(
        "--to",
        metavar="DIR",
        help="the folder to create (default: extracted/STUDENT in the results folder)",
    )

    sub = add(
        "checkoffs",
        "checkoffs:checkoffs",
        "write a check-off sheet and an answer key for each student",
        "The questions are generated from the stored files of a graded class. Grades "
        "do not change.",
        out=True,
    )
    sub.add_argument(
        "--only",
        action="append",
        default=[],
        metavar="STUDENT",
        help="write only the sheet of the student with this name, login, ID or email "
        "address; can be repeated",
    )
    sub.add_argument(
        "--seed",
        dest="sheet_seed",
        metavar="N",
        help="draw different questions, for example for a second attempt (default: 0)",
    )
    _add_jobs(sub)
    declare(sub.add_argument, "sandbox", "confine", *BUILT)

    sub = add(
        "collect",
        "collect:collect",
        "write the grades as a CSV file",
        "With --roster, fill in Moodle's grading worksheet, or a gradebook exported "
        "from Canvas, Brightspace or Blackboard, so that you can import it again. "
        "Scores are scaled to the column's maximum, and cells that the grader did not "
        "write are kept.",
        out=True,
    )
    _add_class_options(sub)
    _add_mixed_versions(sub)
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
        "the results folder, or import.csv with --roster)",
    )

    sub = add(
        "report",
        "commands:report",
        "write a page for each student and an overview of the class",
        "The pages in students/ are safe to distribute. The overview reveals the "
        "names of hidden tests.",
        out=True,
    )
    _add_class_options(sub)
    declare(sub.add_argument, *BUILT)

    sub = add(
        "similar",
        "commands:similar",
        "list similar submissions and show them side by side",
        "Submissions are compared with each other, with earlier terms and with the "
        "reference solution. Similarity is a reason to look, not proof of copying.",
        out=True,
    )
    _add_zero_refused(sub)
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

    sub = add(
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

    sub = add(
        "export",
        "commands:export",
        "write the results in another format",
        "The formats are gradescope (one results.json per student), csv (the "
        "gradebook), junit (JUnit XML) and similarity (the submitted files and the "
        "starter, for JPlag, MOSS and Dolos).",
        out=True,
    )
    _add_zero_refused(sub)
    _add_mixed_versions(sub)
    sub.add_argument("format", choices=("gradescope", "csv", "junit", "similarity"))
    sub.add_argument(
        "--to",
        metavar="PATH",
        help="the output file or folder; for csv and junit, - writes to standard "
        "output",
    )

    sub = add(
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

    sub = add(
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

    sub = add(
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

    sub = add(
        "gradescope-run",
        "gradescope:gradescope_run",
        "grade one submission on Gradescope",
        "This command is run by the autograder. It reads submission/ and "
        "submission_metadata.json from FOLDER and writes results/results.json there.",
    )
    sub.add_argument(
        "--folder",
        default="/autograder",
        metavar="FOLDER",
        help="the autograder's folder (default: %(default)s)",
    )
    waivers.add_arguments(sub, stored=False)
    _add_earlier_packages(sub, stored=False)
    _add_hidden_scores(sub)
    declare(sub.add_argument, "seed", *MACHINE)

    sub = add(
        "package-gradescope",
        "gradescope:package_gradescope",
        "package the autograder for Gradescope as a zip file",
        "Upload the file under Configure Autograder. It contains the hidden tests and "
        "the reference solution, so keep it private. If you package several labs, set "
        "the assignment's points to their sum.",
    )
    sub.add_argument("--to", metavar="ZIP", help="the output file")
    _add_course(sub)
    waivers.add_arguments(sub, stored=False)
    _add_earlier_packages(sub, stored=False)
    _add_hidden_scores(sub)
    _add_forget(sub)
    declare(sub.add_argument, "seed")

    if INSTALLED:
        # Registered only for the help text. main() passes the arguments to cluster.py,
        # which has its own parser.
        commands.add_parser("cluster", help="start a cluster on this machine")
    return top


def _add_course(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--course",
        dest="course_folder",
        metavar="DIR",
        help="the course folder (default: the one that contains the current folder)",
    )
    sub.add_argument("--track", help="without a course: core or full")
    sub.add_argument(
        "--parts", metavar="A,B", help="without a course: a list of parts, or all"
    )


def _add_update(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--update",
        action="append",
        default=[],
        choices=(POINTS, QUESTIONS),
        help="replace the frozen points or questions with the kit's current ones. "
        "Updating the points also applies the current tests and scoring rules",
    )


def _add_class_options(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--roster",
        metavar="CSV",
        help="the gradebook or grading worksheet that you exported from your course "
        "platform; later commands remember it",
    )
    sub.add_argument(
        "--same-class",
        action="store_true",
        help="accept a roster or download that seems to be from another term or "
        "assignment",
    )
    sub.add_argument(
        "--new-teams",
        action="store_true",
        help="apply the roster's teams to a lab that was graded with other teams",
    )
    sub.add_argument(
        "--confirm-marks",
        action="append",
        default=[],
        metavar="STUDENT",
        help="confirm that this student's marks still apply after a resubmission; can "
        "be repeated",
    )
    _add_zero_refused(sub)
    waivers.add_arguments(sub)
    _add_earlier_packages(sub)
    _add_forget(sub)


def _add_forget(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--forget",
        action="append",
        default=[],
        choices=stored_options.FIELDS,
        metavar="OPTION",
        help="remove one of the options that are stored with the lab on first use: "
        "%(choices)s; can be repeated",
    )


def _add_earlier_packages(sub: argparse.ArgumentParser, stored: bool = True) -> None:
    sub.add_argument(
        "--earlier-packages",
        choices=("yes", "no"),
        help="with yes, newer parts and points count only in favour of students whose "
        "files come from an earlier package; with no, they count for everybody"
        + ("; later commands remember this" if stored else ""),
    )


def _add_hidden_scores(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--hidden-scores",
        choices=("visible", "after_due_date", "after_published"),
        help="when students see their scores on hidden tests (default: visible)",
    )


def _add_student(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "student", metavar="STUDENT", help="a name, login, ID or email address"
    )


def _add_zero_refused(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--zero-refused",
        action="store_true",
        help="give refused submissions a score of 0 (default: no grade); review them "
        "before you use this option",
    )


def _add_mixed_versions(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--mixed-versions",
        action="store_true",
        help="export the grades even if grading is unfinished, or used different "
        "versions of the tests or the grader",
    )


def _add_jobs(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--jobs",
        type=int,
        default=default_jobs(),
        metavar="N",
        help="the number of submissions to run in parallel (default: one per core, "
        "or fewer if the CPU quota, memory or the process limit is low)",
    )


def _add_no_report(sub: argparse.ArgumentParser) -> None:
    sub.add_argument(
        "--no-report",
        action="store_true",
        help="do not write the gradebook or the HTML reports",
    )


def _interrupt(*_: object) -> None:
    raise KeyboardInterrupt


def _hang_up(*_: object) -> None:
    # Closing a terminal can send SIGHUP twice, which must not interrupt the cleanup.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    raise KeyboardInterrupt


def _retry_interrupt(error: sys.UnraisableHookArgs) -> None:
    """Python discards an exception that is raised inside a finalizer. If that happens
    to an interrupt, raises it again shortly afterwards."""
    if error.exc_type is KeyboardInterrupt:
        signal.signal(signal.SIGALRM, _interrupt)
        signal.setitimer(signal.ITIMER_REAL, 0.05)
    else:
        sys.__unraisablehook__(error)


def main(arguments: Sequence[str] | None = None, backend: Backend = Backend()) -> int:
    argv = list(sys.argv[1:] if arguments is None else arguments)
    if INSTALLED and argv[:1] == ["cluster"]:
        from grader.cli import installed

        return installed.cluster(argv[1:])
    pytest_args: list[str] = []
    if "--" in argv:
        index = argv.index("--")
        argv, pytest_args = argv[:index], argv[index + 1 :]
    options = parser().parse_args(argv)
    if pytest_args and options.command not in ("grade", "test"):
        parser().error("only the grade and test commands accept arguments after --")
    options.pytest_args, options.backend = pytest_args, backend
    for name in ("submissions", "out", "roster", "to"):
        # No shell expands the tilde in --roster=~/export.csv.
        if (vars(options).get(name) or "").startswith("~/"):
            setattr(options, name, os.path.expanduser(getattr(options, name)))
    if arguments is None:
        # Run the garbage collector less often, because grading many students creates
        # many long-lived objects and little garbage.
        gc.set_threshold(100_000)
        sys.unraisablehook = _retry_interrupt
        signal.signal(signal.SIGTERM, _interrupt)
        if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup ignores it
            signal.signal(signal.SIGHUP, _hang_up)
        for stream in (sys.stdout, sys.stderr):
            if isinstance(stream, io.TextIOWrapper):
                # An unencodable character in a file name must not abort grading.
                stream.reconfigure(errors="backslashreplace")
    try:
        command = pkgutil.resolve_name(f"grader.cli.{options.function}")
        if "course_folder" in options:
            options.course = find_course(options.course_folder, options.out)
            if options.command != "init" and not options.course.is_implicit:
                with guard_secret(options.course, options.command):
                    return int(command(options))
        return int(command(options))
    except GraderError as error:
        print(f"grader: {error}", file=sys.stderr)
        inputs = (vars(options).get(name) for name in ("submissions", "roster"))
        if in_container() and any(each and not os.path.exists(each) for each in inputs):
            print(UNSHARED_DOWNLOADS, file=sys.stderr)
        return EXIT_ERROR
    except KeyboardInterrupt:
        print("\ngrader: interrupted; run the same command to resume", file=sys.stderr)
        return EXIT_INTERRUPTED
    except BrokenPipeError:  # for example, when the output is piped to head
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return FAILED
    except OSError as error:
        print(f"grader: {error}", file=sys.stderr)
        return EXIT_ERROR
