"""Plays simulated sales days with the program of `make shop`."""

import json
import os
import subprocess
import tempfile
from functools import cache
from pathlib import Path
from typing import Any

from labs.experiments.page import ROOT

Scorecard = dict[str, Any]

TIMEOUT_S = 300  # the student's store may hang


def shop_program() -> Path | None:
    """Returns the program that make has linked with the student's store, if any."""
    path = Path(os.environ.get("SHOP_PROGRAM", ""))
    return path if path.is_file() else None


def reference_program(program: Path) -> Path:
    """Returns the path of the executable that is linked with the reference store."""
    return program.with_name("lab5-shop")


def play(program: Path, *options: str) -> Scorecard | None:
    """Returns None if the shop or the store crashed, hung or broke a rule."""
    host, lab = program.parent / "lab5/host", ROOT / "labs/lab5-tail/lab.toml"
    with tempfile.TemporaryDirectory() as out:
        command = [str(program), f"--shop={host}", f"--lab={lab}", f"--out={out}"]
        try:
            subprocess.run(
                [*command, "--traces=0", *options],
                capture_output=True,
                check=True,
                timeout=TIMEOUT_S,
            )
        except subprocess.SubprocessError:
            return None
        scorecard: Scorecard = json.loads(Path(out, "scorecard.json").read_bytes())
    return scorecard


@cache
def replay(program: Path, day: str, seed: int) -> Scorecard | None:
    """Like play, but plays each day only once. The program must not change."""
    return play(program, f"--day={day}", f"--seed={seed}")
