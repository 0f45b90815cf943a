"""Fixtures shared by the tests of the judge."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.kit.judge import bad_ring


@pytest.fixture(scope="session")
def judge_built() -> None:
    for path in (bad_ring.JUDGE, bad_ring.KIT / "stamp"):
        if not path.exists():
            pytest.fail(f"{path} is missing: run 'make kit judges' first")


@pytest.fixture
def results(tmp_path: Path) -> Path:
    """The path of the judge's results file."""
    return tmp_path / "results.jsonl"
