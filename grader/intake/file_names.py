"""Maps a renamed file back to the lab file that it stands for.

Browsers, platforms and students all rename files. `ring (1).c`, `ring-1.c`, `Ring.c`,
`ring.c.txt`, `ring - Copy.c`, `Copy of ring.c`, `ring_quinn.c` and `quinn_ring.c` all
map to ring.c. A name does not match if it mentions two lab files, or if it looks like a
backup or a test.
"""

import re
import unicodedata
from collections.abc import Collection
from functools import cache

from labs.course.lab import ROOT

_EXTENSIONS = re.compile(r"\.c(\.(c|txt|text))*$")
# Suffixes that browsers, Windows and platforms append to duplicate file names.
_UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_NUMBER = rf"(?<![ _-])[ _-]*(?:\(\d+\)|-{_UUID}|[-_ ]\d+)"
_COPY_SUFFIX = re.compile(rf"{_NUMBER}$")
_WORD = re.compile(r"[^\W\d_]+")
_EXCLUDED_WORDS = frozenset(
    "old bak backup orig original test tests starter template".split()
)


@cache
def lab_file_names() -> frozenset[str]:
    """Returns the names of the starter files of all labs."""
    return frozenset(path.name for path in (ROOT / "starter").glob("*.c"))


def _normalize(name: str) -> str:
    return unicodedata.normalize("NFKC", name).casefold().strip()


def strip_upload_suffix(name: str) -> str:
    """Removes the number that a platform appends when a student resubmits a file, so
    that ring-1.c becomes ring.c. Numbers added by browsers are kept, because ring (1).c
    and ring (2).c may be two versions in an unknown order."""
    return re.sub(r"-\d+(?=\.|$)", "", _normalize(name))


def _stem(name: str) -> str | None:
    """Returns the name without its C extension, or None if it is not a C file name."""
    base = _COPY_SUFFIX.sub("", _normalize(name))
    extension = _EXTENSIONS.search(base)
    return base[: extension.start()] if extension else None


def match_lab_file(name: str, files: Collection[str]) -> str | None:
    """Returns the member of `files` that `name` unambiguously refers to, or None."""
    if name in files:
        return name
    stem = _stem(name)
    if stem is None:
        return None
    words = set(_WORD.findall(stem))
    named = {
        file
        for file in lab_file_names().union(files)
        if file.removesuffix(".c") in words
    }
    if len(named) != 1 or words & _EXCLUDED_WORDS or not named <= set(files):
        return None
    return named.pop()


def is_c_file(name: str) -> bool:
    return _stem(name) is not None


def is_renamed_answers(name: str) -> bool:
    return "answer" in _normalize(name)


def is_backup(name: str) -> bool:
    return not _EXCLUDED_WORDS.isdisjoint(_WORD.findall(_normalize(name)))


def student_name(name: str) -> str | None:
    """Extracts the student's name from the name of a C file in the class folder.
    Returns "quinn" for quinn.c, ring_quinn.c and quinn-ring (1).c, an empty string for
    ring.c, and None if the file is not a C file."""
    base = _COPY_SUFFIX.sub("", unicodedata.normalize("NFC", name).strip())
    extension = _EXTENSIONS.search(base.lower())
    if extension is None:
        return None
    stem = _COPY_SUFFIX.sub("", base[: extension.start()])
    files = "|".join(
        re.escape(file.removesuffix(".c")) for file in sorted(lab_file_names())
    )
    rest = re.sub(rf"^({files})(?:[ ._-]+|$)", "", stem, flags=re.IGNORECASE)
    if rest == stem:
        rest = re.sub(rf"(?:^|[ ._-]+)({files})$", "", stem, flags=re.IGNORECASE)
    return rest.strip(" ._-")
