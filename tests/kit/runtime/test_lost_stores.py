"""Tests `make cluster` with stores that are missing, damaged or cannot be created."""

import os
import re
import shutil
import socket
import subprocess

import pytest
import redis

from tests.kit.real_store import Store
from tests.kit.runtime.launcher import FAST_RESTART, launch
from tests.kit.runtime.redis_clients import put, versions
from tests.support import ROOT, TIMEOUT_S


def remove_folder(folder):
    shutil.rmtree(folder)


def empty_file(folder):
    os.truncate(folder / "data.mdb", 0)


def test_lab_4_rejoins_with_a_new_disk_each_time(tmp_path):
    """If node 1 kept its disk number, it would reuse a dot and lose the put."""
    values = []
    for lose in (None, remove_folder, None, empty_file):
        if lose:
            lose(tmp_path / "stores/node-1")
        store = Store(tmp_path, "--program=dynamo", nodes=3)
        try:
            values.append(b"value %d" % len(values))
            put(store, 1, "key", values[-1])
            store.wait(
                "node 2 has all values", lambda: versions(store, 2, "key") == values
            )
        finally:
            store.stop()


@pytest.mark.parametrize("program", ["ring", "register", "vclock", "dvv"])
def test_other_programs_stay_down_until_the_store_is_back(program, tmp_path):
    folder, backup = tmp_path / "stores/node-1", tmp_path / "backup"
    store = Store(tmp_path, f"--program={program}", FAST_RESTART, nodes=3)
    try:
        folder.rename(backup)
        store.kill(1)
        store.wait("the restart is refused", lambda: "is gone" in store.output())
        assert "Put the store back" in store.output()
        assert not folder.exists()
        assert redis.Redis(port=store.ports[1]).ping()
        backup.rename(folder)
        store.wait("node 1 restarts", lambda: "node 1 is up again" in store.output())
    finally:
        store.stop()


def test_stores_fit_into_a_small_address_space(tmp_path):
    """Large mappings can fail: QEMU refuses to map more than the machine's memory."""
    store = Store(tmp_path, nodes=3, wrapper=("prlimit", f"--as={4 << 30}"))
    try:
        put(store, 1, "key", "kept")
        assert versions(store, 2, "key") == [b"kept"]
    finally:
        store.stop()


def test_one_damaged_store_does_not_stop_the_others(tmp_path):
    store = Store(tmp_path, FAST_RESTART)
    try:
        put(store, 1, "key", "kept")
        with open(tmp_path / "stores/node-3/data.mdb", "r+b") as file:
            file.write(bytes(8192))
        store.kill(3)
        store.wait(
            "node 3 fails to start", lambda: "node 3 did not start" in store.output()
        )
        assert "damaged" in store.output()
        assert versions(store, 1, "key") == [b"kept"]
    finally:
        store.stop()
    again = Store(tmp_path)
    try:
        assert versions(again, 1, "key") == [b"kept"]
    finally:
        again.stop()


@pytest.mark.parametrize("size", [8192, 12288, 100_000])
def test_a_truncated_store_is_reported(size, tmp_path):
    store = Store(tmp_path, nodes=1)
    try:
        for number in range(60):
            put(store, 1, f"key{number}", "x" * 3000)
    finally:
        store.stop()
    os.truncate(tmp_path / "stores/node-1/data.mdb", size)
    errors = launch(tmp_path, "--nodes=1")
    assert re.search("dynamo-node 1: (cannot open )?the store", errors)
    assert "damaged" in errors


def test_a_failed_first_start_does_not_claim_the_folder(tmp_path):
    assert "there is no program 'dinamo'" in launch(tmp_path, "--program=dinamo")
    with socket.create_server(("127.0.0.1", 0)) as taken:
        assert "not available" in launch(tmp_path, f"--port={taken.getsockname()[1]}")
    # These quorums cannot mask a Byzantine node, so the program refuses to start.
    assert "did not start" in launch(tmp_path, "--program=masking", "--f=1")
    assert not list((tmp_path / "stores").iterdir())
    Store(tmp_path, "--program=register", nodes=3).stop()


def test_two_makes_can_run_at_once():
    command = ["make", "-s", "build/hosts/solution/lab3/sums"]
    for _ in range(10):
        makes = [subprocess.Popen(command, cwd=ROOT) for _ in range(3)]
        assert [make.wait() for make in makes] == [0, 0, 0]


def test_the_cluster_size_is_checked_without_the_settings_file(tmp_path):
    Store(tmp_path, nodes=4).stop()
    (tmp_path / "stores/cluster.json").unlink()
    for nodes in (3, 5):
        assert "NODES=4" in launch(tmp_path, f"--nodes={nodes}")
    Store(tmp_path, nodes=4).stop()


def test_the_launcher_exits_if_its_folder_is_moved(tmp_path):
    store = Store(tmp_path, "--program=dynamo", FAST_RESTART, nodes=3)
    try:
        (tmp_path / "stores").rename(tmp_path / "moved")
        assert store.process.wait(TIMEOUT_S) == 1
    finally:
        store.stop()
    assert "moved or replaced" in store.output()
    assert not (tmp_path / "stores").exists()
