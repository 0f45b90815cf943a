"""Checks INFO's safe_to_replace_disk field against the data on disk."""

import re
import shutil
import subprocess
from contextlib import ExitStack

import pytest
import redis

from tests.kit.real_store import NODE, Store
from tests.kit.runtime.faulty_cluster import FaultyCluster
from tests.kit.runtime.random_history import history_seeds, run_history
from tests.kit.runtime.standalone import Node
from tests.support import ROOT, TIMEOUT_S, wait_until

pytestmark = pytest.mark.thorough

KEYS = [f"k{i}" for i in range(200)]
# Long timeouts prevent spurious hints and keep anti-entropy from running.
QUIET = ("retry-ms 1000", "give-up-ms 60000", "sync-ms 3600000")


@pytest.fixture
def start(tmp_path_factory):
    """Returns a function that starts a cluster, and waits until it is safe."""
    with ExitStack() as stack:

        def start(count, *settings):
            folder = tmp_path_factory.mktemp("cluster")
            cluster = FaultyCluster(stack, folder, [NODE] * count, *settings)
            wait_until(lambda: all(map(cluster.is_safe, cluster.ids)))
            return cluster

        yield start


def wait_until_settled(cluster):
    def is_settled(node):
        info = cluster.info(node)
        return (info["hints_pending"], info["transition"]) == ("0", "none")

    wait_until(lambda: all(map(is_settled, cluster.running)))


def assert_stays_unsafe(cluster):
    """Asserts that no node reports "yes" during several rounds of audit reports."""

    def received(node):
        assert not cluster.is_safe(node)
        return int(cluster.info(node)["messages_received"])

    for node, before in [(node, received(node)) for node in cluster.running]:
        wait_until(lambda: received(node) > before + 3 * len(cluster.running))


@pytest.mark.parametrize("seed", history_seeds())
def test_a_random_history_has_no_false_yes(tmp_path, seed):
    run_history(tmp_path, seed, [NODE])


def test_the_oracle_finds_a_write_with_one_copy(start):
    cluster = start(2, "n 2", *QUIET)
    cluster.write(1, KEYS)
    says_yes = cluster.info(1) | {"safe_to_replace_disk": "yes"}
    cluster.lose_disk(2)
    cluster.info = lambda node: says_yes
    with pytest.raises(AssertionError, match="n1 would lose 200 of 200"):
        cluster.is_safe(1)


def test_the_answer_is_no_until_the_new_owners_have_their_keys(start):
    cluster = start(3, "n 2", "first 3", "gossip-ms 50", *QUIET)
    cluster.write(1, KEYS)
    cluster.crash(3)
    cluster.client(1).execute_command("DYN.LEAVE", "n3")
    wait_until(lambda: all(cluster.info(node)["members"] == "1,2" for node in (1, 2)))
    wait_until_settled(cluster)
    assert_stays_unsafe(cluster)


def test_the_answer_is_no_after_a_disk_with_hints_is_lost(start):
    probe = start(4, "n 2", *QUIET)
    probe.write(1, KEYS)
    disks = probe.items_on_disks()
    keys = [KEYS[int(item[1:-1])] for item in disks[1] & disks[2]]

    cluster = start(4, "n 2", "retry-ms 50", "give-up-ms 60000", "sync-ms 3600000")
    cluster.crash(1)
    cluster.crash(2)
    cluster.write(3, keys)  # nodes 3 and 4 store them as hints
    cluster.lose_disk(3)
    cluster.pause(4)  # so that its hints arrive after the other nodes have met
    for node in (1, 2, 3):
        cluster.start(node)
    for node in (1, 2, 3):
        wait_until(lambda: cluster.info(node)["incomplete_peers"] == "n4")
    cluster.resume(4)
    wait_until_settled(cluster)
    assert_stays_unsafe(cluster)


def test_the_answer_is_no_as_soon_as_a_peer_is_cut_off(start):
    cluster = start(3, *QUIET)
    cluster.partition([3])
    assert not cluster.is_safe(1)
    wait_until(lambda: cluster.info(1)["incomplete_peers"] == "n3")
    cluster.partition([])
    wait_until(lambda: cluster.is_safe(1))


def test_a_store_that_was_deleted_under_its_node_is_not_a_copy(start):
    cluster = start(3, *QUIET)
    shutil.rmtree(cluster.data(3))
    assert cluster.info(1)["safe_to_replace_disk"] == "no"
    cluster.running[3].wait_for_log("deleted, moved or replaced")


def test_the_documented_replacement_of_a_failed_disk(start):
    manual = (ROOT / "labs/framework/runtime/machines.md").read_text()
    cluster = start(3, re.search(r"(?m)^first \d", manual)[0], "sync-ms 100")
    cluster.write(1, KEYS[:20])
    cluster.crash(3)
    (cluster.data(3) / "store/wal.log").unlink()
    file = cluster.folder / "n3/cluster.conf"
    restart = [NODE, "--cluster", file, "--name=n3"]
    assert subprocess.run(restart, timeout=TIMEOUT_S).returncode == 70
    assert not cluster.is_safe(1)

    cluster.data(3).rename(cluster.folder / "failed")
    flag = re.search(r"--disk=\d", manual)[0]
    cluster.running[3] = Node(cluster.stack, file, "n3", flag)
    wait_until(lambda: cluster.is_safe(1))
    assert cluster.acknowledged and cluster.items_on_disks()[3] >= cluster.acknowledged


def test_a_pipeline_continues_after_info(start):
    pipeline = start(3, *QUIET).client(1).pipeline(transaction=False)
    replies = pipeline.info().set("k", "v").info("cluster").get("k").execute()
    assert replies[0].keys() == replies[2].keys() and replies[1::2] == [True, b"v"]


@pytest.mark.parametrize("hosted", [False, True])
def test_make_cluster_reports_a_refill(tmp_path, hosted):
    flags = ["--program=dynamo", f"--lab={ROOT}/labs/lab4-failure/lab.toml"]
    if hosted:  # as for a student's code
        flags += ["--node=", f"--host=lab4={ROOT}/build/hosts/solution/lab4/host"]
    store = Store(tmp_path, *flags, nodes=3)
    try:
        first, _, last = (
            redis.Redis(port=port, socket_timeout=TIMEOUT_S) for port in store.ports
        )
        for key in KEYS[:20]:
            first.set(key, "value")
        wait_until(lambda: first.info()["safe_to_replace_disk"] == "yes")
        (tmp_path / "stores/node-3").rename(tmp_path / "old")
        assert first.info()["safe_to_replace_disk"] == "no"
        wait_until(lambda: first.info()["safe_to_replace_disk"] == "yes")
        assert last.info()["disk"] == 2
        for key in KEYS[:20]:
            assert b"value" in last.execute_command("DYN.HELD", key)
    finally:
        store.stop()
