"""Tests `make export`, and builds and runs the repositories that it writes."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from handouts.tests.course_packages import (
    CORE_LABS,
    append,
    class_folder,
    self_study_folder,
    solve,
)
from handouts.tests.exported_store import assert_serves, cluster, redis
from handouts.tools import package
from labs.course.lab_loader import all_labs
from labs.framework.export import authorship, diagram, repository
from labs.framework.export.quorums import Quorums
from labs.framework.export.stores import STORES, Choice, Workspace
from tests.builds import cached_make, copy_objects
from tests.kit.real_store import free_ports
from tests.support import ROOT, wait_until
from tests.verdicts.optimised.tolerated import TOLERATED

pytestmark = pytest.mark.xdist_group("export")
INDEPENDENT = [
    path
    for name in "lab1-tree lab2-list lab3-lists lab4-deep lab4-ordered".split()
    for path in sorted(ROOT.glob(f"tests/solutions/alternatives/{name}/*.c"))
]


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("export") / "my labs"
    copy_objects(shutil.copytree(self_study_folder(), path))
    return path


@pytest.fixture
def home(folder: Path) -> Path:
    shutil.rmtree(folder / "starter")
    cached_make(folder, "help")
    return folder


def names(folder: Path) -> set[str]:
    return {path.name for path in folder.iterdir()}


def dead_links_in(export: Path) -> list[str]:
    pages = ((export / name).read_text() for name in ("README.md", "OPERATIONS.md"))
    links = re.findall(r"\]\((?!https:)(.*?)\)", "".join(pages))
    return [link for link in links if not (export / link).exists()]


def assert_supports_the_listed_commands(export: Path, port: int) -> None:
    section = (export / "README.md").read_text().partition("## Redis commands")[2]
    table, _, rest = section.partition("Other data commands")
    supported = re.findall(r"(?m)^\| `(.*?)`", table)
    refused = re.findall(r"`(.*?)`", rest.partition("\n\n")[0])
    assert len(supported) == 6 and "DEL key" in refused
    for command in (*supported, *refused):
        words = ["" if word == "context" else word for word in command.split()]
        assert redis(port, *words).startswith("ERR") == (command in refused), command


def assert_refills_a_lost_folder(export: Path, port: int) -> None:
    shutil.rmtree(export / "data/b")
    with cluster(export, 4) as log:
        (command,) = re.findall(r"\./dynamo-node .*", log)
        assert command.endswith("b --disk=2")
        with subprocess.Popen(command.split(), cwd=export) as node:
            try:
                wait_until(lambda: "peers_up:4" in redis(port, "INFO"))
                wait_until(lambda: redis(port + 1, "GET", "tea") == "green")
                assert_supports_the_listed_commands(export, port)
            finally:
                node.terminate()


def test_a_finished_course_becomes_a_working_store(home: Path, tmp_path: Path) -> None:
    solve(home, *CORE_LABS)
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
    # The checkpoints and starters of 2.7.0 had this comment.
    checkpoint = home / "handouts/checkpoints/lab3-forwarding/coordinator.c"
    comment = "/* Package edition 8. Keep this line. */\n"
    (starter / "coordinator.c").write_text(comment + checkpoint.read_text())

    output = cached_make(home, "export", f"DIR={export}")

    assert "instructor" not in output and "Your store is ready" in output
    assert "keeps both versions" in output and output.count("Replacing the disk") == 5
    assert "lab4 has not passed" in output
    readme = (export / "README.md").read_text()
    for copy in ("coordinator", "handoff"):  # a checkpoint, and the reference
        assert re.search(
            rf"src/{copy}.c.* \| [01] \| .*from the course's solution", readme
        )
    transcript = re.findall(r"(?s)## Surviving a crash.*?```text\n(.*?)```", readme)[0]
    assert "A new key can be written" in transcript and transcript in output
    operations = (export / "OPERATIONS.md").read_text()
    assert "--disk=2" in operations and "To restore a node" in operations
    assert dead_links_in(export) == []
    own = {f"{d}/{name}" for d in ("src", "extras") for name in names(export / d)}
    rows = dict(re.findall(r"(?m)^\| \[`(.*?)`\S* \| (\d+)", readme))
    assert rows == {n: str((export / n).read_text().count("\n")) for n in own}
    assert {"src/quorum_votes.c", "src/handoff.c", "extras/hedge.c"} <= own
    assert not {"src/ring_old.c", "src/ring_support.c", "src/gossip.c"} & own
    for path in export.rglob("*.[ch]"):
        assert not re.search(
            r"Package edition|You[\s*]+implement|labs/provided", path.read_text()
        ), path
    assert not {path.suffix for path in export.rglob("*")} & {".py", ".cc", ".o"}
    assert_refills_a_lost_folder(export, assert_serves(export))

    settings = export / "cluster.conf"
    settings.write_text(settings.read_text().replace("n 3", Quorums(2, 1, 1).settings))
    demo = cached_make(export, "demo", f"PORT={free_ports(10)}")
    assert "N=2, R=1 and W=1" in demo and "weaker than majorities" in demo


def test_the_latest_finished_store_is_chosen(home: Path, tmp_path: Path) -> None:
    assert "ring.c is not finished" in cached_make(
        home, "export", f"DIR={tmp_path}", status=2
    )
    solve(home, "lab1")
    append(home / "starter/quorum.c", "enum { STARTED };")
    output = cached_make(home, "export", f"DIR={tmp_path}/a")
    assert "is still a stub" in output and "program ring" in output
    assert "is ready" in output

    output = cached_make(home, "export", f"DIR={tmp_path}/b", "PROGRAM=register")
    assert "reference version of quorum.c" in output
    assert names(tmp_path / "b/src") == {"ring.c"}

    append(home / "starter/ring.c", "oops")
    assert "starter/ring.c:" in cached_make(
        home, "export", f"DIR={tmp_path}/c", status=2
    )
    assert names(tmp_path) == {"a", "b"}


def test_only_a_node_that_works_is_ready(home: Path, tmp_path: Path) -> None:
    def export(name: str, text: str, status: int = 0) -> str:
        solve(home, "lab1")
        ring = home / "starter/ring.c"
        check = r"static bool works(void);\n\1 if (!works()) abort();"
        ring.write_text(re.sub(r"(int ring_open.*\n{)", check, ring.read_text()) + text)
        flags = "CPPFLAGS=-DNDEBUG -D_FORTIFY_SOURCE=2"  # as in a conda environment
        return cached_make(
            home, "export", f"DIR={tmp_path}/{name}", flags, status=status
        )

    assert "is ready" in export("a", TOLERATED)
    text = (
        "static bool works(void) {\n#ifdef __OPTIMIZE__\nreturn 0;\n#endif\nreturn 1;}"
    )
    output = export("b", text, status=2)
    assert "the demo failed" in output and not (tmp_path / "b").exists()


@pytest.mark.parametrize(
    "source", INDEPENDENT, ids=lambda p: f"{p.parent.name}-{p.stem}"
)
def test_independent_code_is_credited_to_its_author(
    source: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(self_study_folder())
    work = Workspace(source.parent, Path("build"), Path("build/hosts"), {})
    files = {f"src/{source.name}": source.read_bytes()}
    (file,) = authorship.student_files(work, Choice(STORES[0], {}), files, "src")
    assert file.is_own and not file.copied and 0 < (file.written or 0) < file.lines


def test_the_diagram_marks_only_the_students_modules() -> None:
    for store in STORES:
        drawn = diagram.draw(store.modules, ["ring"], "mine")
        labels = re.findall(r"<text ([^>]*)>(\w+)\.c<", drawn)
        assert sorted(name for _, name in labels) == sorted(store.modules)
        assert [name for style, name in labels if "bold" in style] == ["ring"]


def test_weak_quorums_are_named() -> None:
    assert not Quorums(3, 2, 2).warning and not Quorums(1, 1, 1).warning
    assert "reads can miss" in Quorums(2, 1, 1).warning
    assert "reads can miss" not in Quorums(3, 3, 1).warning
    assert "losing one disk" in Quorums(3, 3, 1).warning


def test_a_class_gets_the_reference_only_as_objects(tmp_path: Path) -> None:
    home, export = class_folder(tmp_path / "labs", "lab3"), tmp_path / "export"
    solve(home, "lab3")
    (export / ".git").mkdir(parents=True)
    assert "is ready" in cached_make(home, "export", f"DIR={export}")
    assert {"ring.o", "quorum.o"} <= {p.name for p in export.glob("reference/*/*")}
    paths = (p for p in export.rglob("*.*") if p.parent.name not in ("src", "extras"))
    content = {str(path): path.read_bytes() for path in paths if path.is_file()}
    package.check_nothing_leaks(CORE_LABS["lab3"], content)


def test_the_repository_exports_the_reference(tmp_path: Path) -> None:
    cached_make(ROOT, "export", f"DIR={tmp_path}", "PROGRAM=ring")
    readme = (tmp_path / "README.md").read_text()
    assert "reference solution" in readme and "I wrote" not in readme


def test_nothing_is_overwritten(home: Path, tmp_path: Path) -> None:
    solve(home, "lab1")
    (tmp_path / "Makefile").write_text("mine")
    for path in (tmp_path, tmp_path / "Makefile", "", ".", "build/x", "labs/x"):
        assert "DIR" in cached_make(home, "export", f"DIR={path}", status=2)
    with pytest.raises(FileExistsError):
        repository.write(tmp_path, {"new/file": b"", "Makefile": b""})
    assert [path.read_text() for path in tmp_path.iterdir()] == ["mine"]


def test_each_store_lists_the_files_of_its_lab() -> None:
    labs = {lab.slug: lab for lab in all_labs()}
    for store in STORES:
        files = {f"{module}.c" for module in store.modules + store.host_only}
        assert files == set(labs[store.slug].sources)
