"""Runs the checks of a lab that require its compiled code.

  python3 -m labs.course.compiled_lab LAB JUDGE HOST SOURCE_FOLDER

The judge must accept the lab's messages.h, and HOST, which was built from
SOURCE_FOLDER, must contain every program that lab.toml declares.
"""

import subprocess
import sys

from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import lab_of


def _output(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, errors="replace", check=False)
    if done.returncode != 0:
        message = done.stderr.strip().removeprefix("judge: ")
        raise UserError(message or f"{command[0]} exited with {done.returncode}")
    return done.stdout


def check(lab: Lab, judge: str, host: str, source: str) -> None:
    _output(judge, "--gtest_list_tests", f"--lab={lab.path}")
    defined = _output(host, "--programs").splitlines()
    for name in (each.name for each in lab.programs if each.name not in defined):
        found = ", ".join(map(repr, defined)) or "none"
        raise UserError(
            f"{lab.path} declares the program {name!r}, but the code in {source}/ and "
            f"programs.c defines {found}; use the same name in [[program]] and in "
            "struct program"
        )


if __name__ == "__main__":
    try:
        check(lab_of(sys.argv[1]), *sys.argv[2:])
    except UserError as error:
        sys.exit(f"{error}.")
