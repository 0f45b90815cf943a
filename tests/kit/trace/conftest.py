"""Fixtures for running trace-tool and viewing its pages in a browser."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.kit.trace.tool import MakePage, run_tool


@pytest.fixture
def make_page(tmp_path: Path) -> MakePage:
    """Returns a function that renders a trace and returns the path of the page."""

    def make(trace: str) -> Path:
        source = tmp_path / "trace.jsonl"
        source.write_text(trace, encoding="utf-8")
        page = tmp_path / "trace.html"
        result = run_tool("page", source, page)
        assert result.returncode == 0, result.stderr
        return page

    return make


@pytest.fixture(scope="module")
def chromium() -> Iterator[object]:
    """Yields a headless browser that is shared by all tests in a module."""
    from tests.kit.browser import headless_chromium  # Selenium is optional

    with headless_chromium() as browser:
        yield browser
