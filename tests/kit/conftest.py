"""Fixtures shared by several folders of the kit's tests."""

import pytest

from tests.kit.judge import bad_ring


@pytest.fixture(scope="session")
def judge_built() -> None:
    for path in (bad_ring.JUDGE, bad_ring.KIT / "stamp"):
        if not path.exists():
            pytest.fail(f"{path} is missing: run 'make kit judges' first")
