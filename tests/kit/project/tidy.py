"""Checks the tree for problems that compilers and formatters do not report.

- Every C++ file is compiled by some make target.
- No source file exceeds MAX_LINES, and no line of C or C++ exceeds MAX_COLUMNS.
- The links, paths and make targets in Markdown files exist.
"""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
MAX_LINES = 800
MAX_COLUMNS = 80  # clang-format enforces this for code, but not for comments
SOURCE = (".c", ".h", ".cc", ".py", ".sh", ".js", ".awk", ".mk")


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
            count = len(path.read_bytes().splitlines())
            if count > MAX_LINES:
                place = path.relative_to(ROOT)
                problems.append(
                    f"{place} has {count} lines (limit: {MAX_LINES}); split it"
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
    """Returns all make targets, including aliases and those of student packages."""
    fragments = ROOT.glob("labs/framework/make/*.mk")
    rules = [make_database(), *(path.read_text("utf-8") for path in fragments)]
    return set(re.findall(r"^([a-z][\w/.-]*):", "\n".join(rules), re.MULTILINE))


def headings(text: str) -> set[str]:
    """Returns the anchors that GitHub generates for a page's headings."""
    found = re.findall(r"(?m)^#+ (.*)$", re.sub(r"(?ms)^ *```.*?^ *```$", "", text))
    return {re.sub(r"[^\w -]", "", each.lower()).replace(" ", "-") for each in found}


def pages(files: list[Path]) -> list[str]:
    """Returns a message for each broken link, path or make target in the docs."""
    problems = []
    known = targets()
    for page in files:
        # Handouts are checked when they are built.
        if page.suffix != ".md" or page.parent.name == "handouts":
            continue
        text, place = page.read_text("utf-8"), page.relative_to(ROOT)
        for link in re.findall(r"\]\(([^)#:\s]+)[^)]*\)", text):
            if not (page.parent / link).exists():
                problems.append(f"{place} links to {link}, which does not exist")
        for link, name in re.findall(r"\]\(([\w./-]*\.md|)#([^)\s]+)\)", text):
            target = page.parent / link if link else page
            if target.exists() and name not in headings(target.read_text("utf-8")):
                problems.append(f"{place} links to {link}#{name}, which does not exist")
        for path in re.findall(r"`((?:[\w-]+/)+[\w.-]*)`", text):
            # grades/ and handout/ exist only in a course folder.
            if re.search("build/|LAB|NAME|^(grades|handout)/", path):
                continue
            if not any((folder / path).exists() for folder in (page.parent, ROOT)):
                problems.append(f"{place} names {path}, which does not exist")
        for target in re.findall(r"(?m)(?:^|`)make ([a-z][\w/-]*)", text):
            if target not in known:
                problems.append(f"{place} names make {target}, which does not exist")
    return problems


def main() -> int:
    files = tracked()
    problems = units(files) + lengths(files) + widths(files) + pages(files)
    print("\n".join(problems), end="\n" if problems else "")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
