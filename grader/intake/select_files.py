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
from grader.intake.file_names import lab_file_names, match_lab_file
from grader.intake.folder_reader import (
    LoadedFile,
    Refusal,
    is_linked,
    is_source,
    quoted,
    source_too_large,
)
from grader.intake.source_text import (
    canonical_form,
    decode_source,
    definitions,
    functions,
)
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import load_lab
from labs.course.starter import PROVIDED, starter_of
from labs.course.syllabus import core

FOLDERS_MAX = 64  # limit on the number of folders that contain lab files
STARTER_HASHES = "released_starters.txt"

Folder = tuple[str, ...]


@cache
def _starter(name: str) -> bytes | None:
    """Returns the canonical form of a starter file, or None if it does not exist."""
    path = ROOT / "starter" / name
    return canonical_form(path.read_bytes()) if path.is_file() else None


@cache
def _starter_definitions(name: str) -> frozenset[bytes]:
    return frozenset(definitions(_starter(name) or b""))


@cache
def _course_starter_definitions(lab: Lab, name: str) -> tuple[frozenset[bytes], ...]:
    """Returns the definitions in two variants of a starter file: the one for this
    course's track and parts, and the one for the lab's core track."""
    starters = []
    if name in lab.files and (lab.root / "solution" / name).is_file():
        full_lab = load_lab(lab.origin) if lab.origin else lab
        for each in (lab, core(full_lab)):
            starters.append(canonical_form(starter_of(each, name).encode()))
    return tuple(frozenset(definitions(text)) for text in starters)


@cache
def released_starters() -> frozenset[str]:
    """Returns the hash entries of all released starters, from the kit's table and from
    any tables in the labs' own folders."""
    tables = [Path(__file__).with_name(STARTER_HASHES)]
    tables += ROOT.glob(f"labs/*/{STARTER_HASHES}")
    return frozenset(
        line for table in tables for line in table.read_text("utf-8").splitlines()
    )


def _content(lab: Lab, file: str, text: bytes) -> bytes:
    """Returns the form in which a file is compared with other files. Any known variant
    of the starter maps to the current starter. This includes starters for other tracks
    and from older releases, which may have fewer functions or different includes."""
    own, starter = canonical_form(text), _starter(file)
    if starter is not None and own:
        if _starter_definitions(file).issuperset(definitions(own)):
            return starter
        if f"{file} {sha256(own).hexdigest()[:16]}" in released_starters():
            return starter
        # Generating the other starters is unnecessary if the file has no stubs left.
        if b"DYN_ETODO" in own and any(
            each.issuperset(definitions(own))
            for each in _course_starter_definitions(lab, file)
        ):
            return starter
    return own


@dataclass(frozen=True)
class Candidate:
    """A submitted file that may be the lab file named `file`."""

    file: str
    loaded: LoadedFile
    text: bytes | Refusal  # the source text, decoded for the compiler
    canonical: bytes | None  # None if the file is unreadable
    starter: bool = False  # whether the unmodified starter is in the same folder
    others: tuple[str, ...] = ()  # other candidates in the same folder

    @property
    def exact(self) -> bool:
        return self.loaded.name == self.file

    @property
    def is_starter(self) -> bool:
        """Returns whether the file is the unmodified starter."""
        return self.canonical is not None and self.canonical == _starter(self.file)


@dataclass
class Choice:
    """The files selected from a submission."""

    files: dict[str, Candidate] = field(default_factory=dict)
    needs: dict[str, Candidate] = field(default_factory=dict)
    split: dict[str, LoadedFile] = field(default_factory=dict)  # see split_files.py
    # other C files next to the selected ones; see misnamed_helpers.py
    adjacent: list[LoadedFile] = field(default_factory=list)
    # similarly named files that were not selected
    similar: list[str] = field(default_factory=list)
    names: set[str] = field(default_factory=set)  # all file names, selected or not
    ignored: list[str] = field(default_factory=list)  # remarks about unusable files
    # The files in archives that may hold written work; see answers_file.py.
    packed_answers: list[LoadedFile] = field(default_factory=list)

    def complete(self, lab: Lab) -> bool:
        """Returns whether all lab files are present and at least one was modified."""
        return set(lab.files) <= set(self.files) and not all(
            found.is_starter for found in self.files.values()
        )

    def add(self, older: Choice) -> None:
        """Fills in files from an older upload if they are missing from this upload or
        are still the unmodified starter."""
        for own, theirs in ((self.files, older.files), (self.needs, older.needs)):
            for name, candidate in theirs.items():
                if name not in own or own[name].is_starter > candidate.is_starter:
                    own[name] = candidate
        self.split = older.split | self.split
        self.adjacent += older.adjacent
        self.similar += older.similar
        self.names |= older.names
        self.ignored += older.ignored


def candidate(lab: Lab, file: str, loaded: LoadedFile) -> Candidate:
    try:
        if isinstance(loaded.data, Refusal):
            raise loaded.data
        text = decode_source(loaded.name, loaded.data)
        if len(text) > lab.limits.source_kb * 1024:
            raise source_too_large(loaded.name, lab.limits)
        return Candidate(file, loaded, text, _content(lab, file, text))
    except Refusal as refusal:
        return Candidate(file, loaded, refusal, None)


# The framework's folders of C sources. Earlier releases had them directly in labs/.
_FRAMEWORK_FOLDER = re.compile(
    r"(^|/)(labs|framework)/(base|env|host|lib|load|runtime|store|wire)$"
)


def is_kit_file(parts: Folder) -> bool:
    """Returns whether a path belongs to the course kit. Students who submit their whole
    folder include such files."""
    tails = (parts[i:] for i in range(len(parts) - 1))
    return any(
        tail[0] != "starter" and os.path.isfile(ROOT.joinpath(*tail)) for tail in tails
    )


def _is_provided(loaded: LoadedFile) -> bool:
    """Recognizes framework and provided files, even without the labs/ prefix. Some of
    them, such as runtime/buffer.c, have the same name as a lab file."""
    if loaded.folder[-1:] == (Path(PROVIDED).name,):
        return split_files.parent_file(loaded.name, lab_file_names()) is not None
    return _FRAMEWORK_FOLDER.search("/".join(loaded.folder)) is not None


def choose(loaded_files: Iterable[LoadedFile], lab: Lab) -> Choice:
    """Selects the lab's files from the files of one upload."""
    files = (*lab.files, *lab.needs)
    found: list[Candidate] = []
    unrecognized: list[LoadedFile] = []
    parts: dict[Folder, list[LoadedFile]] = {}
    names = set()
    for loaded in loaded_files:
        if _is_provided(loaded):
            continue  # grading uses its own copies
        if is_linked(loaded.parts):
            continue
        names.add(loaded.name)
        if split_files.parent_file(loaded.name, files) is not None:
            parts.setdefault(loaded.folder, []).append(loaded)
        file = match_lab_file(loaded.name, files)
        if loaded.name != file and is_kit_file(loaded.parts):
            continue
        if file is not None:
            each = candidate(lab, file, loaded)
            if file in lab.files or not _is_helper(each, files):
                found.append(each)
        elif is_source(loaded.name) and loaded.name not in lab_file_names():
            unrecognized.append(loaded)
    paths: dict[Folder, dict[str, list[Candidate]]] = {}
    for each in _likely(found):
        in_folder = paths.setdefault(each.loaded.folder, {})
        if len(paths) > FOLDERS_MAX:
            raise Refusal(
                f"{quoted(each.file)} appears in too many folders. Submit only one "
                "folder."
            )
        in_folder.setdefault(each.file, []).append(each)
    by_folder = {
        path: {
            file: _choose_in_folder(candidates)
            for file, candidates in in_folder.items()
        }
        for path, in_folder in paths.items()
    }
    choice = _choose_folder(by_folder, lab)
    choice.names = names
    _match_by_header(choice, unrecognized, lab)
    named = {
        path: split_files.by_build_name(in_folder) for path, in_folder in parts.items()
    }
    choice.split = _split(choice, by_folder, named, files)
    choice.similar = [
        loaded.quoted_path
        for loaded in unrecognized
        if any(name.removesuffix(".c") in loaded.name.lower() for name in lab.files)
    ]
    return choice


def _likely(found: list[Candidate]) -> Iterable[Candidate]:
    """Filters out each renamed file whose correctly named counterpart exists only in
    other folders. As an exception, keeps the renamed file if it includes the lab's
    header and every correctly named file is the unmodified starter."""
    exact = {c.file for c in found if c.exact}
    modified = {c.file for c in found if c.exact and not c.is_starter}
    adjacent = {(c.file, c.loaded.folder) for c in found if c.exact}
    for each in found:
        if (
            each.exact
            or each.file not in exact
            or (each.file, each.loaded.folder) in adjacent
            or (each.file not in modified and _includes_header(each))
        ):
            yield each


def _includes_header(candidate: Candidate) -> bool:
    """Returns whether a candidate includes the header of the lab file it matches."""
    header = f'"dynamo/{candidate.file.removesuffix(".c")}.h"'.encode()
    return isinstance(candidate.text, bytes) and header in candidate.text


def _is_helper(candidate: Candidate, files: Collection[str]) -> bool:
    """Returns whether a candidate is a helper file rather than a renamed copy."""
    return split_files.parent_file(candidate.loaded.name, files) is not None and not (
        split_files.defines_lab_function(candidate.text, candidate.file)
    )


def _distinct(found: list[Candidate]) -> list[Candidate]:
    """Removes candidates with duplicate contents. Also removes unreadable files and
    unmodified starters, unless no other candidates would remain."""
    readable = [c for c in found if c.canonical is not None] or found
    by_content: dict[bytes | None, Candidate] = {}
    for each in [c for c in readable if not c.is_starter] or readable:
        by_content.setdefault(each.canonical, each)
    return list(by_content.values())


def _versions(found: list[Candidate]) -> list[Candidate]:
    """Removes helper files, keeping only the versions of the lab file."""
    file = found[0].file
    parts: list[Candidate] = []
    main: list[Candidate] = []
    for each in found:
        is_part = split_files.parent_file(each.loaded.name, [file]) is not None
        (parts if is_part else main).append(each)
    # If the lab file itself is unusable, report that instead of grading a helper or a
    # backup in its place.
    if any(c.exact and c.canonical is None for c in found):
        return main
    # A file that defines one of the starter's functions again is not a helper.
    texts = [c.text for c in main if parts and isinstance(c.text, bytes)]
    defined = split_files.starter_functions(file) & set().union(*map(functions, texts))
    versions = [
        c for c in parts if not isinstance(c.text, bytes) or functions(c.text) & defined
    ]
    # One of the files that look like helpers must be the renamed lab file.
    if not main:
        versions = [
            c for c in parts if split_files.defines_lab_function(c.text, file)
        ] or parts
    kept = set(map(id, main + versions))
    return [c for c in found if id(c) in kept]


def _choose_in_folder(found: list[Candidate]) -> Candidate:
    """Chooses among the candidates for one lab file within a single folder."""
    found = _versions(found)
    file, exact = found[0].file, [c for c in found if c.exact]
    if len({c.loaded.data for c in exact}) > 1:
        return _refused(
            found[0],
            f"{exact[0].loaded.quoted_path} appears twice. Submit each file only once.",
        )
    distinct = _distinct(sorted(found, key=lambda c: not c.exact))
    if len(distinct) == 1 or distinct[0].exact:
        return replace(
            distinct[0],
            starter=not distinct[0].exact
            and any(c.exact and c.is_starter for c in found),
            others=tuple(c.loaded.quoted_path for c in distinct[1:]),
        )
    names = " and ".join(c.loaded.quoted_path for c in distinct)
    return _refused(
        found[0],
        f"{names} differ, and any of them could be {file}. Submit only one, "
        f"named {file}.",
    )


def _refused(original: Candidate, message: str) -> Candidate:
    """Returns a placeholder candidate that carries a refusal. It compares unequal to
    every real file, so it never counts as the starter."""
    return Candidate(
        original.file, original.loaded, Refusal(message), b"\0" + message.encode()
    )


CandidatesByFolder = Mapping[Folder, Mapping[str, Candidate]]


def _choose_folder(by_folder: CandidatesByFolder, lab: Lab) -> Choice:
    """Selects the files from the folder that contains all lab files. Its subfolders may
    contain old copies, and any folder may contain identical copies."""
    main_folders = [
        path
        for path, in_folder in by_folder.items()
        if set(lab.files) <= set(in_folder)
    ]
    if not main_folders:
        return _choose_per_file(by_folder, lab)
    modified = [
        main_folder
        for main_folder in main_folders
        if not all(by_folder[main_folder][n].is_starter for n in lab.files)
    ]
    modified = [
        main_folder for main_folder in modified if lab_of_path(main_folder) == lab.id
    ] or modified
    main_folder = min(modified or main_folders, key=len)
    outside = [
        p for p in by_folder if not modified or p[: len(main_folder)] != main_folder
    ]
    if any(
        by_folder[path][name].canonical != by_folder[main_folder][name].canonical
        for path in set(outside).intersection(modified)
        for name in lab.files
    ):
        raise _conflict(lab.files, modified)
    choice = Choice({name: by_folder[main_folder][name] for name in lab.files})
    choice.needs = {
        n: by_folder[main_folder][n] for n in lab.needs if n in by_folder[main_folder]
    }
    # The student's work may be outside the folder that contains the starter.
    for name in lab.files:
        if choice.files[name].is_starter:
            others = [
                by_folder[path][name] for path in outside if name in by_folder[path]
            ]
            distinct = [c for c in _distinct(others) if not c.is_starter]
            if len(distinct) > 1:
                raise _conflict([name], [c.loaded.folder for c in distinct])
            choice.files[name] = distinct[0] if distinct else choice.files[name]
    return choice


def _split(
    choice: Choice,
    by_folder: CandidatesByFolder,
    parts: Mapping[Folder, Mapping[str, LoadedFile]],
    files: Sequence[str],
) -> dict[str, LoadedFile]:
    """Returns the helper files that were split from the selected files. Helpers of an
    earlier lab's file are included even if that file is missing, because other files
    may depend on them."""
    found: dict[str, LoadedFile] = {}
    chosen = choice.needs | choice.files
    main_folders = list({c.loaded.folder: None for c in choice.files.values()})
    for file in files:
        folders = main_folders
        if file in chosen:  # the helpers may be next to an identical copy
            same = chosen[file].canonical
            copies = [
                p
                for p, in_folder in by_folder.items()
                if _canonical_of(in_folder, file) == same
            ]
            folders = [chosen[file].loaded.folder, *copies]
        stem = file.removesuffix(".c") + "_"
        own: dict[str, LoadedFile] = {}
        for folder in folders:
            in_folder = {
                n: p for n, p in parts.get(folder, {}).items() if n.startswith(stem)
            }
            if not own:
                main_folder, own = folder, in_folder
            elif folder[: len(main_folder)] != main_folder and _differ(own, in_folder):
                raise _conflict(sorted(own), [main_folder, folder])
        found |= own
    selected = [c.loaded for c in chosen.values()]
    return {name: loaded for name, loaded in found.items() if loaded not in selected}


def _canonical_of(in_folder: Mapping[str, Candidate], file: str) -> bytes | None:
    return in_folder[file].canonical if file in in_folder else None


def _differ(one: Mapping[str, LoadedFile], other: Mapping[str, LoadedFile]) -> bool:
    """Returns whether two folders contain different files with the same name."""
    return any(
        _canonical_data(one[name]) != _canonical_data(other[name])
        for name in one.keys() & other
    )


def _canonical_data(loaded: LoadedFile) -> bytes:
    return canonical_form(loaded.data) if isinstance(loaded.data, bytes) else b""


def lab_of_path(path: Folder) -> str | None:
    """Returns the ID of the lab that a path is named after, or None."""
    numbers = re.findall(r"(?<![a-z])lab[ _-]?(\d+)", "/".join(path).lower())
    return f"lab{numbers[-1]}" if numbers else None


def _choose_per_file(by_folder: CandidatesByFolder, lab: Lab) -> Choice:
    """Selects each lab file separately. Used when no folder contains all of them."""
    choice = Choice()
    for name in lab.files:
        found = [
            in_folder[name] for in_folder in by_folder.values() if name in in_folder
        ]
        found.sort(key=lambda c: len(c.loaded.parts))
        distinct = _distinct(found)
        if not distinct:
            continue
        top = distinct[0].loaded.folder
        if any(c.loaded.folder[: len(top)] != top for c in distinct):
            raise _conflict([name], [c.loaded.folder for c in distinct])
        choice.files[name] = distinct[0]
    paths = {c.loaded.folder for c in choice.files.values()}
    for name in lab.needs if len(paths) == 1 else ():
        adjacent = by_folder[min(paths)].get(name)
        if adjacent is not None:
            choice.needs[name] = adjacent
    return choice


def _conflict(names: Collection[str], paths: Collection[Folder]) -> Refusal:
    where = ", ".join(sorted(quoted("/".join(path) or ".") for path in paths))
    return Refusal(
        f"Several folders contain different versions of {', '.join(names)}: {where}. "
        "Submit only one folder."
    )


def _match_by_header(choice: Choice, unrecognized: list[LoadedFile], lab: Lab) -> None:
    """If exactly one lab file is missing and exactly one unrecognized file includes its
    header, uses the unrecognized file in its place."""
    missing = [name for name in lab.files if name not in choice.files]
    if len(missing) != 1:
        return
    own = [candidate(lab, missing[0], loaded) for loaded in unrecognized]
    own = [c for c in own if _includes_header(c) and not _is_helper(c, lab.files)]
    if len(own) == 1:
        choice.files[missing[0]] = own[0]


def remarks(choice: Choice) -> Iterable[str]:
    """Yields messages that explain to the student which files were selected."""
    folders = {c.loaded.folder for c in choice.files.values()}
    for name, selected in choice.files.items():
        remark = f"{selected.loaded.quoted_path} was used"
        if not selected.exact:
            remark += f" as {name}"
        if selected.starter:
            remark += f", because the {name} next to it is the unmodified starter"
        if len(selected.others) == 1:
            remark += f"; {selected.others[0]} differs and was ignored"
        elif selected.others:
            remark += f"; {' and '.join(selected.others)} differ and were ignored"
        if not selected.exact or selected.others or len(folders) > 1:
            yield remark + "."
    yield from choice.ignored
