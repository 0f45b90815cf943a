"""Checks that the diagrams in handouts/figures/ are current."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

from handouts.diagrams import lab2_runs

HANDOUTS = Path(__file__).resolve().parents[1]
FIGURES = HANDOUTS / "figures"
# These figures have no generator. Their SVG source is edited directly.
NOT_GENERATED = {"lab3-dots.svg", "lab3-race.svg", "lab5-shop.svg"}


def comparable(path: Path) -> list[str]:
    """Returns the lines of a figure. For a Graphviz figure, returns only its labels
    and the names of its nodes and edges, because the layout varies between versions."""
    document = path.read_text("utf-8")
    if (HANDOUTS / f"diagrams/{path.stem}.dot").exists():
        return sorted(re.findall(r">([^<]+)</(?:text|title)>", document))
    return document.splitlines()


def test_figures_are_up_to_date(tmp_path: Path) -> None:
    command = [sys.executable, "-m", "handouts.diagrams", f"--out={tmp_path}"]
    subprocess.run(command, cwd=HANDOUTS.parent, check=True)
    generated = {path.name for path in tmp_path.iterdir()}
    assert generated | NOT_GENERATED == {path.name for path in FIGURES.glob("*.svg")}
    outdated = [
        name
        for name in sorted(generated)
        if comparable(tmp_path / name) != comparable(FIGURES / name)
    ]
    assert outdated == [], "run python3 -m handouts.diagrams"


def test_trace_diagrams_mark_the_anomaly() -> None:
    for excerpt in lab2_runs.EXCERPTS:
        document = (FIGURES / f"{excerpt.name}.svg").read_text("utf-8")
        assert excerpt.remarks
        assert all(remark in document for remark in excerpt.remarks.values())


def test_stale_get_trace_matches_the_reference_solution() -> None:
    program = HANDOUTS.parent / "build/hosts/solution/lab2-figures"
    result = subprocess.run(
        [program, "--run=stale-get"], capture_output=True, text=True, check=True
    )
    assert result.stdout == (HANDOUTS / "diagrams/lab2-stale-get.jsonl").read_text()
