"""Tests that secrets are unreadable even if the sandbox does not hide files."""

import errno
import fcntl
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from grader.common.errors import NoSandbox
from grader.run.backend import Backend
from grader.sandbox.private_paths import made_private
from grader.sandbox.slot import Level, Slot
from labs.course.lab import ROOT

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="requires root")


@pytest.fixture
def checkout(folder: Path) -> Path:
    """A world-readable folder that contains a secret."""
    path = Path(tempfile.mkdtemp(dir=folder))
    (path / "solution").mkdir()
    (path / "solution/ring.c").write_text("secret")
    subprocess.run(["chmod", "-R", "u=rwX,go=rX", path], check=True)
    return path


def test_the_sandbox_user_is_locked_out_during_grading(
    checkout: Path, folder: Path, confine: Path, tmp_path: Path
) -> None:
    level = Level("none")

    def read() -> bytes:
        command = ["/bin/cat", f"{checkout}/solution/ring.c"]
        return slot.run_build(command, kit=tmp_path, files={}, out=tmp_path).output

    with Slot(confine, level, 0, folder) as slot:
        assert read() == b"secret"
        with Backend().hide(level, [checkout, checkout / "missing"]):
            assert b"Permission denied" in read()
    assert checkout.stat().st_mode & 0o777 == 0o755


def test_a_host_does_not_inherit_the_working_directory(
    checkout: Path, folder: Path, confine: Path, tmp_path: Path
) -> None:
    with Slot(confine, Level("none"), 0, folder) as slot:
        flags = slot.host_flags(tmp_path)
        wrap = [f.partition("=")[2] for f in flags if f.startswith("--wrap=")]
        assert subprocess.check_output([*wrap, "/bin/pwd"], cwd=checkout) == b"/\n"


def test_a_path_stays_private_while_another_grader_runs(checkout: Path) -> None:
    first = made_private([checkout])
    first.__enter__()
    with made_private([checkout]):
        first.__exit__(None, None, None)
        assert checkout.stat().st_mode & 0o007 == 0


def test_permissions_are_restored_without_locks(
    checkout: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def flock(*_: int) -> None:
        raise OSError(errno.ENOLCK, "No locks available")

    monkeypatch.setattr(fcntl, "flock", flock)
    with made_private([checkout]):
        assert checkout.stat().st_mode & 0o777 == 0o750
    assert checkout.stat().st_mode & 0o777 == 0o755


# Runs the command line with a grade command that receives SIGHUP while a path is
# private, and again during its cleanup.
HANGS_UP = """
import signal, sys
from pathlib import Path
from grader.cli import grade, main
from grader.sandbox.private_paths import made_private

def hang_up(options):
    with made_private([Path(sys.argv[-1])]):
        try:
            signal.raise_signal(signal.SIGHUP)
        finally:
            signal.raise_signal(signal.SIGHUP)
            print("cleaned up")
    return 0

grade.grade = hang_up
sys.exit(main())
"""


@pytest.mark.parametrize("prefix, status", [([], 130), (["nohup"], 0)])
def test_permissions_are_restored_after_a_hangup(
    checkout: Path, prefix: list[str], status: int
) -> None:
    done = subprocess.run(
        [*prefix, sys.executable, "-c", HANGS_UP, "grade", "--lab=lab1", checkout],
        cwd=ROOT,
        capture_output=True,
        preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL),
    )
    assert (done.returncode, done.stdout) == (status, b"cleaned up\n"), done.stderr
    assert checkout.stat().st_mode & 0o777 == 0o755


def test_a_path_that_cannot_be_hidden_stops_grading(
    checkout: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tempfile, "tempdir", str(checkout / "solution"))
    with pytest.raises(NoSandbox, match="cannot hide .*contains the sandbox"):
        with made_private([checkout]):
            pytest.fail("student code could run")
    with made_private([checkout], required=False):
        assert checkout.stat().st_mode & 0o777 == 0o755
