"""Keeps the former command working: the tool is now tests/verdicts/mechanical."""

import runpy
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
runpy.run_path(str(TESTS / "verdicts/mechanical"), run_name="__main__")
