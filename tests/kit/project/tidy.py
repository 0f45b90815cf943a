"""Reports what a compiler does not: C++ files that are built nowhere, long files, and
pages that name what does not exist.

Files that are compiled as one are included by a unit_*.cc of their folder; every other
C++ file below tests/ is named in a makefile. A file has one job, and so no more than
MAX_LINES lines. Links, paths and make targets in *.md files lead somewhere.
"""

from __future__ import annotations

import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
MAX_LINES = 800
SOURCE = (".c", ".h", ".cc", ".py", ".sh", ".js", ".awk", ".mk")


def tracked() -> list[Path]:
    """The project's files, also those that git does not know yet."""
    command = ["git", "ls-files", "-co", "--exclude-standard", "-z"]
    names = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, check=True
    )
    paths = [ROOT / name for name in names.stdout.split("\0") if name]
    return [path for path in paths if path.is_file()]


def units(files: list[Path]) -> list[str]:
    """What is wrong with the units, a sentence for each file."""
    rules = [
        ROOT / "Makefile",
        *ROOT.glob("*/project.mk"),
        *ROOT.glob("*/*/project.mk"),
    ]
    named = set(re.findall(r"([\w-]+)\.o\b", "".join(p.read_text() for p in rules)))
    sources = [path for path in files if path.suffix == ".cc"]
    included: Counter[Path] = Counter()
    for unit in sources:
        if unit.name.startswith("unit_"):
            for name in re.findall(r'#include "([\w/]+\.cc)"', unit.read_text()):
                included[(ROOT / "tests" if "/" in name else unit.parent) / name] += 1
    wrong = []
    for path in sources:
        place = path.relative_to(ROOT)
        if "solutions" in place.parts or "fuzz" in place.parts:
            continue
        if included[path] > 1:
            wrong.append(f"{place} is in {included[path]} units; leave it in one")
        if not included[path] and path.stem not in named:
            wrong.append(
                f"{place} is built nowhere; include it in a unit_*.cc beside it"
            )
    return wrong


def lengths(files: list[Path]) -> list[str]:
    """The files that have grown past one job."""
    wrong = []
    for path in files:
        if "solutions" in path.parts:
            continue  # alternatives are whole on purpose
        if path.suffix in SOURCE or path.name == "Makefile":
            count = len(path.read_bytes().splitlines())
            if count > MAX_LINES:
                place = path.relative_to(ROOT)
                wrong.append(f"{place} has {count} lines, above {MAX_LINES}; split it")
    return wrong


def targets() -> set[str]:
    """All of make's, those of older names too."""
    command = ["make", "-pqrR", "-f", "Makefile", "help"]
    told = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    return set(re.findall(r"^([a-z][\w/.-]*):", told.stdout, re.MULTILINE))


def headings(text: str) -> set[str]:
    """The names that links to a page's headings use, as GitHub makes them."""
    found = re.findall(r"(?m)^#+ (.*)$", re.sub(r"(?ms)^ *```.*?^ *```$", "", text))
    return {re.sub(r"[^\w -]", "", each.lower()).replace(" ", "-") for each in found}


def pages(files: list[Path]) -> list[str]:
    """What pages name and the project does not have."""
    wrong = []
    known = targets()
    for page in files:
        # The labs' texts are checked when they are built.
        if page.suffix != ".md" or page.parent.name == "handouts":
            continue
        text, place = page.read_text("utf-8"), page.relative_to(ROOT)
        for link in re.findall(r"\]\(([^)#:\s]+)[^)]*\)", text):
            if not (page.parent / link).exists():
                wrong.append(f"{place} links to {link}, which does not exist")
        for link, name in re.findall(r"\]\(([\w./-]*\.md|)#([^)\s]+)\)", text):
            target = page.parent / link if link else page
            if target.exists() and name not in headings(target.read_text("utf-8")):
                wrong.append(f"{place} links to {link}#{name}, which does not exist")
        for path in re.findall(r"`((?:[\w-]+/)+[\w.-]*)`", text):
            if re.search("build/|LAB|NAME", path):
                continue
            if not any((folder / path).exists() for folder in (page.parent, ROOT)):
                wrong.append(f"{place} names {path}, which does not exist")
        for target in re.findall(r"(?m)(?:^|`)make ([a-z][\w/-]*)", text):
            if target not in known:
                wrong.append(f"{place} names make {target}, which does not exist")
    return wrong


def main() -> int:
    files = tracked()
    wrong = units(files) + lengths(files) + pages(files)
    print("\n".join(wrong), end="\n" if wrong else "")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
