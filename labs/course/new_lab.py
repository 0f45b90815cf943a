"""Creates a minimal working lab with one function, as a starting point for a new lab.

  make new-lab NAME=leases

The lab is generated from labs/framework/new-lab/, and no existing file is
modified. The command prints the next steps.
"""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

from labs.course.errors import UserError
from labs.course.lab import all_labs

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = ROOT / "labs/framework/new-lab"
MUTANTS, ATTACKS = "tests/solutions/mutants", "tests/solutions/attacks"
DESTINATIONS = {
    "lab.toml": "labs/@LAB@-@NAME@/lab.toml",
    "calls.c": "labs/@LAB@-@NAME@/calls.c",
    "contract.h": "labs/include/dynamo/@NAME@.h",
    "solution.c": "solution/@NAME@.c",
    "starter.c": "starter/@NAME@.c",
    "student.h": "tests/@LAB@-@NAME@/student_@NAME@.h",
    "student.cc": "tests/@LAB@-@NAME@/student_@NAME@.cc",
    "public_test.cc": "tests/@LAB@-@NAME@/public_test.cc",
    "hidden_test.cc": "tests/@LAB@-@NAME@/hidden/hidden_test.cc",
    "unit_public.cc": "tests/@LAB@-@NAME@/unit_public.cc",
    "unit_hidden.cc": "tests/@LAB@-@NAME@/hidden/unit_hidden.cc",
    "handout.md": "handouts/@LAB@.md",
    "mutants.toml": f"{MUTANTS}/@LAB@/@NAME@.c.toml",
    "attack.c": f"{ATTACKS}/@NAME@-never-returns.c",
    "attacks.toml": f"{ATTACKS}/@LAB@.toml",
}
NEXT = """Created lab {number} in {count} new files. Try it with: make test-{lab}
Next:
  1. Specify the API in labs/include/dynamo/{name}.h. Write the solution in
     solution/{name}.c, and its stubs in starter/{name}.c.
  2. Register the functions with the host in labs/{lab}-{name}/calls.c and with the
     judge in tests/{lab}-{name}/student_{name}.cc. Write the tests in that folder.
  3. List the tests and their points in labs/{lab}-{name}/lab.toml. Each graded test
     must catch at least one mutant in {mutants}/{lab}/{name}.c.toml.
     Adapt {attacks}/{name}-never-returns.c to your API, and
     run make test-{lab} again.
  4. Write handouts/{lab}.md. For its sample failure report, set handout = "always"
     in one mutant that a public test catches, and run:
     ANEW=1 {python} -m pytest tests/verdicts/mutants/test_examples.py -k {lab}
  5. Record the finished starter's hash, or make test will fail. This command prints
     the line to add to grader/intake/released_starters.txt:
     {python} -m pytest grader/tests/legacy/test_earlier_packages.py -k is_listed
  6. To assign the lab, add a table [{lab}] to your course.toml."""


def create_lab(name: str) -> list[Path]:
    """Writes the files of the new lab and returns their paths."""
    number = 1 + max(int(re.sub(r"\D", "", lab.id) or 0) for lab in all_labs())
    variables = {
        "NAME": name,
        "UPPER": name.upper(),
        "TITLE": name.capitalize(),
        "LAB": f"lab{number}",
        "NUMBER": str(number),
    }

    def expand(text: str) -> str:
        return re.sub(r"@([A-Z]+)@", lambda word: variables[word[1]], text)

    texts = {
        ROOT
        / expand(destination): expand((TEMPLATES / f"{template}.in").read_text("utf-8"))
        for template, destination in DESTINATIONS.items()
    }
    existing = [path for path in texts if path.exists()]
    if existing:
        raise UserError(
            f"{existing[0].relative_to(ROOT)} already exists; choose another NAME"
        )
    for path, text in texts.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, "utf-8")
    if shutil.which("clang-format"):  # line breaks depend on the length of the name
        sources = [path for path in texts if path.suffix in (".c", ".h", ".cc")]
        subprocess.run(["clang-format", "-i", *sources], check=True)
    print(
        NEXT.format(
            number=number,
            count=len(texts),
            lab=f"lab{number}",
            name=name,
            mutants=MUTANTS,
            attacks=ATTACKS,
            python=sys.executable,
        )
    )
    return list(texts)


def main(arguments: list[str]) -> int:
    name = arguments[0] if arguments else ""
    try:
        if not re.fullmatch(r"[a-z][a-z0-9]{1,19}", name):
            raise UserError(
                "the lab's name must be one word of 2 to 20 lowercase letters and "
                "digits, as in make new-lab NAME=leases"
            )
        create_lab(name)
    except UserError as error:
        print(f"new-lab: {error}.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
