"""Tests the script behind `make format` and `make lint`."""

import os
import shutil

from tests.support import ROOT, git, run, write_files

LINT = ROOT / "tests/kit/project/lint.sh"


def test_format_rewrites_c_and_python(tmp_path):
    write_files(tmp_path, {"a.c": b"int   x;\n", "a.py": b"x   = 1\n"})
    git(tmp_path, "init")
    path = {"PATH": f"{os.environ['PATH']}:{ROOT}/build/ruff/bin"}
    run("sh", LINT, "format", cwd=tmp_path, env=path)
    assert (tmp_path / "a.c").read_text() == "int x;\n"
    assert (tmp_path / "a.py").read_text() == "x = 1\n"


def test_a_missing_tool_is_an_error(tmp_path):
    path = {"PATH": str(tmp_path)}
    output = run(shutil.which("sh"), LINT, "check", env=path, status=1)
    assert output == "clang-format-22 is missing; make lint installs it\n"
