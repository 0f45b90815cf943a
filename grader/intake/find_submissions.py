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
from grader.intake.file_names import student_name
from grader.intake.folder_reader import quoted
from grader.intake.gradescope_export import METADATA
from grader.intake.platforms import Item

# Files with these extensions or names are ignored in the class folder. Any other file
# is treated as a submission, so that it is reported if it cannot be graded.
_IGNORED_EXTENSIONS = {".csv", ".md", ".txt", ".toml", ".json", ".html", ".yml"}
_IGNORED_NAMES = {"readme", "license", "makefile"}


@dataclass(frozen=True)
class FoundSubmissions:
    """The submissions of a class and the layout that was detected."""

    description: str  # shown to the instructor, such as "Gradescope export"
    sources: list[Source]


def find_submissions(location: Path) -> FoundSubmissions:
    """Finds the submissions in a folder or in a platform's zip file."""
    if location.is_dir():
        found = _in_folder(location)
    elif zipfile.is_zipfile(location):
        found = _in_zip(location)
    elif location.exists():
        raise GraderError(
            f"{location} is neither a folder of submissions nor a zip file exported "
            "from Canvas, Moodle or Gradescope"
        )
    else:
        raise GraderError(
            f"{location} does not exist; specify a folder that contains one folder, "
            "archive or file per student"
        )
    if not found.sources:
        raise GraderError(
            f"{location} contains no submissions; it should contain one folder, "
            "archive or file per student"
        )
    return FoundSubmissions(
        found.description, sorted(found.sources, key=lambda s: s.student.file)
    )


def filter_by_name(sources: list[Source], names: Sequence[str]) -> list[Source]:
    """Returns the submissions of the named students, or all if `names` is empty."""
    if not names:
        return sources
    found = [s for s in sources if s.student.name in names or s.student.file in names]
    known = {s.student.name for s in found} | {s.student.file for s in found}
    for name in names:
        if name not in known:
            files = [source.student.file for source in sources]
            similar = [file for file in files if name.casefold() in file.casefold()]
            raise GraderError(
                f"--only {name}: no submission has that name; "
                + ("similar names: " if similar else "available names include: ")
                + ", ".join((similar or sorted(files))[:5])
            )
    return found


def _in_folder(location: Path) -> FoundSubmissions:
    if (location / METADATA).is_file():
        return FoundSubmissions(
            gradescope_export.TITLE, gradescope_export.in_folder(location)
        )
    items = _items(location)
    inner = _download(items)
    return _group_items(items) if inner is None else inner


def _download(items: list[Item]) -> FoundSubmissions | None:
    """Returns the submissions in a platform's download if that download is the only
    item in the folder, or None otherwise. The download is recognized by its name,
    because a student's submission could contain files that imitate an export."""
    items = [item for item in items if _is_submission(item)]
    if len(items) != 1 or items[0].path.is_symlink():
        return None
    item = items[0]
    name = item.name if item.is_folder else archive_stem(item.name) or ""
    if not (gradescope_export.is_export_name(name) or platforms.is_download(name)):
        return None
    if not item.is_folder:
        return _platform_zip(item.path) if zipfile.is_zipfile(item.path) else None
    if (item.path / METADATA).is_file() or _scheme(_items(item.path)):
        return _in_folder(item.path)
    return None


def _items(location: Path) -> list[Item]:
    return [
        Item(path.name, path, path.is_dir())
        for path in sorted(location.iterdir(), key=lambda path: path.name)
        if not _is_junk(path.name)
    ]


def _is_junk(name: str) -> bool:
    """Returns whether the file is hidden or is operating system metadata."""
    return name.startswith(".") or name in ("__MACOSX", "Thumbs.db", "desktop.ini")


def _is_submission(item: Item) -> bool:
    """Returns whether an item is a submission rather than, say, a roster or a README.
    Platform naming schemes are not considered."""
    if item.is_folder or student_name(item.name) is not None:
        return True
    name = item.name.lower()
    return name not in _IGNORED_NAMES and Path(name).suffix not in _IGNORED_EXTENSIONS


def _scheme(items: list[Item]) -> platforms.Scheme | None:
    return platforms.detect_scheme(
        [i for i in items if _is_submission(i) or platforms.has_platform_name(i)]
    )


def _in_zip(location: Path) -> FoundSubmissions:
    found = _platform_zip(location)
    if found is None:
        raise GraderError(
            f"{location} is not a download from Canvas, Moodle or Gradescope; unpack "
            "it and specify the folder that contains one folder, archive or file per "
            "student"
        )
    return found


def _platform_zip(location: Path) -> FoundSubmissions | None:
    """Returns the submissions in a platform's zip file, or None for other zips."""
    exported = gradescope_export.in_zip(location)
    if exported is not None:
        return FoundSubmissions(gradescope_export.TITLE, exported)
    names = class_zip.open_zip(location).names
    tops = {name.partition("/")[0] for name in names if not name.startswith("__MACOSX")}
    root = ""
    if len(tops) == 1 and platforms.is_download(min(tops)):
        root = min(tops) + "/"
    inside = [name[len(root) :] for name in names if name.startswith(root)]
    folders = {name.partition("/")[0]: "/" in name for name in inside if name}
    items = [
        Item(name, location, is_folder, root + name)
        for name, is_folder in sorted(folders.items())
        if not _is_junk(name)
    ]
    return _group_items(items) if _scheme(items) is not None else None


def _group_items(items: list[Item]) -> FoundSubmissions:
    """Groups items into submissions using the naming scheme that most of them match.
    The remaining items are assumed to be named after their students."""
    scheme, submissions = _scheme(items), [
        item for item in items if _is_submission(item)
    ]
    if scheme is None:
        return FoundSubmissions(
            "one folder, archive or set of files per student", _loose(submissions)
        )
    others = [item for item in submissions if not scheme.matches(item)]
    sources = _make_unique(
        scheme.read([item for item in items if scheme.matches(item)])
    )
    sources += _loose(others)
    suffix = f", plus {len(others)} with other names" if others else ""
    return FoundSubmissions(scheme.title + suffix, _make_unique(sources))


def _make_unique(sources: list[Source]) -> list[Source]:
    """Returns the sources, renamed as needed so that each `student.file` is unique."""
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
    """Groups folders, archives and C files by student, based on their file names."""
    by_name: dict[str, list[Item]] = {}
    for item in items:
        by_name.setdefault(_name(item), []).append(item)
    return [_source_for(name, found) for name, found in by_name.items()]


def _name(item: Item) -> str:
    name = item.name
    if not item.is_folder:
        stem = archive_stem(name)
        name = student_name(name) or student_name(stem or "") or stem or Path(name).stem
    return composed(name)


def _source_for(name: str, items: list[Item]) -> Source:
    """Builds one student's submission from a folder, an archive or loose C files."""
    student = person(name)
    for item in items:
        if item.path.is_symlink():
            problem = f"{quoted(item.name)} is a link. Submit the actual files instead."
            return Source(student, item.path, problem=problem)
        if student_name(item.name) == "":
            problem = (
                f"The name {quoted(item.name)} does not identify a student. Move the "
                "file into a folder named after the student's login."
            )
            return Source(student, item.path, problem=problem)
    single = [i for i in items if not i.is_folder and student_name(i.name) is not None]
    sources = [item.source(student) for item in items if item not in single]
    if single:
        uploads = tuple(Upload(item.name, item.path, item.member) for item in single)
        sources.append(Source(student, single[0].path, uploads=uploads))
    return replace(sources[0], same_name_sources=tuple(sources[1:]))
