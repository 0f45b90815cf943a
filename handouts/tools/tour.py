"""Adapts the tour in solution/README.md to a self-study folder."""

import posixpath
import re

from labs.course.lab import ROOT
from labs.course.merged_source import SELF_STUDY_FOLDER

PAGE = "tour.html"
LINK_DEFINITION = re.compile(r"(?m)^\[(\w+\.c)\]: (\S+)\n")
# The section that each lab's review links to.
SECTIONS = {
    "lab1": "finding-the-owners",
    "lab2": "a-get",
    "lab3": "storing-a-put",
    "lab4": "an-owner-is-down",
    "lab5": "the-other-files",
}


def link(lab_id: str) -> str:
    return f"{PAGE}#{SECTIONS[lab_id]}" if lab_id in SECTIONS else PAGE


def readme() -> str:
    """Returns the README for the flat copy of the solution."""
    text = (ROOT / "solution/README.md").read_text("utf-8")
    text = text.partition("\n## For maintainers")[0]
    return text.replace("]: provided/", "]: ").replace("]: ../labs/", "]: ../")


def page_markdown() -> str:
    """Returns the source of the web page. The handouts never link outside their own
    folder, so the page lists the paths of the source files instead."""
    title, text = readme().removeprefix("# ").split("\n", 1)
    folders: dict[str, list[str]] = {}
    for name, target in LINK_DEFINITION.findall(text):
        path = posixpath.normpath(f"{SELF_STUDY_FOLDER}/{target}")
        folders.setdefault(posixpath.dirname(path), []).append(f"`{name}`")
    text = re.sub(r"\[(\w+\.c)\]", r"`\1`", LINK_DEFINITION.sub("", text))
    text += "\n## Where the files are\n\n"
    text += "".join(f"- `{at}/`: {', '.join(names)}\n" for at, names in folders.items())
    return f"---\ntitle: {title}\n---\n" + text.replace("\n## ", "\n# ")
