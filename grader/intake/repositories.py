"""Reads a folder of git repositories named ASSIGNMENT-LOGIN, as GitHub Classroom
creates them, and finds the commit that each repository has checked out."""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
from collections.abc import Iterable, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import (
    Platform,
    Receipt,
    Source,
    Student,
    composed,
    safe_name,
)
from grader.intake.folder_reader import Refusal, read_regular
from grader.intake.items import Item
from grader.intake.platforms import Scheme
from grader.results.result import Result

_LOGIN = r"[A-Za-z0-9][A-Za-z0-9-]{0,38}"
_LAB = re.compile(r"(.*-)?lab-?\d+[a-z]?-", re.IGNORECASE)
SUBMISSIONS = "-submissions"  # folder suffix used by `gh classroom clone`
REFS_MAX = 1_000_000  # bytes
GIT_TIMEOUT_S = 10


def _is_repository(item: Item) -> bool:
    return item.is_folder and item.member is None and (item.path / ".git").exists()


def assignment_prefix(names: Sequence[str], folder: str) -> str:
    """Returns the assignment prefix of the repository names, including the hyphen."""
    slug = folder.removesuffix(SUBMISSIONS) + "-"
    if folder.endswith(SUBMISSIONS) and all(name.startswith(slug) for name in names):
        return slug
    if len(names) == 1:
        lab = _LAB.match(names[0])
        return lab[0] if lab else ""
    common = os.path.commonprefix(list(names))
    return common[: common.rfind("-") + 1]


def _read(items: Sequence[Item]) -> list[Source]:
    prefix = assignment_prefix([item.name for item in items], items[0].parent_name)
    sources = []
    for item in items:
        login = composed(item.name.removeprefix(prefix)) or item.name
        student = Student(login, safe_name(login))
        if prefix and re.fullmatch(_LOGIN, login):
            student = replace(student, login=login)
        receipt = Receipt(Platform.GITHUB, repository=composed(item.name))
        sources.append(replace(item.source(student), receipt=receipt))
    return sources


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


SCHEME = Scheme(Platform.GITHUB, "GitHub Classroom repositories", _is_repository, _read)


def detect_scheme(items: Sequence[Item]) -> Scheme | None:
    """Returns the scheme for repositories if most of the items are repositories."""
    if 2 * sum(map(_is_repository, items)) > len(items):
        return SCHEME
    # Repositories that were copied without .git can still be recognized by name.
    names = [item.name for item in items if item.is_folder]
    if len(names) > 1 and len(names) == len(items):
        if _LAB.match(assignment_prefix(names, items[0].parent_name)):
            return replace(SCHEME, matches=lambda item: True)
    return None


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
