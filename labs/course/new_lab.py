"""Creates a minimal working lab with one function, as a starting point for a new lab.

  make new-lab NAME=leases

The lab is generated from the templates in labs/new-lab/, and no existing file is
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
from labs.course.starter import pieces
from labs.course.starter import starter as starter_of

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = ROOT / "labs/new-lab"
MUTANTS, ATTACKS = "tests/solutions/mutants", "tests/solutions/attacks"
PLACES = {
    "lab.toml": "labs/@LAB@-@NAME@/lab.toml",
    "calls.c": "labs/@LAB@-@NAME@/calls.c",
    "contract.h": "labs/include/dynamo/@NAME@.h",
    "solution.c": "solution/@NAME@.c",
    "student.h": "tests/@LAB@-@NAME@/student_@NAME@.h",
    "student.cc": "tests/@LAB@-@NAME@/student_@NAME@.cc",
    "public_test.cc": "tests/@LAB@-@NAME@/public_test.cc",
    "hidden_test.cc": "tests/@LAB@-@NAME@/hidden_test.cc",
    "unit_public.cc": "tests/@LAB@-@NAME@/unit_public.cc",
    "unit_hidden.cc": "tests/@LAB@-@NAME@/unit_hidden.cc",
    "unit_model.cc": "tests/@LAB@-@NAME@/unit_model.cc",
    "handout.md": "handouts/@LAB@.md",
    "failure.txt": "handouts/examples/@LAB@-failure.txt",
    "mutant.toml": f"{MUTANTS}/@LAB@/half-is-enough.toml",
    "refusal.toml": f"{MUTANTS}/@LAB@/no-nodes-are-one.toml",
    "attack.c": f"{ATTACKS}/@NAME@-never-returns/attack.c",
    "attack.toml": f"{ATTACKS}/@NAME@-never-returns/attack.toml",
}
NEXT = """Lab {number} is in {count} new files, and works: make test-{lab}
Next:
  1. Write the contract, labs/include/dynamo/{name}.h, then the solution between
     @solution and @starter in solution/{name}.c; run make starter.
  2. Tell hosts of its calls in labs/{lab}-{name}/calls.c, and judges in
     tests/{lab}-{name}/student_{name}.cc. Write the tests there.
  3. List tests and points in labs/{lab}-{name}/lab.toml. Each graded test needs a wrong
     solution in {mutants}/{lab}/ that it catches.
  4. Write handouts/{lab}.md. Its example of a failure is made by
     ANEW=1 /usr/bin/python3 -m pytest {mutants}/test_examples.py -k {lab}"""


def made(name: str) -> list[Path]:
    """Writes the files of the new lab and returns their paths."""
    number = 1 + max(int(re.sub(r"\D", "", lab.id) or 0) for lab in all_labs())
    words = {
        "NAME": name,
        "UPPER": name.upper(),
        "TITLE": name.capitalize(),
        "LAB": f"lab{number}",
        "NUMBER": str(number),
    }

    def filled(text: str) -> str:
        return re.sub(r"@([A-Z]+)@", lambda word: words[word[1]], text)

    texts = {
        ROOT / filled(place): filled((TEMPLATES / f"{template}.in").read_text("utf-8"))
        for template, place in PLACES.items()
    }
    taken = [path for path in texts if path.exists()]
    if taken:
        raise UserError(f"{taken[0].relative_to(ROOT)} exists; choose another NAME")
    for path, text in texts.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, "utf-8")
    starter = ROOT / f"starter/{name}.c"
    source = ROOT / f"solution/{name}.c"
    starter.write_text(starter_of(pieces(source), lambda _: True, source.parent))
    if shutil.which("clang-format"):  # line breaks depend on the length of the name
        sources = [path for path in texts if path.suffix in (".c", ".h", ".cc")]
        subprocess.run(["clang-format", "-i", *sources, starter], check=True)
    print(
        NEXT.format(
            number=number,
            count=len(texts) + 1,
            lab=f"lab{number}",
            name=name,
            mutants=MUTANTS,
        )
    )
    return [*texts, starter]


def main(arguments: list[str]) -> int:
    name = arguments[0] if arguments else ""
    try:
        if not re.fullmatch(r"[a-z][a-z0-9]{1,19}", name):
            raise UserError(
                "a lab's name is one word of 2 to 20 small letters and digits, as in "
                "make new-lab NAME=leases"
            )
        made(name)
    except UserError as error:
        print(f"new-lab: {error}.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
