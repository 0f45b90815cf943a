"""Tests the git repository of a self-study folder. test_start.py clones a real one."""

from pathlib import Path

import pytest

from handouts.tools import git_repository
from tests.support import ROOT, git, write_files

FILES = dict.fromkeys(("starter/ring.c", "handouts/lab1.html", "build/a.o"), b"old")


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Configures git with no identity, failing commit signing and an ignore rule."""
    (tmp_path / "ignore").write_text("*.html\n")
    (tmp_path / "config").write_text(
        "[user]\nuseConfigOnly\n[commit]\ngpgSign\n[gpg]\nprogram = false\n"
        f"[core]\nexcludesFile = {tmp_path}/ignore\n"
    )
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(tmp_path / "config"))
    monkeypatch.setenv("GIT_CEILING_DIRECTORIES", str(tmp_path))
    return write_files(tmp_path / "outer/my-labs", FILES)


def test_work_can_be_committed_and_survives_git_clean(folder: Path) -> None:
    git(folder.parent, "init")
    (folder.parent / ".gitignore").write_text((ROOT / ".gitignore").read_text())
    git_repository.create(folder)
    (folder / "starter/ring.c").write_text("mine")
    git(folder.parent, "clean", "-Xfd")
    git(folder.parent, "clean", "-xfd")
    assert git(folder, "clean", "-xfd").split()[-1] == "build/"
    assert git(folder, "status", "--porcelain") == " M starter/ring.c\n"
    git(folder, "add", "starter")
    assert (folder / "handouts/lab1.html").exists()
    assert "user" not in git(folder, "config", "--local", "--list")


def test_an_update_keeps_the_history_and_the_ignore_rules(folder: Path) -> None:
    (folder / ".gitignore").write_text("mine\n")
    git_repository.create(folder)
    (folder / "starter/ring.c").write_text("mine")
    git_repository.create(folder)
    assert git(folder, "status", "--porcelain") == " M starter/ring.c\n"
    assert (folder / ".gitignore").read_text() == "mine\n"


@pytest.mark.parametrize(
    ("in_course", "tracked", "created"),
    [(False, False, False), (True, True, False), (True, False, True)],
)
def test_no_repository_is_nested_in_the_learners_own(
    folder: Path,
    monkeypatch: pytest.MonkeyPatch,
    in_course: bool,
    tracked: bool,
    created: bool,
) -> None:
    git(folder.parent, "init")
    if in_course:
        monkeypatch.setattr(git_repository, "ROOT", folder.parent)
    if tracked:
        git(folder, "add", "starter")
    git_repository.create(folder)
    assert (folder / ".git").exists() == created


def test_git_is_optional(
    folder: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("PATH", str(folder))
    git_repository.create(folder)
    assert "git is missing" in capsys.readouterr().out


def test_a_failed_commit_leaves_no_repository(
    folder: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("GIT_AUTHOR_DATE", "nonsense")
    git_repository.create(folder)
    assert "nonsense" in capsys.readouterr().out
    assert not (folder / ".git").exists()
