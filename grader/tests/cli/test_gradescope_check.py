"""Tests that package-gradescope writes no zip file that would fail on Gradescope."""

import os
import platform
import shutil
import zipfile
from pathlib import Path

import pytest

from grader.cli import gradescope_check, installed, main
from grader.common.errors import GraderError
from tests.prerequisites import packages_for_gradescope
from tests.support import run, write_files

pytestmark = packages_for_gradescope

REAL = Path(shutil.which("micromamba") or "")
GCC = shutil.which("gcc")


def compiled(folder, *flags):
    (folder / "main.c").write_text("int main(void) {}")
    run("gcc", "main.c", *flags, cwd=folder)
    return (folder / "a.out").read_bytes()


def for_arm():
    """Returns the real micromamba with Arm's machine number in its ELF header."""
    data = REAL.read_bytes()
    return data[:18] + bytes([183]) + data[19:]


@pytest.fixture
def install(tmp_path, monkeypatch):
    """Returns a function that puts a program first in PATH."""
    monkeypatch.delenv("MAMBA_EXE", raising=False)
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")

    def write(name, data):
        (write_files(tmp_path / "bin", {name: data}) / name).chmod(0o755)

    return write


@pytest.fixture
def refusal(tmp_path, install, capsys):
    """Runs package-gradescope in a new course. It must fail and change nothing."""
    course = tmp_path / "fall"
    assert main(["init", str(course), "--course=six-weeks"]) == 0

    def package(*words):
        before = set(course.rglob("*"))
        words += (f"--course={course}", "--lab=lab1")
        assert main(["package-gradescope", *words]) == 2
        assert set(course.rglob("*")) == before
        return capsys.readouterr().err

    return package


UNUSABLE = {
    "is a script": lambda _: f'#!/bin/sh\nexec {REAL} "$@"\n'.encode(),
    "is damaged": lambda _: REAL.read_bytes()[:-100_000],
    "is for another architecture": lambda _: for_arm(),
    "needs libcrypto": lambda at: compiled(at, "-Wl,--no-as-needed", "-lcrypto"),
    "needs glibc 2.3": lambda at: compiled(at),
    "does not work in another folder": lambda at: compiled(at, "-static"),
}


@pytest.mark.parametrize("defect", UNUSABLE)
def test_an_unusable_micromamba_is_refused(tmp_path, install, defect):
    install("micromamba", UNUSABLE[defect](tmp_path))
    with pytest.raises(GraderError, match=f"{tmp_path}/bin/micromamba .*{defect}"):
        gradescope_check.micromamba()


def test_a_missing_micromamba_is_reported(refusal, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda *_, **__: None)
    assert "none is installed. Put conda-forge's build" in refusal()


def test_a_compiler_without_static_libraries_is_refused(install, refusal):
    script = f'case $1 in -print-file-name=libc.a) echo libc.a ;; *) {GCC} "$@" ;; esac'
    install("gcc", f"#!/bin/sh\n{script}\n".encode())
    output = refusal()
    assert "no static libraries for -lc." in output and "on Debian 14" in output


def test_the_full_sandbox_is_refused(refusal):
    assert "omit --sandbox" in refusal("--sandbox=full")


@pytest.fixture
def arm_judges(tmp_path, install, monkeypatch):
    """Simulates an Arm machine. Returns the folder of its cross-compiled judges."""
    install("micromamba", for_arm())
    monkeypatch.setenv("MAMBA_EXE", str(REAL))
    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    monkeypatch.setattr(installed, "cross_judges", lambda *_: tmp_path)
    names = "lab1-public", "lab1-hidden"
    return write_files(tmp_path / "judge", dict.fromkeys(names, b"for x86"))


def test_a_package_from_arm_has_programs_for_x86(tmp_path, arm_judges):
    assert main(["package-gradescope", "--lab=lab1", f"--to={tmp_path}/a.zip"]) == 0
    with zipfile.ZipFile(tmp_path / "a.zip") as archive:
        assert archive.read("build/judge/lab1-hidden") == b"for x86"
        assert archive.read("micromamba") == REAL.read_bytes()


def test_a_leftover_dynamic_judge_is_refused(tmp_path, arm_judges, capsys):
    (arm_judges / "lab1-hidden").write_bytes(compiled(tmp_path))
    assert main(["package-gradescope", "--lab=lab1", f"--to={tmp_path}/a.zip"]) == 2
    assert "run make clean" in capsys.readouterr().err
    assert not (tmp_path / "a.zip").exists()
