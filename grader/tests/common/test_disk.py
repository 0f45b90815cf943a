"""Tests the messages for a full disk and a read-only folder."""

import errno
import os
import shutil
from pathlib import Path

import pytest

from grader.cli import init
from grader.cli.parser import main
from grader.common import disk
from grader.common.errors import GraderError
from grader.tests.support.small_disk import with_mounts
from tests.support import PYTHON


@pytest.mark.parametrize(
    "options, expected",
    [("size=4k", "No space left on device. Stored data"), ("ro", "is read-only. Make")],
)
def test_a_command_explains_an_unwritable_disk(tmp_path, options, expected):
    script = f"""mount -t tmpfs -o {options} none "$1"
        "$2" -m grader examples --lab lab1 "$1/class"; echo "status $?" """
    message, status = with_mounts(script, tmp_path, PYTHON).splitlines()
    assert message.startswith(f"grader: cannot write {tmp_path}/class")
    assert expected in message and status == "status 2"


@pytest.mark.parametrize("is_wrapped", [False, True])
def test_every_command_gets_the_same_message(monkeypatch, capsys, is_wrapped):
    def command(_):
        try:
            raise OSError(errno.EDQUOT, "", "/home/ada/file")
        except OSError:
            if is_wrapped:
                raise GraderError("use another folder") from None
            raise

    monkeypatch.setattr(init, "init", command)
    assert main(["init", "anywhere"]) == 2
    assert capsys.readouterr().err.startswith(
        "grader: cannot write /home/ada/file: Disk quota exceeded. Stored data"
    )


def test_an_error_without_a_number_is_blamed_only_on_a_full_disk(monkeypatch):
    error, folder = shutil.Error("several files failed"), Path("/")
    monkeypatch.setattr(disk, "is_almost_full", lambda _: False)
    assert disk.explain(error, [folder]) is None
    monkeypatch.setattr(disk, "is_almost_full", folder.__eq__)
    assert "cannot write /: No space left" in str(disk.explain(error, [folder]))


@pytest.mark.parametrize("allowed, is_explained", [(os.R_OK | os.X_OK, 1), (0, 0)])
def test_a_denied_read_is_not_called_read_only(
    tmp_path, monkeypatch, allowed, is_explained
):
    monkeypatch.setattr(os, "access", lambda _, mode: mode & allowed == mode)
    error = PermissionError(errno.EACCES, "", str(tmp_path / "file"))
    assert (f"{tmp_path} is read-only" in (disk.explain(error) or "")) == is_explained
