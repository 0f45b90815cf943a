"""Keeps `git clean` from deleting grades. It skips a folder that is a repository."""

import os
import subprocess
from contextlib import suppress
from pathlib import Path

from labs.course.lab import ROOT


def _git(folder: Path, *words: str) -> bytes:
    # GIT_DIR and similar variables would select another repository.
    environment = {k: v for k, v in os.environ.items() if not k.startswith("GIT_")}
    command = ["git", "-C", str(folder), *words]
    return subprocess.run(command, env=environment, capture_output=True).stdout


def make_repository(folder: Path) -> None:
    with suppress(FileNotFoundError):  # git is not installed
        _git(folder, "init", "--quiet")


def protect(folder: Path) -> None:
    """Turns an untracked folder into a repository if it is in the kit's clone, or if
    another repository ignores it. The user may want to commit any other folder."""
    folder = folder.resolve()
    if not os.path.isdir(folder) or os.path.isfile(folder / ".git"):
        return
    if os.path.isdir(folder / ".git/objects"):
        return
    outer = next((f for f in folder.parents if os.path.lexists(f / ".git")), None)
    if outer is None:
        return
    path = f"./{folder.relative_to(outer)}"
    with suppress(FileNotFoundError):  # git is not installed
        is_disposable = outer == ROOT or _git(outer, "check-ignore", path)
        if is_disposable and not _git(outer, "--literal-pathspecs", "ls-files", path):
            make_repository(folder)
