"""Students, and the places of their submissions."""

from __future__ import annotations

import hashlib
import os
import re
import unicodedata
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Student:
    name: str
    file: str  # the name as a file name, unique
    id: str = ""  # the university's number (Canvas: SIS User ID)
    login: str = ""
    email: str = ""
    canvas: str = ""  # Canvas's own number of the user (its column ID)


@dataclass(frozen=True)
class Upload:
    """One file that a student uploaded. The platform has given it another name."""

    name: str  # as the student's own machine called it
    path: Path
    member: str | None = None  # its name inside the zip of a bulk export
    number: int = 0  # the platform's: a later upload has a larger one
    is_folder: bool = False  # an archive that somebody unpacked


@dataclass(frozen=True)
class Source:
    """The place of a student's submission. Nothing of it has been read yet."""

    student: Student
    path: Path
    prefix: str | None = None  # its folder inside the zip of a bulk export
    problem: str | None = None  # known without looking inside
    uploads: tuple[Upload, ...] = ()  # these files only: others' are in the same folder
    rivals: tuple["Source", ...] = ()  # others of the same name: they must be equal


# A name that had to be changed ends so, or it is one that only the grader gives.
_TAKEN = re.compile(r"-[0-9a-f]{12}$|\.next$|^canvas-")


def safe_name(name: str) -> str:
    """A file name for a student, never shared by two: a name that had to be
    changed (or that looks like a changed one) ends in a hash of the original."""
    safe = re.sub(r"[^A-Za-z0-9@._-]", "_", name).lstrip(".-")[:60]
    if safe and safe == name and not _TAKEN.search(name):
        return safe
    return f"{safe or 'student'}-{hashlib.sha256(os.fsencode(name)).hexdigest()[:12]}"


def composed(name: str) -> str:
    """The name as most systems write it: macOS puts accents behind their letters."""
    return unicodedata.normalize("NFC", name)


# With one of these, two names look the same. (Joiners are part of some scripts.)
_UNSEEN = re.compile("[\xad\u200b\u2060\ufeff]")


def person(name: str, **more: str) -> Student:
    shown_name = os.fsencode(name).decode("utf-8", "backslashreplace")
    shown_name = _UNSEEN.sub(lambda match: f"\\u{ord(match[0]):04x}", shown_name)
    return Student(shown_name, safe_name(name), **more)
