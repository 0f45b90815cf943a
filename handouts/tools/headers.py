"""Finds the headers that students read, and their sections and functions."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from labs.course.c_comments import BLOCK_COMMENT
from labs.course.lab import Lab
from labs.course.starter import PROVIDED, provided_files

SECTION = re.compile(r"^/\* ---- (.*?)(?: \([^)]*\))? ----", re.MULTILINE)
FUNCTION = re.compile(
    r"^(?!typedef\b|#)(?:\[\[nodiscard\]\] )?[a-z][\w \n]*?[ *\n]"
    r"(?P<name>\w+)\((?!\*)[^;{}]*(?:;|\n\{)",
    re.MULTILINE,
)
# Matches the URL of a link from a handout to a header.
LINK = re.compile(
    r"\.\./(?:labs/include(?:/dynamo)?|labs/provided|solution(?:/provided)?)/"
    r"(?P<name>[\w/]+\.(?:h|def))(?:#(?P<anchor>[\w-]+))?"
)


def anchor_of(title: str) -> str:
    return "-".join(re.sub(r"[^\w -]", "", title.lower()).split())


def declared_functions(code: str) -> list[str]:
    return FUNCTION.findall(BLOCK_COMMENT.sub("", code))


@dataclass(frozen=True)
class Header:
    name: str  # such as ring.h or lib/pending.h
    path: str  # relative to the package root
    text: str

    @property
    def page(self) -> str:
        """The file name of the header's page."""
        return re.sub(r"[/.]", "-", self.name.removesuffix(".h")) + ".html"

    @cached_property
    def sections(self) -> dict[str, str]:
        """Maps each section's anchor to its text. Any text before the first section is
        stored under the empty string."""
        marks = list(SECTION.finditer(self.text))
        anchors = ["", *(anchor_of(mark[1]) for mark in marks)]
        starts = [0, *(mark.start() for mark in marks), len(self.text)]
        return {
            anchor: self.text[start:end]
            for anchor, start, end in zip(anchors, starts, starts[1:])
        }

    @cached_property
    def functions(self) -> dict[str, str]:
        """Maps each declared function to the anchor of its section."""
        return {
            name: anchor
            for anchor, text in self.sections.items()
            for name in declared_functions(text)
        }

    @property
    def includes(self) -> list[str]:
        return re.findall(r'(?m)^#include "(?:dynamo/)?(.*?)"', self.text)


def find(root: Path, labs: Iterable[Lab] = ()) -> dict[str, Header]:
    """Returns the public headers and the headers that ship with `labs`, keyed by file
    name."""
    found = []
    for path in sorted(root.glob("labs/include/*/*")):
        if path.suffix in (".h", ".def"):
            name = f"{path.parent.name}/{path.name}".removeprefix("dynamo/")
            packaged = path.relative_to(root).as_posix()
            found.append(Header(name, packaged, path.read_text("utf-8")))
    for lab in labs:
        for name, data in provided_files(lab).items():
            if name.endswith(".h"):
                found.append(Header(name, f"{PROVIDED}/{name}", data.decode()))
    return {header.name: header for header in found}
