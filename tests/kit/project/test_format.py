"""Tests that `make format` skips unchanged files unless the formatters have the
expected versions."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

LINT = Path(__file__).with_name("lint.sh")
UNFORMATTED = {".c": "int   x;\n", ".py": "x   = 1\n"}
CHANGED = {"edited.c", "edited.py", "new.c", "new.py"}


@pytest.mark.parametrize(
    ("clang_format", "black", "formatted"),
    [
        ("14.0.6", "23.1.0", CHANGED | {"old.c", "old.py"}),
        ("19.1.7", "25.1.0", CHANGED),
        ("14.0.6", "25.1.0", CHANGED),
    ],
)
def test_files_that_are_formatted(tmp_path, clang_format, black, formatted):
    for name in ("bin", "grader", "handouts", "labs", "tests"):
        (tmp_path / name).mkdir()
    for tool, version in (
        ("clang-format", f"Debian clang-format version {clang_format}"),
        ("black", f"black, {black} (compiled: no)"),
    ):
        script = tmp_path / "bin" / tool
        script.write_text(
            f'#!/bin/sh\n[ "$1" != --version ] || exec echo "{version}"\n'
            f'exec {shutil.which(tool)} "$@"\n'
        )
        script.chmod(0o755)
    labs = tmp_path / "labs"
    for suffix, text in UNFORMATTED.items():
        (labs / f"old{suffix}").write_text(text)
        (labs / f"edited{suffix}").write_text("")
        (labs / f"deleted{suffix}").write_text("")
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.org"]
    for arguments in (
        ["init"],
        ["add", "."],
        ["commit", "-m", "old"],
        ["rm", "*/deleted*"],
    ):
        subprocess.run(git + arguments, cwd=tmp_path, check=True, capture_output=True)
    for name in CHANGED:
        (labs / name).write_text(UNFORMATTED[Path(name).suffix])

    path = f"{tmp_path / 'bin'}:{os.environ['PATH']}"
    environment = os.environ | {"PATH": path}
    subprocess.run(["sh", LINT, "format"], cwd=tmp_path, env=environment, check=True)

    changed = {f.name for f in labs.iterdir() if f.read_text() != UNFORMATTED[f.suffix]}
    assert changed == formatted
