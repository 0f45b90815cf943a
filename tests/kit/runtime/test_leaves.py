"""Tests DYN.LEAVE with a lot of data, or with fewer than N remaining members, and
DYN.HELD after a membership change."""

from contextlib import ExitStack

import pytest

from tests.kit.real_store import NODE
from tests.kit.runtime.faulty_cluster import ITEM, FaultyCluster, members_of
from tests.support import wait_until

KEYS = [f"k{i}" for i in range(200)]
# Anti-entropy is off, so only rebalancing can move the keys.
SETTINGS = ("n 2", "sync-ms 0", "gossip-ms 50", "give-up-ms 60000")


@pytest.fixture
def stack():
    with ExitStack() as opened:
        yield opened


def wait_for_members(cluster, members):
    def is_complete(node):
        info = cluster.info(node)
        state = members_of(info), info["transition"], info["hints_pending"]
        return state == (members, "none", "0")

    wait_until(lambda: all(map(is_complete, cluster.running)))


def test_a_leave_needs_bounded_space_even_if_a_recipient_is_down(stack, tmp_path):
    cluster = FaultyCluster(stack, tmp_path, [NODE] * 4, "first 2", *SETTINGS)
    cluster.write(1, KEYS, padding=50_000)
    assert len(cluster.acknowledged) == len(KEYS)
    wait_for_members(cluster, {1, 2})
    database = cluster.data(1) / "store/data.mdb"
    size = database.stat().st_size

    cluster.crash(2)
    cluster.client(1).execute_command("DYN.JOIN", "n3")
    cluster.client(1).execute_command("DYN.LEAVE", "n1")
    wait_until(lambda: cluster.info(1)["members"] == "2,3")
    wait_until(lambda: cluster.items_on_disks()[3])
    info = cluster.info(1)
    assert info["transition"] == "scanning" and int(info["hints_pending"]) < 50

    cluster.client(1).execute_command("DYN.JOIN", "n4")
    cluster.client(1).execute_command("DYN.LEAVE", "n2")
    wait_for_members(cluster, {3, 4})
    wait_until(lambda: cluster.items_on_disks()[4] == cluster.acknowledged)
    assert database.stat().st_size < size + (8 << 20)


def test_a_new_member_returns_what_it_stores_while_earlier_rings_are_in_use(
    stack, tmp_path
):
    cluster = FaultyCluster(stack, tmp_path, [NODE] * 3, "first 2", *SETTINGS)
    cluster.write(1, KEYS[:20])
    cluster.client(1).execute_command("DYN.JOIN", "n3")
    wait_for_members(cluster, {1, 2, 3})
    # A restart brings back the earlier rings, and they stay while a member is down.
    cluster.crash(2)
    cluster.crash(3)
    cluster.start(3)
    held = [cluster.client(3).execute_command("DYN.HELD", key) for key in KEYS[:20]]
    stored = cluster.items_on_disks()[3]
    assert stored and set(ITEM.findall(b" ".join(held))) == stored


def test_concurrent_leaves_result_in_one_ring(stack, tmp_path):
    cluster = FaultyCluster(stack, tmp_path, [NODE] * 3, "first 2", *SETTINGS)
    cluster.client(1).execute_command("DYN.JOIN", "n3")
    wait_for_members(cluster, {1, 2, 3})
    cluster.write(1, KEYS[:20])
    cluster.partition([2])
    for node in (1, 2):
        cluster.client(node).execute_command("DYN.LEAVE", f"n{node}")
    cluster.partition([])
    wait_for_members(cluster, {2, 3})

    cluster.crash(3)
    cluster.start(3)
    wait_for_members(cluster, {2, 3})

    cluster.client(2).execute_command("DYN.JOIN", "n1")  # lets n2 leave
    wait_for_members(cluster, {1, 3})
    wait_until(lambda: not cluster.items_on_disks()[2])
    assert set().union(*cluster.items_on_disks().values()) == cluster.acknowledged
