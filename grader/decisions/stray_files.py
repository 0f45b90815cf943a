"""Finds files that look like marks or adjustments, but have the wrong name or place."""

import os
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.text import visible
from grader.decisions.decision_files import FOLDER, NAME
from labs.course import typed_toml
from labs.course.course_file import Course

MAX_BYTES = 1_000_000
_GENERATED = (
    "attachments checkoffs extracted files handout logs results students".split()
)
_NAME = re.compile(
    r"(?i)(marks|adjustments|check-?offs?).*\.(csv|xlsx?|ods|docx?|rtf|json)$"
)
_LINE = re.compile(
    r"(?mi)^[ \t]*(\[(written|check-?off)\b|(score|bonus|excused|due|submission) *=)"
)


def _looks_like_marks(path: Path) -> bool:
    if path.name == "course.toml" or not os.path.isfile(path):
        return False
    if path.suffix.lower() not in ("", ".toml", ".tml", ".txt", ".md"):
        return bool(_NAME.search(path.name))
    with suppress(GraderError):
        if path.stat().st_size <= MAX_BYTES:
            return bool(_LINE.search(typed_toml.read_text(path)))
    return False


def _listing(folder: Path) -> list[Path]:
    return list(folder.glob("[!.#]*[!~]"))  # without editors' backups


def _unread(folder: Path, skipped: Sequence[str]) -> Iterator[Path]:
    """Yields the contents of a folder and of its direct subfolders."""
    for path in _listing(folder):
        if path.name not in (*skipped, *_GENERATED) and not os.path.isdir(
            path / "results"
        ):
            yield from _listing(path) if path.is_dir() else [path]


def warnings(course: Course, folders: Sequence[Path]) -> list[str]:
    """Searches the labs' results folders and the course folder."""
    paths = {path for out in folders for path in _unread(out, (NAME, FOLDER))}
    if not course.is_implicit:
        paths.update(_unread(course.folder, ()))
        paths.update(_unread(course.folder / "grades", list(course.labs)))
    found = sorted(map(str, filter(_looks_like_marks, paths)))
    if not found:
        return []
    return [
        "these files look like marks or adjustments, but were not read: "
        f"{', '.join(map(visible, found))}. To use them, save them as .toml files in "
        f"their lab's {FOLDER} folder"
    ]
