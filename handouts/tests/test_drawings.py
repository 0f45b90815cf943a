"""The drawings of labs 1 and 2 are what their programs draw."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

FIGURES = Path(__file__).resolve().parents[1] / "figures"


@pytest.mark.parametrize("program", ["lab1_strategies.py", "lab2_quorums.py"])
def test_drawings_are_up_to_date(program: str, tmp_path: Path) -> None:
    subprocess.run(
        [sys.executable, FIGURES.parent / "diagrams" / program, tmp_path], check=True
    )
    drawn = sorted(tmp_path.glob("*.svg"))
    assert len(drawn) >= 4
    for path in drawn:
        same = (FIGURES / path.name).read_text("utf-8") == path.read_text("utf-8")
        assert same, f"run handouts/diagrams/{program}"
