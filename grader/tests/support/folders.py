"""Temporary folders that the users of the sandbox can traverse."""

import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


def is_traversable(path: Path) -> bool:
    """Returns whether other users can traverse a directory and all of its parents."""
    path = path.resolve()
    return all(each.stat().st_mode & 0o001 for each in (path, *path.parents))


@contextmanager
def traversable_folder() -> Iterator[Path]:
    """Yields a temporary folder that other users can traverse, unlike tmp_path."""
    path = Path(tempfile.mkdtemp(prefix="dynamo-test-"))
    path.chmod(0o711)
    yield path
    shutil.rmtree(path)
