"""Runs a command with a small or read-only file system, in its own mount namespace."""

import os
import subprocess
from pathlib import Path

import pytest

from labs.course.lab import ROOT


def with_mounts(script: str, *arguments: object, cwd: Path = ROOT) -> str:
    """Runs a shell script that may mount file systems, and returns its output."""
    unshare = ["unshare", "--mount", *(["--map-root-user"] if os.geteuid() else [])]
    probe = [*unshare, "mount", "-t", "tmpfs", "none", "/mnt"]
    if subprocess.run(probe, capture_output=True).returncode != 0:
        pytest.skip("this machine forbids mount namespaces")
    process = subprocess.run(
        [*unshare, "sh", "-c", script, "sh", *map(str, arguments)],
        cwd=cwd,
        env={**os.environ, "PYTHONPATH": str(ROOT)},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=300,
    )
    return process.stdout
