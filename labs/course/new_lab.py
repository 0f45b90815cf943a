"""Creates a small working lab, as a starting point for an instructor's own.

  make new-lab NAME=leases                  students write a function
  make new-lab NAME=leases KIND=protocol    students write the program of a node

The lab is generated from labs/framework/new-lab/, and no existing file is modified.
"""

import re
import shutil
import subprocess
import sys
from pathlib import Path

from labs.course.errors import UserError
from labs.course.lab_loader import all_labs, id_of, lab_paths

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = ROOT / "labs/framework/new-lab"
HOME, TESTS = "labs/@LAB@-@NAME@", "tests/@LAB@-@NAME@"
# The destination of each template. Each kind of lab uses the templates in its own
# subfolder of TEMPLATES, plus the shared templates at the top level.
DESTINATIONS = {
    "contract.h": "labs/include/dynamo/@NAME@.h",
    "messages.h": f"{HOME}/messages.h",
    "solution.c": "solution/@NAME@.c",
    "starter.c": "starter/@NAME@.c",
    "lab.toml": f"{HOME}/lab.toml",
    "calls.c": f"{HOME}/calls.c",
    "programs.c": f"{HOME}/programs.c",
    "student.h": f"{TESTS}/student_@NAME@.h",
    "student.cc": f"{TESTS}/student_@NAME@.cc",
    "fixture.h": f"{TESTS}/cluster_fixture.h",
    "fixture.cc": f"{TESTS}/cluster_fixture.cc",
    "invariants.cc": f"{TESTS}/invariants.cc",
    "public_test.cc": f"{TESTS}/public_test.cc",
    "real_public_test.cc": f"{TESTS}/real_public_test.cc",
    "unit_public.cc": f"{TESTS}/unit_public.cc",
    "hidden_test.cc": f"{TESTS}/hidden/hidden_test.cc",
    "unit_hidden.cc": f"{TESTS}/hidden/unit_hidden.cc",
    "scenario": "tests/scenarios/@LAB@-primary-restarts.scenario",
    "mutants.toml": "tests/solutions/mutants/@LAB@/@NAME@.c.toml",
    "attack.c": "tests/solutions/attacks/@NAME@-never-returns.c",
    "attacks.toml": "tests/solutions/attacks/@LAB@.toml",
    "handout.md": "handouts/@LAB@.md",
}
KINDS = ("function", "protocol")
# These words have a special meaning in test, file, part or program names.
RESERVED = re.compile(r"^real|hidden|figures|^(all|dynamo|lab\d*)$")


def check_name(name: str) -> None:
    """Raises UserError unless `name` is valid for use in the lab's program, part, test
    and symbol names."""
    if not re.fullmatch(r"[a-z][a-z0-9]{1,19}", name):
        raise UserError(
            "the lab's name must be one word of 2 to 20 lowercase letters and "
            "digits, as in make new-lab NAME=leases"
        )
    if owner := _owner_of(name):
        raise UserError(f"{owner}; choose another NAME")


def _owner_of(name: str) -> str:
    """Returns a description of whatever already uses the name, or an empty string if
    the name is available."""
    if reserved := RESERVED.search(name):
        return f"the kit reserves the word {reserved[0]!r}"
    for header in ROOT.glob(f"labs/include/*/{name}.h"):
        return f"{header.relative_to(ROOT)} already exists"
    for lab in all_labs():
        if any(part.name == name for part in lab.parts):
            return f"{lab.id} has a part named {name}"
        for suite in (test.name.partition(".")[0] for test in lab.tests):
            if suite.removeprefix("Real") == name.capitalize():
                return f"{lab.id} has a test suite named {suite}"
    symbols = re.compile(rf"\b{name}_(program|calls|majority)\b".encode())
    for source in sorted(ROOT.glob("labs/**/*.[ch]")):
        if symbol := symbols.search(source.read_bytes()):
            return f"{source.relative_to(ROOT)} uses the symbol {symbol[0].decode()}"
    return ""


def lab_texts(name: str, kind: str, number: int) -> dict[Path, str]:
    """Returns the contents of a new lab's files, by path relative to the root."""
    variables = {
        "NAME": name,
        "UPPER": name.upper(),
        "TITLE": name.capitalize(),
        "LAB": f"lab{number}",
        "NUMBER": str(number),
    }

    def expand(text: str) -> str:
        return re.sub(r"@([A-Z]+)@", lambda word: variables[word[1]], text)

    templates = [*TEMPLATES.glob("*.in"), *TEMPLATES.glob(f"{kind}/*.in")]
    return {
        Path(expand(DESTINATIONS[path.stem])): expand(path.read_text("utf-8"))
        for path in templates
    }


def create_lab(name: str, kind: str) -> None:
    """Writes the files of the new lab, and lists them."""
    if kind not in KINDS:
        raise UserError(f"there is no KIND {kind!r}; use {' or '.join(KINDS)}")
    check_name(name)
    number = 1 + max(int(re.sub(r"\D", "", id_of(path)) or 0) for path in lab_paths())
    texts = lab_texts(name, kind, number)
    for path in texts:
        if (ROOT / path).exists():
            raise UserError(f"{path} already exists; remove it, or choose another NAME")
    for path, text in texts.items():
        (ROOT / path).parent.mkdir(parents=True, exist_ok=True)
        (ROOT / path).write_text(text, "utf-8")
    if shutil.which("clang-format-22"):  # line breaks depend on the name's length
        sources = [path for path in texts if path.suffix in (".c", ".h", ".cc")]
        subprocess.run(["clang-format-22", "-i", *sources], cwd=ROOT, check=True)
    print(f"Created lab {number} in {len(texts)} new files:")
    print("".join(f"  {path}\n" for path in sorted(texts)), end="")
    print(f"Next: run make test-lab{number}, and then follow labs/authoring.md.")


def main(arguments: list[str]) -> int:
    name, kind = [*arguments, "", ""][:2]
    try:
        create_lab(name, kind or KINDS[0])
    except UserError as error:
        print(f"new-lab: {error}.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
