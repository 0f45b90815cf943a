"""Checks that packages built on this machine link with the glibc 2.28 of the conda
environment.

The judges are statically linked, but the explorers and the program of `make shop` are
linked on the student's machine. Their objects may use only symbols that this version
exports, or that labs/framework/runner/linking/glibc_shims.cc defines.
"""

import re
import subprocess
from pathlib import Path

from labs.course import prebuilt_judges
from labs.course.lab_loader import all_labs
from tests.support import ROOT

LIBRARIES = ("libc.so.6", "libm.so.6")
OLDEST = (2, 28)


def output(*words: str | Path) -> str:
    return subprocess.check_output(words, text=True)


def too_new() -> set[str]:
    """Returns the symbols that this machine's libraries export only with version tags
    newer than OLDEST."""
    old, new = set(), set()
    for library in LIBRARIES:
        path = output("g++", f"-print-file-name={library}").strip()
        listed = output("nm", "-D", "--defined-only", path)
        for name, number in re.findall(r"(\w+)@+GLIBC_([\d.]+)\n", listed):
            version = tuple(map(int, number.split(".")))
            (old if version <= OLDEST else new).add(name)
    return new - old


def test_explorers_need_nothing_that_older_systems_lack() -> None:
    lacking = too_new()
    assert "stat" in lacking and "malloc" not in lacking
    for lab in filter(lambda lab: lab.has_nodes or lab.store, all_labs()):
        objects = [name for name in prebuilt_judges.tools(lab) if name.endswith(".o")]
        listed = output("nm", *(ROOT / "build/judge" / name for name in objects))
        defined = set(re.findall(r"(?m)^[0-9a-f]+ [A-Z] (\w+)$", listed))
        needed = set(re.findall(r"(?m)^ +U (\w+)$", listed)) - defined
        assert "memcpy" in needed
        assert not needed & lacking, "Define these in glibc_shims.cc"
