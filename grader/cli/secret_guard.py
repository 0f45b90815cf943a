"""Keeps a course's secret private, replaces a deleted one, and warns about its reuse.

Each graded lab leaves a file with the term's name in a hidden folder next to the
secret. A copy of the course that keeps the secret therefore keeps these files too.
"""

import os
import secrets
import shlex
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from grader.common.errors import GraderError, StoreError
from grader.common.paths import COMMAND
from grader.results import course_secret, seeds
from grader.results.reader import grades_in
from grader.results.result import write_shared
from labs.course.course_file import Course

USES = ".secret-uses"
REPLACED = ".secret-replaced"  # exists once the course's first secret is gone
NEED_SECRET = ("handout", "sync", "grade", "regrade", "checkoffs", "package-gradescope")


def _derived_files(grades: Path) -> list[Path]:
    names = seeds.NAME, course_secret.NAME
    return sorted(path for name in names for path in grades.glob(f"*/{name}"))


def _create(secret: Path) -> None:
    grades = secret.parent
    write_shared(grades / REPLACED, b"")
    for path in grades.glob(f"{USES}/lab*"):
        path.unlink(missing_ok=True)
    write_shared(secret, secrets.token_hex(32).encode(), course_secret.MODE)
    print(f"Created a new secret in {secret}. Share it with your TAs.", file=sys.stderr)
    if kept := ", ".join(map(str, _derived_files(grades))):
        print(
            "These files keep their old values, so that no grade changes. To replace "
            f"them too, delete them and run regrade: {kept}",
            file=sys.stderr,
        )


def _make_private(path: Path) -> None:
    """Restores the permissions, which git does not preserve."""
    with suppress(OSError):  # the file may be missing, or on a read-only disk
        if (mode := path.stat().st_mode) & 0o077:
            path.chmod(mode & course_secret.MODE)
    if path.exists() and not os.access(path, os.R_OK):
        raise GraderError(
            f"only its owner can read {path}; run this command as that user, or in "
            "your own clone of the course folder"
        )


def _is_graded(course: Course, lab_id: str) -> bool:
    return bool(grades_in(course.results(lab_id) / "results"))


def _term_in(path: Path) -> str:
    return path.read_text("utf-8-sig", "replace").strip() if path.is_file() else ""


def _earlier_use(course: Course, grades: Path) -> str:
    for path in sorted(grades.glob(f"{USES}/lab*")):
        if (term := _term_in(path)) not in ("", course.term.strip()):
            return f"in the term {term!r}"
        if not _is_graded(course, path.name):
            return f"for grades of {path.name} that are no longer in this folder"
    return ""


@contextmanager
def guard_secret(course: Course, command: str) -> Iterator[None]:
    """Checks the secret before a command, and records its use afterwards."""
    grades = course.folder / "grades"
    secret = grades / course_secret.NAME
    if command in NEED_SECRET and not secret.exists():
        _create(secret)
    for path in (secret, *_derived_files(grades)):
        _make_private(path)
    if command in NEED_SECRET and (grades / REPLACED).exists():
        # Derive missing seeds from the new secret. Otherwise, the old seeds would be
        # recovered from the stored results.
        for lab in course.labs:
            if _is_graded(course, lab) and not seeds.load(course.results(lab)):
                if new := seeds.of_secret(grades, lab):
                    seeds.save(course.results(lab), new)
    if secret.exists() and (use := _earlier_use(course, grades)):
        init = [*COMMAND, "init", "NEW-FOLDER", "--course", str(course.folder)]
        print(
            f"Warning: this course's secret was already used {use}, so random inputs "
            f"and check-off sheets will repeat. For a new term, delete {secret}, or "
            f"run: {shlex.join(init)}. If it is the same term, delete {grades / USES}.",
            file=sys.stderr,
        )
    yield
    if command not in (*NEED_SECRET, "collect"):
        return  # new files in a marker's clone could block git pull
    with suppress(StoreError):  # an archived course may be read-only
        for lab in course.labs:
            if _is_graded(course, lab) and not _term_in(grades / USES / lab):
                write_shared(grades / USES / lab, course.term.encode())
