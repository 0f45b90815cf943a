"""Checks the tree for problems that compilers and formatters do not report.

- Every C++ file is compiled by some make target.
- No source file exceeds MAX_LINES, and no line of C or C++ exceeds MAX_COLUMNS.
- Markdown files render on GitHub with working links, anchors and images, and without
  visible markup. The paths and make targets that they mention exist.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from functools import cache
from html.parser import HTMLParser
from itertools import chain, count
from pathlib import Path
from urllib.parse import unquote, urlsplit

ROOT = Path(__file__).resolve().parents[3]
MAX_LINES = 800
MAX_COLUMNS = 80  # clang-format enforces this for code, but not for comments
SOURCE = (".c", ".h", ".cc", ".py", ".sh", ".js", ".awk", ".mk")
GITHUB_EXTENSIONS = "autolink footnotes strikethrough table tagfilter tasklist".split()
HEADING = re.compile(r"h[1-6]")
# The handouts' templates are checked when they are built.
TEMPLATE = re.compile(r"handouts/(lab\w+|guide)\.md")
# The first page explains the directives. The second has <!-- lab --> in its commands.
DIRECTIVES_IN_CODE = ("handouts/README.md", "handouts/student-README.md")
# Markup that GitHub shows as text.
LEFTOVER_MARKUP = re.compile(
    r"""<!--.*                      # a directive
    | \{(?:[#.][a-z]|[a-z]+=).*?\}  # pandoc's attributes
    | ^:::.*                        # pandoc's fenced div
    | ^\|.*\|$                      # a row outside a table
    | \]\(.*|`.*                    # a link or a code span that was not parsed
    """,
    re.MULTILINE | re.VERBOSE,
)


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
    """Returns all make targets, including aliases and those of student packages."""
    fragments = ROOT.glob("labs/framework/make/*.mk")
    rules = [make_database(), *(path.read_text("utf-8") for path in fragments)]
    return set(re.findall(r"^([a-z][\w/.-]*):", "\n".join(rules), re.MULTILINE))


class RenderedPage(HTMLParser):
    """The links, anchors and visible text of a Markdown file, as GitHub renders it."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.links: list[str] = []  # including the sources of images
        self.anchors: set[str] = set()
        self.prose = self.code = ""
        self._slugs: set[str] = set()
        self._heading = ""
        self._in_code = False
        command = ["cmark-gfm", "--unsafe", str(path)]
        for name in GITHUB_EXTENSIONS:
            command += ["--extension", name]
        self.feed(subprocess.check_output(command, encoding="utf-8"))
        self.close()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if name in ("href", "src"):
                self.links.append(value or "")
            elif name in ("id", "name"):
                self.anchors.add(value or "")
        if HEADING.fullmatch(tag):
            self._heading = ""
        elif tag == "code":
            self._in_code = True

    def handle_endtag(self, tag: str) -> None:
        if HEADING.fullmatch(tag):
            # GitHub appends -1, -2 and so on to the slug of a repeated heading.
            slug = re.sub(r"[^\w -]", "", self._heading.lower()).replace(" ", "-")
            candidates = chain([slug], (f"{slug}-{number}" for number in count(1)))
            self._slugs.add(next(c for c in candidates if c not in self._slugs))
            self.anchors |= self._slugs
        elif tag == "code":
            self._in_code = False

    def handle_data(self, data: str) -> None:
        self._heading += data
        if self._in_code:
            self.code += data + "\n"
        else:
            self.prose += data


@cache
def rendered(path: Path) -> RenderedPage:
    return RenderedPage(path)


def is_broken(link: str, page: Path, root: Path, published: set[Path]) -> bool:
    """Returns whether a link leads nowhere. Links to other sites are not checked."""
    url = urlsplit(link)
    if url.scheme in ("http", "https", "mailto"):
        return False
    path, anchor = unquote(url.path), unquote(url.fragment)
    folder = root if path.startswith("/") else page.parent
    target = Path(os.path.normpath(folder / path.lstrip("/"))) if path else page
    if not link or url.scheme or target not in published:
        return True
    if not anchor:
        return False
    if target.is_dir():
        target /= "README.md"
    if target.suffix == ".md":
        return target not in published or anchor not in rendered(target).anchors
    return not re.fullmatch(r"L\d+(-L\d+)?", anchor)  # source files have line anchors


def rendering(files: list[Path], root: Path = ROOT) -> list[str]:
    """Returns a message for each broken link, anchor or image, and for markup that is
    shown as text. Only `files` and their folders are valid targets, because GitHub
    does not have ignored files."""
    problems = []
    published = {root / each for f in files for each in f.relative_to(root).parents}
    published.update(files)
    for page in files:
        place = page.relative_to(root)
        if page.suffix != ".md" or TEMPLATE.fullmatch(str(place)):
            continue
        html = rendered(page)
        problems += [
            f"{place} links to '{link}', which does not exist"
            for link in html.links
            if is_broken(link, page, root, published)
        ]
        markup = LEFTOVER_MARKUP.findall(html.prose)
        if str(place) not in DIRECTIVES_IN_CODE:
            markup += re.findall(r"<!--.*", html.code)
        problems += [f"{place} shows markup as text: {each}" for each in markup]
    return problems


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
    problems = units(files) + lengths(files) + widths(files)
    problems += rendering(files) + mentions(files)
    print("\n".join(problems), end="\n" if problems else "")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
