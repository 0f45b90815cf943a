"""Fixtures that provide unpacked student packages and a headless browser."""

import shutil
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

import pytest

from handouts.tests.solved_package import unpacked


@pytest.fixture(scope="session")
def package(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Path]:
    """Returns a function that provides a lab's package, with starter/ reset to the
    reference solution. Tests share the build folder."""

    @cache
    def unpack(lab: str) -> Path:
        home = unpacked(lab, tmp_path_factory.mktemp(lab))
        shutil.copytree(home / "starter", home.parent / "solved")
        return home

    def reset(lab: str) -> Path:
        home = unpack(lab)
        shutil.rmtree(home / "starter")
        shutil.copytree(home.parent / "solved", home / "starter")
        return home

    return reset


@pytest.fixture(scope="session")
def chromium() -> Iterator[object]:
    from tests.kit.browser import headless_chromium  # Selenium is optional

    with headless_chromium() as browser:
        yield browser
