"""Puts a self-study folder under version control.

The course's clone ignores the folder. Without a repository of its own, the learner
could not commit any work, and `git clean -Xfd` in the clone would delete it.
"""

import os
import shutil
import subprocess
from pathlib import Path

from labs.course.lab import ROOT

GITIGNORE = """\
/build/
/.python
__pycache__/
*.secret
.DS_Store
*.swp
*~
"""
# The first commit must not depend on the user's identity, signing key, hooks or ignore
# rules. These settings are not saved, so they do not affect the learner's commits.
COMMIT_SETTINGS = (
    "user.name=make start",
    "user.email=start@dynamo-labs.invalid",
    "commit.gpgSign=false",
    f"core.hooksPath={os.devnull}",
    f"core.excludesFile={os.devnull}",
)
# Git exports these to hooks and aliases. They would select another repository.
REPOSITORY_VARIABLES = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR")


def _git(folder: Path, *words: str, check: bool = True) -> str:
    return subprocess.run(
        ["git", *words],
        cwd=folder,
        env={k: v for k, v in os.environ.items() if k not in REPOSITORY_VARIABLES},
        capture_output=True,
        text=True,
        errors="surrogateescape",
        check=check,
    ).stdout.rstrip("\n")


def _is_in_learners_repository(folder: Path) -> bool:
    """Returns true if an enclosing repository tracks the folder or could do so. The
    course's clone counts only if the learner has already added files to it."""
    top = _git(folder, "rev-parse", "--show-toplevel", check=False)
    if not top:
        return False
    if _git(folder, "ls-files"):
        return True
    is_ignored = _git(folder, "check-ignore", "starter", check=False)
    return not is_ignored and not ROOT.samefile(top)


def _initialize(folder: Path) -> None:
    settings = [word for each in COMMIT_SETTINGS for word in ("-c", each)]
    try:
        _git(folder, "init")
        _git(folder, *settings, "add", "--all")
        _git(folder, *settings, "commit", "--quiet", "--message=Start the course")
    except BaseException:
        # Remove the incomplete repository, so that the next run tries again.
        shutil.rmtree(folder / ".git", ignore_errors=True)
        raise


def create(folder: Path) -> None:
    """Creates a repository with one commit, unless the folder already belongs to one.
    A failure of git is only a warning, because the labs work without it."""
    if os.path.lexists(folder / ".git"):
        return
    if not os.path.lexists(folder / ".gitignore"):
        (partial := folder / ".gitignore.partial").write_text(GITIGNORE, "utf-8")
        partial.rename(folder / ".gitignore")
    warning = f"Warning: {folder} is not a git repository, because git"
    if shutil.which("git") is None:
        print(f"{warning} is missing. Install it, and run make start again.")
        return
    try:
        if not _is_in_learners_repository(folder):
            _initialize(folder)
            print(f"Created a git repository for your work in {folder}.")
    except subprocess.CalledProcessError as error:
        print(f"{warning} failed. Fix this error, and run make start again:")
        print(error.stderr.strip())
