"""Decides which packages can share a student's folder.

Each package overwrites the shared files of those that were added before it. Its
manifest, labs/LAB/framework-version, lists checksums of that code without its comments:

    CHECKSUM  labs/framework                       all C and C++ files in that folder
    CHECKSUM  labs/include/dynamo/ring.h
    CHECKSUM  labs/include/dynamo/dvv.h  unused    packaged, but not used by this lab

A package breaks another one if it has different code for a path that the other one
uses. Students' folders apply this rule without Python, so it is implemented in
labs/framework/scripts/package-versions.sh.
"""

import posixpath
import re
import subprocess
import tempfile
from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase
from functools import cache
from hashlib import sha256
from pathlib import Path

from labs.course.c_comments import COMMENT, QUOTED
from labs.course.lab import ROOT

MANIFEST = "framework-version"
FRAMEWORK, HEADERS = "labs/framework", "labs/include/"
MESSAGES = "labs/lab*/messages.h"  # part of a lab's contract
NOT_SHARED = ("tests/", "labs/starter/")
UNUSED = "unused"

_RULE = ROOT / FRAMEWORK / "scripts/package-versions.sh"
_RAW_STRING = rb'R"(?P<delimiter>\w*)\(.*?\)(?P=delimiter)"'
_COMMENT_OR_LITERAL = re.compile(b"|".join((COMMENT, _RAW_STRING, QUOTED)), re.DOTALL)
# A directive counts as one token, because its whitespace is significant.
_TOKEN = re.compile(rb"#.*|\w+|[-+&|<>=]+|\S")
_INCLUDE = re.compile(rb'#\s*include\s*["<](.+?)[">]')


def is_source(name: str) -> bool:
    return name.endswith((".c", ".cc", ".h", ".def")) or "labs/starter/" in name


@cache  # most files are in every package
def code_checksum(source: bytes) -> str:
    """Returns a checksum of C or C++ code that ignores comments and formatting."""

    def replacement(match: re.Match[bytes]) -> bytes:
        is_comment = match[0].startswith(b"/")
        return b" " if is_comment else b'"' + match[0].hex().encode() + b'"'

    code = _COMMENT_OR_LITERAL.sub(replacement, re.sub(rb"\\\r?\n", b"", source))
    tokens = _TOKEN.findall(re.sub(rb"[ \t\r]+", b" ", code))
    return sha256(b"\n".join(map(bytes.rstrip, tokens))).hexdigest()


def _used(sources: Mapping[str, bytes], student_files: Iterable[str]) -> set[str]:
    """Returns the paths of all sources, except for contracts that nothing includes."""
    pending = [
        name
        for name in sources
        if not (name.startswith(HEADERS) or fnmatchcase(name, MESSAGES))
    ]
    pending += [f"{HEADERS}dynamo/{Path(name).stem}.h" for name in student_files]
    used = set()
    while pending:
        name = posixpath.normpath(pending.pop())
        if name in sources and name not in used:
            used.add(name)
            for header in map(bytes.decode, _INCLUDE.findall(sources[name])):
                pending += [HEADERS + header, f"{name.rpartition('/')[0]}/{header}"]
    return used


def manifest(content: Mapping[str, bytes], student_files: Iterable[str]) -> bytes:
    """Returns the manifest for a package's files, which are keyed by path."""
    sources = {name: content[name] for name in sorted(content) if is_source(name)}
    used = _used(sources, student_files)
    framework, others = "", ""
    for name, data in sources.items():
        if name.startswith(f"{FRAMEWORK}/"):
            framework += f"{code_checksum(data)}  {name}\n"
        elif not name.startswith(NOT_SHARED):
            mark = "" if name in used else f"  {UNUSED}"
            others += f"{code_checksum(data)}  {name}{mark}\n"
    return f"{sha256(framework.encode()).hexdigest()}  {FRAMEWORK}\n{others}".encode()


def breaks(added: bytes, installed: bytes) -> bool:
    """Returns whether adding a package breaks an installed one, given the manifests."""
    with tempfile.TemporaryDirectory() as folder:
        old, new = Path(folder, "installed"), Path(folder, "added")
        old.write_bytes(installed)
        new.write_bytes(added)
        command = ["/bin/sh", "-c", '. "$0" && is_compatible "$@"', _RULE, old, new]
        return subprocess.run(list(map(str, command))).returncode != 0
