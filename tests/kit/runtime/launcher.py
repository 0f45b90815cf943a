"""Helpers for tests of the cluster launcher."""

import subprocess
import sys

from tests.kit.real_store import NODE, free_ports
from tests.support import ROOT, TIMEOUT_S

FAST_RESTART = "--again-after=0.2"


def launch(folder, *flags):
    """Runs a launcher that is expected to fail, and returns its error output."""
    done = subprocess.run(
        [
            sys.executable,
            ROOT / "labs/framework/runtime/cluster.py",
            f"--data={folder / 'stores'}",
        ]
        + [f"--port={free_ports(5)}", *flags],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert done.returncode == 1, done.stdout
    return done.stderr


def launch_error(*flags: str) -> str:
    command = [
        sys.executable,
        str(ROOT / "labs/framework/runtime/cluster.py"),
        f"--node={NODE}",
    ]
    done = subprocess.run(
        command + list(flags),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert done.returncode == 1
    assert done.stderr.count("\n") == 1, done.stderr
    return done.stderr
