"""Runs trace-tool, and parses traces."""

import json
import os
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.support import ROOT

HERE = ROOT / "tests/kit/trace"
TOOL = Path(os.environ.get("TRACE_TOOL", ROOT / "build/judge/trace-tool"))
MakePage = Callable[[str], Path]


def run_tool(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Runs trace-tool. The caller must check the exit status."""
    if not TOOL.exists():
        pytest.fail(f"{TOOL} is missing: run 'make ready', or set TRACE_TOOL")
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
