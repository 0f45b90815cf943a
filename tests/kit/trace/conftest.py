"""Fixtures and helpers for running trace-tool and viewing its pages in a browser."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from selenium import webdriver

from tests.kit.browser import headless_chromium
from tests.support import ROOT

HERE = ROOT / "tests/kit/trace"
TOOL = Path(os.environ.get("TRACE_TOOL", ROOT / "build/judge/trace-tool"))


def run_tool(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Runs trace-tool. The caller must check the exit status."""
    if not TOOL.exists():
        pytest.fail(f"{TOOL} is missing: build it, or set TRACE_TOOL to its path")
    return subprocess.run(
        [TOOL, *map(str, arguments)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def events_of(trace: str) -> list[dict[str, object]]:
    """Parses the events of a trace, skipping the header line."""
    return [json.loads(line) for line in trace.splitlines()[1:]]


MakePage = Callable[[str], Path]


@pytest.fixture
def make_page(tmp_path: Path) -> MakePage:
    """Returns a function that renders a trace and returns the path of the page."""

    def make(trace: str) -> Path:
        source = tmp_path / "trace.jsonl"
        source.write_text(trace, encoding="utf-8")
        page = tmp_path / "trace.html"
        result = run_tool("page", "--root=../", source, page)
        assert result.returncode == 0, result.stderr
        return page

    return make


@pytest.fixture(scope="module")
def chromium() -> Iterator[webdriver.Chrome]:
    """Yields a headless browser that is shared by all tests in a module."""
    with headless_chromium() as browser:
        yield browser
