"""Regenerates the Graphviz figures in handouts/figures/.

They are checked in, so that building a handout does not require Graphviz.
"""

import argparse
import shutil
import subprocess
import sys
from pathlib import Path

from handouts.diagrams.catalog import generated

HERE = Path(__file__).resolve().parent
FIGURES = HERE.parent / "figures"


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="python3 -m handouts.diagrams",
        description="Regenerate the Graphviz figures of the handouts.",
    )
    parser.add_argument(
        "--out",
        type=Path,
        default=FIGURES,
        help="write all diagrams to this directory instead, to preview them",
    )
    out = parser.parse_args().out
    if shutil.which("dot") is None:
        sys.exit("dot is missing: install the Debian package graphviz")
    out.mkdir(parents=True, exist_ok=True)
    if out.resolve() != FIGURES:
        for path, document in generated().items():
            (out / Path(path).name).write_text(document, encoding="utf-8")
    for graph in sorted(HERE.glob("*.dot")):
        target = out / f"{graph.stem}.svg"
        subprocess.run(["dot", "-Tsvg", graph, "-o", target], check=True)


if __name__ == "__main__":
    main()
