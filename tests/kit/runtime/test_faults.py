"""Tests how a node handles an unsuitable file system or a brief memory shortage.

The failures are injected by tests/kit/runtime/faults.c.
"""

import os
import re
import subprocess
from pathlib import Path

import pytest

from tests.kit.runtime.redis_clients import single_node
from tests.support import ROOT

NODE = [str(ROOT / "build/dynamo-node"), "--program=register", "--members=1", "--id=1"]


@pytest.fixture(scope="module")
def faults(tmp_path_factory: pytest.TempPathFactory) -> Path:
    library = tmp_path_factory.mktemp("faults") / "faults.so"
    source = ROOT / "tests/kit/runtime/faults.c"
    subprocess.run(["gcc", "-shared", "-fPIC", "-o", library, source], check=True)
    return library


def environment(faults: Path, fault: str) -> dict[str, str]:
    return {**os.environ, "LD_PRELOAD": str(faults), "FAULT": fault}


@pytest.mark.parametrize(
    ("fault", "fix"),
    [
        ("map", "choose a different folder (make cluster DATA=folder)"),
        ("lock", "choose a different folder (make cluster DATA=folder)"),
        ("full", "free up some space"),
    ],
)
def test_a_folder_that_cannot_hold_a_store(
    faults: Path, tmp_path: Path, fault: str, fix: str
) -> None:
    done = subprocess.run(
        [*NODE, f"--store=lmdb:{tmp_path}"],
        env=environment(faults, fault),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 70
    assert done.stderr.count("\n") == 1
    assert done.stderr.endswith(fix + "\n")


@pytest.mark.parametrize("parent", ["new", "new/data"])
def test_a_new_store_syncs_its_parents(faults, tmp_path, parent):
    (tmp_path / "new/data/node").mkdir(parents=True)
    (tmp_path / f"{parent}.broken").touch()
    done = subprocess.run(
        [*NODE, f"--store=lmdb:{tmp_path}/new/data/node"],
        env=environment(faults, str(tmp_path / parent)),
        input="",
        capture_output=True,
        text=True,
    )
    assert done.returncode == 70
    assert "check the disk" in done.stderr


def test_a_failed_sync_at_shutdown_is_reported(faults, tmp_path):
    store = f"--store=lmdb:{tmp_path}"
    env = environment(faults, str(tmp_path / "data.mdb"))
    with single_node(store, env=env) as (node, _, client):
        client.set("key", "kept")
        (tmp_path / "data.mdb.broken").touch()
        node.terminate()
        assert node.wait() == 70
        assert "cannot shut down cleanly" in node.stderr.read()
    with single_node(store) as (_, _, client):
        assert client.get("key") == b"kept"


def test_the_listener_recovers_from_enomem(faults: Path) -> None:
    with subprocess.Popen(
        NODE,
        env=environment(faults, "accept"),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as node:
        assert node.stdin and node.stdout
        port = re.findall(r"client (\d+)", node.stdout.readline())[0]
        command = ["redis-cli", "-p", port, "PING"]
        assert subprocess.check_output(command, text=True) == "PONG\n"
        node.stdin.close()
