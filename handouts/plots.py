"""Keeps the former command `python3 -m handouts.plots.labN_plot` working."""

from pathlib import Path

__path__ = [str(Path(__file__).resolve().parents[1] / "labs/experiments")]
