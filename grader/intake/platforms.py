"""The naming schemes of downloads from Canvas, Moodle and GitHub Classroom.

- Canvas: a flat folder of files named name_[LATE_]USER_FILE_upload.ext. USER is the
  Canvas user ID, and FILE is a file ID that increases with each upload.
- Moodle: "Full Name_NUMBER_assignsubmission_file_" is either the name of a student's
  folder or the prefix of each file name. NUMBER differs between assignments.
- GitHub Classroom: a folder of git repositories named ASSIGNMENT-LOGIN.

A scheme is detected when the majority of the names match it. A single stray file
therefore neither prevents detection nor triggers it.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.students import Source, Student, Upload, composed, safe_name
from grader.intake.file_names import strip_canvas_suffix
from grader.intake.folder_reader import quoted


@dataclass(frozen=True)
class Item:
    """A top-level file or folder in the class folder or zip file."""

    name: str
    path: Path
    is_folder: bool
    member: str | None = None  # the member name, if the item is in a zip file

    def source(self, student: Student) -> Source:
        """Returns a submission that consists of this item only."""
        if not self.is_folder:
            upload = Upload(self.name, self.path, self.member)
            return Source(student, self.path, uploads=(upload,))
        prefix = f"{self.member}/" if self.member is not None else None
        return Source(student, self.path, prefix)


@dataclass(frozen=True)
class Scheme:
    """A platform's naming scheme: its title, a predicate that recognizes its names, and
    a function that groups matching items into submissions."""

    title: str
    matches: Callable[[Item], bool]
    read: Callable[[Sequence[Item]], list[Source]]


# ---- Canvas ----

_NUMBER = r"[1-9]\d*"
# Text entries and URL submissions have no file ID.
_TEXT_ENTRY = re.compile(rf".*_({_NUMBER}|anon_\w+)_(text|link)\.html")
_ANONYMOUS = re.compile(rf"(?:LATE_)?anon_([A-Za-z0-9]+)_({_NUMBER})_(.+)", re.DOTALL)
_CANVAS = re.compile(rf"_({_NUMBER})_({_NUMBER})_(?=.)")


@dataclass(frozen=True)
class _CanvasName:
    """The fields parsed from a Canvas file name."""

    student: str
    user: str
    upload: Upload

    @property
    def digits(self) -> int:
        return len(str(self.upload.number))


def _upload(item: Item, name: str, number: str) -> Upload:
    return Upload(name, item.path, item.member, int(number[:20]), item.is_folder)


def _canvas_names(item: Item) -> list[_CanvasName]:
    """Returns every possible parse of a Canvas file name. There can be several, because
    students control both their display names and their file names."""
    if is_text_entry(item.name):
        return []
    anonymous = _ANONYMOUS.fullmatch(item.name)
    if anonymous:
        user, number, name = anonymous.groups()
        upload = _upload(item, name, number)
        return [_CanvasName(f"anonymous {user}", f"anon-{user}", upload)]
    found, start = [], 0
    while match := _CANVAS.search(item.name, start):
        name = re.sub(r"_late$", "", item.name[: match.start()], flags=re.IGNORECASE)
        upload = _upload(item, item.name[match.end() :], match[2])
        found.append(_CanvasName(composed(name), match[1], upload))
        start = match.start() + 1
    return found


def is_text_entry(name: str) -> bool:
    """Returns whether the file is a Canvas text entry or URL submission."""
    return _TEXT_ENTRY.fullmatch(name) is not None


def _is_canvas(item: Item) -> bool:
    return bool(_canvas_names(item)) or is_text_entry(item.name)


def _canvas(items: Sequence[Item]) -> list[Source]:
    named = [(item, names) for item in items if (names := _canvas_names(item))]
    # File IDs within one download have about the same number of digits. Use the
    # unambiguous names to rule out unlikely parses of the others.
    usual = {n[0].digits for _, n in named if len({each.user for each in n}) == 1}
    by_user: dict[str, list[_CanvasName]] = {}
    ambiguous = []
    for item, names in named:
        likely = [
            n for n in names if not usual or min(usual) <= n.digits <= max(usual)
        ] or names
        if len({n.user for n in likely}) == 1:
            by_user.setdefault(likely[0].user, []).append(likely[0])
        else:
            ambiguous.append(_ambiguous_source(item, likely))
    return ambiguous + [_canvas_source(user, found) for user, found in by_user.items()]


def _ambiguous_source(item: Item, names: list[_CanvasName]) -> Source:
    users = " or ".join(dict.fromkeys(name.user for name in names))
    student = Student(composed(item.name), safe_name(item.name))
    problem = (
        f"{quoted(item.name)} could belong to Canvas user {users}. Look up the "
        "student in Canvas, and rename the file to name_USER_FILE_upload so that it "
        "contains only one user ID."
    )
    return Source(student, item.path, problem=problem)


def _canvas_source(user: str, found: list[_CanvasName]) -> Source:
    """Builds a student's submission from the newest upload of each file name."""
    number = user if user.isdigit() else ""
    student = Student(found[0].student or user, f"canvas-{user}", canvas=number)
    packed = [named.upload for named in found if not named.upload.is_folder]
    unpacked = [named.upload for named in found if named.upload.is_folder]

    def source(first: list[Upload], second: list[Upload]) -> Source:
        """If an archive and its unpacked folder both exist, `second` takes priority."""
        by_number = {upload.number: upload for upload in (*first, *second)}
        newest: dict[str, Upload] = {}
        for _, upload in sorted(by_number.items()):
            newest[strip_canvas_suffix(upload.name)] = upload
        uploads = tuple(reversed(newest.values()))
        return Source(student, uploads[0].path, uploads=uploads)

    one, other = source(unpacked, packed), source(packed, unpacked)
    return one if one == other else replace(one, same_name_sources=(other,))


# ---- Moodle ----

_MOODLE = re.compile(
    rf"([^_]+)_({_NUMBER})_assign(submission|feedback)_([a-z]+)(?:_(.*))?", re.DOTALL
)


def _is_moodle(item: Item) -> bool:
    return _MOODLE.fullmatch(item.name) is not None


def _moodle(items: Sequence[Item]) -> list[Source]:
    """Groups Moodle's files by student. Moodle provides only names, so students with
    the same name are distinguished by their numbers."""
    found: dict[tuple[str, str], list[tuple[Item, str]]] = {}
    for item in items:
        match = _MOODLE.fullmatch(item.name)
        if match and match[3] == "submission" and match[4] == "file":
            key = (composed(match[1]), match[2])
            found.setdefault(key, []).append((item, match[5] or ""))
    names = [name for name, _ in found]
    sources = []
    for (name, number), entries in found.items():
        unique = names.count(name) == 1
        # A single-word name could collide with another student's login.
        full = name if " " in name else f"{name} of Moodle"
        student = Student(name, safe_name(full if unique else f"{name} {number}"))
        folders = [item for item, _ in entries if item.is_folder]
        uploads = tuple(
            Upload(upload, item.path, item.member)
            for item, upload in entries
            if not item.is_folder
        )
        if folders:
            source = folders[0].source(student)
            same_name_sources = [folder.source(student) for folder in folders[1:]]
            same_name_sources += [
                Source(student, entries[0][0].path, uploads=uploads)
            ] * bool(uploads)
            sources.append(replace(source, same_name_sources=tuple(same_name_sources)))
        else:
            sources.append(Source(student, entries[0][0].path, uploads=uploads))
    return sources


# ---- GitHub Classroom ----

_LOGIN = r"[A-Za-z0-9][A-Za-z0-9-]{0,38}"
_LAB = re.compile(r"(.*-)?lab-?\d+[a-z]?-", re.IGNORECASE)
SUBMISSIONS = "-submissions"  # folder suffix used by `gh classroom clone`


def _is_repository(item: Item) -> bool:
    return item.is_folder and item.member is None and (item.path / ".git").exists()


def assignment_prefix(names: Sequence[str], folder: str) -> str:
    """Returns the assignment prefix of the repository names, including the hyphen."""
    slug = folder.removesuffix(SUBMISSIONS) + "-"
    if folder.endswith(SUBMISSIONS) and all(name.startswith(slug) for name in names):
        return slug
    if len(names) == 1:
        lab = _LAB.match(names[0])
        return lab[0] if lab else ""
    common = os.path.commonprefix(list(names))
    return common[: common.rfind("-") + 1]


def _classroom(items: Sequence[Item]) -> list[Source]:
    prefix = assignment_prefix([item.name for item in items], items[0].path.parent.name)
    sources = []
    for item in items:
        login = composed(item.name.removeprefix(prefix)) or item.name
        student = Student(login, safe_name(login))
        if prefix and re.fullmatch(_LOGIN, login):
            student = replace(student, login=login)
        sources.append(item.source(student))
    return sources


SCHEMES = (
    Scheme("Canvas download", _is_canvas, _canvas),
    Scheme("Moodle export", _is_moodle, _moodle),
    Scheme("GitHub Classroom repositories", _is_repository, _classroom),
)


def is_download(name: str) -> bool:
    """Returns whether a name looks like that of a download from Canvas or `gh classroom
    clone`."""
    return re.fullmatch(r"(.*[-_ ])?submissions([- ]\d+| ?\(\d+\))?", name) is not None


def has_platform_name(item: Item) -> bool:
    """Returns whether the item has a Canvas or Moodle name. Such an item is part of a
    submission even if it is only a text file."""
    return _is_canvas(item) or _is_moodle(item)


def detect_scheme(items: Sequence[Item]) -> Scheme | None:
    """Returns the naming scheme that the majority of the items match, or None."""
    for scheme in SCHEMES:
        if 2 * sum(map(scheme.matches, items)) > len(items):
            return scheme
    # Repositories that were copied without .git can still be recognized by name.
    names = [item.name for item in items if item.is_folder]
    if len(names) > 1 and len(names) == len(items):
        if _LAB.match(assignment_prefix(names, items[0].path.parent.name)):
            return replace(SCHEMES[-1], matches=lambda item: True)
    return None
