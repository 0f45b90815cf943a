"""Tests `make export`, and builds and runs the repositories that it writes."""

from __future__ import annotations

import re
import shutil
import socket
import subprocess
from pathlib import Path

import pytest

from handouts.tests.bare_folders import append, bare_folder, solve
from handouts.tests.test_class_folder import LABS
from handouts.tools import package
from labs.course.lab import all_labs
from labs.framework.export import repository
from labs.framework.export.stores import STORES
from tests.kit.real_store import free_ports
from tests.support import ROOT, make

pytestmark = pytest.mark.xdist_group("export")


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("export") / "my labs"
    return bare_folder(path, *LABS, self_study=True)


@pytest.fixture
def home(folder: Path) -> Path:
    shutil.rmtree(folder / "starter")
    make(folder, "help")
    return folder


def names(folder: Path) -> set[str]:
    return {path.name for path in folder.iterdir()}


def assert_serves(export: Path) -> None:
    """Builds the node, writes through the first one and reads through the last."""
    make(export, "-j2", "CFLAGS=-O0")
    port, settings = free_ports(10), export / "cluster.conf"
    text = settings.read_text()
    for i, node in enumerate("abcde"):
        text = re.sub(rf"(node {node} \S+) \d+", rf"\1 {port + i} {port + i + 5}", text)
    settings.write_text(text)
    command = ["timeout", "300", "make", "-s", "cluster"]
    with subprocess.Popen(command, cwd=export, stderr=subprocess.PIPE) as cluster:
        try:
            log = b""
            while log.count(b"is ready") < 5:
                assert cluster.stderr and (line := cluster.stderr.readline()), log
                log += line
            assert redis(port, "SET", "tea", "green") == "OK"
            assert redis(port + 4, "GET", "tea") == "green"
        finally:
            cluster.terminate()
            cluster.communicate(timeout=60)
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(("127.0.0.1", port))


def redis(port: int, *words: str) -> str:
    """Retries while the nodes are still connecting to each other."""
    for _ in range(20):
        command = ["redis-cli", "-p", str(port), *words]
        reply = subprocess.check_output(command, text=True, timeout=60).strip()
        if "UNAVAILABLE" not in reply:
            break
    return reply


def test_a_finished_course_becomes_a_working_store(home: Path, tmp_path: Path) -> None:
    solve(home, *LABS)
    starter, export = home / "starter", tmp_path / 'it\'s $(my) "stóre"; #1/a:b'
    # The tests accept all of the following, so the export must too.
    (starter / "quorum.c").rename(starter / "quorum_votes.c")
    shutil.copy(starter / "ring.c", starter / "ring_old.c")
    append(starter / "quorum_mine.h", '#include "../labs/include/dynamo/quorum.h"')
    append(starter / "quorum.c", '#include "../starter/quorum_mine.h"')
    for name in ("ring.c", "sloppy.c"):
        append(starter / name, "int helper(void) { return 1; } int main(void) {}")
    append(starter / "detector.c", "int fdatasync(int x) { return x - x - 1; }")
    # The self-learner's journey checks the scorecard, which takes long to compile.
    shutil.copy(home / "labs/starter/shop", starter / "shop.c")
    ring = (starter / "ring.c").read_text()
    ring, count = re.subn(r"(void ring_close.*\n{\n) +if .*\n +return;", r"\1", ring)
    (starter / "ring.c").write_text(ring)
    assert count == 1

    output = make(home, "export", f"DIR={export}")

    assert "instructor" not in output and "Your store is ready" in output
    assert "lab4 has not passed" in output
    readme = (export / "README.md").read_text()
    own = {f"{d}/{name}" for d in ("src", "extras") for name in names(export / d)}
    assert set(re.findall(r"(?m)^\| \[`(.*?)`", readme)) == own
    assert {"src/quorum_votes.c", "src/handoff.c", "extras/hedge.c"} <= own
    assert not {"src/ring_old.c", "src/ring_support.c", "src/gossip.c"} & own
    for path in export.rglob("*.[ch]"):
        assert not re.search(
            r"Package edition|You[\s*]+implement", path.read_text()
        ), path
    assert not {path.suffix for path in export.rglob("*")} & {".py", ".cc", ".o"}
    assert_serves(export)
    demo = make(export, "demo", f"PORT={free_ports(10)}")
    assert "keeps both versions" in demo and demo.count("Replacing the disk") == 5


def test_the_latest_finished_store_is_chosen(home: Path, tmp_path: Path) -> None:
    assert "ring.c is not finished" in make(home, "export", f"DIR={tmp_path}", status=2)
    solve(home, "lab1")
    append(home / "starter/quorum.c", "enum { STARTED };")
    output = make(home, "export", f"DIR={tmp_path}/a")
    assert "is still a stub" in output and "program ring" in output
    assert_serves(tmp_path / "a")

    output = make(home, "export", f"DIR={tmp_path}/b", "PROGRAM=register")
    assert "reference version of quorum.c" in output
    assert names(tmp_path / "b/src") == {"ring.c"}

    ring = home / "starter/ring.c"
    crash = r"\1 *(volatile int *)0 = 1;"
    ring.write_text(re.sub(r"(int ring_open.*\n{)", crash, ring.read_text()))
    output = make(home, "export", f"DIR={tmp_path}/c", status=2)
    assert re.search(r"ring\.c:\d+", output) and "ready" not in output

    append(ring, "oops")
    assert "starter/ring.c:" in make(home, "export", f"DIR={tmp_path}/c", status=2)
    assert names(tmp_path) == {"a", "b"}


def test_a_class_gets_the_reference_only_as_objects(tmp_path: Path) -> None:
    home, export = bare_folder(tmp_path / "labs", "lab3"), tmp_path / "export"
    solve(home, "lab3")
    (export / ".git").mkdir(parents=True)
    make(home, "export", f"DIR={export}")
    assert {"ring.o", "quorum.o"} <= {p.name for p in export.glob("reference/*/*")}
    paths = (p for p in export.rglob("*.*") if p.parent.name not in ("src", "extras"))
    content = {str(path): path.read_bytes() for path in paths if path.is_file()}
    package.check_nothing_leaks(LABS["lab3"], content)
    assert_serves(export)


def test_the_repository_exports_the_reference(tmp_path: Path) -> None:
    make(ROOT, "export", f"DIR={tmp_path}", "PROGRAM=ring")
    readme = (tmp_path / "README.md").read_text()
    assert "reference solution" in readme and "I wrote" not in readme


def test_nothing_is_overwritten(home: Path, tmp_path: Path) -> None:
    solve(home, "lab1")
    (tmp_path / "Makefile").write_text("mine")
    for path in (tmp_path, tmp_path / "Makefile", "", ".", "build/x", "labs/x"):
        assert "DIR" in make(home, "export", f"DIR={path}", status=2)
    with pytest.raises(FileExistsError):
        repository.write(tmp_path, {"new/file": b"", "Makefile": b""})
    assert [path.read_text() for path in tmp_path.iterdir()] == ["mine"]


def test_each_store_lists_the_files_of_its_lab() -> None:
    labs = {lab.slug: lab for lab in all_labs()}
    for store in STORES:
        files = {f"{module}.c" for module in store.modules + store.host_only}
        assert files == set(labs[store.slug].sources)
