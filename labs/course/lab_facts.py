"""Converts a lab to the plain files that make and the shell scripts read.

  python3 -m labs.course.lab_facts FOLDER

A student's package ships these files next to its lab.toml, so that its commands need
neither Python nor a TOML parser. In the repository, make runs this module whenever a
lab.toml changes. It writes one subfolder of FOLDER for each lab:

    variables.mk   the variables that labs/framework/make/labs.mk lists
    tests.txt      one line for each test; see line_of()
    error.txt      why the lab.toml is invalid; variables.mk then only marks the lab
"""

import os
import sys
from collections.abc import Mapping
from pathlib import Path

from labs.course.errors import UserError
from labs.course.lab import Lab, Test
from labs.course.lab_loader import id_of, lab_paths, load_lab

VARIABLES, TESTS, ERROR = "variables.mk", "tests.txt", "error.txt"


def variables(lab: Lab, more: Mapping[str, object]) -> str:
    """Returns the text of variables.mk. `more` holds extra variables to include."""
    own = {
        "files": lab.files,
        "needs": lab.needs,
        "given": lab.given,
        "store": lab.store,
        "programs": tuple(program.name for program in lab.programs),
        "source_kb": lab.limits.source_kb,
        "split_files": lab.limits.split_files,
        **more,
    }
    lines = ["# Generated from lab.toml."]
    for name, value in own.items():
        words = value if isinstance(value, tuple) else (str(value),)
        lines.append(f"{name}_{lab.id} := {' '.join(words)}")
    optional = (name for part in lab.parts if part.optional for name in part.files)
    lines.append(f"optional_files += {' '.join(optional)}")
    return "".join(f"{line.rstrip()}\n" for line in lines)


def line_of(lab: Lab, test: Test, kind: str = "test", step: str = "") -> str:
    """Returns a line of tests.txt, which lists the tests in the order of their parts.

    The fields are the test's name, its part's ID and name, its kind, "real" if it runs
    real processes, and the anchor of its step in the handout. An absent value is "-".
    The kind is "ungraded" for a test of an optional part that the course omits.
    """
    part, real = lab.part_name(test.part), "real" if test.is_real else "-"
    return f"{test.name} {test.part} {part} {kind} {real} {step or '-'}\n"


def files_of(path: Path) -> dict[str, str]:
    """Returns the contents of the files for the lab.toml at `path`, by file name."""
    try:
        lab = load_lab(path)
    except UserError as error:
        return {ERROR: str(error), VARIABLES: f"invalid_labs += {id_of(path)}\n"}
    tests = (test for part in lab.parts for test in lab.of(part=part.id))
    return {
        TESTS: "".join(line_of(lab, test) for test in tests),
        VARIABLES: variables(lab, {}),
    }


def main(out: Path) -> None:
    for path in lab_paths():
        folder = out / path.parent.name
        folder.mkdir(parents=True, exist_ok=True)
        for name, text in files_of(path).items():
            partial = folder / f"{name}.{os.getpid()}"  # another make may be reading
            partial.write_text(text, "utf-8", "surrogateescape")
            partial.replace(folder / name)


if __name__ == "__main__":
    try:
        main(Path(sys.argv[1]))
    except OSError as failure:
        sys.exit(f"Cannot write to {sys.argv[1]}: {failure.strerror}.")
