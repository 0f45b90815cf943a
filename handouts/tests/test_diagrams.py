"""Checks that the handouts' diagrams are current."""

import re
import subprocess
import sys
from pathlib import Path

from handouts.diagrams import catalog, lab2_runs

HANDOUTS = Path(__file__).resolve().parents[1]
FIGURES = HANDOUTS / "figures"


def comparable(path: Path) -> list[str]:
    """Returns the labels of a Graphviz figure, and the names of its nodes and edges.
    The layout varies between versions."""
    return sorted(re.findall(r">([^<]+)</(?:text|title)>", path.read_text("utf-8")))


def test_figures_are_up_to_date(tmp_path: Path) -> None:
    command = [sys.executable, "-m", "handouts.diagrams", f"--out={tmp_path}"]
    subprocess.run(command, cwd=HANDOUTS.parent, check=True)
    graphs = {f"{path.stem}.svg" for path in HANDOUTS.glob("diagrams/*.dot")}
    others = {path.name for path in tmp_path.iterdir()} - graphs
    assert others and not [name for name in others if (FIGURES / name).exists()]
    outdated = [
        name
        for name in sorted(graphs)
        if comparable(tmp_path / name) != comparable(FIGURES / name)
    ]
    assert outdated == [], "run python3 -m handouts.diagrams"


def test_trace_diagrams_mark_the_anomaly() -> None:
    for excerpt in lab2_runs.EXCERPTS:
        document = catalog.generated()[f"figures/{excerpt.name}.svg"]
        assert excerpt.remarks
        assert all(remark in document for remark in excerpt.remarks.values())


def test_stale_get_trace_matches_the_reference_solution() -> None:
    program = HANDOUTS.parent / "build/hosts/solution/lab2-figures"
    result = subprocess.run(
        [program, "--run=stale-get"], capture_output=True, text=True, check=True
    )
    assert result.stdout == (HANDOUTS / "diagrams/lab2-stale-get.jsonl").read_text()
