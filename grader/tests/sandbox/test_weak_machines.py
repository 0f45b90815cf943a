"""Tests the real commands on a machine that has no sandbox, or only the weakest."""

import os
import shlex
import subprocess
from pathlib import Path

import pytest

from grader.cli.parser import main
from grader.common import toolchain
from grader.common.errors import GraderError
from grader.run.backend import Backend
from grader.sandbox import slot
from grader.tests.support.folders import traversable_folder
from labs.course.lab import ROOT
from tests.support import PYTHON, run, write_files

STARTER = (ROOT / "starter/ring.c").read_bytes()
ONE_TEST = ("--", "-k", "RingPosition.IsBigEndian")


@pytest.fixture
def no_sandbox(monkeypatch):
    monkeypatch.delenv(slot.TRUSTED)
    for name in ("DYNAMO_LABS_MAKE", "DYNAMO_LABS_ARRAY"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr(
        slot, "_try_level", lambda _, level: None if level.name == "none" else "no"
    )


def suggestion(capsys):
    message = capsys.readouterr().err
    assert "no sandbox works on this machine" in message
    return shlex.split(message.rpartition("run: ")[2])


def test_every_command_stops_and_suggests_one_that_works(no_sandbox, tmp_path, capsys):
    folder = write_files(tmp_path / "a class", {"ada/ring.c": STARTER})
    flags = ["--lab=lab1", f"--out={tmp_path / 'out'}"]
    assert main(["grade", str(folder), *flags]) == 2
    assert not list(tmp_path.glob("out/results/*"))
    assert main(suggestion(capsys)[3:]) == 0
    for words in (["checkoffs"], ["regrade", "--total-s=99"]):
        assert main([*words, *flags]) == 2
        assert suggestion(capsys)[-2:] == ["--sandbox", "none"]
    assert main(["test", "ada", *flags, *ONE_TEST]) == 2
    assert main(suggestion(capsys)[3:]) == 1
    assert "0 tests passed, 1 failed" in capsys.readouterr().out


def test_the_suggestion_fits_make_and_slurm(no_sandbox, tmp_path, capsys, monkeypatch):
    folder = write_files(tmp_path / "class", {"ada/ring.c": STARTER})
    typed = ["--lab=lab1", f"--out={tmp_path / 'out'}", str(folder)]
    monkeypatch.setenv("DYNAMO_LABS_ARRAY", "1-4")
    main(["grade", "--share", "1/4", "--jobs", "2", *typed])
    script = ["sbatch", "--array=1-4", "grader/slurm.sh"]
    assert suggestion(capsys) == [*script, *typed, "--sandbox", "none"]
    monkeypatch.setenv("DYNAMO_LABS_MAKE", "'grade' 'SUBMISSIONS=a b'")
    main(["grade", *typed])
    assert suggestion(capsys) == ["make", "grade", "SUBMISSIONS=a b", "SANDBOX=none"]
    assert "--sandbox='none'" in run(
        "make", "-n", "regrade", "LAB=lab1", "SANDBOX=none"
    )


def test_the_autograder_records_no_score(no_sandbox, tmp_path, capsys):
    write_files(tmp_path, {"submission/ring.c": STARTER})
    assert main(["gradescope-run", "--lab=lab1", f"--folder={tmp_path}"]) == 2
    assert "package-gradescope" in suggestion(capsys)
    assert not (tmp_path / "results/results.json").exists()


def test_a_download_among_the_compilers_files_is_refused():
    exposed = next(p for p in toolchain.exposed_paths(True) if not p.is_symlink())
    with pytest.raises(GraderError, match="student code could read"):
        Backend().hide(slot.Level("full"), [exposed / "submissions"])


@pytest.mark.skipif(os.geteuid() != 0, reason="requires root to switch users")
def test_without_landlock_the_download_and_the_roster_are_hidden():
    with traversable_folder() as folder:
        old_kernel = folder / "old-kernel"
        source = ROOT / "grader/tests/cli/without_landlock.c"
        subprocess.run(["gcc", source, "-o", old_kernel, "-lseccomp"], check=True)
        secrets = ("class/ada/ring.c", "elsewhere/ring.c", "roster.csv")
        files = {
            "class/ada/ring.c": b"#error revealed\n",
            "elsewhere/ring.c": b"#error revealed\n",
            "roster.csv": b"Student,ID,SIS Login ID,Section\nrevealed,1,ada,A\n",
        }
        for index, name in enumerate(secrets):
            files[f"class/spy{index}/ring.c"] = f'#include "{folder / name}"'.encode()
        write_files(folder, files)
        (folder / "class/eve").symlink_to(folder / "elsewhere")
        subprocess.run(["chmod", "-R", "a+rX", folder], check=True)
        grader = old_kernel, PYTHON, "-m", "grader"
        flags = "--lab=lab1", f"--out={folder}/out", "--no-report", "--jobs=2"
        roster = f"--roster={folder}/roster.csv", "--same-class"
        for words in (
            ("grade", f"{folder}/class", *roster),
            ("regrade", "--total-s=99"),
        ):
            assert "sandbox reduced" in run(*grader, *words, *flags)
            for index in range(len(secrets)):
                result = Path(folder, f"out/results/spy{index}.json").read_text()
                assert "Permission denied" in result, result
                assert "revealed" not in result
        assert (folder / "class").stat().st_mode & 0o005 == 0o005
