"""Fixtures shared by the tests of the judge."""

from pathlib import Path

import pytest


@pytest.fixture
def results(tmp_path: Path) -> Path:
    """The path of the judge's results file."""
    return tmp_path / "results.jsonl"
