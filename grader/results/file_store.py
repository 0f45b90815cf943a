"""Stores the files of each submission next to the results, by content hash.

A file is stored as files/SHA256 in the lab's results folder, and a result maps file
names to hashes. Stored files are never modified or deleted, so a regrade always sees
the files that were graded before.
"""

import hashlib
import re
from collections.abc import Mapping
from pathlib import Path

from grader.common.errors import StoreError
from grader.results.result import Result, write_shared

FOLDER = "files"


def save(out: Path, files: Mapping[str, bytes]) -> dict[str, str]:
    """Stores the files and returns the hash of each. Repairs damaged copies."""
    return {name: save_one(out, files[name]) for name in sorted(files)}


def save_one(out: Path, data: bytes) -> str:
    """Stores one file and returns its hash."""
    digest = hashlib.sha256(data).hexdigest()
    write_shared(out / FOLDER / digest, data)
    return digest


def load(out: Path, digest: str) -> bytes:
    """Returns a stored file. Raises StoreError if it is missing or damaged."""
    path, problem = out / FOLDER / digest, "it is damaged"
    try:
        if re.fullmatch("[0-9a-f]{64}", digest):
            data = path.read_bytes()
            if hashlib.sha256(data).hexdigest() == digest:
                return data
    except OSError as error:
        problem = str(error.strerror)
    raise StoreError(
        f"cannot read the stored file {path}: {problem}; grade the download again to "
        "restore it"
    )


def files_of(out: Path, result: Result) -> dict[str, bytes]:
    """Returns the stored source files of a result, by name."""
    return {name: load(out, digest) for name, digest in result.stored.items()}


def has_files(out: Path, result: Result) -> bool:
    """Returns whether a result has stored files and all of them are intact."""
    try:
        return bool(files_of(out, result))
    except StoreError:
        return False
