"""Runs scenarios on simulated and real clusters, and reads their traces."""

import json
import subprocess
import sys

import pytest

from tests.support import ROOT

BOTH = pytest.mark.parametrize("real", [False, True], ids=["simulated", "real"])
REGISTER = "cluster program register nodes 3 give_up_ms 200\n"


def run(folder, text, real=False, *flags):
    """Runs a scenario, and returns the exit status and the combined output."""
    path = folder / "s.scenario"
    path.write_bytes(text if isinstance(text, bytes) else text.encode())
    done = subprocess.run(
        [sys.executable, ROOT / "labs/framework/runtime/cluster.py", "scenario", *flags]
        + [f"--scenario={path}", f"--real={int(real)}", f"--out={folder}"],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=120,
    )
    return done.returncode, done.stdout


def events(folder, kind):
    lines = (folder / "s.jsonl").read_text().splitlines()[1:]
    return [event for event in map(json.loads, lines) if event["e"] == kind]
