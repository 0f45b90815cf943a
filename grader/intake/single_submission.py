"""Distinguishes a single student's archive, folder or file from a class download."""

import re
import zipfile
from collections.abc import Sequence
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Source, composed, person
from grader.intake.archives import archive_stem
from grader.intake.downloads import Download, detect, is_download
from grader.intake.file_names import is_c_file, lab_file_names, student_name
from grader.intake.items import Item, top_folder
from grader.intake.unpack_main import LINKED

# Names of archives and folders that identify no student. The lookahead prevents
# exponential backtracking in a long number.
_GENERIC = re.compile(
    r"((handin-|dynamo-)?lab\d+|starter|my-labs|submission|archive)"
    r"([ _-]*(\(?\d+(?!\d)\)?|fixed|final|new))*",
    re.IGNORECASE,
)


def _is_working_folder(folder: Item) -> bool:
    """Returns whether a folder is an unpacked package."""
    return {"labs", "starter", "Makefile"} <= {each.name for each in folder.children()}


def _is_own_work(folder: Item) -> bool:
    items = folder.children()
    if len(items) == 1 and items[0].is_folder:
        inner = items[0]
        is_wrapper = _GENERIC.fullmatch(inner.name) or _is_working_folder(inner)
        return bool(is_wrapper) and _is_own_work(inner)
    has_students = any(
        (each.is_folder or archive_stem(each.name))
        and each.name not in ("puzzles", LINKED)
        for each in items
    )
    has_code = any(each.name in lab_file_names() for each in items)
    return _is_working_folder(folder) or has_code and not has_students


def _is_own_folder(folder: Item, platforms: Sequence[Download]) -> bool:
    """Returns whether a folder contains lab files and nothing named after a student."""
    items = folder.children()
    names = {each.name for each in items}
    split = tuple(f"{name.removesuffix('.c')}_" for name in names & lab_file_names())
    return _is_own_work(folder) and not any(
        any(platform.matches(each) for platform in platforms)
        or (student_name(each.name) and not each.name.startswith(split))
        for each in items
    )


def is_loose_file(path: Path) -> bool:
    """Returns whether `path` is one of the files that make up a submission."""
    is_known = is_c_file(path.name) or path.suffix in (".h", ".md")
    return is_known and path.is_file()


def find(location: Path, author: str, platforms: Sequence[Download]) -> Source | None:
    """Returns the submission at `location`, or None if it may hold a whole class.
    Without an `author`, the submission must be named after its student."""
    path = location.resolve()
    item, name = Item(path.name, path, path.is_dir()), archive_stem(path.name)
    if item.is_folder:
        if _is_working_folder(item):
            name = item.name
        elif not author and all(each.is_folder for each in item.children()):
            return None  # a class, even if its only student's folder has a generic name
        elif _is_own_folder(item, platforms):
            name = ""
        else:
            return None
    elif is_loose_file(path):
        if not path.stat().st_size:
            raise GraderError(f"{location} is empty; save or request the file again")
        name = ""
    elif not name or not path.is_file() or is_download(name):
        return None
    elif path.suffix.lower() == ".zip":
        if not (zipfile.is_zipfile(path) and _is_own_work(top_folder(path))):
            return None
    if not item.is_folder and (platform := detect([item], platforms)):
        return platform.read([item])[0]
    if author:
        return item.source(person(composed(author)))
    if not name or _GENERIC.fullmatch(name):
        raise GraderError(
            f"{location} is one student's submission, but its name does not identify "
            "the student; add --only LOGIN"
        )
    # Recognize a folder only by its contents (a repository, for example), not by name.
    if platform := detect([item], [p for p in platforms if not p.matches(item)]):
        return platform.read([item])[0]
    return item.source(person(composed(name)))
