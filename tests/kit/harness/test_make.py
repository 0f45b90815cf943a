"""Tests what `make` rebuilds after a student's file changes."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

from labs.course.lab import lab_of
from labs.course.merged_source import whole
from tests.kit.harness.bad_ring import ROOT


def test_a_restored_older_file_is_rebuilt(judge_built: None, tmp_path: Path) -> None:
    """`mv ring.keep ring.c` restores a file that is older than the host."""
    host = ROOT / "build/hosts" / str(tmp_path).replace("/", "_") / "lab1/host"
    file = tmp_path / "ring.c"
    starter = (ROOT / "starter" / "ring.c").read_text()

    def built_from(text: str) -> int:
        file.write_text(text)
        os.utime(file, (0, 0))
        subprocess.run(
            ["make", "-C", ROOT, f"SRC={tmp_path}", host.relative_to(ROOT)],
            check=True,
            capture_output=True,
        )
        return host.stat().st_mtime_ns

    try:
        first = built_from(starter)
        second = built_from(whole("ring.c"))
        assert second > first
        assert built_from(whole("ring.c")) == second, "rebuilt without a change"
    finally:
        shutil.rmtree(host.parent.parent, ignore_errors=True)


def test_no_lab_reuses_an_object_built_from_another_source(
    judge_built: None, tmp_path: Path
) -> None:
    """Lab 2 is first built with the reference ring.c, before the student adds one."""
    hosts = ROOT / "build/hosts" / str(tmp_path).replace("/", "_")

    def ring_of(lab: str) -> bytes:
        host = (hosts / lab / "host").relative_to(ROOT)
        command = ["make", "-C", ROOT, f"SRC={tmp_path}", host]
        subprocess.run(command, check=True, capture_output=True)
        return (hosts / lab / "ring.o").read_bytes()

    own = bytes(tmp_path / "ring.c")
    try:
        for name in lab_of("lab2").files:
            shutil.copy(ROOT / "starter" / name, tmp_path)
        assert own not in ring_of("lab2")
        shutil.copy(ROOT / "starter/ring.c", tmp_path)
        assert own in ring_of("lab1")
        assert own in ring_of("lab2")
    finally:
        shutil.rmtree(hosts, ignore_errors=True)
