"""Manages the check-off secret of a results folder, and merges folders."""

import hmac
import json
import secrets
from pathlib import Path

from grader.results import course_secret
from grader.results.result import write_shared

FOLDER = "checkoffs"
# Stored outside FOLDER, so that deleting the sheets does not change the questions.
SECRET = course_secret.NAME


def _existing_secret(out: Path, lab: str) -> bytes | None:
    """Returns the lab's own secret, or else one derived from the course's secret."""
    if (out / SECRET).exists():
        return course_secret.read(out / SECRET)
    derived = course_secret.derive(out.resolve().parent, lab)
    return derived.encode() if derived else None


def secret(out: Path, lab: str) -> bytes:
    """Returns the secret for a lab's results folder, and creates it if necessary."""
    found = _existing_secret(out, lab)
    if found is None:
        found = secrets.token_hex(32).encode()
        write_shared(out / SECRET, found + b"\n", course_secret.MODE)
    return found


def sheet_seed(key: bytes, lab: str, student: str, seed: int, redraws: int) -> int:
    """Returns the seed of a student's sheet, which cannot be guessed without `key`."""
    message = json.dumps([lab, student, seed, redraws]).encode()
    return int.from_bytes(hmac.digest(key, message, "sha256")[:8], "big")


def _copy_missing(source: Path, target: Path) -> None:
    for path in source.rglob("*"):
        copy = target / path.relative_to(source)
        if path.is_file() and not copy.exists():
            write_shared(copy, path.read_bytes())


def merge(out: Path, other: Path, lab: str) -> list[str]:
    """Copies the secret and the sheets of the results folder `other`. Returns a warning
    instead if `out` already uses a different secret."""
    if not _is_used(other):
        return []
    theirs = _existing_secret(other, lab)
    if theirs is not None and theirs != _existing_secret(out, lab):
        if _is_used(out):
            return [
                f"the check-off sheets in {other} were not imported, because they were "
                f"drawn with a different secret than those in {out}. Mark each sheet "
                "with the key from the folder from which it was printed."
            ]
        write_shared(out / SECRET, theirs + b"\n", course_secret.MODE)
    _copy_missing(other / FOLDER, out / FOLDER)
    return []


def _is_used(out: Path) -> bool:
    return (out / SECRET).exists() or (out / FOLDER).exists()
