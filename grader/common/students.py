"""Students and the locations of their submissions."""

from __future__ import annotations

import hashlib
import os
import re
import unicodedata
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

PSEUDONYM = "Participant"  # precedes a student's number during blind marking
# Precedes Student.remote, which could otherwise be mistaken for a participant number.
REMOTE_PREFIX = "moodle-user-"


@dataclass(frozen=True)
class Student:
    name: str
    file: str  # a unique version of the name that is safe to use as a file name
    id: str = ""  # the university's student ID
    login: str = ""
    email: str = ""
    canvas: str = ""  # the user ID in an exported gradebook's "ID" column
    # The number that the platform puts in file names. It may be valid for only one
    # assignment.
    participant: str = ""
    group: str = ""  # the team with which the student submitted
    remote: str = ""  # the user ID from the web services that sync uses

    @classmethod
    def parse(cls, stored: Mapping[str, str]) -> Student:
        """The inverse of json()."""
        other, _, remote = stored.get("canvas", "").partition(REMOTE_PREFIX)
        return cls(**{**stored, "canvas": other, "remote": remote})

    def json(self) -> dict[str, str]:
        """Stored records have a single field for the user ID of any platform."""
        stored = vars(self) | {"canvas": self.user}
        return {key: value for key, value in stored.items() if key != "remote"}

    @property
    def user(self) -> str:
        """The user ID on the student's platform, as the staff see and type it."""
        return REMOTE_PREFIX + self.remote if self.remote else self.canvas

    @property
    def keys(self) -> list[str]:
        """Each identifier with its kind, starting with the most reliable one."""
        kinds = "canvas", "participant", "id", "login", "email", "name"
        stored = self.json()
        return [f"{kind} {stored[kind]}" for kind in kinds if stored[kind]]

    @property
    def key(self) -> str:
        """The most reliable identifier, which is unique within a roster."""
        return next(iter(self.keys), "")

    @property
    def is_anonymous(self) -> bool:
        """Whether `file` contains a code for anonymous grading instead of an ID."""
        return self.file.startswith("canvas-anon-")


def describe(student: Student) -> str:
    """Returns the name, followed by an identifier that distinguishes namesakes."""
    known = student.login or student.email or student.id or student.user
    known = known or student.participant
    return f"{student.name} ({known})" if known not in student.name else student.name


@dataclass(frozen=True)
class Receipt:
    """How, when and by which team a submission was handed in, if known."""

    platform: str = ""  # the name of the platform that the download came from
    time: str = ""  # ISO 8601; without an offset, it is in the platform's time zone
    late: bool = False
    commit: str = ""
    text_only: bool = False  # the student entered text or a link instead of files
    upload: str = ""  # the platform's ID of the newest file
    feedback: str = ""  # the path that the platform expects in a zip file of feedback
    # The files' modification time. It orders submissions that lack `time` and `upload`.
    file_time: str = ""
    zipped: bool = False  # `file_time` is from a zip file, so no copying has reset it
    # For a folder or repository that can be edited in place, a hash of its path.
    location: str = ""
    repository: str = ""  # the repository's name, including the assignment's prefix
    # The roster's name for the team that submitted, and the keys of its members.
    team: str = ""
    members: tuple[str, ...] = ()
    # The last download had files with older timestamps, which were not graded.
    is_older_in_download: bool = False


@dataclass(frozen=True)
class Upload:
    """A file that a student uploaded and that the platform has renamed."""

    name: str  # the original file name, which may include folders
    path: Path
    member: str | None = None  # the entry name, if the file is in a bulk export zip
    number: int = 0  # assigned by the platform; later uploads have larger numbers
    is_folder: bool = False  # True for an archive that has already been unpacked
    attempt: str = ""  # the time of the attempt, if the download has several attempts


@dataclass(frozen=True)
class Source:
    """The location of a student's submission, before its contents are read."""

    student: Student
    path: Path
    prefix: str | None = None  # the submission's folder inside a bulk export zip
    problem: str | None = None  # an error detected without reading the submission
    # If several students share one folder, the files that belong to this submission.
    uploads: tuple[Upload, ...] = ()
    # Other submissions under the same name. Their contents must be identical.
    same_name_sources: tuple[Source, ...] = ()
    receipt: Receipt = Receipt()
    # For a regrade, the content hash of each file. `path` is then the results folder.
    stored: Mapping[str, str] = field(default_factory=dict, hash=False)
    # The file or folder name, if this submission was passed to `grade` individually.
    by_hand: str = ""


# Matches names that end in a hash, as sanitized names do, and names that are reserved
# for the grader.
_RESERVED = re.compile(r"-[0-9a-f]{12}$|\.next$|^canvas-|^moodle-(user-)?\d+$")


def is_participant_file(file: str) -> bool:
    """Returns whether a student's file name is derived from a participant number."""
    return file.startswith("moodle-")


def safe_name(name: str) -> str:
    """Returns a file name that is unique to a student's name. If the name has to be
    sanitized or looks like a reserved name, a hash of the original is appended."""
    safe = re.sub(r"[^A-Za-z0-9@._-]", "_", name).lstrip(".-")[:60]
    if safe and safe == name and not _RESERVED.search(name):
        return safe
    return f"{safe or 'student'}-{hashlib.sha256(os.fsencode(name)).hexdigest()[:12]}"


def composed(name: str) -> str:
    """Normalizes a name to NFC, because macOS stores accents as combining marks."""
    return unicodedata.normalize("NFC", name)


# Invisible characters that can make two different names look identical. Zero-width
# joiners are allowed because some scripts need them.
_INVISIBLE = re.compile("[\xad\u200b\u2060\ufeff]")


def person(name: str, **fields: str) -> Student:
    display_name = os.fsencode(name).decode("utf-8", "backslashreplace")
    display_name = _INVISIBLE.sub(lambda match: f"\\u{ord(match[0]):04x}", display_name)
    return Student(display_name, safe_name(name), **fields)
