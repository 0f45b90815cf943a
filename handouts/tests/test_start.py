"""Tests the self-study folder that `make start` creates."""

import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from handouts import start
from handouts.build import self_study_labs
from handouts.tests.course_packages import (
    CORE_LABS,
    append,
    self_study_folder,
    shortcuts,
)
from handouts.tests.links import dead_links
from handouts.tools import package
from labs.course import puzzles
from labs.course.starter import partly_solved
from tests.builds import copy_objects
from tests.support import git, make, run

pytestmark = pytest.mark.xdist_group("start")


@pytest.fixture(scope="module")
def clone(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """A git clone of a folder whose original path no longer exists."""
    original = self_study_folder()  # built under another name, and then renamed
    path = tmp_path_factory.mktemp("start") / "my labs"
    assert git(original, "status", "--porcelain", "--ignored", ":!.python") == (
        "!! build/\n"
    )
    git(original, "clone", ".", path)
    yield path
    shutil.rmtree(path)


@pytest.fixture
def home(clone: Path) -> Path:
    git(clone, "reset", "--hard")
    git(clone, "clean", "-fd")
    make(clone, "help", "LAB=lab1")
    return clone


def test_the_folder_is_small_and_has_no_dead_link(home: Path) -> None:
    files = git(home, "ls-files").splitlines()
    assert sum((home / name).stat().st_size for name in files) < 10_000_000
    assert git(home, "status", "--porcelain") == ""
    assert not (home / "older-package").exists()
    assert dead_links(home / "handouts") == []


def test_an_editor_can_index_each_function_once(home: Path) -> None:
    """The folder has been moved and cloned since `make start` created it."""
    entries = json.loads((home / "build/compile_commands.json").read_text())
    by_file = {entry["file"]: entry for entry in entries}
    assert {entry["directory"] for entry in entries} == {str(home.resolve())}
    assert "labs/solution/handoff.c" not in by_file
    for name in (
        "starter/handoff.c",
        "labs/provided/handoff_storage.c",
        "labs/solution/gossip.c",
        "labs/lab4-failure/dynamo_node.c",
        "labs/framework/lib/router.c",
    ):
        assert run(*by_file[name]["arguments"], "-fsyntax-only", cwd=home) == ""


def test_a_folder_with_other_files_is_refused(tmp_path: Path) -> None:
    (tmp_path / "Makefile").write_text("mine")
    assert start.main([f"--folder={tmp_path}"]) == 1
    assert [path.read_text() for path in tmp_path.iterdir()] == ["mine"]


def test_lab_1_compiles_nothing_of_later_labs(home: Path, tmp_path: Path) -> None:
    plan = make(home, "-n", "prepare-lab1", "test-lab1", f"B={tmp_path}")
    outputs = " ".join(re.findall(r" -o \S*?/(?:judge|kit)/(\S+)", plan))
    assert "lab1-ring/unit_hidden.o" in outputs
    assert not re.search(r"lab[2-5]|simulator\.o|launcher", outputs)
    assert not re.search(r"processes|runtime/|trace\.o", outputs)


@pytest.mark.parametrize(
    ("solved", "command", "judge", "deferred"),
    [
        (False, "test-lab1", "functions", True),
        (False, "test-lab1 PART=tokens", "functions", True),
        (False, "test-lab1 T=*.LosesOnly*", "public", False),
        (False, "test", "public", False),
        (True, "test-lab1", "public", False),
        (True, "test-lab1 PART=tokens", "public", False),
        (True, "test-lab1 T=RingLookup.*", "functions", False),
    ],
)
def test_real_tests_are_deferred_until_the_store_can_start(
    home: Path, solved: bool, command: str, judge: str, deferred: bool
) -> None:
    if solved:  # the other parts still have their stubs
        (home / "starter/ring.c").write_text(
            partly_solved(self_study_labs()[0], "ring.c", {"A"})
        )
    plan = make(home, "-n", *command.split())
    assert re.findall(r"run-judges.sh \S+ \S+/lab1-(\w+) --", plan) == [judge]
    assert ("The RealRing tests will run once" in plan) == deferred
    assert not (deferred and "next-step.sh test" in plan)


def test_the_folder_has_the_sources_of_every_command(home: Path) -> None:
    """If the folder lacks a source file, the objects that need it are not copied."""
    copy_objects(home, judges=True)
    commands = [f"test-{name} figures-{name} cluster step" for name in CORE_LABS]
    for command in (*commands, "test LAB=lab1", "shop measure-lab5"):
        assert not re.findall(r"\] c\+\+ \S+'", make(home, "-n", *command.split()))
    store = puzzles.store_object(min(puzzles.paths(CORE_LABS["lab2"])))
    make(home, "build/hosts/starter/lab2/host", f"build/judge/{store}")


@pytest.mark.parametrize(
    ("current", "command", "expected"),
    [
        ("lab5", "step T=SloppyStore.NoLostWritesUnderRandomFaults", "lab4"),
        ("lab5", "step T=Race.LosesAWrite", "lab3"),
        ("lab1", "step PROGRAM=ping", "lab2"),
        ("lab1", "debug-warmup", "lab2"),
        ("lab4", "cluster PROGRAM=dvv", "lab4"),  # lab 3 is untouched
        ("lab4", "step PROGRAM=dvv", "lab3"),
        ("lab5", "cluster PROGRAM=dvv", "lab5"),
        ("lab1", "scenario SCENARIO=mine.scenario", "lab3"),
        ("lab1", "test PART=handoff", "lab4"),
        ("lab3", "test PART=A", "lab3"),
        ("lab3", "test T=*e*", "lab3"),
        ("lab1", "shop", "lab5"),
    ],
)
def test_a_command_finds_its_lab(
    home: Path, current: str, command: str, expected: str
) -> None:
    (home / "build/current-lab").write_text(current)
    (home / "starter/mine.scenario").write_text("cluster nodes 3 program vclock\n")
    plan = make(home / "starter", "-n", *command.split())
    assert (home / "build/current-lab").read_text().strip() == expected
    assert "To view traces" not in plan


def test_a_cluster_runs_the_learners_store_once_its_lab_is_started(home: Path) -> None:
    command = ["-n", "cluster", "LAB=lab3", "PROGRAM=vclock"]
    assert "store-lab3/host" in make(home, *command)
    append(home / "starter/vclock.c", "enum { STARTED };")
    assert "store-lab3/host" not in make(home, *command)
    assert (home / "build/current-lab").read_text().strip() == "lab3"


def test_judges_are_compiled_with_the_original_headers(home: Path) -> None:
    header = "labs/include/dynamo/ring.h"
    (home / header).write_text("#error edited\n")
    assert f"{header} was edited" in make(home, "build/judge/lab1-ring/store.o")


def test_a_folder_of_binary_packages_is_updated(tmp_path: Path) -> None:
    """Earlier releases filled the folder with a class's packages."""
    lab, home = CORE_LABS["lab1"], tmp_path / "old"
    home.mkdir()
    old = {"labs/judges/x86_64/lab1-public": package.ELF, "starter/ring.c": b"outdated"}
    add = [
        "sh",
        str(start.SCRIPTS / "add-lab.sh"),
        str(package.write(lab, old, tmp_path)),
    ]
    subprocess.run(add, cwd=home, check=True)
    make(home, "help")
    (home / start.MARKER).touch()
    work = [
        "starter/answers.md",
        "starter/quorum.c",
        "tests/a.c",
        "build/figures/a.svg",
        "build/current-lab",
        "build/hosts/starter/finished/lab1-test",
        "build/hosts/starter/failures/last-run",
    ]
    for name in (*work, "README.md"):
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text("mine")

    with shortcuts():
        start.fill(home, [replace(lab, self_study=True)])
        (home / "build/product.o").touch()
        start.fill(home, [replace(lab, self_study=True)])

    assert {(home / name).read_text() for name in work} == {"mine"}
    assert [path.read_text() for path in home.glob("older-package/*")] == ["mine"]
    assert "ring_open" in (home / "starter/ring.c").read_text()
    assert not (home / "labs/judges").exists()
    assert (home / "build/product.o").exists()  # the second update changed nothing
    assert "folder of its own" in make(home, "add-lab", f"PACKAGE={add[2]}", status=2)
