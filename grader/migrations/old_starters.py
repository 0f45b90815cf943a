"""The starters of editions 1 and 2, which had the provided code inside them.

The grader needs them to tell that code from a student's own. edition2.zip holds the
marked solution from which they were generated. edition3.zip holds the core starters
that edition 4 replaced.
"""

from __future__ import annotations

import io
import zipfile
from functools import cache
from pathlib import Path

from labs.course import marked
from labs.course.lab import ROOT, Lab

LAST_EDITION = 2  # the last edition whose starters contained the provided code


@cache
def _archive(name: str) -> zipfile.Path:
    # Read into memory, because forked workers would share an open file's offset.
    return zipfile.Path(io.BytesIO(Path(__file__).with_name(name).read_bytes()))


def solution() -> zipfile.Path:
    return _archive("edition2.zip")


def third_core_starter(name: str) -> str:
    """Returns a core starter of edition 3, or "" if it has not changed since."""
    path = _archive("edition3.zip") / name
    return path.read_bytes().decode() if path.exists() else ""


@cache
def starter_of(lab: Lab, name: str) -> str:
    """Returns the old starter for the lab's track and parts, or "" if there is none."""
    path = solution() / name
    return marked.starter_of(lab, path) if lab.root == ROOT and path.exists() else ""


@cache
def finished(name: str) -> str:
    """Returns the old starter with the solution filled in, or "" if there is none."""
    path = solution() / name
    return marked.finished(path) if path.exists() else ""


def all_starters(lab: Lab, name: str) -> dict[str, bytes]:
    """Returns a file's starters from all earlier editions, under distinct names."""
    texts = {2: starter_of(lab, name), 3: third_core_starter(name)}
    return {f"edition{n}-{name}": text.encode() for n, text in texts.items() if text}


def class_reference(lab: Lab, name: str) -> str:
    """Returns the old reference solution's file if the class had the old starters, and
    "" otherwise."""
    return finished(name) if lab.edition <= LAST_EDITION else ""
