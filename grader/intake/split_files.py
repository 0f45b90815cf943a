"""Handles helper files that students split from a lab file, such as coordinator_*.c and
coordinator_*.h.

build-host.sh looks for these files next to coordinator.c and links
only those that define a missing symbol. It is therefore safe to accept all of them,
including leftover files.
"""

import os
import re
import unicodedata
from collections.abc import Collection, Iterable, Mapping
from functools import cache

from grader.intake.file_names import lab_file_names
from grader.intake.folder_reader import LoadedFile, quoted
from grader.intake.source_text import functions, quoted_strings, required_headers
from labs.course.lab import ROOT, with_split

_NAME = re.compile(r"(.+?)\.([ch])(?:\.(?:txt|text))*", re.DOTALL)
# Suffixes that browsers, Windows and platforms append to duplicate file names.
_COPY = re.compile(
    r"( ?\(\d+\)|-\d+|-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}| - Copy)+$"
)
_LEGAL = re.compile(r"[A-Za-z0-9_.-]+")  # must match build-host.sh
_NAME_MAX = 255  # in bytes


def parent_file(name: str, files: Collection[str]) -> str | None:
    """Returns the lab file that a file with this name was split from, or None."""
    if name in lab_file_names() or name in files or _NAME.fullmatch(name) is None:
        return None
    name = unicodedata.normalize("NFKC", name).strip()
    found = [f for f in files if name.startswith(f.removesuffix(".c") + "_")]
    return max(found, key=len) if found else None


def _original(name: str) -> str:
    """Returns the name that a file had before a browser or platform renamed it."""
    match = _NAME.fullmatch(unicodedata.normalize("NFKC", name).strip())
    assert match is not None
    return f"{_COPY.sub('', match[1])}.{match[2]}"


def _is_file_name(name: str) -> bool:
    """Normalization can lengthen a name, and can turn other characters into slashes."""
    return not {"/", "\0"} & set(name) and len(os.fsencode(name)) <= _NAME_MAX


def by_build_name(loaded_files: Iterable[LoadedFile]) -> dict[str, LoadedFile]:
    """Returns a folder's helper files, keyed by the names to use in the build."""
    loaded_files = list(loaded_files)
    found = {each.name: each for each in loaded_files if _LEGAL.fullmatch(each.name)}
    found = {name: each for name, each in found.items() if name.endswith((".c", ".h"))}
    renamed: dict[str, list[LoadedFile]] = {}
    for each in loaded_files:
        renamed.setdefault(_original(each.name), []).append(each)
    for name, copies in renamed.items():
        if name in found or len({each.data for each in copies}) > 1:
            continue  # the name is taken, or the copies are ambiguous
        if name.endswith(".c"):  # a header may be included under either name
            for each in copies:
                found.pop(each.name, None)
        found[name] = copies[0]
    return {name: each for name, each in found.items() if _is_file_name(name)}


@cache
def starter_functions(file: str) -> frozenset[bytes]:
    """Returns the names of the functions that the starter for `file` defines."""
    path = ROOT / "starter" / file
    return functions(path.read_bytes()) if path.is_file() else frozenset()


def defines_lab_function(text: object, file: str) -> bool:
    """Returns whether `text` defines any function of the starter for `file`."""
    return isinstance(text, bytes) and bool(functions(text) & starter_functions(file))


def missing_header(
    submitted: Mapping[str, bytes], split: Collection[str]
) -> str | None:
    """Returns a refusal message if a lab file unconditionally includes a helper header
    that was not submitted, or None otherwise."""
    files = lab_file_names().intersection(submitted)
    for file in sorted(files):
        named = quoted_strings(submitted[file]).difference(split)
        missing = {header for header in named if parent_file(header, files) is not None}
        for header in required_headers(submitted[file]) if missing else ():
            if header in missing and header in with_split(ROOT / "solution", files):
                return (
                    f"{quoted(header)}, which {file} includes, is missing. Only the "
                    "core track provides it. Start from this course's package, or "
                    "submit your own file of that name."
                )
            if header in missing:
                return (
                    f"{quoted(header)}, which {file} includes, is missing. Submit "
                    "both files in the same folder."
                )
    return None


def reference_helpers(submitted: Mapping[str, bytes]) -> dict[str, bytes]:
    """If every submitted file is a copy of a reference file, returns the reference
    solution's helper files that were not submitted. Instructors submit such copies to
    check that grading works. Returns nothing if any file differs, because that file
    could then read the reference code."""
    names = [name for name in submitted if name in lab_file_names()]
    paths = with_split(ROOT / "solution", names)
    texts = {name: path.read_bytes() for name, path in paths.items() if path.is_file()}
    if any(texts.get(name) != text for name, text in submitted.items()):
        return {}
    return {name: text for name, text in texts.items() if name not in submitted}
