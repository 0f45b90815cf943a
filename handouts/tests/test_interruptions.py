"""Tests that a rerun completes a command that was killed or ran out of space."""

import shutil
import signal
from pathlib import Path

import pytest

from grader.tests.support.small_disk import with_mounts
from handouts.tests.course_packages import append, class_folder, solve
from handouts.tests.disturbed_runs import killed, on_small_disk, snapshot
from handouts.tools import package
from labs.course.lab_loader import lab_of
from tests.support import make, run, write_files

pytestmark = pytest.mark.xdist_group("interruptions")
FULL = "The disk is full"
ARCHIVE = "build/handin-lab1.tar.gz"
KILL, CTRL_C = signal.SIGKILL, signal.SIGINT


class Command:
    """A make command, the folder that it starts from, and its undisturbed result."""

    def __init__(self, start: Path, *words: str) -> None:
        self.start, self.words, self.before = start, words, snapshot(start)
        make(home := self.fresh_folder(), *words)
        self.after = snapshot(home)

    def fresh_folder(self) -> Path:
        home = self.start.with_name("copy")
        shutil.rmtree(home, ignore_errors=True)
        run("cp", "-a", self.start, home)
        return home

    def fill_disk(self, free_kb: int) -> Path:
        home = self.fresh_folder()
        status, output = on_small_disk(home, free_kb, *self.words)
        assert status != 0 and FULL in output and len(output.splitlines()) < 20, output
        assert "do not build" not in output and "Download it again" not in output
        return home

    def kill(self, number: signal.Signals, pattern: str, call: int) -> Path:
        home = self.fresh_folder()
        assert killed(home, number, pattern, call, *self.words)
        return home

    def check_rerun(self, home: Path) -> None:
        make(home, *self.words)
        assert snapshot(home) == self.after


@pytest.fixture(scope="module")
def packages(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a folder with the packages of labs 1 and 2, without binaries. Lab 2 has
    another Makefile."""
    folder = tmp_path_factory.mktemp("packages")
    package.write(lab_of("lab1"), {}, folder)
    makefile = package.read(lab_of("lab2"), "Makefile") + b"# Updated.\n"
    package.write(lab_of("lab2"), {"Makefile": makefile}, folder)
    return folder


def unpack(packages: Path, folder: Path) -> Path:
    run("tar", "xf", packages / "dynamo-lab1.tar.gz", cwd=folder)
    return folder / "dynamo-lab1"


@pytest.fixture(scope="module")
def first_make(packages: Path, tmp_path_factory: pytest.TempPathFactory) -> Command:
    return Command(unpack(packages, tmp_path_factory.mktemp("first")), "help")


@pytest.mark.parametrize("free_kb", [0, 100, 300])
def test_the_first_make_on_a_full_disk(first_make: Command, free_kb: int) -> None:
    first_make.check_rerun(first_make.fill_disk(free_kb))


@pytest.mark.parametrize(
    "point", [(KILL, "^cat labs/starter/ring", 1), (CTRL_C, "^mv .*Makefile", 1)]
)
def test_the_first_make_is_killed(first_make: Command, point) -> None:
    first_make.check_rerun(first_make.kill(*point))


@pytest.mark.parametrize(
    "empty", ["labs/starter/ring", "labs/framework/scripts/after-unpack.sh labs/packed"]
)
def test_a_partly_unpacked_package_is_not_used(packages, first_make, empty) -> None:
    home = first_make.fresh_folder()
    write_files(home, dict.fromkeys(empty.split(), b""))
    assert "Unpack it again" in make(home, "help", status=2)
    run("tar", "xf", packages / "dynamo-lab1.tar.gz", "--strip-components=1", cwd=home)
    first_make.check_rerun(home)


@pytest.fixture(scope="module")
def add_lab(packages: Path, tmp_path_factory: pytest.TempPathFactory) -> Command:
    home = unpack(packages, tmp_path_factory.mktemp("add"))
    make(home, "help")
    for name in ("starter/ring.c", "Makefile"):
        append(home / name, "# Mine.")
    return Command(home, "add-lab", f"PACKAGE={packages}/dynamo-lab2.tar.gz")


def test_add_lab_changes_nothing_on_a_full_disk(add_lab: Command) -> None:
    home = add_lab.fill_disk(2000)
    assert snapshot(home) == add_lab.before
    add_lab.check_rerun(home)


def test_add_lab_needs_space_for_only_one_copy(add_lab: Command) -> None:
    home = add_lab.fresh_folder()
    size_kb = sum(-(-len(data or b"") // 4096) * 4 for data in add_lab.after.values())
    assert on_small_disk(home, size_kb + 200, *add_lab.words)[0] == 0
    assert snapshot(home) == add_lab.after


@pytest.mark.parametrize(
    "point",
    [
        (KILL, "^mv build/package", 1),
        (KILL, "^mv -f -t", 1),
        (CTRL_C, "^mv -f -t", 30),
        (KILL, "^mv .*build/packed", 1),
    ],
)
def test_add_lab_is_killed(add_lab: Command, point) -> None:
    add_lab.check_rerun(add_lab.kill(*point))


def test_any_command_completes_an_interrupted_add_lab(add_lab: Command) -> None:
    home = add_lab.kill(KILL, "^mv -f -t", 10)
    make(home, "clean")
    assert "one of: lab1 lab2" in make(home, "help")
    assert snapshot(home) == add_lab.after


@pytest.fixture(scope="module")
def handin(tmp_path_factory: pytest.TempPathFactory) -> Command:
    """The folder has an archive from before the latest edit."""
    home = class_folder(tmp_path_factory.mktemp("handin") / "labs", "lab1")
    solve(home, "lab1")
    make(home, "handin")
    append(home / "starter/ring.c", "enum { EDITED };")
    (home / "build/hosts/starter/lab1/host").unlink()  # a relink would free its space
    return Command(home, "handin")


@pytest.mark.parametrize("free_kb", [0, 200, 3000])
def test_handin_on_a_full_disk(handin: Command, free_kb: int) -> None:
    home = handin.fill_disk(free_kb)
    assert snapshot(home) == handin.before
    handin.check_rerun(home)


@pytest.mark.parametrize("point", [(KILL, "^objcopy", 1), (CTRL_C, "^sync", 1)])
def test_handin_is_killed(handin: Command, point) -> None:
    home = handin.kill(*point)
    assert snapshot(home) == handin.before
    handin.check_rerun(home)


def test_a_killed_compiler_leaves_no_finished_object(handin: Command) -> None:
    home = handin.fresh_folder()
    (home / "build/kit/obj/host/main.o").unlink()
    (home / "build/kit/stamp").unlink()
    assert killed(home, KILL, "^gcc .*host/main.o", 1, "handin")
    (home / "build/kit/obj/host/main.d").write_text(
        "build/kit/obj/host/main.o: labs/fr"
    )
    handin.check_rerun(home)


def test_files_that_do_not_build_replace_the_old_archive(handin: Command) -> None:
    home = handin.fresh_folder()
    append(home / "starter/ring.c", "oops")
    output = make(home, "handin", status=2)
    assert f"{ARCHIVE} was written, but" in output and "not updated" not in output
    assert "oops" in run("tar", "xOf", home / ARCHIVE)
    shutil.copy(handin.start / "starter/ring.c", home / "starter")
    handin.check_rerun(home)


def test_clean_keeps_what_cannot_be_rebuilt(handin: Command) -> None:
    home = handin.fresh_folder()
    kept = """cluster/node-1/data.mdb six/node-1/data.mdb plain/cluster.json my.scenario
        grades/marks.toml hosts/starter/finished/lab1-test .gitignore""".split()
    write_files(home / "build", dict.fromkeys(kept, b"mine"))
    status, output = on_small_disk(home, 0, "clean")
    assert status == 0 and "cluster grades handin-lab1.tar.gz my.scenario" in output
    assert {(home / "build" / name).read_bytes() for name in kept} == {b"mine"}
    assert not list(home.glob("build/**/*.o"))
    assert (home / ARCHIVE).read_bytes() == handin.before[ARCHIVE]


def test_a_full_disk_does_not_damage_a_saved_scenario(tmp_path: Path) -> None:
    script = """mount -t tmpfs -o size=4k tmpfs "$1" && echo earlier >"$1/a.scenario"
        { yes "put tea $2" | head -n 50; echo "save $1/a overwrite"; } |
            build/judge/dynamo-cluster --simulated=1 --lab=labs/lab1-ring/lab.toml \\
            --host=lab1=build/hosts/solution/lab1/host 2>&1 | tail -n 3
        ls "$1"; cat "$1/a.scenario"
    """
    output = with_mounts(script, tmp_path, "x" * 100)
    assert "No space left" in output and output.endswith("\na.scenario\nearlier\n")
