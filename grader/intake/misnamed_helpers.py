"""Finds helper files that are not linked because of their name, such as util.c.

If the lab's files need such a file, it is passed to the build anyway. The build then
tells the student how to rename it, with the same message as at home.
"""

import re
from collections.abc import Iterable, Mapping
from typing import TypeVar

from grader.intake.file_names import lab_file_names
from grader.intake.folder_reader import FileRef, LoadedFile
from grader.intake.select_files import Choice, candidate
from grader.intake.source_text import functions
from grader.intake.split_files import parent_file, starter_functions
from labs.course.lab import Lab

_File = TypeVar("_File", FileRef, LoadedFile)


def adjacent(files: Iterable[_File], choice: Choice, lab: Lab) -> list[_File]:
    """Returns the C files next to the selected ones that the build would ignore."""
    selected = {each.loaded.parts for each in choice.files.values()}
    folders = {parts[:-1] for parts in selected}
    return [
        each
        for each in files
        if each.parts[:-1] in folders
        and each.parts not in selected
        and re.fullmatch(r"\w[\w.-]{0,99}\.c", each.name, re.ASCII)
        and each.name not in lab_file_names()
        and parent_file(each.name, lab.sources) is None
    ][: lab.limits.split_files]


def needed(choice: Choice, built: Mapping[str, bytes], lab: Lab) -> dict[str, bytes]:
    """Returns the adjacent files that define a function that `built` calls but does not
    define."""
    if not choice.adjacent:
        return {}
    missing = set(re.findall(rb"\b(\w+) ?\(", b"\n".join(built.values()))).difference(
        *map(functions, built.values()), *map(starter_functions, lab.sources)
    )
    found: dict[str, bytes] = {}
    for each in choice.adjacent:
        text = candidate(lab, each.name, each).text
        if isinstance(text, bytes) and functions(text) & missing:
            found.setdefault(each.name, text)
    return found
