"""Tests that an operator's mistakes and a client's excesses lose no data."""

import os
import random
import re
import resource
import shutil
import socket
import subprocess
import sys
from contextlib import closing, contextmanager

import pytest
import redis

from tests.kit.real_store import NODE, Store
from tests.kit.runtime.launcher import FAST_RESTART, launch
from tests.kit.runtime.redis_clients import put, single_node, versions
from tests.measure.bench_scale import heap_mb
from tests.measure.servers import Cluster
from tests.support import ROOT, TIMEOUT_S, wait_until


@contextmanager
def running(folder, *flags, nodes=3):
    folder.mkdir(exist_ok=True)
    store = Store(folder, FAST_RESTART, *flags, nodes=nodes)
    try:
        yield store
    finally:
        store.stop()


def replace(folder, source):
    shutil.rmtree(folder)
    shutil.copytree(source, folder)


# ---- Folders and peers that belong elsewhere ----


@pytest.mark.parametrize(
    "source, message",
    [("other/stores/node-3", "belongs to cluster"), ("stores/node-2", "to node 2")],
)
def test_a_foreign_folder_is_refused(source, message, tmp_path):
    for folder, value in ((tmp_path / "other", "theirs"), (tmp_path, "ours")):
        with running(folder, "-w3") as store:
            put(store, 1, "key", value)
    replace(tmp_path / "stores/node-3", tmp_path / source)
    with running(tmp_path) as store:
        assert message in store.output()
        assert re.search("node 3 .* down", store.output())
        assert versions(store, 1, "key") == [b"ours"]


@pytest.mark.parametrize("cluster, receiver", [(b"other", 1), (b"ours", 3)])
def test_a_misdirected_peer_is_refused(cluster, receiver):
    with single_node("--members=1,2,3", "--cluster=ours") as (node, port, client):
        with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as peer:
            peer.sendall(b"\x30\0\0\0dynamo 2\2\0\0\0" + bytes([receiver, 0, 0, 0]))
            peer.sendall(cluster.ljust(32, b"\0"))
            assert peer.recv(1) == b""
        assert (
            f"node 2 of cluster {cluster.decode()} tried to reach node {receiver}, but "
            "this is node 1 of cluster ours"
        ) in node.stderr.readline()
        assert client.info()["peers_refused"] == 1


def test_a_node_takes_its_cluster_from_its_store(tmp_path):
    for flags in (["--cluster=ours"], []):
        with single_node(f"--store=lmdb:{tmp_path}", *flags) as (_, _, client):
            assert client.info()["cluster"] == "ours"


@pytest.mark.parametrize("flags", [[], ["--cluster=default"], ["--cluster=ours"]])
def test_a_node_without_a_cluster_name_warns(flags):
    with single_node("--members=1,2,3", *flags) as (node, _, _):
        node.terminate()
        assert ("--cluster=NAME" in node.stderr.read()) == (not flags)


@pytest.mark.parametrize(
    "change",
    [
        "rm -r data",
        "rm data/node/wal.log",
        "rm data/node/data.mdb",
        "mv data moved",
        "mv data moved && cp -a moved data",
    ],
)
def test_a_node_stops_when_its_store_disappears(change, tmp_path):
    (tmp_path / "data/node").mkdir(parents=True)
    with single_node(f"--store=lmdb:{tmp_path}/data/node") as (node, _, client):
        client.set("key", "before")
        subprocess.run(change, shell=True, cwd=tmp_path, check=True)
        with pytest.raises(redis.ConnectionError):
            client.set("key", "after")
        assert node.wait() == 70
        assert "deleted, moved or replaced" in node.stderr.read()


def test_a_new_log_has_no_unwritten_blocks(tmp_path):
    with single_node(f"--store=lmdb:{tmp_path}"), open(tmp_path / "wal.log") as log:
        assert os.lseek(log.fileno(), 0, os.SEEK_HOLE) == 8 << 20


# ---- Backups ----


def test_the_documented_backup_and_restore_can_be_repeated(tmp_path):
    manual = (ROOT / "labs/framework/runtime/operations.md").read_text()
    backup, restore = re.findall(r"(?s)```sh\n(.*?)```", manual)[:2]
    data = f"--data={tmp_path}/build/cluster"

    def succeeds(command):
        return subprocess.run(command, shell=True, cwd=tmp_path).returncode == 0

    (tmp_path / "backup/node-1").mkdir(parents=True)
    (tmp_path / "backup/node-1/wal.log").write_text("left over")
    assert not succeeds(restore)
    for value in ("old", "new"):
        with running(tmp_path, data, nodes=1) as store:
            redis.Redis(port=store.port).set("key", value)
            assert not succeeds(backup) and not succeeds(restore)
        assert not [*tmp_path.glob("backup.??????"), *tmp_path.glob("build/cluster.*")]
        assert succeeds(backup)
    assert (tmp_path / "backup.~1~/node-1/wal.log").read_text() == "left over"
    shutil.rmtree(tmp_path / "build")
    assert not succeeds(backup)
    for _ in range(2):
        assert succeeds(restore)
        with running(tmp_path, data, nodes=1) as store:
            client = redis.Redis(port=store.port)
            assert client.get("key") == b"new"
            client.set("key", "discarded")


@pytest.mark.parametrize("program", ["register", "dvv", "dynamo"])
def test_an_old_copy_of_one_node_is_refused(program, tmp_path):
    """The copy is made while the node runs, so a count of restarts would miss it."""
    folder = tmp_path / "stores/node-1"
    with running(tmp_path, f"--program={program}", "-w3") as store:
        client = redis.Redis(port=store.port)
        client.set("key", "old")
        shutil.copytree(folder, tmp_path / "backup")
        client.set("key", "new")
    shutil.copytree(folder, tmp_path / "latest")
    replace(folder, tmp_path / "backup")
    with running(tmp_path, f"--program={program}") as store:
        assert "lacks this node's last writes" in store.output()
        # Follow the advice in the message.
        folder.rename(tmp_path / "refused")
        if program != "dynamo":
            (tmp_path / "latest").rename(folder)
        store.wait("node 1 restarts", lambda: "node 1 is up again" in store.output())
        assert redis.Redis(port=store.port).get("key") == b"new"


@pytest.mark.parametrize("clean", [True, False])
def test_a_log_from_a_later_run_is_refused(clean, tmp_path):
    flags = ["--program=dvv", "--members=1", "--id=1", f"--store=lmdb:{tmp_path}"]
    with single_node(*flags) as (node, _, _):
        if clean:
            node.terminate()
            assert node.wait() == 0
        backup = (tmp_path / "data.mdb").read_bytes()
    with single_node(*flags) as (_, _, client):
        client.set("key", "mistake")
    (tmp_path / "data.mdb").write_bytes(backup)
    done = subprocess.run([NODE, *flags], input="", capture_output=True, text=True)
    assert done.returncode == 70
    assert ("from a later run" if clean else "writes are missing") in done.stderr
    assert (tmp_path / "data.mdb").read_bytes() == backup


def test_a_replaced_disk_cannot_return(tmp_path):
    folder = tmp_path / "stores/node-1"
    with running(tmp_path, "--program=dynamo"):
        pass
    folder.rename(tmp_path / "old")
    with running(tmp_path, "--program=dynamo"):
        pass
    replace(folder, tmp_path / "old")
    with running(tmp_path, "--program=dynamo") as store:
        assert "is disk 1 of this node" in store.output()


def test_only_a_backup_of_a_stopped_cluster_can_be_restored(tmp_path):
    stores = tmp_path / "stores"
    with running(tmp_path) as store:
        put(store, 1, "key", "saved")
        shutil.copytree(stores, tmp_path / "live/stores")
    shutil.copytree(stores, tmp_path / "stopped")
    with running(tmp_path) as store:
        put(store, 1, "key", "later")
    assert "had not been stopped" in launch(tmp_path / "live", "--nodes=3")
    replace(stores, tmp_path / "stopped")
    with running(tmp_path) as store:
        put(store, 1, "key", "after")
        assert versions(store, 2, "key") == [b"after", b"saved"]


def test_a_live_copy_is_refused_if_it_overwrites_the_original(tmp_path):
    with running(tmp_path):
        shutil.copytree(tmp_path / "stores", tmp_path / "live")
    shutil.copytree(tmp_path / "live", tmp_path / "stores", dirs_exist_ok=True)
    assert "had not been stopped" in launch(tmp_path, "--nodes=3")


def test_a_store_from_before_a_restore_is_refused(tmp_path):
    """That store has more writes than the restored one, but lacks the latest."""
    stores = tmp_path / "stores"
    with running(tmp_path):
        pass
    shutil.copytree(stores, tmp_path / "backup")
    with running(tmp_path, "-w3") as store:
        for number in range(20):
            put(store, 1, number, "abandoned")
    stores.rename(tmp_path / "replaced")
    shutil.copytree(tmp_path / "backup", stores)
    with running(tmp_path) as store:
        put(store, 1, "key", "latest")
    replace(stores / "node-1", tmp_path / "replaced/node-1")
    with running(tmp_path) as store:
        assert "lacks this node's last writes" in store.output()


def test_a_cluster_restarts_after_its_launcher_is_killed(tmp_path):
    with running(tmp_path) as store:
        put(store, 1, "key", "kept")
        store.process.kill()
    with running(tmp_path) as store:
        store.wait("node 1 runs", lambda: re.search("node 1 .*process", store.output()))
        assert versions(store, 1, "key") == [b"kept"]


# ---- Damage and full disks ----


def test_damage_is_reported_while_running(tmp_path):
    """Overwrites the structure of the tree's pages in several seeded ways."""
    for seed in range(8):
        folder = tmp_path / str(seed)
        folder.mkdir()
        with single_node(f"--store=lmdb:{folder}") as (node, _, client):
            for number in range(100):
                client.set(f"key {number}", "v" * 500)
            node.terminate()
            node.wait()
        with single_node(f"--store=lmdb:{folder}") as (node, _, client):
            page, garbage = resource.getpagesize(), random.Random(seed).randbytes
            with open(folder / "data.mdb", "r+b") as file:
                for at in range(2 * page, file.seek(0, 2), page):
                    file.seek(at + 12 * (seed % 2))
                    file.write(garbage(64))
            with pytest.raises(redis.ConnectionError):
                for number in range(100):
                    client.set(f"key {number}", "new")
            assert node.wait() == 70, seed
            assert "data.mdb is damaged" in node.stderr.read(), seed


def test_the_witness_detects_damage_at_the_end_of_the_log(tmp_path):
    with running(tmp_path, nodes=1) as store:
        put(store, 1, "key", "value")
        shutil.copytree(tmp_path / "stores/node-1", tmp_path / "crashed")
    replace(tmp_path / "stores/node-1", tmp_path / "crashed")
    with open(tmp_path / "stores/node-1/wal.log", "r+b") as log:
        log.write(bytes(4096))
    assert "wal.log is damaged" in launch(tmp_path, "--nodes=1")


def test_a_full_disk_is_reported_and_loses_nothing(tmp_path):
    disk = tmp_path / "disk"
    disk.mkdir()
    mount = ["mount", "-t", "tmpfs", "-o", "size=12m", "tmpfs", disk]
    if subprocess.run(mount, capture_output=True).returncode != 0:
        pytest.skip("cannot mount a small file system")
    try:
        stored = 0
        with single_node(f"--store=lmdb:{disk}") as (node, _, client):
            with pytest.raises(redis.ConnectionError):
                while client.set(stored, "v" * 30_000):
                    stored += 1
            assert node.wait() == 70
            assert "is full; free up some space" in node.stderr.read()
        subprocess.run(["mount", "-o", "remount,size=60m", disk], check=True)
        with single_node(f"--store=lmdb:{disk}") as (_, _, client):
            assert stored > 50
            assert all(client.get(number) for number in range(stored))
    finally:
        subprocess.run(["umount", disk], check=True)


# ---- Limits ----


def test_a_key_with_too_many_versions_can_be_read_and_overwritten():
    """Two nodes that cannot reach each other each accept 600 versions."""
    with closing(Cluster(3, None, [str(NODE), "--program=dvv", "--w=1"])) as cluster:
        clients = []
        for node in (1, 2):
            cluster.start(node, connect=False)
            clients.append(redis.Redis(port=cluster.client_ports[node]))
            for number in range(600):
                clients[-1].execute_command("DYN.PUT", "key", "", f"{node} {number}")
        cluster.connect(1)
        _, values = clients[0].execute_command("DYN.GET", "key")
        assert len(set(values)) == 1200
        with pytest.raises(redis.ResponseError, match="CONFLICT 1200 versions"):
            clients[1].get("key")
        assert clients[1].set("key", "one")
        assert clients[1].get("key") == b"one"


def test_slow_clients_cannot_exhaust_memory():
    with closing(Cluster(3, None, [str(NODE), "--program=dvv"])) as cluster:
        for node in cluster.ids:
            cluster.start(node)
        port, pid = cluster.client_ports[1], cluster.processes[1].pid
        client = redis.Redis(port=port)
        client.set("key", "v" * 2**20)
        with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as slow:
            slow.sendall(b"GET key\r\n" * 600)
            peak, replies = 0, slow.makefile("rb")
            for _ in range(600):
                assert replies.readline() == b"$1048576\r\n"
                replies.read(2**20 + 2)
                peak = max(peak, heap_mb(pid))
        # Gets that are waiting for a late third reply add to this on a busy machine.
        assert peak < 300


@pytest.mark.parametrize("small_gets, limit", [(0, 4), (200, 32)])
def test_a_connection_has_few_requests_in_flight(small_gets, limit):
    """A connection gets the higher limit once its responses have proved to be small."""
    command = [str(NODE), "--program=dvv", "--give-up-ms=600000"]
    with closing(Cluster(3, None, command)) as cluster:
        cluster.start(1)
        cluster.start(2)
        address = ("127.0.0.1", cluster.client_ports[1])
        client = redis.Redis(*address)
        with socket.create_connection(address, TIMEOUT_S) as slow:
            slow.sendall(b"GET key\r\n" * small_gets)
            assert slow.makefile("rb").read(5 * small_gets) == b"$-1\r\n" * small_gets
            cluster.kill(2)
            slow.sendall(b"GET key\r\n" * 600)
            wait_until(lambda: client.info()["requests"] >= small_gets + limit)
            assert client.info()["requests"] == small_gets + limit


def test_clients_that_never_read_are_evicted():
    with single_node() as (_, _, client):
        client.set("key", "v" * 2**20)
        address = ("127.0.0.1", client.connection_pool.connection_kwargs["port"])
        slow = [socket.socket() for _ in range(200)]
        for connection in slow:
            # With large segments, the kernel would buffer megabytes per connection.
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)
            connection.connect(address)
            connection.sendall(b"GET key\r\n" * 100)
        wait_until(lambda: client.info()["clients_evicted"] > 0)
        assert len(client.get("key")) == 2**20
        for connection in slow:
            connection.close()


# ---- Membership and large stores ----


def test_info_shows_the_state_of_the_cluster():
    command = [str(NODE), "--program=dynamo", "--gossip-ms=50", "--handoff-ms=50"]
    with closing(Cluster(3, None, command)) as cluster:
        cluster.start(1)
        cluster.start(2)
        client = redis.Redis(port=cluster.client_ports[1])
        for number in range(5):
            client.set(number, "v")
        wait_until(lambda: client.info()["hints_pending"] == 5)
        wait_until(lambda: client.info()["suspects"] == 3)
        assert client.info()["members"] == "1,2,3"
        with pytest.raises(redis.ResponseError, match="fewer than N members"):
            client.execute_command("DYN.LEAVE", 3)
        cluster.start(3)
        wait_until(lambda: client.info()["hints_pending"] == 0)
        assert client.info()["suspects"] == ""


def test_a_large_store_rebuilds_complete_trees(tmp_path):
    """Only anti-entropy can refill node 3, from trees that were built in steps."""
    keys, command = 5000, [str(NODE), "--program=dynamo", "--sync-ms=50"]
    with closing(Cluster(3, tmp_path, [*command, "--sloppy=0"])) as cluster:
        cluster.start(1)
        cluster.start(2)
        pipeline = redis.Redis(port=cluster.client_ports[1]).pipeline(False)
        for number in range(keys):
            pipeline.set(number, "v")
        pipeline.execute()
        cluster.close()
        for node in cluster.ids:
            cluster.start(node)
        pipeline = redis.Redis(port=cluster.client_ports[3]).pipeline(False)

        def is_refilled():
            for number in range(keys):
                pipeline.execute_command("DYN.HELD", number)
            return all(pipeline.execute())

        wait_until(is_refilled)


def test_no_key_is_missed_while_a_large_store_changes():
    done = subprocess.run(
        [sys.executable, "-m", "tests.measure.bench_scale", "--keys=8000"],
        cwd=ROOT,
        capture_output=True,
        text=True,
    )
    assert "missed a stored key: 0\n" in done.stdout, done.stdout + done.stderr
