"""Applies a set of changes to a website either completely or not at all.

The changes are first built in a draft outside the website. The website's folder cannot
be swapped for a new one, because it may be a mount point and holds the instructor's own
files. Publishing therefore copies the new files into a hidden subfolder, writes an undo
journal, and renames them into place. Renaming the journal commits the changes. If the
process is killed before that, the next run rolls them back.
"""

import errno
import fcntl
import filecmp
import json
import os
import shutil
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from labs.course.errors import UserError

PENDING = ".publishing"  # exists in the website only while a draft is being published
_JOURNAL, _COMMITTED, _REPORT = "journal.json", "journal.json.done", "report"
_ADDED, _REPLACED, _REMOVED = "added", "replaced", "removed"


@dataclass(frozen=True)
class Draft:
    """Changes to `site`. All state is in `folder`, so that processes can share it."""

    site: Path
    folder: Path

    @property
    def new(self) -> Path:
        """The folder for the files to add or replace."""
        return self.folder / "new"

    def remove(self, name: str) -> None:
        """Deletes a file from the website, unless the draft has a new version of it."""
        marker = self.folder / _REMOVED / name
        marker.parent.mkdir(parents=True, exist_ok=True)
        marker.touch()

    def path(self, name: str) -> Path:
        """Returns the path at which to read a file as it will be after publishing."""
        is_changed = any(
            (f / name).exists() for f in (self.new, self.folder / _REMOVED)
        )
        return (self.new if is_changed else self.site) / name

    def report(self, line: str, stream: str = "stderr") -> None:
        """Queues a line, to be printed once the draft has been published."""
        with open(self.folder / stream, "ab") as file:
            file.write(os.fsencode(line) + b"\n")

    def fail(self, message: str) -> None:
        """Discards the new files, and stores an error for check() to raise."""
        shutil.rmtree(self.new, ignore_errors=True)
        (self.folder / "error").write_bytes(os.fsencode(message))

    def check(self) -> None:
        if message := self._text("error"):
            raise UserError(message)

    def _text(self, name: str) -> str:
        path = self.folder / name
        return os.fsdecode(path.read_bytes()) if path.exists() else ""

    def _changes(self) -> dict[str, str]:
        """Maps each file that changes to the kind of change. Pages come after the files
        that they link to."""
        added = _files_in(self.new)
        changes = {}
        for name in sorted(added, key=lambda n: "/" not in n and n.endswith(".html")):
            if not os.path.lexists(self.site / name):
                changes[name] = _ADDED
            elif not _is_same(self.new / name, self.site / name):
                changes[name] = _REPLACED
        for name in _files_in(self.folder / _REMOVED):
            if name not in added and os.path.lexists(self.site / name):
                changes[name] = _REMOVED
        return changes

    def publish(self, then: Callable[[], object] = lambda: None) -> None:
        """Applies the changes and calls `then`. Rolls them back if either one fails."""
        self.check()
        changes = self._changes()
        try:
            try:
                _prepare(self, changes)
                _apply(self.site, changes)
            except OSError as error:  # name the website instead of a hidden file
                raise OSError(error.errno, error.strerror, str(self.site)) from None
            then()
        except BaseException:
            _roll_back(self.site, changes)
            raise
        print(self._text("stdout"), end="", flush=True)
        print(self._text("stderr"), end="", file=sys.stderr)
        shutil.rmtree(self.site / PENDING)


def _files_in(folder: Path) -> list[str]:
    paths = (path for path in folder.rglob("*") if path.is_file())
    return sorted(str(path.relative_to(folder)) for path in paths)


def _is_same(new: Path, old: Path) -> bool:
    return old.is_file() and filecmp.cmp(new, old, shallow=False)


def _sync(path: Path) -> None:
    fd = os.open(path, os.O_RDONLY)
    try:
        os.fsync(fd)
    except OSError as error:
        if error.errno != errno.EINVAL:  # some file systems cannot sync a folder
            raise
    finally:
        os.close(fd)


def _prepare(draft: Draft, changes: dict[str, str]) -> None:
    """Writes everything that needs disk space, without changing any visible file."""
    pending = draft.site / PENDING
    pending.mkdir(mode=0o700)
    (pending / ".gitignore").write_text("*\n", "ascii")
    if (draft.folder / "stderr").exists():
        shutil.copyfile(draft.folder / "stderr", pending / _REPORT)
    for number, (name, change) in enumerate(changes.items()):
        current, new = draft.site / name, pending / f"{number}.new"
        if change != _REMOVED:
            shutil.copyfile(draft.new / name, new)
            if current.is_file():
                with suppress(PermissionError):  # some file systems have no modes
                    shutil.copymode(current, new)
            _sync(new)
        if change != _ADDED:
            backup = pending / f"{number}.old"
            try:
                os.link(current, backup, follow_symlinks=False)
            except OSError:  # some file systems have no hard links
                shutil.copy(current, backup, follow_symlinks=False)
    journal = pending / f"{_JOURNAL}.new"
    journal.write_text(json.dumps(changes), "ascii")
    _sync(journal)
    journal.rename(pending / _JOURNAL)
    _sync(pending)


def _apply(site: Path, changes: dict[str, str]) -> None:
    pending = site / PENDING
    for number, (name, change) in enumerate(changes.items()):
        if change == _REMOVED:
            (site / name).unlink()
        else:
            (site / name).parent.mkdir(exist_ok=True)
            (pending / f"{number}.new").replace(site / name)
    for folder in {(site / name).parent for name in changes}:
        _sync(folder)
    (pending / _JOURNAL).rename(pending / _COMMITTED)
    _sync(pending)


def _roll_back(site: Path, changes: dict[str, str]) -> None:
    """Undoes those changes that were applied. It is safe to repeat after a kill."""
    pending = site / PENDING
    with suppress(FileNotFoundError):
        (pending / _COMMITTED).rename(pending / _JOURNAL)
    if (pending / _JOURNAL).exists():
        for number, (name, change) in enumerate(changes.items()):
            current, backup = site / name, pending / f"{number}.old"
            if change == _ADDED:
                if not (pending / f"{number}.new").exists():
                    current.unlink(missing_ok=True)
                if current.parent != site:
                    with suppress(OSError):  # the folder has other files
                        current.parent.rmdir()
            # Since the kill, the instructor may have deleted a file to withdraw a lab.
            elif os.path.lexists(backup) and (change == _REMOVED or current.exists()):
                backup.replace(current)
        (pending / _JOURNAL).unlink()
    if pending.exists():
        shutil.rmtree(pending)


def _recover(site: Path) -> None:
    """Cleans up after a run that was killed while it was publishing."""
    pending = site / PENDING
    if (pending / _JOURNAL).exists():
        _roll_back(site, json.loads((pending / _JOURNAL).read_text("ascii")))
    elif pending.exists():
        if (pending / _COMMITTED).exists() and (pending / _REPORT).exists():
            # The report lists the packages that students must download again.
            report = os.fsdecode((pending / _REPORT).read_bytes())
            print(f"The previous run was published:\n{report}", end="", file=sys.stderr)
        shutil.rmtree(pending)


def _is_busy(fd: int) -> bool:
    """Locks a folder, unless another process has locked it."""
    try:
        fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:  # NFS cannot lock a folder at all
        return isinstance(error, BlockingIOError)
    return False


@contextmanager
def drafting(site: Path, temporary: Path) -> Iterator[Draft]:
    """Locks the website, and yields an empty draft in the folder `temporary`."""
    site = site.resolve()
    is_new = not site.exists()
    site.mkdir(parents=True, exist_ok=True)
    fd = os.open(site, os.O_RDONLY | os.O_DIRECTORY)
    try:
        if _is_busy(fd):
            raise UserError(
                f"another command is updating {site}; wait for it to finish"
            )
        if not os.access(site, os.W_OK):  # fail before the slow build
            raise OSError(errno.EACCES, os.strerror(errno.EACCES), str(site))
        _recover(site)
        draft = Draft(site, temporary / "draft")
        draft.folder.mkdir(mode=0o700)
        draft.new.mkdir()
        yield draft
    finally:
        if is_new:
            with suppress(OSError):  # it is not empty if the draft was published
                site.rmdir()
        os.close(fd)
