"""Maps a renamed file back to the lab file that it stands for.

Browsers, platforms and students all rename files. `ring (1).c`, `ring-1.c`, `Ring.c`,
`ring.c.txt`, `ring - Copy.c`, `Copy of ring.c`, `ring_quinn.c` and `quinn_ring.c` all
map to ring.c. A name does not match if it mentions two lab files, or if it looks like a
backup or a test.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Collection
from functools import cache

from labs.course.lab import ROOT

_ENDINGS = re.compile(r"\.c(\.(c|txt|text))*$")
# Suffixes that browsers, Windows and Canvas append to duplicate file names.
_UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_NUMBER = rf"(?<![ _-])[ _-]*(?:\(\d+\)|-{_UUID}|[-_ ]\d+)"
_COUNT = re.compile(rf"{_NUMBER}$")
_WORD = re.compile(r"[^\W\d_]+")
_OTHER = frozenset("old bak backup orig original test tests starter template".split())


@cache
def known() -> frozenset[str]:
    """Returns the names of the starter files of all labs."""
    return frozenset(path.name for path in (ROOT / "starter").glob("*.c"))


def folded(name: str) -> str:
    return unicodedata.normalize("NFKC", name).casefold().strip()


def before_canvas(name: str) -> str:
    """Removes the number that Canvas appends when a student resubmits a file, so that
    ring-1.c becomes ring.c. Numbers added by browsers are kept, because ring (1).c and
    ring (2).c may be two versions in an unknown order."""
    return re.sub(r"-\d+(?=\.|$)", "", folded(name))


def _stem(name: str) -> str | None:
    """Returns the name without its C extension, or None if it has no such extension."""
    plain = _COUNT.sub("", folded(name))
    ending = _ENDINGS.search(plain)
    return plain[: ending.start()] if ending else None


def meant(name: str, files: Collection[str]) -> str | None:
    """Returns the member of `files` that `name` unambiguously refers to, or None."""
    if name in files:
        return name
    stem = _stem(name)
    if stem is None:
        return None
    words = set(_WORD.findall(stem))
    named = {file for file in known().union(files) if file.removesuffix(".c") in words}
    if len(named) != 1 or words & _OTHER or not named <= set(files):
        return None
    return named.pop()


def owner(name: str) -> str | None:
    """Extracts the student's name from the name of a C file in the class folder.
    Returns "quinn" for quinn.c, ring_quinn.c and quinn-ring (1).c, an empty string for
    ring.c, and None if the file is not a C file."""
    plain = _COUNT.sub("", unicodedata.normalize("NFC", name).strip())
    ending = _ENDINGS.search(plain.lower())
    if ending is None:
        return None
    stem = _COUNT.sub("", plain[: ending.start()])
    files = "|".join(re.escape(file.removesuffix(".c")) for file in sorted(known()))
    rest = re.sub(rf"^({files})(?:[ ._-]+|$)", "", stem, flags=re.IGNORECASE)
    if rest == stem:
        rest = re.sub(rf"(?:^|[ ._-]+)({files})$", "", stem, flags=re.IGNORECASE)
    return rest.strip(" ._-")
