"""Tests that a node treats a damaged entry as a failed disk."""

import re
import shutil
import struct
import subprocess
from pathlib import Path

import pytest
import redis

from tests.kit.real_store import NODE, Store
from tests.kit.runtime import standalone_cluster
from tests.kit.runtime.launcher import FAST_RESTART
from tests.kit.runtime.redis_clients import put, single_node, versions
from tests.support import TIMEOUT_S, wait_until

cluster = standalone_cluster.cluster  # a fixture


def damage(store: Path, old: bytes, new: bytes) -> None:
    """Modifies data.mdb in place, so that a running node sees the change."""
    with open(store / "data.mdb", "r+b") as file:
        data = file.read()
        assert old in data
        file.seek(0)
        file.write(data.replace(old, new))


def refusal(*flags: str) -> str:
    done = subprocess.run(
        [NODE, *flags], input="", capture_output=True, text=True, timeout=TIMEOUT_S
    )
    assert done.returncode == 70
    return done.stderr


def holds(client: redis.Redis, key: str, value: bytes) -> bool:
    return value in (client.execute_command("DYN.HELD", key) or b"")


def test_following_the_instruction_restores_the_value(cluster):
    cluster.text = cluster.text.replace("register", "dynamo")
    a, _, _ = (cluster.start(name) for name in "abc")
    wait_until(lambda: cluster.client("a").info()["peers_up"] == 2)
    cluster.client("a").set("price", "euros=700")
    wait_until(lambda: holds(cluster.client("a"), "price", b"euros=700"))
    a.stop()
    damage(cluster.folder / "a/data/a/store", b"euros=700", b"euros=300")

    message = refusal(f"--cluster={cluster.folder}/a/cluster.conf", "--name=a")
    advice = re.search(r"damaged; move (.*) away, .* with (--disk=\d+)\.", message)
    assert advice, message
    shutil.move(advice[1], cluster.folder / "failed")
    cluster.start("a", advice[2])
    wait_until(lambda: holds(cluster.client("a"), "price", b"euros=700"))


def test_a_damaged_value_is_not_replicated(cluster):
    """Node c is new, so a hint or anti-entropy must send it the value."""
    cluster.text = cluster.text.replace("register", "dynamo") + "r 1\nw 1\n"
    a = cluster.start("a")
    # A small value would share a page with other entries, and any write to those
    # makes the node use its own copy of that page instead of the file's.
    cluster.client("a").set("price", "euros=700".ljust(100_000))
    a.stop()
    a = cluster.start("a")
    damage(cluster.folder / "a/data/a/store", b"euros=700", b"euros=300")

    cluster.start("c")
    assert a.process.wait(TIMEOUT_S) == 70
    assert "data.mdb is damaged" in a.log()
    assert not holds(cluster.client("c"), "price", b"euros=300")


def test_the_instruction_works_in_a_local_cluster(tmp_path):
    store = Store(tmp_path, "--program=dynamo", "-w3", nodes=3)
    try:
        put(store, 1, "price", "euros=700")
        node = redis.Redis(port=store.port)
        store.wait("node 1 has the value", lambda: holds(node, "price", b"euros=700"))
    finally:
        store.stop()
    damage(tmp_path / "stores/node-1", b"euros=700", b"euros=300")

    store = Store(tmp_path, "--program=dynamo", FAST_RESTART, nodes=3)
    try:
        assert versions(store, 2, "price") == [b"euros=700"]
        advice = re.search("damaged; move (.*) away", store.output())
        assert advice, store.output()
        shutil.move(advice[1], tmp_path / "failed")
        store.wait("node 1 restarts", lambda: "node 1 is up again" in store.output())
        node = redis.Redis(port=store.port)
        store.wait("it is repaired", lambda: holds(node, "price", b"euros=700"))
    finally:
        store.stop()


def write_store(folder: Path, program: str = "dvv") -> list[str]:
    """Stores two keys and shuts down cleanly. Returns the node's options."""
    flags = [f"--program={program}", "--members=1", "--id=1", f"--store=lmdb:{folder}"]
    with single_node(*flags) as (node, _, client):
        client.set("price", "euros=700")
        client.set("stock", "12")
        node.terminate()
        assert node.wait() == 0
    return flags


@pytest.mark.parametrize("program", ["ring", "register", "dvv", "dynamo"])
@pytest.mark.parametrize("old, new", [(b"=700", b"=300"), (b"price", b"prica")])
def test_damage_stops_a_running_node_for_good(program, old, new, tmp_path):
    flags = write_store(tmp_path, program)
    with single_node(*flags) as (node, _, client):
        damage(tmp_path, old, new)
        with pytest.raises(redis.ConnectionError):
            client.get("price")
        assert node.wait() == 70
        assert "damaged, and no other node has its keys" in node.stderr.read()
    assert "data.mdb is damaged" in refusal(*flags)


def test_a_program_without_anti_entropy_is_not_told_to_rejoin(tmp_path):
    flags = write_store(tmp_path)
    damage(tmp_path, b"=700", b"=300")
    assert "leave this node stopped" in refusal(*flags, "--members=1,2,3")


def test_an_entry_that_a_page_has_lost_is_detected(tmp_path):
    """Removes the first entry from the index at the start of each leaf page."""
    flags = write_store(tmp_path)
    data = bytearray((tmp_path / "data.mdb").read_bytes())
    leaf, header = 2, struct.Struct("=10xHHH")
    (page_size,) = struct.unpack_from("=I", data, 40)
    for page in range(0, len(data), page_size):
        kind, end, _ = header.unpack_from(data, page)
        if kind == leaf:
            index = page + header.size
            data[index : page + end - 2] = data[index + 2 : page + end]
            struct.pack_into("=H", data, page + 12, end - 2)
    (tmp_path / "data.mdb").write_bytes(data)
    assert "data.mdb is damaged" in refusal(*flags)
