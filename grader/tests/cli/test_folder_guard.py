"""Tests that grades are closed to other users, and that they survive git clean."""

import os
import shutil
import stat
from dataclasses import replace
from pathlib import Path

import pytest

from grader.cli import folder_guard
from grader.common import git_clean, paths
from grader.tests.support.course_folder import GOOD, MIA, roster
from labs.course.lab import ROOT
from tests.support import git, write_files

NOBODY = 65534


@pytest.fixture(autouse=True)
def open_umask():
    previous = os.umask(0)
    yield
    assert os.umask(previous) == 0


@pytest.fixture
def download(tmp_path):
    return write_files(tmp_path / "download", {MIA: GOOD})


def mode(path):
    return stat.S_IMODE(Path(path).stat().st_mode)


def readable(path):
    """Returns the files under `path` that other users can read."""
    path = Path(path)
    if not mode(path) & 0o077:
        return []
    if path.is_file():
        return [path]
    return [file for each in path.iterdir() for file in readable(each)]


def open_up(folder):
    """Sets the permissions that release 2.7.0 or git would have set."""
    for path in (folder, *folder.rglob("*")):
        path.chmod(0o755 if path.is_dir() else 0o644)


def test_a_course_is_open_but_its_grades_are_not(run, fall, download):
    run("grade", download, "--lab=lab1")
    assert (mode("."), mode("course.toml"), mode("grades")) == (0o777, 0o666, 0o700)
    assert not [path for path in Path("grades").rglob("*") if mode(path) & 0o077]


@pytest.mark.parametrize(
    "words",
    [
        "report --course=clone",
        "diff clone/grades/lab1 --lab=lab1",
        "init spring --course=clone",
        "init copy --adopt=clone",
    ],
)
def test_any_command_closes_a_fresh_clone(run, fall, download, monkeypatch, words):
    run("grade", download, "--lab=lab1")
    write_files(fall, {"gradescope-lab1-ring.zip": b""})
    for each in (["init"], ["add", "-A"], ["commit", "-m", "Grade"]):
        git(fall, *each)
    monkeypatch.chdir("..")
    git(Path(), "clone", fall, "clone")
    run(*words.split())
    for course in filter(Path.exists, map(Path, ("clone", "spring", "copy"))):
        names = {path.name for path in readable(course)}
        assert names == {"course.toml", ".gitignore", ".gitattributes"}
    assert git(Path("clone"), "diff", "--stat") == ""


def test_a_repository_that_is_shared_with_a_group_stays_shared(run, fall):
    git(fall, "init", "--shared=group")
    run("handout", "--lab=lab1")
    assert mode(".git") & 0o077 == 0o070


@pytest.mark.parametrize(
    "words",
    [
        "extract marden",
        "export csv",
        "export junit",
        "export gradescope",
        "export similarity",
        "collect",
    ],
)
def test_files_at_a_given_path_are_private(run, fall, download, words):
    run("grade", download, "--lab=lab1", roster())
    public = fall.parent / "public"
    public.mkdir()
    export = [roster()] * (words == "collect")
    run(*words.split(), "--lab=lab1", *export, f"--to={public}/new")
    assert mode(public) == 0o777 and mode(public / "new") in (0o600, 0o700)


def test_a_failed_command_leaves_the_users_file_alone(run, fall):
    run("export", "csv", "--to=course.toml", status=2)
    assert mode("course.toml") == 0o666


def test_only_the_kits_files_in_the_users_folder_are_closed(run, download, monkeypatch):
    mine = write_files(Path("mine"), {"notes/todo.txt": b""})
    monkeypatch.chdir(mine)
    flags = "--lab=lab1", "--out=."
    run("grade", download, *flags, "--track=core", "--force", roster())
    for words in (["collect", roster()], ["extract", "marden"], ["export", "junit"]):
        run(*words, *flags)
    assert mode(".") == 0o777 and readable(".") == [Path("notes/todo.txt")]
    open_up(Path())
    run("diff", *flags)
    found = {path.name for path in readable(".")}
    assert mode(".") == 0o755 and found == {"todo.txt", ".gitignore"}


def test_a_linked_grades_folder_is_closed(run, fall):
    Path("grades").symlink_to(shutil.move("grades", fall.parent / "elsewhere"))
    open_up(fall.parent / "elsewhere")
    run("handout", "--lab=lab1")
    assert mode("../elsewhere") == 0o700


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can change a file's owner")
def test_sudo_leaves_the_files_to_its_user(run, fall, download, monkeypatch):
    foreign = write_files(fall.parent / "foreign", {"file": b""})
    Path("grades/link").symlink_to(foreign)
    for name in ("SUDO_UID", "SUDO_GID"):
        monkeypatch.setenv(name, str(NOBODY))
    run("grade", download, "--lab=lab1")
    run("export", "csv", f"--to={foreign}/grades.csv")
    given = *Path("grades/lab1").rglob("*"), Path("grades"), foreign / "grades.csv"
    assert {path.stat().st_uid for path in given} == {NOBODY}
    assert foreign.stat().st_uid == (foreign / "file").stat().st_uid == 0


@pytest.fixture
def kit(tmp_path, monkeypatch):
    """A clone of the kit, whose build/ is the implicit course."""
    kit = write_files(
        tmp_path / "kit", {".gitignore": (ROOT / ".gitignore").read_bytes()}
    )
    git(kit, "init")
    git(kit, "add", ".gitignore")
    monkeypatch.setattr(git_clean, "ROOT", kit)
    course = replace(paths.IMPLICIT_COURSE, path=kit / "build/course.toml")
    monkeypatch.setattr(paths, "IMPLICIT_COURSE", course)
    return kit


@pytest.mark.parametrize("out", ["", "kit/results"])
def test_git_clean_keeps_grades_without_a_course(run, kit, download, out):
    flags = ["--lab=lab1", *[f"--out={out}"] * bool(out)]
    run("grade", download, *flags, "--track=core", "--force")
    write_files(kit, {"build/product": b""})
    git(kit, "clean", "-xfd")
    assert not (kit / "build/product").exists()
    assert "ardenmia" in run("export", "csv", "--to=-", *flags)
    run("init", "fall", f"--adopt={out or 'kit/build/grades'}")
    assert not list(Path("fall").rglob(".git"))


def test_git_clean_keeps_a_course_that_was_moved_into_the_clone(run, kit):
    run("init", "fall")
    (kit / "courses").mkdir()
    run("handout", "--lab=lab1", f"--course={shutil.move('fall', kit / 'courses')}")
    git(kit, "clean", "-xfd")
    assert (kit / "courses/fall/grades/lab1/frozen.toml").exists()


def test_grades_in_the_users_repository_can_be_committed(run, download, monkeypatch):
    teaching = write_files(Path("teaching").absolute(), {"notes": b""})
    git(teaching, "init")
    course = replace(paths.IMPLICIT_COURSE, path=teaching / "course.toml")
    monkeypatch.setattr(paths, "IMPLICIT_COURSE", course)
    monkeypatch.setattr(folder_guard, "INSTALLED", True)
    run("grade", download, "--lab=lab1", "--track=core", "--force")
    run("init", "teaching/fall")
    assert list(teaching.rglob(".git")) == [teaching / ".git"]
    assert readable(teaching / "grades") == []
