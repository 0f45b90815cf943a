"""Which of the labs' files a file is, after browsers, systems and people renamed it.

`ring (1).c`, `ring-1.c`, `Ring.c`, `ring.c.txt`, `ring - Copy.c`, `Copy of ring.c`,
`ring_quinn.c` and `quinn_ring.c` are all ring.c. A name that has the words of two of
the labs' files is neither, and old versions and tests are none.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Collection
from functools import cache

from labs.course.lab import ROOT

_ENDINGS = re.compile(r"\.c(\.(c|txt|text))*$")
# What browsers, Windows and Canvas add for a second file of one name.
_UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_NUMBER = rf"(?<![ _-])[ _-]*(?:\(\d+\)|-{_UUID}|[-_ ]\d+)"
_COUNT = re.compile(rf"{_NUMBER}$")
_WORD = re.compile(r"[^\W\d_]+")
_OTHER = frozenset("old bak backup orig original test tests starter template".split())


@cache
def known() -> frozenset[str]:
    """The files of all labs."""
    return frozenset(path.name for path in (ROOT / "starter").glob("*.c"))


def folded(name: str) -> str:
    return unicodedata.normalize("NFKC", name).casefold().strip()


def before_canvas(name: str) -> str:
    """The name that a file had before Canvas numbered it because the student had
    already handed in one of that name: ring.c for ring-1.c. Browsers' numbers stay:
    ring (1).c and ring (2).c can be two versions, and it is unknown which one is
    meant."""
    return re.sub(r"-\d+(?=\.|$)", "", folded(name))


def _stem(name: str) -> str | None:
    """The name without what says that it is a file of C; None when nothing does."""
    plain = _COUNT.sub("", folded(name))
    ending = _ENDINGS.search(plain)
    return plain[: ending.start()] if ending else None


def meant(name: str, files: Collection[str]) -> str | None:
    """The one of `files` that a file of this name can only be."""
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
    """The student after whom a C file in the class's folder is named: quinn for
    quinn.c, ring_quinn.c and quinn-ring (1).c; "" for ring.c; None if it is no C
    file."""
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
