"""Tests what `make` rebuilds after a student's file changes."""

import os
import shutil
import subprocess
from pathlib import Path

from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.support import ROOT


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
        # The path is in the debug information, which may be compressed.
        dump = ["readelf", "--decompress", "-p", ".debug_str", hosts / lab / "ring.o"]
        return subprocess.check_output(dump)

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


def test_the_starter_replaces_the_missing_file_of_an_optional_part(
    judge_built: None, tmp_path: Path
) -> None:
    hosts = ROOT / "build/hosts" / str(tmp_path).replace("/", "_")
    host = (hosts / "lab5/host").relative_to(ROOT)

    def make(*arguments: str) -> subprocess.CompletedProcess[str]:
        command = ["make", "-C", str(ROOT), f"SRC={tmp_path}", *arguments]
        return subprocess.run(command, capture_output=True, text=True)

    def race_source() -> Path:
        sources = (hosts / "lab5/sources").read_text().split()
        return next(ROOT / name for name in sources if name.endswith("/race.c"))

    try:
        for name in set(lab_of("lab5").files) - {"race.c"}:
            shutil.copy(ROOT / "starter" / name, tmp_path)
        assert f"There is no race.c in {tmp_path}" in make(str(host)).stdout
        assert race_source().read_text() == (ROOT / "starter/race.c").read_text()
        shutil.copy(ROOT / "solution/race.c", tmp_path)
        assert "There is no" not in make(str(host)).stdout
        assert race_source() == tmp_path / "race.c"
        (tmp_path / "shop.c").unlink()
        assert "shop.c" in make(str(host)).stderr
    finally:
        shutil.rmtree(hosts, ignore_errors=True)


def test_every_search_runs_in_a_course_that_omits_tests(tmp_path: Path) -> None:
    lab = tmp_path / "lab.toml"
    lab.write_text('track = "core"\n' + lab_of("lab3").path.read_text())
    flags = f"--lab={lab} --host=build/hosts/solution/lab3/host --steps= --case=0"
    command = ["make", "search-lab3", f"judge_flags={flags} --seed=1 --shrink-s=0"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert "Race.LosesAWrite" in done.stdout, done.stderr
    assert "TruncatedStore.LosesAWrite" in done.stdout


def test_an_extracted_submission_runs_a_cluster_without_omitted_files(
    judge_built: None, tmp_path: Path
) -> None:
    for name in set(lab_of("lab4").files) - {"outage.c"}:
        shutil.copy(ROOT / "starter" / name, tmp_path)
    (tmp_path / ".reference-files").write_text("outage.c\n")
    command = ["make", "-n", "-C", str(ROOT), f"SRC={tmp_path}", "cluster"]
    assert "--host=lab4=" in subprocess.check_output(command, text=True)
