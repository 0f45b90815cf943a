"""Regenerates the diagrams in handouts/figures/. Usage: python3 -m handouts.diagrams"""

from __future__ import annotations

import argparse
import shutil
import subprocess
import sys
from pathlib import Path

from handouts.diagrams import (
    lab1_balance,
    lab1_ring,
    lab2_quorums,
    lab2_runs,
    lab3_versions,
    lab4_failures,
    lab5_tail,
)

HERE = Path(__file__).resolve().parent
# The figures() function of each module returns SVG documents by name.
MODULES = [lab1_balance, lab1_ring, lab2_quorums, lab2_runs, lab3_versions, lab4_failures, lab5_tail]


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="python3 -m handouts.diagrams",
        description="Regenerate the diagrams of the handouts.",
    )
    parser.add_argument(
        "--out",
        type=Path,
        default=HERE.parent / "figures",
        help="output directory (default: handouts/figures)",
    )
    out = parser.parse_args().out
    if shutil.which("dot") is None:
        sys.exit("dot is missing: install the Debian package graphviz")
    out.mkdir(parents=True, exist_ok=True)
    for module in MODULES:
        for name, document in module.figures().items():
            (out / f"{name}.svg").write_text(document, encoding="utf-8")
    for graph in sorted(HERE.glob("*.dot")):
        target = out / f"{graph.stem}.svg"
        subprocess.run(["dot", "-Tsvg", graph, "-o", target], check=True)


if __name__ == "__main__":
    main()
