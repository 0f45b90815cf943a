"""Recognizes a submission that was started from an earlier package.

Since the second edition, every starter has the comment "Package edition N". Students
control that comment, so it affects one student's score only if the instructor allows it
with --earlier-packages=yes.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from grader.intake.select_files import Candidate, Choice, candidate
from grader.intake.split_files import parent_file
from labs.course.editions import FIRST, latest_like
from labs.course.lab import Lab

_EDITION = re.compile(rb"Package\s+edition\s+(\d)")


def _older_files(choice: Choice, lab: Lab) -> Iterator[Candidate]:
    """Yields the files of the lab's older parts, and the files split from them."""
    older = [name for name in lab.files if name not in lab.added_files]
    yield from (choice.files[name] for name in older if name in choice.files)
    for name, loaded in choice.split.items():
        if parent_file(name, older) is not None:
            yield candidate(lab, name, loaded)


def _number(file: Candidate) -> int:
    found = _EDITION.search(file.text) if isinstance(file.text, bytes) else None
    return int(found[1]) if found else FIRST


def edition_of(choice: Choice, lab: Lab) -> int | None:
    """Returns the edition whose points fit the files, or None if there are no files."""
    numbers = [_number(file) for file in _older_files(choice, lab)]
    return latest_like(lab, max(numbers)) if numbers else None


def is_surely_current(choice: Choice, lab: Lab) -> bool:
    """Returns whether a file that the student has edited has the edition comment. An
    unmodified starter may come from a new package that lies next to the work."""
    files = _older_files(choice, lab)
    return any(_number(file) > FIRST and not file.is_starter for file in files)
