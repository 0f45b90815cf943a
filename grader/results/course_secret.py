"""The random secret of a course, from which its seeds and check-off sheets derive."""

import hmac
import re
from codecs import BOM_UTF8
from pathlib import Path

from grader.common.errors import StoreError

NAME = ".checkoff-secret"
MODE = 0o600  # for the secret and the files that are derived from it


def read(path: Path) -> bytes:
    stored = path.read_bytes().removeprefix(BOM_UTF8).strip()
    if not re.fullmatch(rb"[ -~]{32,}", stored):  # this also detects a merge conflict
        raise StoreError(
            f"{path} is damaged; restore it, or delete it to create a new secret"
        )
    return stored


def derive(folder: Path, purpose: str) -> str | None:
    """Returns a key for one purpose, or None if the folder has no secret."""
    if not (folder / NAME).exists():
        return None
    return hmac.digest(read(folder / NAME), purpose.encode(), "sha256").hex()
