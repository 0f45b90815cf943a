"""Finds the submissions in a folder or zip file and identifies their students."""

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

# Files with these extensions or names are ignored in the class folder. Any other file
# is treated as a submission, so that it is reported if it cannot be graded.
_BYSTANDERS = {".csv", ".md", ".txt", ".toml", ".json", ".html", ".yml"}
_NOTES = {"readme", "license", "makefile"}


@dataclass(frozen=True)
class Found:
    """The submissions of a class and the layout that was detected."""

    description: str  # shown to the instructor, such as "Gradescope export"
    sources: list[Source]


def find_submissions(place: Path) -> Found:
    """Finds the submissions in a folder or in a platform's zip file."""
    if place.is_dir():
        found = _in_folder(place)
    elif zipfile.is_zipfile(place):
        found = _in_zip(place)
    elif place.exists():
        raise GraderError(
            f"{place} is neither a folder of submissions nor a zip file exported "
            "from Canvas, Moodle or Gradescope"
        )
    else:
        raise GraderError(
            f"{place} does not exist; specify a folder that contains one folder, "
            "archive or file per student"
        )
    if not found.sources:
        raise GraderError(
            f"{place} contains no submissions; it should contain one folder, archive "
            "or file per student"
        )
    return Found(found.description, sorted(found.sources, key=lambda s: s.student.file))


def filter_by_name(sources: list[Source], names: Sequence[str]) -> list[Source]:
    """Returns the submissions of the named students, or all if `names` is empty."""
    if not names:
        return sources
    found = [s for s in sources if s.student.name in names or s.student.file in names]
    known = {s.student.name for s in found} | {s.student.file for s in found}
    for name in names:
        if name not in known:
            files = [source.student.file for source in sources]
            near = [file for file in files if name.casefold() in file.casefold()]
            raise GraderError(
                f"--only {name}: no submission has that name; "
                + ("similar names: " if near else "available names include: ")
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
    """Returns the submissions in a platform's download if that download is the only
    item in the folder, or None otherwise. The download is recognized by its name,
    because a student's submission could contain files that imitate an export."""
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
    """Returns whether the file is hidden or is operating system metadata."""
    return name.startswith(".") or name in ("__MACOSX", "Thumbs.db", "desktop.ini")


def _counts(item: Item) -> bool:
    """Returns whether an item is a submission rather than, say, a roster or a README.
    Platform naming schemes are not considered."""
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
            f"{place} is not a download from Canvas, Moodle or Gradescope; unpack it "
            "and specify the folder that contains one folder, archive or file per "
            "student"
        )
    return found


def _zipped(place: Path) -> Found | None:
    """Returns the submissions in a platform's zip file, or None for any other zip file."""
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
    """Groups items into submissions using the naming scheme of the majority. The
    remaining items are assumed to be named after their students."""
    form, counted = _form(items), [item for item in items if _counts(item)]
    if form is None:
        return Found("one folder, archive or set of files per student", _loose(counted))
    others = [item for item in counted if not form.fits(item)]
    sources = _distinct(form.read([item for item in items if form.fits(item)]))
    sources += _loose(others)
    odd = f", plus {len(others)} with other names" if others else ""
    return Found(form.title + odd, _distinct(sources))


def _distinct(sources: list[Source]) -> list[Source]:
    """Returns the sources with duplicate `student.file` names made unique."""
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
    """Groups folders, archives and C files by the student they are named after."""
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
    """Builds one student's submission from a folder, an archive or loose C files."""
    student = person(name)
    for item in items:
        if item.path.is_symlink():
            problem = f"{shown(item.name)} is a link. Submit the actual files instead."
            return Source(student, item.path, problem=problem)
        if owner(item.name) == "":
            problem = (
                f"The name {shown(item.name)} does not identify a student. Move the "
                "file into a folder named after the student's login."
            )
            return Source(student, item.path, problem=problem)
    single = [i for i in items if not i.is_folder and owner(i.name) is not None]
    sources = [item.source(student) for item in items if item not in single]
    if single:
        uploads = tuple(Upload(item.name, item.path, item.member) for item in single)
        sources.append(Source(student, single[0].path, uploads=uploads))
    return replace(sources[0], rivals=tuple(sources[1:]))
