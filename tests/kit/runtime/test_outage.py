"""Runs a short `make bench-outage`, and checks that killing a node loses no data."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


def test_a_node_is_killed_and_returns(tmp_path: Path) -> None:
    done = subprocess.run(
        [sys.executable, "-m", "tests.measure.outage", f"--out={tmp_path}"]
        + ["--seconds=9", "--down=1", "--rate=100"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "acknowledged writes lost, summed over all nodes: 0" in done.stdout
    assert len(json.loads((tmp_path / "load.json").read_text())["seconds"]) >= 9
    assert "One of 5 nodes is down" in (tmp_path / "sla.svg").read_text("utf-8")
