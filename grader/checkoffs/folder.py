"""Manages the check-off files in a lab's results folder."""

from __future__ import annotations

import hmac
import json
import secrets
from collections.abc import Mapping
from pathlib import Path

from grader.common.errors import StoreError
from grader.results.result import write_shared
from handouts.checkoffs.page import render_keys, render_sheets
from handouts.checkoffs.sheet import Sheet

FOLDER = "checkoffs"
# Stored outside FOLDER, so that deleting the sheets does not change the questions.
SECRET = ".checkoff-secret"
FINGERPRINTS = ".fingerprints.json"
_RENDERERS = {"sheets": render_sheets, "keys": render_keys}


def secret(out: Path) -> bytes:
    """Returns the class's secret, and creates it on first use."""
    path = out / SECRET
    if not path.exists():
        write_shared(path, f"{secrets.token_hex(32)}\n".encode())
    stored = path.read_bytes().strip()
    if len(stored) < 32:
        raise StoreError(
            f"{path} is damaged; restore it, or delete it to draw new questions"
        )
    return stored


def sheet_seed(key: bytes, lab: str, student: str, seed: int, redraws: int) -> int:
    """Returns the seed of a student's sheet, which cannot be guessed without `key`."""
    message = json.dumps([lab, student, seed, redraws]).encode()
    return int.from_bytes(hmac.digest(key, message, "sha256")[:8], "big")


def fingerprints(out: Path) -> dict[str, str]:
    """Returns the fingerprints of the existing sheets, by student file name."""
    try:
        stored = json.loads((out / FOLDER / FINGERPRINTS).read_bytes())
        return {file: str(fingerprint) for file, fingerprint in stored.items()}
    except (OSError, ValueError, AttributeError):
        return {}


def write_students(out: Path, sheets: Mapping[str, Sheet]) -> None:
    """Writes the sheet and the key of each student, given by file name."""
    for kind, render in _RENDERERS.items():
        for file, sheet in sheets.items():
            _write(out / FOLDER / kind / f"{file}.html", render([sheet]))
    known = fingerprints(out) | {file: s.fingerprint for file, s in sheets.items()}
    _write(out / FOLDER / FINGERPRINTS, json.dumps(known, indent=1, sort_keys=True))


def write_class(out: Path, sheets: Mapping[str, Sheet]) -> None:
    """Writes the pages of the whole class, and deletes those of former students."""
    (out / FOLDER / FINGERPRINTS).unlink(missing_ok=True)
    write_students(out, sheets)
    for kind, render in _RENDERERS.items():
        _write(out / FOLDER / f"{kind}.html", render(list(sheets.values())))
        for path in (out / FOLDER / kind).glob("*.html"):
            if path.stem not in sheets:
                path.unlink()


def _write(path: Path, text: str) -> None:
    write_shared(path, text.encode("utf-8", "replace"))
