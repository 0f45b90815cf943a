"""Tests that break-nodes always cleans up its processes, ports and files on exit."""

import os
import signal
import subprocess
from pathlib import Path

import pytest

from tests.kit.leftovers import check_nothing_is_left, nodes_with, sockets_of, wait_for
from tests.support import ROOT, TIMEOUT_S

CHAOS = ROOT / "build/judge/dynamo-cluster"
NODE = ROOT / "build/dynamo-node"


@pytest.fixture(scope="session", autouse=True)
def built() -> None:
    for path in (CHAOS, NODE):
        if not path.exists():
            pytest.fail(f"{path} is missing: run 'make ready' first")


class Run:
    """A break-nodes run with its own temporary folder. The folder's path is also used
    to identify the run's processes."""

    def __init__(self, folder: Path, *flags: str, node: Path = NODE) -> None:
        self.folder = folder
        self.chaos = subprocess.Popen(
            [str(CHAOS), "break-nodes", f"--node={node}", "--seed=1", *flags],
            env=os.environ | {"TMPDIR": str(folder)},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )

    def wait_until_running(self) -> set[str]:
        """Waits until faults are being injected, and returns the run's open sockets."""
        assert self.chaos.stdout is not None
        for line in self.chaos.stdout:
            if line.startswith("  10 cycles"):
                break
        assert self.chaos.poll() is None, "the run exited prematurely"
        assert list(self.folder.iterdir()), "the run created no files"
        sockets: set[str] = set()

        def open_ports() -> bool:
            sockets.update(sockets_of(self.folder))
            return len(nodes_with(self.folder)) >= 2 and len(sockets) >= 4

        wait_for("several nodes are listening", open_ports)
        return sockets

    def end(self) -> int:
        """Waits for the run to exit, and returns its exit status."""
        self.chaos.communicate(timeout=TIMEOUT_S)
        return self.chaos.returncode


def test_normal_exit(tmp_path: Path) -> None:
    run = Run(tmp_path, "--cycles=3")
    assert run.end() == 0
    check_nothing_is_left(tmp_path, set())


def test_no_node_starts(tmp_path: Path) -> None:
    run = Run(tmp_path, "--cycles=3", node=Path("/bin/false"))
    assert run.end() == 3
    check_nothing_is_left(tmp_path, set())


def test_a_node_crashes(tmp_path: Path) -> None:
    run = Run(tmp_path, "--cycles=1000000")
    sockets = run.wait_until_running()

    # Retry, because the signal goes unnoticed if break-nodes has just killed the same
    # node.
    def kill_one() -> bool:
        for pid in nodes_with(tmp_path)[:1]:
            try:
                os.kill(pid, signal.SIGABRT)
            except ProcessLookupError:
                continue
        return run.chaos.poll() is not None

    wait_for("the run detects the crash", kill_one)
    assert run.end() == 1
    check_nothing_is_left(tmp_path, sockets)


@pytest.mark.parametrize("name", ["SIGINT", "SIGTERM", "SIGHUP"])
def test_catchable_signal(name: str, tmp_path: Path) -> None:
    run = Run(tmp_path, "--cycles=1000000")
    sockets = run.wait_until_running()
    number = signal.Signals[name]
    # Signal the whole process group, as a terminal does.
    os.killpg(run.chaos.pid, number)
    assert run.end() == 128 + number
    check_nothing_is_left(tmp_path, sockets)


# With lab 4's program, the run also waits for seven nodes to converge, and must be
# interruptible there too.
def test_interrupt_with_sloppy_quorums(tmp_path: Path) -> None:
    run = Run(tmp_path, "--cycles=1000000", "--program=dynamo")
    sockets = run.wait_until_running()
    os.killpg(run.chaos.pid, signal.SIGINT)
    assert run.end() == 128 + signal.SIGINT
    check_nothing_is_left(tmp_path, sockets)


# After SIGKILL, the kernel kills the nodes and a helper process removes the files.
def test_sigkill(tmp_path: Path) -> None:
    run = Run(tmp_path, "--cycles=1000000")
    sockets = run.wait_until_running()
    run.chaos.kill()
    assert run.end() == -signal.SIGKILL
    check_nothing_is_left(tmp_path, sockets)
