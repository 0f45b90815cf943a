"""Finds the submissions in a folder or a platform's zip, and whose they are."""

from __future__ import annotations

import zipfile
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Source, Upload, composed, person, safe_name
from grader.intake import class_zip, gradescope_export, platforms
from grader.intake.archives import archive_stem
from grader.intake.file_names import owner
from grader.intake.folder_reader import shown
from grader.intake.gradescope_export import METADATA
from grader.intake.platforms import Item

# These are next to submissions and are none. Any other file is refused by name.
_BYSTANDERS = {".csv", ".md", ".txt", ".toml", ".json", ".html", ".yml"}
_NOTES = {"readme", "license", "makefile"}


@dataclass(frozen=True)
class Found:
    """The submissions of a class, and the form in which they came."""

    description: str  # for the instructor, such as "Gradescope's export"
    sources: list[Source]


def find_submissions(place: Path) -> Found:
    """The submissions in a folder or a platform's zip, and how they were recognised."""
    if place.is_dir():
        found = _in_folder(place)
    elif zipfile.is_zipfile(place):
        found = _in_zip(place)
    elif place.exists():
        raise GraderError(
            f"{place} is neither a folder of submissions nor the .zip "
            "that Canvas, Moodle or Gradescope gives out"
        )
    else:
        raise GraderError(
            f"there is no folder {place}; name the folder that holds "
            "one folder, archive or file a student"
        )
    if not found.sources:
        raise GraderError(
            f"{place} holds no submission: it needs one folder, archive or file a "
            "student"
        )
    return Found(found.description, sorted(found.sources, key=lambda s: s.student.file))


def filter_by_name(sources: list[Source], names: Sequence[str]) -> list[Source]:
    """The submissions of the students that the instructor named, or all."""
    if not names:
        return sources
    found = [s for s in sources if s.student.name in names or s.student.file in names]
    known = {s.student.name for s in found} | {s.student.file for s in found}
    for name in names:
        if name not in known:
            files = [source.student.file for source in sources]
            near = [file for file in files if name.casefold() in file.casefold()]
            raise GraderError(
                f"--only {name}: there is no submission of that name; "
                + ("there is " if near else "names are like ")
                + ", ".join((near or sorted(files))[:5])
            )
    return found


def _in_folder(place: Path) -> Found:
    if (place / METADATA).is_file():
        return Found(gradescope_export.TITLE, gradescope_export.in_folder(place))
    items = _items(place)
    inner = _download(items)
    return _sorted(items) if inner is None else inner


def _download(items: list[Item]) -> Found | None:
    """The content of a platform's folder or zip, if that is the only thing in the
    folder. Only its name distinguishes it from a student's: the files inside could
    claim to be somebody else's."""
    items = [item for item in items if _counts(item)]
    if len(items) != 1 or items[0].path.is_symlink():
        return None
    item = items[0]
    name = item.name if item.is_folder else archive_stem(item.name) or ""
    if not (gradescope_export.is_named_so(name) or platforms.is_download(name)):
        return None
    if not item.is_folder:
        return _zipped(item.path) if zipfile.is_zipfile(item.path) else None
    if (item.path / METADATA).is_file() or _form(_items(item.path)):
        return _in_folder(item.path)
    return None


def _items(place: Path) -> list[Item]:
    return [
        Item(path.name, path, path.is_dir())
        for path in sorted(place.iterdir(), key=lambda path: path.name)
        if not _is_junk(path.name)
    ]


def _is_junk(name: str) -> bool:
    """Whether a system left it behind."""
    return name.startswith(".") or name in ("__MACOSX", "Thumbs.db", "desktop.ini")


def _counts(item: Item) -> bool:
    """Whether it is a submission where no platform named it, and not the roster."""
    if item.is_folder or owner(item.name) is not None:
        return True
    name = item.name.lower()
    return name not in _NOTES and Path(name).suffix not in _BYSTANDERS


def _form(items: list[Item]) -> platforms.Form | None:
    return platforms.recognised([i for i in items if _counts(i) or platforms.named(i)])


def _in_zip(place: Path) -> Found:
    found = _zipped(place)
    if found is None:
        raise GraderError(
            f"{place} is not a download of Canvas, Moodle or Gradescope. Unpack it and "
            "name the folder that holds one folder, archive or file a student"
        )
    return found


def _zipped(place: Path) -> Found | None:
    """None when it is no platform's zip."""
    exported = gradescope_export.in_zip(place)
    if exported is not None:
        return Found(gradescope_export.TITLE, exported)
    names = class_zip.opened(place).names
    tops = {name.partition("/")[0] for name in names if not name.startswith("__MACOSX")}
    root = ""
    if len(tops) == 1 and platforms.is_download(min(tops)):
        root = min(tops) + "/"
    inside = [name[len(root) :] for name in names if name.startswith(root)]
    folders = {name.partition("/")[0]: "/" in name for name in inside if name}
    items = [
        Item(name, place, is_folder, root + name)
        for name, is_folder in sorted(folders.items())
        if not _is_junk(name)
    ]
    return _sorted(items) if _form(items) is not None else None


def _sorted(items: list[Item]) -> Found:
    """By the form of most of them; the others are taken as they are named."""
    form, counted = _form(items), [item for item in items if _counts(item)]
    if form is None:
        return Found("a folder, an archive or files of each student", _loose(counted))
    others = [item for item in counted if not form.fits(item)]
    sources = _distinct(form.read([item for item in items if form.fits(item)]))
    sources += _loose(others)
    odd = f", and {len(others)} named otherwise" if others else ""
    return Found(form.title + odd, _distinct(sources))


def _distinct(sources: list[Source]) -> list[Source]:
    """No two of them under one file name."""
    seen: set[str] = set()
    found = []
    for source in sources:
        file = source.student.file
        while file in seen:
            file = safe_name(f"{file} again")
        seen.add(file)
        found.append(replace(source, student=replace(source.student, file=file)))
    return found


def _loose(items: Sequence[Item]) -> list[Source]:
    """Folders, archives and files of C that are named after their students."""
    by_name: dict[str, list[Item]] = {}
    for item in items:
        by_name.setdefault(_name(item), []).append(item)
    return [_named_so(name, found) for name, found in by_name.items()]


def _name(item: Item) -> str:
    name = item.name
    if not item.is_folder:
        stem = archive_stem(name)
        name = owner(name) or owner(stem or "") or stem or Path(name).stem
    return composed(name)


def _named_so(name: str, items: list[Item]) -> Source:
    """The submission of a name: a folder or an archive, or files that go together."""
    student = person(name)
    for item in items:
        if item.path.is_symlink():
            problem = f"{shown(item.name)} is a link. Hand in the files themselves."
            return Source(student, item.path, problem=problem)
        if owner(item.name) == "":
            problem = (
                f"{shown(item.name)} does not name its student. Put it into a folder "
                "with the student's login as its name."
            )
            return Source(student, item.path, problem=problem)
    single = [i for i in items if not i.is_folder and owner(i.name) is not None]
    sources = [item.source(student) for item in items if item not in single]
    if single:
        uploads = tuple(Upload(item.name, item.path, item.member) for item in single)
        sources.append(Source(student, single[0].path, uploads=uploads))
    return replace(sources[0], rivals=tuple(sources[1:]))
