"""Files that students split from the lab's: coordinator_*.c and coordinator_*.h.

labs/host/compile/build-host.sh looks for them beside coordinator.c, and links those
that define
something that the other files lack. So all of them come along, a forgotten one too.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Collection, Iterable, Mapping
from functools import cache

from grader.intake.file_names import known
from grader.intake.folder_reader import Piece, shown
from grader.intake.source_text import functions, in_quotes, included
from labs.course.lab import ROOT, with_split

_NAME = re.compile(r"(.+?)\.([ch])(?:\.(?:txt|text))*", re.DOTALL)
# What browsers, Windows and Canvas add for a second file of one name.
_COPY = re.compile(
    r"( ?\(\d+\)|-\d+|-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}| - Copy)+$"
)
_LEGAL = re.compile(r"[A-Za-z0-9_.-]+")  # as in build-host.sh


def whole(name: str, files: Collection[str]) -> str | None:
    """The one of the lab's files from which a file of this name was split."""
    if name in known() or name in files or _NAME.fullmatch(name) is None:
        return None
    name = unicodedata.normalize("NFKC", name).strip()
    found = [f for f in files if name.startswith(f.removesuffix(".c") + "_")]
    return max(found, key=len) if found else None


def _original(name: str) -> str:
    """The name that it had before a browser or a platform changed it."""
    match = _NAME.fullmatch(unicodedata.normalize("NFKC", name).strip())
    assert match is not None
    return f"{_COPY.sub('', match[1])}.{match[2]}"


def named(pieces: Iterable[Piece]) -> dict[str, Piece]:
    """A folder's split files by the names under which they are built."""
    pieces = list(pieces)
    found = {each.name: each for each in pieces if _LEGAL.fullmatch(each.name)}
    found = {name: each for name, each in found.items() if name.endswith((".c", ".h"))}
    renamed: dict[str, list[Piece]] = {}
    for each in pieces:
        renamed.setdefault(_original(each.name), []).append(each)
    for name, several in renamed.items():
        if name in found or len({each.data for each in several}) > 1:
            continue  # it is unknown which copy is meant
        if name.endswith(".c"):  # only a header's name matters to others
            found = {key: each for key, each in found.items() if each not in several}
        found[name] = several[0]
    return found


@cache
def contract(file: str) -> frozenset[bytes]:
    """The functions that students write in one of the lab's files."""
    path = ROOT / "starter" / file
    return functions(path.read_bytes()) if path.is_file() else frozenset()


def has_contract(text: object, file: str) -> bool:
    """Whether a file defines functions of the contract of the lab's `file`."""
    return isinstance(text, bytes) and bool(functions(text) & contract(file))


def is_version(text: bytes, file: str, others: Iterable[bytes]) -> bool:
    """Whether a file is another version of the lab's `file`, and not split from it: it
    defines a function of the contract that one of the others has, too."""
    own = functions(text) & contract(file)
    return any(own & functions(other) for other in others)


def lacking(taken: Mapping[str, bytes], split: Collection[str]) -> str | None:
    """What is to be handed in, too, if one of the lab's files includes it and so cannot
    be built."""
    files = known().intersection(taken)
    for file in sorted(files):
        named = in_quotes(taken[file]).difference(split)
        missing = {header for header in named if whole(header, files) is not None}
        for header in included(taken[file]) if missing else ():
            if header in missing:
                return (
                    f"{shown(header)}, which {file} includes, is missing. Hand in both."
                )
    return None


def of_reference(taken: Mapping[str, bytes]) -> dict[str, bytes]:
    """What was split from copies of the reference's own files, by which instructors see
    whether grading works. Nothing, if any file is not the reference's: it could read
    the others."""
    solution = ROOT / "solution"
    own = {name: solution / name for name in taken}
    if not all(p.is_file() and p.read_bytes() == taken[n] for n, p in own.items()):
        return {}
    beside = with_split(solution, [name for name in taken if name in known()])
    return {
        name: (solution / name).read_bytes() for name in beside if name not in taken
    }
