"""Unpacks a solved student package, and runs make in it without a C++ compiler."""

import os
import shutil
import subprocess
from pathlib import Path

from handouts.tests.course_packages import unpack
from labs.course.lab import with_split
from labs.course.lab_loader import lab_of
from labs.course.syllabus import chosen, parse
from tests.support import ROOT, minimal_environment

CALLED = "A C++ compiler was called"


def unpacked(lab_id: str, folder: Path, track: str = "full") -> Path:
    """Unpacks a package, and installs the reference solution in it."""
    lab = chosen(lab_of(lab_id), parse(track, None))
    home = unpack(lab, folder).home
    for path in with_split(ROOT / "solution", lab.files).values():
        shutil.copy(path, home / "starter")
    # Simulate a machine without a C++ compiler.
    (folder / "bin").mkdir()
    for tool in ("g++", "c++"):
        (folder / "bin" / tool).write_text(f"#!/bin/sh\necho '{CALLED}'\nexit 1\n")
        (folder / "bin" / tool).chmod(0o755)
    return home


def make(home: Path, *words: str) -> tuple[int, str]:
    """Runs make without a C++ compiler. Returns the exit status and the output."""
    path = f"{home.parent}/bin:{os.environ['PATH']}"
    result = subprocess.run(
        ["make", *words],
        cwd=home,
        env=minimal_environment(PATH=path, HOME="/nowhere"),
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    return result.returncode, result.stdout
