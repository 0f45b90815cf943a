"""Parses all student-facing text in a package into a common format."""

import ast
import base64
import html
import re
import subprocess
from dataclasses import dataclass, field
from html.parser import HTMLParser

from handouts.tests.course_packages import Package

BLOCKS = {*"p li tr h1 h2 h3 h4 pre summary figcaption text title div".split()}
SVG_URL = "data:image/svg+xml;base64,"


@dataclass
class Document:
    name: str  # the path in the package, or the command that prints the text
    paragraphs: list[str] = field(default_factory=list)  # all text, without markup
    code: list[str] = field(default_factory=list)  # inline code
    lines: list[str] = field(default_factory=list)  # lines of all code blocks
    shell: list[str] = field(default_factory=list)  # lines of shell code blocks
    links: list[str] = field(default_factory=list)
    anchors: set[str] = field(default_factory=set)
    # code in table columns headed "write"
    to_write: list[str] = field(default_factory=list)


def one_line(text: str) -> str:
    return " ".join(text.split())


class PageReader(HTMLParser):
    """Fills a Document from HTML, including the text of embedded SVG images."""

    def __init__(self, document: Document) -> None:
        super().__init__()
        self.document = document
        self.text = ""  # the current paragraph so far
        self.code_start = 0  # offsets in self.text
        self.cell_start = 0
        self.block: str | None = None  # the class of the current <pre>
        self.hidden = False
        self.column = 0
        self.write_column = -1

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        values = {name: value or "" for name, value in attrs}
        if tag in BLOCKS:
            self.end_paragraph()
        self.hidden = tag in ("script", "style")
        if "id" in values:
            self.document.anchors.add(values["id"])
        if tag == "a" and "href" in values:
            self.document.links.append(values["href"])
        elif tag == "img":
            self.read_image(values)
        elif tag == "pre":
            self.block = values.get("class", "")
        elif tag == "code":
            self.code_start = len(self.text)
        elif tag == "table":
            self.write_column = -1
        elif tag == "tr":
            self.column = 0
        elif tag in ("td", "th"):
            self.column += 1
            self.text += " | "
            self.cell_start = len(self.text)

    def handle_endtag(self, tag: str) -> None:
        self.hidden = False
        if tag == "code" and self.block is None:
            code = one_line(self.text[self.code_start :])
            self.document.code.append(code)
            # A cell that starts with "nothing" lists provided functions.
            given = self.text[self.cell_start :].startswith("nothing")
            if self.column == self.write_column and not given:
                self.document.to_write.append(code)
        elif tag == "th" and self.text[self.cell_start :].strip() == "write":
            self.write_column = self.column
        elif tag == "table":
            self.write_column = -1
        elif tag == "pre":
            self.document.lines += self.text.splitlines()
            if "sh" in (self.block or "").split():
                self.document.shell += self.text.splitlines()
            self.block = None
            # strip C comment markers
            self.text = re.sub(r"(?m)^ */?\*+/?", "", self.text)
        if tag in BLOCKS:
            self.end_paragraph()

    def handle_data(self, data: str) -> None:
        if not self.hidden:
            self.text += data

    def read_image(self, values: dict[str, str]) -> None:
        self.document.paragraphs.append(one_line(values.get("alt", "")))
        address = values.get("src", "")
        if address.startswith(SVG_URL):
            svg = base64.b64decode(address.removeprefix(SVG_URL)).decode()
            for text in re.findall(r"<text\b[^>]*>([^<]*)<", svg):
                self.document.paragraphs.append(html.unescape(text))
        elif not address.startswith("data:"):
            self.document.links.append(address)

    def end_paragraph(self) -> None:
        if self.text.strip():
            self.document.paragraphs.append(one_line(self.text))
        self.text = ""


def from_html(name: str, text: str) -> Document:
    reader = PageReader(Document(name))
    reader.feed(text)
    reader.end_paragraph()
    return reader.document


def from_markdown(name: str, text: str) -> Document:
    """Parses Markdown with regular expressions, because running pandoc for each file is
    too slow."""
    document = Document(name)
    fence = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)
    for language, block in fence.findall(text):
        document.lines += block.splitlines()
        document.shell += block.splitlines() if language == "sh" else []
    prose = fence.sub("", text)
    document.lines += re.findall(r"(?m)^ {4}(\S.*)", prose)
    document.code = [one_line(code) for code in re.findall(r"`([^`]+)`", prose)]
    document.links = re.findall(r"\]\(([^)\s]+)", prose)
    document.anchors = {
        re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        for heading in re.findall(r"(?m)^#+ (.*)$", prose)
    }
    plain = re.sub(r"`|\*\*", "", text)
    document.paragraphs = [*map(one_line, re.split(r"\n(?=\n|[-|] )", plain))]
    return document


def from_script(name: str, text: str) -> Document:
    """Extracts the strings that a plotting script uses for labels and page text."""
    nodes = list(ast.walk(ast.parse(text)))
    docstrings = {id(node.value) for node in nodes if isinstance(node, ast.Expr)}
    strings = [
        node.value
        for node in nodes
        if isinstance(node, ast.Constant)
        and isinstance(node.value, str)
        and id(node) not in docstrings
        and " " in node.value.strip()
    ]
    complete = [re.sub(r"<code>[^<]*$|<[^>]*$", "", string) for string in strings]
    return from_html(name, "".join(f"<p>{string}</p>" for string in complete))


def from_help(package: Package) -> Document:
    command = ["make", "--no-print-directory", "help"]
    text = subprocess.run(
        command, cwd=package.home, capture_output=True, text=True, check=True
    ).stdout
    entries = re.sub(r"\n {20,}", " ", text).splitlines()
    # Only one space separates a long target from its description, so normalize the
    # separator to two spaces.
    lines = [re.sub(r"^ *(make \S+) +", r"\1  ", entry) for entry in entries]
    return Document("make help", [*map(one_line, entries)], lines=lines)


def documents(package: Package) -> list[Document]:
    found = [from_help(package)]
    for name in package.files:
        if name.startswith("handouts/reference/"):
            continue  # the headers are the same in every course
        # machines.md is copied into exports, and describes their files.
        if name.endswith(".md") and name != "labs/framework/runtime/machines.md":
            found.append(from_markdown(name, package.read(name)))
        elif name.startswith("handouts/") and name.endswith(".html"):
            found.append(from_html(name, package.read(name)))
        elif name.startswith("handouts/") and name.endswith(".py"):
            found.append(from_script(name, package.read(name)))
    return found
