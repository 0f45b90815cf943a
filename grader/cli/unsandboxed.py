"""Formats the command for explicitly running student code without a sandbox."""

import argparse
import os
import shlex
from collections.abc import Sequence

from grader.common.paths import COMMAND

OPTION = ["--sandbox", "none"]


def _command(argv: Sequence[str], args: argparse.Namespace) -> list[str]:
    """Returns the command that the user typed, with the option added. project.mk and
    slurm.sh describe that command in the environment."""
    if args.command == "gradescope-run":
        labs = [f"--lab={each}" for each in args.lab or ()]
        return ["dynamo-labs", "package-gradescope", *labs, *OPTION]
    if words := os.environ.get("DYNAMO_LABS_MAKE"):
        return ["make", *shlex.split(words), "SANDBOX=none"]
    if array := os.environ.get("DYNAMO_LABS_ARRAY"):
        typed = argv[5:]  # after grade --share N/OF --jobs N
        return ["sbatch", f"--array={array}", "grader/slurm.sh", *typed, *OPTION]
    rest = ["--", *args.pytest_args] if args.pytest_args else []
    return [*COMMAND, *argv, *OPTION, *rest]


def advice(argv: Sequence[str], args: argparse.Namespace) -> str:
    """`argv` has the arguments before any --."""
    return (
        "Without a sandbox, student code can read and change all of your files. If you "
        f"trust it, run: {shlex.join(_command(argv, args))}"
    )
