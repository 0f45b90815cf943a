"""Recognizes a submission that was started from an earlier package.

Every starter of the current packages has the comment "Package edition 2". Students
control that comment, so it affects one student's score only if the instructor allows it
with --earlier-packages=yes.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from grader.intake.select_files import Candidate, Choice, candidate
from grader.intake.split_files import parent_file
from labs.course.lab import Lab

_EDITION = re.compile(rb"Package\s+edition\s+\d")


def _older_files(choice: Choice, lab: Lab) -> Iterator[Candidate]:
    """Yields the files of the lab's older parts, and the files split from them."""
    older = [name for name in lab.files if name not in lab.added_files]
    yield from (choice.files[name] for name in older if name in choice.files)
    for name, loaded in choice.split.items():
        if parent_file(name, older) is not None:
            yield candidate(lab, name, loaded)


def _has_edition(file: Candidate) -> bool:
    return isinstance(file.text, bytes) and _EDITION.search(file.text) is not None


def is_surely_current(choice: Choice, lab: Lab) -> bool:
    """Returns whether a file that the student has edited has the edition comment. An
    unmodified starter may come from a new package that lies next to the work."""
    return any(_has_edition(f) and not f.is_starter for f in _older_files(choice, lab))


def is_earlier(choice: Choice, lab: Lab) -> bool:
    """Returns whether there are files of older parts, and none has the comment."""
    files = list(_older_files(choice, lab))
    return bool(files) and not any(map(_has_edition, files))
