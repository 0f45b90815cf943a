"""The folder in which the tests of one run share what they have built.

Every run gets a new folder, so it never sees the products of an earlier version.
"""

import atexit
import fcntl
import os
import shutil
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

_RUNS = Path(__file__).resolve().parents[1] / "build/runs"
_RUN_ID = "DYNAMO_TEST_RUN"


def run_folder() -> Path:
    """Returns the folder of this run. The first process that calls this starts the run:
    its child processes share the folder, and it deletes the folder when it exits."""
    if _RUN_ID not in os.environ:
        os.environ.pop("DYNAMO_CONTAINER", None)  # it changes links and messages
        os.environ[_RUN_ID] = uuid.uuid4().hex
        atexit.register(shutil.rmtree, _RUNS / os.environ[_RUN_ID], ignore_errors=True)
    return _RUNS / os.environ[_RUN_ID]


@contextmanager
def file_lock(path: Path) -> Iterator[None]:
    """Holds an exclusive lock on `path`, so that only one worker builds at a time."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def built_once(name: str, build: Callable[[Path], object]) -> Path:
    """Returns the subfolder `name` of the run folder. The first caller populates it by
    calling `build`. Callers must copy anything that they want to modify."""
    folder = run_folder() / name
    partial = run_folder() / f"{name}.part"
    with file_lock(run_folder() / f"{name}.lock"):
        if not folder.exists():
            shutil.rmtree(partial, ignore_errors=True)
            partial.mkdir()
            build(partial)
            partial.rename(folder)
    return folder
