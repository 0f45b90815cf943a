"""Locates the golden files: expected outputs, and folders written by earlier
releases."""

from pathlib import Path

GOLDEN = Path(__file__).parents[1] / "golden"
