"""Tests that the command line starts without importing the commands."""

from tests.support import PYTHON, run

PROGRAM = (
    "import sys; from grader.cli import parser; parser.parser(); print(*sys.modules)"
)


def test_parsing_imports_no_command():
    modules = run(PYTHON, "-c", PROGRAM).split()
    loaded = {m.split(".")[2] for m in modules if m.startswith("grader.cli.")}
    light = {name for name in loaded if not name.endswith("_parser")}
    expected = "constants folder_guard parser secret_guard stored_options unsandboxed"
    assert light == set(expected.split())
    assert "grader.run.scheduler" not in modules
