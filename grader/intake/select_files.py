"""Decides which files of a submission are the lab's files.

Students submit old copies, the unmodified starter next to their work, and files that a
browser has renamed. If the choice is unambiguous, the file is used and a remark informs
the student. Otherwise the submission is refused with a message that lists the
conflicting files and explains the fix.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from hashlib import sha256
from pathlib import Path

from grader.intake import split_files
from grader.intake.file_names import known, meant
from grader.intake.folder_reader import Piece, Refusal, is_source, shown
from grader.intake.source_text import definitions, essence, plain
from labs.course.lab import ROOT, Lab, load_lab
from labs.course.syllabus import core, starter_of

PLACES_MAX = 64  # limit on the number of folders that contain lab files

Place = tuple[str, ...]


@cache
def _starter(name: str) -> bytes | None:
    """Returns the canonical form of a starter file, or None if there is no such file."""
    path = ROOT / "starter" / name
    return essence(path.read_bytes()) if path.is_file() else None


@cache
def _starter_definitions(name: str) -> frozenset[bytes]:
    return frozenset(definitions(_starter(name) or b""))


@cache
def _handed_out(lab: Lab, name: str) -> tuple[frozenset[bytes], ...]:
    """Returns the definitions in two variants of a starter file: the one for this
    course's track and parts, and the one for the lab's core track."""
    starters = []
    if name in lab.files and (lab.root / "solution" / name).is_file():
        whole = load_lab(lab.origin) if lab.origin else lab
        for each in (lab, core(whole)):
            starters.append(essence(starter_of(each, name).encode()))
    return tuple(frozenset(definitions(text)) for text in starters)


@cache
def _released_starters() -> frozenset[str]:
    table = Path(__file__).with_name("released_starters.txt")
    return frozenset(table.read_text("ascii").splitlines())


def _content(lab: Lab, file: str, text: bytes) -> bytes:
    """Returns the form in which a file is compared with other files. Any known variant
    of the starter maps to the current starter. This includes starters for other tracks
    and from older releases, which may have fewer functions or different includes."""
    mine, starter = essence(text), _starter(file)
    if starter is not None and mine:
        if _starter_definitions(file).issuperset(definitions(mine)):
            return starter
        if f"{file} {sha256(mine).hexdigest()[:16]}" in _released_starters():
            return starter
        # Generating the other starters is unnecessary if the file has no stubs left.
        if b"DYN_ETODO" in mine and any(
            each.issuperset(definitions(mine)) for each in _handed_out(lab, file)
        ):
            return starter
    return mine


@dataclass(frozen=True)
class Candidate:
    """A submitted file that may be the lab file named `file`."""

    file: str
    piece: Piece
    text: bytes | Refusal  # the source text, decoded for the compiler
    essence: bytes | None  # None if the file is unreadable
    starter: bool = False  # whether the unmodified starter is in the same folder
    others: tuple[str, ...] = ()  # other candidates in the same folder

    @property
    def exact(self) -> bool:
        return self.piece.name == self.file

    @property
    def unwritten(self) -> bool:
        """Returns whether the file is the unmodified starter."""
        return self.essence is not None and self.essence == _starter(self.file)


@dataclass
class Choice:
    """The files selected from a submission."""

    files: dict[str, Candidate] = field(default_factory=dict)
    needs: dict[str, Candidate] = field(default_factory=dict)
    split: dict[str, Piece] = field(default_factory=dict)  # see split_files.py
    # similarly named files that were not selected
    similar: list[str] = field(default_factory=list)

    def complete(self, lab: Lab) -> bool:
        """Returns whether all lab files are present and at least one was modified."""
        return set(lab.files) <= set(self.files) and not all(
            found.unwritten for found in self.files.values()
        )

    def add(self, older: "Choice") -> None:
        """Adds files from an older upload where this upload lacks them or has only the
        starter."""
        for mine, theirs in ((self.files, older.files), (self.needs, older.needs)):
            for name, candidate in theirs.items():
                if name not in mine or mine[name].unwritten > candidate.unwritten:
                    mine[name] = candidate
        self.split = older.split | self.split
        self.similar += older.similar


def candidate(lab: Lab, file: str, piece: Piece) -> Candidate:
    try:
        if isinstance(piece.data, Refusal):
            raise piece.data
        text = plain(piece.name, piece.data)
        if len(text) > lab.limits.source_kb * 1024:
            raise Refusal(
                f"{shown(piece.name)} is larger than {lab.limits.source_kb} KB."
            )
        return Candidate(file, piece, text, _content(lab, file, text))
    except Refusal as refusal:
        return Candidate(file, piece, refusal, None)


def is_kits(parts: Place) -> bool:
    """Returns whether a path belongs to the course kit. Students who submit their whole
    folder include such files."""
    tails = (parts[i:] for i in range(len(parts) - 1))
    return any(
        tail[0] != "starter" and os.path.isfile(ROOT.joinpath(*tail)) for tail in tails
    )


def choose(pieces: Iterable[Piece], lab: Lab) -> Choice:
    """Selects the lab's files from the files of one upload."""
    files = (*lab.files, *lab.needs)
    found: list[Candidate] = []
    strangers: list[Piece] = []
    parts: dict[Place, list[Piece]] = {}
    for piece in pieces:
        if split_files.whole(piece.name, files) is not None:
            parts.setdefault(piece.folder, []).append(piece)
        file = meant(piece.name, files)
        if piece.name != file and is_kits(piece.parts):
            continue
        if file is not None:
            each = candidate(lab, file, piece)
            if file in lab.files or not _is_helper(each, files):
                found.append(each)
        elif is_source(piece.name) and piece.name not in known():
            strangers.append(piece)
    places: dict[Place, dict[str, list[Candidate]]] = {}
    for each in _likely(found):
        there = places.setdefault(each.piece.folder, {})
        if len(places) > PLACES_MAX:
            raise Refusal(
                f"{shown(each.file)} appears in too many folders. Submit only one "
                "folder."
            )
        there.setdefault(each.file, []).append(each)
    offers = {
        place: {file: _one(candidates) for file, candidates in there.items()}
        for place, there in places.items()
    }
    choice = _chosen(offers, lab)
    _adopt(choice, strangers, lab)
    named = {place: split_files.named(there) for place, there in parts.items()}
    choice.split = _split(choice, offers, named, files)
    choice.similar = [
        piece.shown
        for piece in strangers
        if any(name.removesuffix(".c") in piece.name.lower() for name in lab.files)
    ]
    return choice


def _likely(found: list[Candidate]) -> Iterable[Candidate]:
    """Drops a renamed file if a correctly named file exists only in other folders. The
    renamed file is kept if it includes the lab's header and every correctly named file
    is the unmodified starter."""
    exact = {c.file for c in found if c.exact}
    worked = {c.file for c in found if c.exact and not c.unwritten}
    beside = {(c.file, c.piece.folder) for c in found if c.exact}
    for each in found:
        if (
            each.exact
            or each.file not in exact
            or (each.file, each.piece.folder) in beside
            or (each.file not in worked and _says_so(each))
        ):
            yield each


def _says_so(candidate: Candidate) -> bool:
    """Returns whether a candidate includes the header of the lab file that it matches."""
    header = f'"dynamo/{candidate.file.removesuffix(".c")}.h"'.encode()
    return isinstance(candidate.text, bytes) and header in candidate.text


def _is_helper(candidate: Candidate, files: Collection[str]) -> bool:
    """Returns whether a candidate was split from a lab file and is not a renamed copy."""
    return split_files.whole(candidate.piece.name, files) is not None and not (
        split_files.has_contract(candidate.text, candidate.file)
    )


def _apart(found: list[Candidate]) -> list[Candidate]:
    """Removes candidates with duplicate contents. Also removes unreadable files and
    unmodified starters, unless no other candidates would remain."""
    readable = [c for c in found if c.essence is not None] or found
    by_content: dict[bytes | None, Candidate] = {}
    for each in [c for c in readable if not c.unwritten] or readable:
        by_content.setdefault(each.essence, each)
    return list(by_content.values())


def _versions(found: list[Candidate]) -> list[Candidate]:
    """Removes helper files, keeping only the versions of the lab file."""
    file = found[0].file
    parts = [c for c in found if split_files.whole(c.piece.name, [file]) is not None]
    whole = [c.text for c in found if c not in parts and isinstance(c.text, bytes)]
    versions = [
        c
        for c in parts
        if not isinstance(c.text, bytes) or split_files.is_version(c.text, file, whole)
    ]
    if not whole:  # one of the apparent helpers must be the renamed lab file
        versions = [c for c in parts if split_files.has_contract(c.text, file)] or parts
    return [c for c in found if c not in parts or c in versions]


def _one(found: list[Candidate]) -> Candidate:
    """Chooses among the candidates for one lab file within a single folder."""
    found = _versions(found)
    file, exact = found[0].file, [c for c in found if c.exact]
    if len({c.piece.data for c in exact}) > 1:
        return _refused(
            found[0],
            f"{exact[0].piece.shown} appears twice. Submit each file only once.",
        )
    apart = _apart(sorted(found, key=lambda c: not c.exact))
    if len(apart) == 1 or apart[0].exact:
        return replace(
            apart[0],
            starter=not apart[0].exact and any(c.exact and c.unwritten for c in found),
            others=tuple(c.piece.shown for c in apart[1:]),
        )
    names = " and ".join(c.piece.shown for c in apart)
    return _refused(
        found[0],
        f"{names} differ, and any of them could be {file}. Submit only one, "
        f"named {file}.",
    )


def _refused(like: Candidate, sentence: str) -> Candidate:
    """Returns a placeholder candidate that carries a refusal. It compares unequal to
    every real file, so it never counts as the starter."""
    return Candidate(
        like.file, like.piece, Refusal(sentence), b"\0" + sentence.encode()
    )


Offers = Mapping[Place, Mapping[str, Candidate]]


def _chosen(offers: Offers, lab: Lab) -> Choice:
    """Selects the files from the folder that contains all lab files. Its subfolders may
    contain old copies, and any folder may contain identical copies."""
    homes = [place for place, there in offers.items() if set(lab.files) <= set(there)]
    if not homes:
        return _gathered(offers, lab)
    worked = [
        home for home in homes if not all(offers[home][n].unwritten for n in lab.files)
    ]
    worked = [home for home in worked if _lab_of(home) == lab.id] or worked
    home = min(worked or homes, key=len)
    outside = [p for p in offers if not worked or p[: len(home)] != home]
    if any(
        offers[place][name].essence != offers[home][name].essence
        for place in set(outside).intersection(worked)
        for name in lab.files
    ):
        raise _several(lab.files, worked)
    choice = Choice({name: offers[home][name] for name in lab.files})
    choice.needs = {n: offers[home][n] for n in lab.needs if n in offers[home]}
    # The student's work may be outside the folder that contains the starter.
    for name in lab.files:
        if choice.files[name].unwritten:
            others = [offers[place][name] for place in outside if name in offers[place]]
            apart = [c for c in _apart(others) if not c.unwritten]
            if len(apart) > 1:
                raise _several([name], [c.piece.folder for c in apart])
            choice.files[name] = apart[0] if apart else choice.files[name]
    return choice


def _split(
    choice: Choice,
    offers: Offers,
    parts: Mapping[Place, Mapping[str, Piece]],
    files: Sequence[str],
) -> dict[str, Piece]:
    """Returns the helper files that were split from the selected files. Helpers of an
    earlier lab's file are included even if that file is missing, because other files
    may depend on them."""
    found: dict[str, Piece] = {}
    chosen = choice.needs | choice.files
    homes = list({c.piece.folder: None for c in choice.files.values()})
    for file in files:
        folders = homes
        if file in chosen:  # the helpers may be next to an identical copy
            same = chosen[file].essence
            copies = [p for p, there in offers.items() if _essence(there, file) == same]
            folders = [chosen[file].piece.folder, *copies]
        stem = file.removesuffix(".c") + "_"
        mine: dict[str, Piece] = {}
        for folder in folders:
            there = {
                n: p for n, p in parts.get(folder, {}).items() if n.startswith(stem)
            }
            if not mine:
                home, mine = folder, there
            elif folder[: len(home)] != home and _differ(mine, there):
                raise _several(sorted(mine), [home, folder])
        found |= mine
    taken = [c.piece for c in chosen.values()]
    return {name: piece for name, piece in found.items() if piece not in taken}


def _essence(there: Mapping[str, Candidate], file: str) -> bytes | None:
    return there[file].essence if file in there else None


def _differ(one: Mapping[str, Piece], other: Mapping[str, Piece]) -> bool:
    """Returns whether two folders contain different files with the same name."""
    return any(_bare(one[name]) != _bare(other[name]) for name in one.keys() & other)


def _bare(piece: Piece) -> bytes:
    return essence(piece.data) if isinstance(piece.data, bytes) else b""


def _lab_of(place: Place) -> str | None:
    """Returns the ID of the lab that a folder is named after, or None."""
    numbers = re.findall(r"(?<![a-z])lab[ _-]?(\d+)", "/".join(place).lower())
    return f"lab{numbers[-1]}" if numbers else None


def _gathered(offers: Offers, lab: Lab) -> Choice:
    """Selects each lab file separately. Used when no folder contains all of them."""
    choice = Choice()
    for name in lab.files:
        found = [there[name] for there in offers.values() if name in there]
        found.sort(key=lambda c: len(c.piece.parts))
        apart = _apart(found)
        if not apart:
            continue
        top = apart[0].piece.folder
        if any(c.piece.folder[: len(top)] != top for c in apart):
            raise _several([name], [c.piece.folder for c in apart])
        choice.files[name] = apart[0]
    places = {c.piece.folder for c in choice.files.values()}
    for name in lab.needs if len(places) == 1 else ():
        beside = offers[min(places)].get(name)
        if beside is not None:
            choice.needs[name] = beside
    return choice


def _several(names: Collection[str], places: Collection[Place]) -> Refusal:
    where = ", ".join(sorted(shown("/".join(place) or ".") for place in places))
    return Refusal(
        f"Several folders contain different versions of {', '.join(names)}: {where}. "
        "Submit only one folder."
    )


def _adopt(choice: Choice, strangers: list[Piece], lab: Lab) -> None:
    """If exactly one lab file is missing, substitutes the only unrecognized file that
    includes its header."""
    missing = [name for name in lab.files if name not in choice.files]
    if len(missing) != 1:
        return
    own = [candidate(lab, missing[0], piece) for piece in strangers]
    own = [c for c in own if _says_so(c) and not _is_helper(c, lab.files)]
    if len(own) == 1:
        choice.files[missing[0]] = own[0]


def remarks(choice: Choice) -> Iterable[str]:
    """Yields messages that explain to the student which files were selected."""
    folders = {c.piece.folder for c in choice.files.values()}
    for name, taken in choice.files.items():
        said = f"{taken.piece.shown} was used"
        if not taken.exact:
            said += f" as {name}"
        if taken.starter:
            said += f", because the {name} next to it is the unmodified starter"
        if len(taken.others) == 1:
            said += f"; {taken.others[0]} differs and was ignored"
        elif taken.others:
            said += f"; {' and '.join(taken.others)} differ and were ignored"
        if not taken.exact or taken.others or len(folders) > 1:
            yield said + "."
