"""Checks the tree for problems that compilers and formatters do not report.

- Every C++ file is compiled by some make target.
- No source file exceeds MAX_LINES, and no line of C or C++ exceeds MAX_COLUMNS.
- Markdown files render on GitHub with working links, anchors and images, and without
  visible markup. The paths and make targets that they mention exist.
- The table in SCRIPTS has one row for each file in that folder.
"""

import re
import subprocess
import sys
from pathlib import Path

from tests.kit.project.rendered_pages import rendering

ROOT = Path(__file__).resolve().parents[3]
MAX_LINES = 800
MAX_COLUMNS = 80  # clang-format enforces this for code, but not for comments
SOURCE = (".c", ".h", ".cc", ".py", ".sh", ".js", ".awk", ".mk")
SCRIPTS = "labs/framework/scripts/README.md"


def tracked() -> list[Path]:
    """Returns all files of the project, including untracked ones."""
    command = ["git", "ls-files", "-co", "--exclude-standard", "-z"]
    names = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, check=True
    )
    paths = [ROOT / name for name in names.stdout.split("\0") if name]
    return [path for path in paths if path.is_file()]


def make_database() -> str:
    command = ["make", "-pqrR", "-f", "Makefile", "help"]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout


def units(files: list[Path]) -> list[str]:
    """Returns a message for each C++ file that is never compiled."""
    database = make_database()
    objects = set(re.findall(r"([\w-]+)\.o\b", database))
    generated = " ".join(re.findall(r"(?m)^unit_\S+ := (.*)", database))
    included = {ROOT / name for name in generated.split()}
    for unit in (path for path in files if path.match("unit_*.cc")):
        names = re.findall(r'#include "(\w+\.cc)"', unit.read_text())
        included |= {unit.parent / name for name in names}
    return [
        f"{path.relative_to(ROOT)} is never built; see `unit` in judges.mk"
        for path in files
        if path.suffix == ".cc" and not {"verdicts", "fuzz"} & set(path.parts)
        if path not in included and path.stem not in objects
    ]


def lengths(files: list[Path]) -> list[str]:
    """Returns a message for each source file that is too long."""
    problems = []
    for path in files:
        if "solutions" in path.parts:
            continue  # alternative solutions are deliberately not split
        if path.suffix in SOURCE or path.name == "Makefile":
            lines = len(path.read_bytes().splitlines())
            if lines > MAX_LINES:
                place = path.relative_to(ROOT)
                problems.append(
                    f"{place} has {lines} lines (limit: {MAX_LINES}); split it"
                )
    return problems


def widths(files: list[Path]) -> list[str]:
    """Returns a message for each line of C or C++ that is too wide."""
    return [
        f"{path.relative_to(ROOT)}:{number} is wider than {MAX_COLUMNS} columns"
        for path in files
        if path.suffix in (".c", ".h", ".cc", ".def") and "attacks" not in path.parts
        for number, line in enumerate(path.read_text("utf-8").splitlines(), 1)
        if len(line) > MAX_COLUMNS
    ]


def targets() -> set[str]:
    """Returns all make targets, including those of student packages."""
    fragments = ROOT.glob("labs/framework/make/*.mk")
    rules = [make_database(), *(path.read_text("utf-8") for path in fragments)]
    return set(re.findall(r"^([a-z][\w/.-]*):", "\n".join(rules), re.MULTILINE))


def is_handout(page: Path) -> bool:
    """Handouts describe a student's folder, so handouts/tests/test_mentions.py checks
    their paths and commands."""
    return page.parent in (ROOT / "handouts", ROOT / "handouts/read")


def mentions(files: list[Path]) -> list[str]:
    """Returns a message for each path or make target in the docs that is missing."""
    problems = []
    known = targets()
    for page in files:
        if page.suffix != ".md" or is_handout(page):
            continue
        text, place = page.read_text("utf-8"), page.relative_to(ROOT)
        text = re.sub(r"(?ms)^### Removed names$.*?^## ", "", text)
        for path in re.findall(r"`((?:[\w-]+/)+[\w.-]*)`", text):
            # grades/ and handout/ exist only in a course folder.
            if re.search("build/|LAB|NAME|^(grades|handout)/", path):
                continue
            if not any((folder / path).exists() for folder in (page.parent, ROOT)):
                problems.append(f"{place} names {path}, which does not exist")
        for target in re.findall(r"(?m)(?:^|`)make ([a-z][\w/-]*)", text):
            # labs/authoring.md uses a hypothetical lab 6 as its example.
            if target.replace("-lab6", "-lab1") not in known:
                problems.append(f"{place} names make {target}, which does not exist")
    return problems


def scripts(files: list[Path]) -> list[str]:
    """Returns a message for each missing or obsolete row in the table of scripts."""
    table = ROOT / SCRIPTS
    rows = set(re.findall(r"(?m)^\| `(\S+)` \|", table.read_text("utf-8")))
    names = {path.name for path in files if path.parent == table.parent} - {table.name}
    return [f"{SCRIPTS} has no row for {name}" for name in sorted(names - rows)] + [
        f"{SCRIPTS} lists {name}, which does not exist" for name in sorted(rows - names)
    ]


def main() -> int:
    files = tracked()
    problems = units(files) + lengths(files) + widths(files)
    problems += rendering(files, ROOT) + mentions(files)
    problems += scripts(files)
    print("\n".join(problems), end="\n" if problems else "")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
