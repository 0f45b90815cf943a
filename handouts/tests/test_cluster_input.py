"""Tests piped commands, and how the launcher treats misleading input."""

import subprocess
import sys
from pathlib import Path

import pytest

from handouts.tests.course_packages import class_folder
from labs.course.file_url import file_url
from tests.kit.real_store import free_ports
from tests.kit.runtime.scenario_runs import REGISTER, run
from tests.support import ROOT, make


def start(folder: Path) -> subprocess.Popen[str]:
    command = ["timeout", "120", sys.executable, "labs/framework/runtime/cluster.py"]
    command += ["--nodes=3", f"--port={free_ports(3)}", f"--data={folder}"]
    pipe = subprocess.PIPE
    return subprocess.Popen(command, cwd=ROOT, stdin=pipe, stdout=pipe, text=True)


@pytest.mark.parametrize(
    "commands, status, words",
    [
        ("put tea green\nget tea", 0, "> get tea\ngreen\n"),
        ("at 50 get tea\n", 0, "-> nothing"),
        ("get tea\nexpect green\nreset\n", 1, "FAILED"),
        ("kill 2\n", 1, "did you mean 'crash'"),
    ],
)
def test_piped_commands_run(
    tmp_path: Path, commands: str, status: int, words: str
) -> None:
    with start(tmp_path) as cluster:
        assert words in cluster.communicate(commands)[0]
    assert cluster.returncode == status


def test_the_cluster_serves_until_a_pipe_has_commands(tmp_path: Path) -> None:
    with start(tmp_path) as cluster:
        assert "ready\n" in (cluster.stdout or ())
        assert "> get tea\nnothing\n" in cluster.communicate("get tea\n")[0]
    assert cluster.returncode == 0


@pytest.mark.parametrize(
    "lines, status, words",
    [
        ("at 0 put x b\nexpect ok", 1, "add a 'wait'"),
        ("at 500 get x\nwait 100\nexpect ok", 1, "add a 'wait'"),
        ("at 50 get x\nwait 100\nexpect a", 0, "No expectation failed"),
        ("at 0 get x\nat 50 expect a\nat 99 get y", 0, "No expectation failed"),
        ("at 99 get x\nget y\nwait 200\nexpect a", 0, "get of x on an earlier line"),
    ],
)
def test_expect_after_a_scheduled_operation(
    tmp_path: Path, lines: str, status: int, words: str
) -> None:
    result, output = run(tmp_path, f"{REGISTER}put x a\n{lines}")
    assert result == status and words in output, output


def test_links_name_the_wsl_share(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("WSL_DISTRO_NAME", "Debian")
    link = f"file://wsl.localhost/Debian{tmp_path}/s.html"
    assert file_url(tmp_path / "s.html") == link and link in run(tmp_path, REGISTER)[1]


def test_break_nodes_uses_the_ring_settings() -> None:
    ring = ("STRATEGY=3", "WEIGHTS=2,1,1")
    output = make(ROOT, "break-nodes", "CYCLES=1", "SEED=1", "NODES=3", *ring)
    assert " ".join(ring) in output
    assert "omit WEIGHTS" in make(
        ROOT, "break-nodes", "PROGRAM=dynamo", *ring, status=2
    )


def test_lab_5_opens_the_data_of_its_former_default_program(tmp_path: Path) -> None:
    home = class_folder(tmp_path / "labs", "lab5")
    assert "--host=lab4=" in make(home, "-n", "cluster", f"DATA={tmp_path}")
    (tmp_path / "cluster.json").write_text('{"n":3,"nodes":5,"program":"vclock"}')
    assert "--host=lab3=" in make(home, "-n", "cluster", f"DATA={tmp_path}")
