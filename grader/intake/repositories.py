"""Finds the author of a git repository, and the commit that it has checked out."""

import os
import re
import subprocess
import tempfile
from collections.abc import Iterable, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Receipt, Source
from grader.intake.folder_reader import Refusal, read_regular
from grader.results.result import Result

REFS_MAX = 1_000_000  # bytes
GIT_TIMEOUT_S = 10


def with_known_authors(
    sources: Sequence[Source], stored: Iterable[Result]
) -> list[Source]:
    """Keeps the author of each repository that has been graded before. The assignment's
    prefix cannot be inferred reliably from a few resubmitted repositories."""
    if not any(each.receipt.repository for each in sources):
        return list(sources)
    known = {r.receipt.repository: r.student for r in stored if r.receipt.repository}
    return [
        replace(each, student=known.get(each.receipt.repository, each.student))
        for each in sources
    ]


def _head(git: Path) -> str:
    """Returns the ID of the commit that is checked out, or "" if there is none."""

    def text(name: str) -> str:
        return read_regular(git / name, REFS_MAX).decode("utf-8", "replace").strip()

    head = text("HEAD")
    if head.startswith("ref: refs/") and ".." not in head:
        ref = head.removeprefix("ref: ")
        if (git / ref).exists():
            head = text(ref)
        else:
            packed = re.search(rf"(?m)^(\w+) {re.escape(ref)}$", text("packed-refs"))
            head = packed[1] if packed else ""
    return head if re.fullmatch("[0-9a-f]{40}", head) else ""


def _commit_time(git: Path, commit: str) -> str:
    """Returns the time of a commit, or "" if git cannot read it.

    A repository's configuration can make git run arbitrary commands. git therefore runs
    in an empty repository and uses only the student's objects.
    """
    with tempfile.TemporaryDirectory() as empty:
        Path(empty, "refs").mkdir()
        Path(empty, "HEAD").write_text(commit, "ascii")
        environment = {
            "PATH": os.environ.get("PATH", os.defpath),
            "GIT_DIR": empty,
            "GIT_OBJECT_DIRECTORY": str(git.resolve() / "objects"),
        }
        # Treat the commit as having no parents, which a shallow clone would lack.
        Path(empty, "shallow").write_text(f"{commit}\n", "ascii")
        try:
            output = subprocess.run(
                ["git", "log", "-1", "--format=%cI"],
                cwd=empty,
                env=environment,
                capture_output=True,
                timeout=GIT_TIMEOUT_S,
                check=True,
            ).stdout.decode("ascii", "replace")
        except (OSError, subprocess.SubprocessError):
            return ""
    time = output.strip().replace("Z", "+00:00")
    return time if re.fullmatch(r"\d{4}-[\d-]{5}T[\d:+-]{14}", time) else ""


def receipt_of(source: Source) -> Receipt:
    """Returns a source's receipt. Adds the commit if the source is a repository."""
    git = source.path / ".git"
    if source.uploads or not git.is_dir() or git.is_symlink():
        return source.receipt
    try:
        commit = _head(git)
    except (Refusal, OSError, ValueError):
        commit = ""
    if not commit:
        return source.receipt
    time = source.receipt.time or _commit_time(git, commit)
    return replace(source.receipt, commit=commit, time=time)
