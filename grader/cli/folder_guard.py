"""Protects everything that a command stores, from other users and from git clean.

New files are private because of the umask (see common/privacy.py). This module decides
which existing files and folders are the kit's own, and restricts their permissions too:
git does not preserve permissions, earlier releases set none, and a default ACL
overrides the umask.
"""

import argparse
import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from grader.common import git_clean, privacy
from grader.common.errors import GraderError
from grader.common.paths import INSTALLED, enclosing_course
from grader.results import course_secret
from labs.course import frozen
from labs.course.course_file import Course

# Glob patterns for the contents of a results folder. A folder that the user has chosen
# may hold other files too, so only these are made private.
RESULTS = """results logs files students attachments checkoffs marks extracted shards
    failures withheld gradescope/*/results.json similarity/submissions similarity/joined
    frozen.toml frozen-*.toml.bak adjustments.toml settings.json unfinished.json
    written.json* marked.jsonl gradebook.csv import.csv import-*.csv feedback.zip
    junit.xml overview.html answers.html similar.html leaderboard.html
    .checkoff-* .generated.json .grade-log .local/grades.json .lock .marked .roster*
    .sections .seeds.json .similar.json .students.json* .turns confirmed.jsonl
    deliveries.jsonl .local/sync.json .exports.jsonl .moodle-progress.json
    .moodle-sync.json .offered-reports.jsonl""".split()
EXAMPLES = "examples"  # where grade stores its example class
AUTOGRADERS = "gradescope-lab*.zip"


def _is_results_folder(folder: Path) -> bool:
    has_log = os.path.isdir(folder / "results") and os.path.isfile(folder / ".lock")
    return has_log or os.path.isfile(folder / frozen.NAME)


def _results_in(folder: Path) -> list[Path]:
    """Returns the kit's own entries in the results folder of one or several labs."""
    labs = [each for each in folder.glob("lab*") if _is_results_folder(each)]
    if not (labs or _is_results_folder(folder)):
        return []
    return [*labs, *(path for pattern in RESULTS for path in folder.glob(pattern))]


def _grades(folder: Path) -> Path:
    """Returns a course's grades/. Follows a link only if it leads to grades."""
    grades = folder / "grades"
    has_grades = os.path.exists(grades / course_secret.NAME) or _results_in(grades)
    return grades.resolve() if has_grades else grades


def protect_course(folder: Path) -> None:
    git_clean.protect(folder)
    for path in (_grades(folder), *folder.glob(AUTOGRADERS)):
        privacy.close(path)
    # The repository has a copy of the grades. git init --shared marks it with setgid.
    with suppress(OSError):
        is_shared = (folder / ".git").stat().st_mode & stat.S_ISGID
        bits = stat.S_IRWXO if is_shared else privacy.GROUP_AND_OTHERS
        privacy.close(folder / ".git", bits)


def _named(args: argparse.Namespace, *options: str) -> list[Path]:
    values = (vars(args).get(name) or [] for name in options)
    lists = (each if isinstance(each, list) else [each] for each in values)
    return [Path(os.path.expanduser(each)) for paths in lists for each in paths]


def _is_public(args: argparse.Namespace) -> bool:
    """Returns whether the output that the user has named is meant for other users."""
    return args.command in ("init", "handout") or vars(args).get("codes", False)


def _protect(args: argparse.Namespace, named_out: list[Path]) -> list[Path]:
    """Protects the folders that the command opens. Returns the kit's own paths in those
    that it writes to."""
    course = args.course
    others = _named(args, "add", "adopt", "earlier", "folders", "template")
    for folder in filter(None, map(enclosing_course, others)):
        protect_course(folder)
    grades = _grades(course.folder)
    own, results = list(course.folder.glob(AUTOGRADERS)), list(named_out)
    if course.is_implicit and INSTALLED:
        results.append(grades)  # the current folder may have had a grades/ of its own
    else:
        own.append(grades)
    if course.is_implicit:
        results.append(course.folder / EXAMPLES / "grades")
    else:
        protect_course(course.folder)
    own += [path for folder in results for path in _results_in(folder)]
    for folder in (grades, *named_out):
        if enclosing_course(folder) is None and _results_in(folder):
            git_clean.protect(folder)
    for path in own:
        privacy.close(path)
    return own


def _owner(course: Course) -> tuple[int, int] | None:
    """Returns the user and group on whose behalf root is running, if any."""
    if os.geteuid() != 0:
        return None
    if not (course.is_implicit and INSTALLED) and course.folder.exists():
        if (status := course.folder.stat()).st_uid != 0:
            return status.st_uid, status.st_gid
    user, group = (os.environ.get(f"SUDO_{name}", "") for name in ("UID", "GID"))
    return (int(user), int(group)) if user.isdigit() and group.isdigit() else None


def _inode(path: Path) -> int | None:
    return path.lstat().st_ino if os.path.lexists(path) else None


def _outputs(args: argparse.Namespace) -> list[Path]:
    """Returns the paths that the command may create or replace. If a path's folder is
    missing too, returns the outermost missing folder instead."""
    found = [args.course.folder / name for name in ("grades", EXAMPLES)]
    for path in _named(args, "out", "to", "folder"):
        missing = [each for each in path.parents if not os.path.lexists(each)]
        found.append(missing[-1] if missing else path)
    return found


@contextmanager
def guard_folders(args: argparse.Namespace) -> Iterator[None]:
    grades = args.course.folder / "grades"
    if not args.course.is_implicit and grades.is_dir():
        if not os.access(grades, os.X_OK):
            raise GraderError(
                f"only its owner can open {grades}; run this command as that user, or "
                "in your own clone of the course folder"
            )
    inodes = {path: _inode(path) for path in _outputs(args)}
    named_out = _named(args, "out") if args.command != "handout" else []
    with privacy.private():
        with suppress(OSError):  # the command reports a folder that it cannot read
            _protect(args, named_out)
        try:
            yield
        finally:
            with suppress(OSError):
                new = [path for path, old in inodes.items() if _inode(path) != old]
                for path in () if _is_public(args) else new:
                    privacy.close(path)
                own = _protect(args, named_out)
                # After sudo, the user must still be able to open and upload the files.
                if owner := _owner(args.course):
                    for path in {*own, *new}:
                        privacy.hand_over(path, owner)
