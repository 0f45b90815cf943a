"""Locates the expected outputs, and the folders that earlier releases wrote."""

from pathlib import Path

GOLDEN = Path(__file__).parents[1] / "golden"
