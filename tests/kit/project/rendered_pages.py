"""Renders Markdown files as GitHub does, and finds broken links and visible markup."""

import os
import re
import subprocess
from functools import cache
from html.parser import HTMLParser
from itertools import chain, count
from pathlib import Path
from urllib.parse import unquote, urlsplit

GITHUB_EXTENSIONS = "autolink footnotes strikethrough table tagfilter tasklist".split()
HEADING = re.compile(r"h[1-6]")
# The handouts' templates are checked when they are built.
TEMPLATE = re.compile(r"handouts/(lab\w+|guide)\.md")
# The first page explains the directives. The second has <!-- lab --> in its commands.
DIRECTIVES_IN_CODE = (
    "handouts/README.md",
    "handouts/student-README.md",
    "labs/authoring.md",
)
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


def rendering(files: list[Path], root: Path) -> list[str]:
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
