"""Copies files to a folder where the sandbox's user can read them."""

import hashlib
import shutil
import tempfile
from contextlib import suppress
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import blocking_folder


def stage(path: Path, root: Path, name: str) -> Path:
    """Returns a world-readable copy of a file or folder inside `root`.

    Each version is stored only once. Concurrent calls are safe.
    """
    try:
        target = root / f"{name}-{version_of(path)}"
        if target.exists():
            return target
        with tempfile.TemporaryDirectory(dir=root) as work:
            copy = Path(work, name)
            if path.is_dir():
                shutil.copytree(path, copy)
            else:
                shutil.copy(path, copy)
            _make_world_readable(copy)
            with suppress(OSError):  # another slot created the copy first
                copy.rename(target)
    except FileNotFoundError as error:
        raise GraderError(f"{path} is missing; build it with make") from error
    if not target.exists():
        raise GraderError(f"cannot copy {path} to {target}")
    return target


def version_of(path: Path) -> str:
    """Returns a fingerprint that changes whenever a file is rewritten, even if its
    contents stay the same."""
    paths = [path, *sorted(path.rglob("*"))] if path.is_dir() else [path]
    digest = hashlib.sha256()
    for each in paths:
        status = each.stat()
        entry = (str(each), status.st_size, status.st_mtime_ns)
        digest.update(repr(entry).encode("utf-8", "surrogateescape"))
    return digest.hexdigest()[:16]


def _make_world_readable(path: Path) -> None:
    for each in [path, *path.rglob("*")] if path.is_dir() else [path]:
        executable = each.is_dir() or each.stat().st_mode & 0o100
        each.chmod(0o755 if executable else 0o644)


def require_traversable(root: Path) -> None:
    if folder := blocking_folder(root):
        raise GraderError(f"other users cannot traverse {folder}; {_remedy(folder)}")


def _remedy(blocked: Path) -> str:
    temporary = Path(tempfile.gettempdir()).resolve()
    if blocked in (temporary, *temporary.parents):
        return "set TMPDIR to a folder that other users can enter, such as /tmp"
    return f"use a folder with mode 711 inside {temporary}"
