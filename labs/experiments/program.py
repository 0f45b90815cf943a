"""Runs a measurement program, which is linked with a student's code."""

import subprocess
from pathlib import Path

STUB_STATUS = 7  # -DYN_ETODO


class FiguresError(Exception):
    """An error whose message is shown to the user."""


class ReportedFailure(SystemExit):
    """The measurement program has failed, and has already reported why."""


class ReachedStub(ReportedFailure):
    """The experiment needs a function that the student has not written."""


def run_program(program: Path, arguments: list[str], test: str) -> str:
    """Runs a program that is linked with student code, and returns its stdout.

    The program inherits our stderr for progress and error messages. `test` is the make
    target to suggest if the program crashes.
    """
    argv = [str(program.resolve()), *arguments]
    try:
        result = subprocess.run(argv, stdout=subprocess.PIPE, check=False)
    except OSError as error:
        raise FiguresError(f"cannot run {program}: {error.strerror}") from error
    if result.returncode == 1:
        raise ReportedFailure(1)
    if result.returncode == STUB_STATUS:
        raise ReachedStub(1)
    if result.returncode < 0:
        raise FiguresError(
            f"your code was killed by signal {-result.returncode} during the "
            f"measurement; run make {test} to find the cause"
        )
    if result.returncode != 0:
        raise FiguresError(
            f"{program} exited with status {result.returncode}, possibly because of "
            f"your code; run make {test} to find the cause"
        )
    return result.stdout.decode("utf-8", "replace")
