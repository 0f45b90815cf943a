"""Tests grading with tools outside /usr, and under the shell's resource limits."""

import os
import shutil
import tempfile
from pathlib import Path

import pytest

from grader.common import toolchain
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.sandbox.slot import Slot, detect
from labs.course.merged_source import whole
from tests.support import PYTHON, run, write_files


@pytest.fixture
def home(monkeypatch):
    """A home folder that is also the compiler's prefix."""
    with tempfile.TemporaryDirectory() as name:
        compiler = b'#!/bin/sh\ncat "${0%/bin/gcc}/$1" || exit\n: >"${0%/*}/new"\n'
        files = {"bin/gcc": compiler, "include/a.h": b"header", "notes": b"secret"}
        folder = write_files(Path(name), files | {"share/ring.c": b"secret"})
        run("chmod", "-R", "777", folder)
        others = toolchain.prefixes()
        with monkeypatch.context() as patch:
            patch.setenv("PATH", f"{folder}/bin:{os.environ['PATH']}")
            found = toolchain.prefixes.__wrapped__()
        monkeypatch.setattr(toolchain, "prefixes", lambda: (*found, *others))
        monkeypatch.setattr(toolchain, "folders", toolchain.folders.__wrapped__)
        yield folder


@pytest.mark.parametrize("name", ["full", "reduced"])
def test_the_sandbox_exposes_only_the_toolchain_read_only(home, name):
    try:
        level = detect(Options.confine, name)
    except GraderError as error:
        pytest.skip(str(error))
    if not level.hides_files:
        pytest.skip("the kernel lacks Landlock")
    script = "gcc include/a.h; gcc notes; gcc share/ring.c"
    with Slot(Options.confine, level, 0, home) as slot:
        done = slot.run_build(
            ["/bin/sh", "-c", script], kit=Options.confine, files={}, out=Path("out")
        )
    assert b"header" in done.output and b"secret" not in done.output
    assert not (home / "bin/new").exists()


def test_the_chosen_python_is_used(tmp_path, monkeypatch):
    monkeypatch.setenv("PY", str(shutil.copy(PYTHON, tmp_path / "python3")))
    assert toolchain.python.__wrapped__() == str(tmp_path / "python3")


def grade_with_limit(folder, limit, status):
    write_files(folder / "in/ada", {"ring.c": whole("ring.c").encode()})
    command = [PYTHON, "-m", "grader", "grade", folder / "in", "--lab=lab1"]
    command += [f"--out={folder}/out", "--no-report"]
    return run("prlimit", *limit.split(), *command, status=status)


def test_soft_limits_do_not_change_a_grade(tmp_path):
    limits = "--as=4000000000: --data=2000000000: --nofile=32: --stack=500000:"
    assert "100/100" in grade_with_limit(tmp_path, limits, 0)


@pytest.mark.parametrize(
    ("limit", "name"), [("--as=4000000000", "-v"), ("--fsize=1000000", "-f")]
)
def test_a_hard_limit_is_named(tmp_path, limit, name):
    assert f"(ulimit {name}) must be" in grade_with_limit(tmp_path, limit, 2)
    assert not list(tmp_path.glob("out/results/*.json"))
