"""Checks that an instructor's lab has the files that its lab.toml calls for.

  python3 -m labs.course.lab_files [--package] LAB...

The build finds a lab's files by their names, so a missing or misnamed file would
otherwise cause a linker error, or omit tests silently. --package also checks the files
that only a student package needs.
"""

import argparse
import re
import sys
from pathlib import Path

from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import find_lab, load_lab

# The C++ files that labs/framework/make/judges.mk and tests/measure/project.mk compile.
COMPILED = """unit_public.cc unit_hidden.cc unit_model.cc unit_figures.cc *_model.cc
    *_fixture.cc student_*.cc figures_*.cc real_public_test.cc hunts_test.cc
    invariants.cc stress.cc""".split()


def required_files(lab: Lab, for_package: bool) -> dict[str, str]:
    """Maps the path of each file that a lab needs to the file's purpose."""
    home, tests = f"labs/{lab.slug}", f"tests/{lab.slug}"
    files = {f"{tests}/unit_public.cc": "includes the files of the public tests"}
    if lab.programs:
        files[f"{home}/programs.c"] = "lists the programs that the lab's nodes can run"
    elif not any(lab.home.glob("*.c")):
        files[f"{home}/calls.c"] = "lets the tests call the student's functions"
    if lab.of("hidden"):
        purpose = "includes the files of the hidden tests that lab.toml lists"
        files[f"{tests}/hidden/unit_hidden.cc"] = purpose
    if any(test.real for test in lab.tests):
        purpose = "has the tests on real processes that lab.toml lists"
        files[f"{tests}/real_public_test.cc"] = purpose
    if for_package:
        for name in lab.files:
            files[f"solution/{name}"] = "is the reference solution"
            files[f"starter/{name}"] = "is the file that students start from"
        if lab.handout:
            files[lab.handout] = "is the handout that lab.toml names"
    return files


def unused_sources(lab: Lab) -> list[Path]:
    """Returns the C++ files in a lab's test folders that are never compiled."""
    sources = sorted((lab.root / "tests" / lab.slug).rglob("*.cc"))
    text = "".join(path.read_text("utf-8", "replace") for path in sources)
    return [
        path.relative_to(lab.root)
        for path in sources
        if not any(map(path.match, COMPILED)) and f'{path.name}"' not in text
    ]


def check_hidden_tests(lab: Lab) -> None:
    """Raises UserError if files named like hidden tests are among the public ones."""
    tests = f"tests/{lab.slug}"
    paths = sorted((lab.root / tests).glob("*hidden*.*"))
    if names := [path.name for path in paths if path.suffix in (".cc", ".h")]:
        raise UserError(
            f"students would receive {', '.join(names)} with the public tests in "
            f"{tests}/; move hidden tests to {tests}/hidden/"
        )


def check_invariants(lab: Lab) -> None:
    """Raises UserError if an invariant names a program that the lab does not declare,
    because such an invariant would never be checked."""
    path = Path("tests", lab.slug, "invariants.cc")
    if not (lab.root / path).is_file():
        return
    text = (lab.root / path).read_text("utf-8", "replace")
    for name in re.findall(r'(?m)^LAB_INVARIANT\(\s*"(.*?)"', text):
        if name not in (program.name for program in lab.programs):
            raise UserError(
                f"{path} names the unknown program {name!r}; use the name of a "
                "[[program]] table in the lab's lab.toml"
            )


def check(lab: Lab, for_package: bool) -> None:
    """Raises UserError for a missing or misplaced file, and warns about unused ones."""
    check_hidden_tests(lab)
    check_invariants(lab)
    for name, purpose in required_files(lab, for_package).items():
        if not (lab.root / name).is_file():
            raise UserError(f"{name} is missing; it {purpose}. See labs/authoring.md")
    for path in unused_sources(lab):
        print(
            f"Warning: {path} is not compiled. Include it in the unit_*.cc file of its "
            "folder, or end its name with _fixture.cc.",
            file=sys.stderr,
        )


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="python3 -m labs.course.lab_files")
    parser.add_argument("--package", action="store_true")
    parser.add_argument("labs", nargs="+")
    given = parser.parse_args(arguments)
    try:
        for name in given.labs:
            check(load_lab(find_lab(name)), given.package)
    except UserError as error:
        print(error)  # make repeats this as its own error
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
