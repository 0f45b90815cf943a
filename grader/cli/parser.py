"""Parses the command line of `python3 -m grader COMMAND` and runs the command."""

from __future__ import annotations

import argparse
import gc
import io
import os
import pkgutil
import signal
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from grader.cli import (
    checkoffs_parser,
    collect_parser,
    commands_parser,
    grade_parser,
    gradescope_parser,
    handout_parser,
    init_parser,
    stored_files_parser,
    sync_parser,
    unsandboxed,
)
from grader.cli.constants import EXIT_ERROR, EXIT_INTERRUPTED, FAILED
from grader.cli.folder_guard import guard_folders
from grader.cli.secret_guard import guard_secret
from grader.common import disk
from grader.common.errors import GraderError, NoSandbox
from grader.common.paths import COMMAND, IMPLICIT_COURSE, INSTALLED, find_course
from grader.run.backend import Backend
from labs.course.file_url import in_container

# Listed in the order in which --help shows them. Every command imports all of these
# modules, so they must be quick to import.
COMMAND_PARSERS = (
    init_parser,
    handout_parser,
    sync_parser,
    grade_parser,
    stored_files_parser,
    checkoffs_parser,
    collect_parser,
    commands_parser,
    gradescope_parser,
)
UNSHARED_DOWNLOADS = (
    "The container cannot see your computer's downloads. Drag the file into your "
    "course folder in the editor, and give its path there."
)


class _PrintVersion(argparse.Action):
    """Computes the version only on request, because it hashes the kit's files."""

    def __call__(self, parser: argparse.ArgumentParser, *_: Any, **__: Any) -> None:
        from grader.results.version import kit_version

        print(f"dynamo-labs {kit_version()}")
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
        help="show the kit's version, and whether it has been edited",
    )
    commands = top.add_subparsers(dest="command", metavar="COMMAND", required=True)
    # Code that all commands share reads these options, although only some accept them.
    top.set_defaults(add=[], update=[], confirm_marks=[], zero_refused=False)
    top.set_defaults(out=None, roster=None)
    top.set_defaults(new_teams=False, same_class=False, course=IMPLICIT_COURSE)
    top.set_defaults(forget=[])
    for module in COMMAND_PARSERS:
        module.add_commands(commands)
    if INSTALLED:
        # Registered only for the help text. main() passes the arguments to cluster.py,
        # which has its own parser.
        commands.add_parser("cluster", help="start a cluster on this machine")
    return top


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


def _written_folders(options: argparse.Namespace) -> list[Path]:
    named = (vars(options).get(name) for name in ("to", "out", "folder"))
    return [*(Path(each) for each in named if each), options.course.folder]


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
        with guard_folders(options):
            if options.command == "init" or options.course.is_implicit:
                return int(command(options))
            with guard_secret(options.course, options.command):
                return int(command(options))
    except BrokenPipeError:  # for example, when the output is piped to head
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return FAILED
    except (GraderError, OSError) as error:
        message = disk.explain(error, _written_folders(options)) or error
        print(f"grader: {message}", file=sys.stderr)
        if isinstance(error, NoSandbox):
            print(unsandboxed.advice(argv, options), file=sys.stderr)
        inputs = (vars(options).get(name) for name in ("submissions", "roster"))
        if in_container() and any(each and not os.path.exists(each) for each in inputs):
            print(UNSHARED_DOWNLOADS, file=sys.stderr)
        return EXIT_ERROR
    except KeyboardInterrupt:
        print("\ngrader: interrupted; run the same command to resume", file=sys.stderr)
        return EXIT_INTERRUPTED
