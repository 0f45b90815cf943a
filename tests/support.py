"""Paths and helper functions that all Python tests share."""

import os
import subprocess
import sys
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import Path

from tests.run_folder import run_folder

ROOT = Path(__file__).resolve().parents[1]
PYTHON = sys.executable
TIMEOUT_S = 120.0  # generous even for a slow machine
COMMAND_TIMEOUT_S = 1800.0  # a command may have to compile the judges
# Lets the grader run the tests' own submissions on a machine that has no sandbox.
TRUSTED_CODE = {"DYNAMO_LABS_TRUSTED_CODE": "1"}


def run(
    *command: str | Path,
    cwd: Path = ROOT,
    env: Mapping[str, str] | None = None,
    status: int | None = 0,
) -> str:
    """Runs a command, and returns its standard output and standard error, interleaved.

    Asserts that it exits with `status`, unless that is None.
    """
    done = subprocess.run(
        command,
        cwd=cwd,
        env=env,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=COMMAND_TIMEOUT_S,
    )
    assert status in (None, done.returncode), done.stdout[-8000:]
    return done.stdout


def minimal_environment(**variables: str) -> dict[str, str]:
    """Returns `variables`, the user's PATH and a bytecode cache that the whole run
    shares. Per-folder caches would recompile Python's libraries each time."""
    cache = str(run_folder() / "pycache")
    minimal = {"PATH": os.environ["PATH"], "PYTHONPYCACHEPREFIX": cache}
    return minimal | TRUSTED_CODE | variables


def make(folder: Path, *words: str | Path, status: int | None = 0) -> str:
    """Runs make like `run`, in the minimal environment."""
    return run("make", *words, cwd=folder, env=minimal_environment(), status=status)


def git(folder: Path, *words: str | Path) -> str:
    """Runs git without the user's configuration, and returns its standard output."""
    command = ["git", "-c", "user.name=TA", "-c", "user.email=ta@example.edu"]
    environment = os.environ | {"GIT_CONFIG_GLOBAL": os.devnull}
    return subprocess.check_output(
        [*command, *words], cwd=folder, env=environment, text=True
    )


def write_files(folder: Path, files: Mapping[str, bytes]) -> Path:
    """Writes the files, given by relative path, and returns `folder`."""
    for name, data in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
    return folder


def wait_until(condition: Callable[[], object], timeout_s: float = TIMEOUT_S) -> None:
    deadline = time.monotonic() + timeout_s
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.01)


def command_lines() -> dict[int, bytes]:
    """Maps the PID of each process to its NUL-separated command line."""
    found = {}
    # Path.glob("*/cmdline") would raise ProcessLookupError if a process exited during
    # the scan.
    for name in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError):
            found[int(name)] = Path("/proc", name, "cmdline").read_bytes()
    return found
