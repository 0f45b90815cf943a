"""Finds the submissions in a folder or zip file and identifies their students."""

import zipfile
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Source, Upload, composed, person, safe_name
from grader.intake import downloads, single_submission
from grader.intake.archives import archive_stem
from grader.intake.downloads import Download
from grader.intake.file_names import student_name
from grader.intake.folder_reader import quoted
from grader.intake.items import Item, top_folder

# Files with these extensions or names are ignored in the class folder. Any other file
# is treated as a submission, so that it is reported if it cannot be graded.
_IGNORED_EXTENSIONS = {".csv", ".md", ".txt", ".toml", ".json", ".html", ".yml"}
_IGNORED_NAMES = {"readme", "license", "makefile"}


@dataclass(frozen=True)
class FoundSubmissions:
    """The submissions of a class and the layout that was detected."""

    description: str  # shown to the instructor
    sources: list[Source]
    is_single: bool = False  # the location itself is the submission


def find_submissions(
    location: Path,
    platforms: Sequence[Download],
    any_zip: bool = False,
    author: str = "",
) -> FoundSubmissions:
    """Finds the submissions in a folder or in a platform's zip file. Other zip files
    are accepted only with `any_zip`, because they may be a single student's work.
    `author` names the student if the location holds only one submission."""
    if single := single_submission.find(location, author, platforms):
        return FoundSubmissions(f"one, from {single.student.name}", [single], True)
    if location.is_dir():
        found = _Finder(platforms).in_folder(location)
    elif zipfile.is_zipfile(location):
        found = _Finder(platforms).in_zip(location, any_zip)
    elif location.exists():
        raise GraderError(
            f"{location} is neither a folder of submissions nor a zip file; download "
            "the submissions from your course platform again. For one student, pass "
            "an archive, a folder or a C file, and add --only LOGIN"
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


def find_by_file_name(location: Path) -> list[Source]:
    """Returns the submissions in a folder without applying any platform's patterns, as
    earlier releases did for platforms that they did not know."""
    return _loose([i for i in top_folder(location).children() if _is_submission(i)])


def _only_folder(items: list[Item]) -> Item | None:
    """Returns the folder among the items if there is no other possible submission."""
    items = [item for item in items if _is_submission(item)]
    return items[0] if len(items) == 1 and items[0].is_folder else None


def _is_submission(item: Item) -> bool:
    """Returns whether an item is a submission rather than, say, a roster or a README.
    Platform naming schemes are not considered."""
    if item.is_folder or student_name(item.name) is not None:
        return True
    name = item.name.lower()
    return name not in _IGNORED_NAMES and Path(name).suffix not in _IGNORED_EXTENSIONS


class _Finder:
    """Detects the layout of a download."""

    def __init__(self, platforms: Sequence[Download]) -> None:
        self.platforms = platforms

    def in_folder(self, location: Path) -> FoundSubmissions:
        if found := self.export(location):
            return found
        items = top_folder(location).children()
        return self.download(items) or self.wrapped(items) or self.grouped(items)

    def in_zip(self, location: Path, any_zip: bool) -> FoundSubmissions:
        if found := self.platform_zip(location):
            return found
        if not any_zip:
            raise GraderError(
                f"{location} is not a download from a known course platform; add a "
                "roster, or unpack it and specify the folder that contains one folder, "
                "archive or file per student"
            )
        items = top_folder(location).children()
        folder = _only_folder(items)
        # Treat a single top-level folder as a wrapper unless it contains C files.
        if folder and all(student_name(i.name) is None for i in folder.children()):
            items = folder.children()
        return self.grouped(items)

    def export(self, location: Path) -> FoundSubmissions | None:
        """Returns the submissions in a download that has an index, or else None."""
        for platform in self.platforms:
            if (sources := platform.read_export(location)) is not None:
                return FoundSubmissions(f"{platform.name} {platform.noun}", sources)
        return None

    def platform_zip(self, location: Path) -> FoundSubmissions | None:
        """Returns the submissions in a platform's zip file, or None for other zips."""
        if found := self.export(location):
            return found
        items = top_folder(location).children()
        if len(items) == 1 and downloads.is_download(items[0].name):
            items = items[0].children()
        return self.grouped(items) if self.detect(items) else self.wrapped(items)

    def download(self, items: list[Item]) -> FoundSubmissions | None:
        """Returns the submissions in a platform's download if that download is the only
        item in the folder, or None otherwise. The download is recognized by its name,
        because a student's submission could contain files that imitate an export."""
        items = [item for item in items if _is_submission(item)]
        if len(items) != 1 or items[0].path.is_symlink():
            return None
        item = items[0]
        name = item.name if item.is_folder else archive_stem(item.name) or ""
        is_export = any(each.is_export_name(name) for each in self.platforms)
        if not (is_export or downloads.is_download(name)):
            return None
        if item.is_folder and self.detect(item.children()):
            return self.in_folder(item.path)
        if item.is_folder:
            return self.export(item.path)
        return self.platform_zip(item.path) if zipfile.is_zipfile(item.path) else None

    def wrapped(self, items: list[Item]) -> FoundSubmissions | None:
        """Returns the submissions from a platform that wraps the students' folders in
        one or two more folders. Returns None for other layouts."""
        for _ in range(2):
            folder = _only_folder(items)
            if folder is None:
                return None
            items = folder.children()
            platform = self.detect(items)
            if platform and platform.is_wrapped:
                return self.grouped(items)
        return None

    def candidates(self, items: list[Item]) -> list[Item]:
        return [
            item
            for item in downloads.flattened(items, self.platforms)
            if _is_submission(item) or any(p.matches(item) for p in self.platforms)
        ]

    def detect(self, items: list[Item]) -> Download | None:
        return downloads.detect(self.candidates(items), self.platforms)

    def grouped(self, items: list[Item]) -> FoundSubmissions:
        """Groups items into submissions using the rules of the platform that most of
        them come from. The remaining items are assumed to be named after their
        students."""
        platform = self.detect(items)
        if platform is None:
            return FoundSubmissions(
                "one folder, archive or set of files per student",
                _loose([item for item in items if _is_submission(item)]),
            )
        items = self.candidates(items)
        own = platform.select(items)
        selected = set(own)
        others = [i for i in items if _is_submission(i) and i not in selected]
        suffix = f", plus {len(others)} with other names" if others else ""
        return FoundSubmissions(
            f"{platform.name} {platform.noun}{suffix}",
            _make_unique([*platform.read(own), *_loose(others)]),
        )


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
        if item.is_link:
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
