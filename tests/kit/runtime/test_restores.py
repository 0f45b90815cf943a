"""Tests standalone "dynamo" nodes, which keep running on an old copy of their data."""

import os
import shutil
import tarfile
from pathlib import Path

import pytest

from tests.kit.real_store import NODE
from tests.kit.runtime import restorable_cluster
from tests.kit.runtime.faulty_cluster import FaultyCluster
from tests.kit.runtime.random_restores import KEYS, run_restores
from tests.kit.runtime.restorable_cluster import Nodes
from tests.kit.runtime.standalone import proof_file
from tests.support import wait_until
from tests.thorough import is_thorough

NEW_ID = "a new actor ID"
nodes = restorable_cluster.nodes  # a fixture


def put(nodes: Nodes, name: str, value: str) -> None:
    nodes.client(name).execute_command("DYN.PUT", "cart", "", value)


def expect_cart(nodes: Nodes, *values: str) -> None:
    """Waits until all three nodes hold exactly these values."""
    for name in "abc":
        client = nodes.client(name)
        wait_until(lambda: client.info()["safe_to_replace_disk"] == "yes")
        _, found = client.execute_command("DYN.GET", "cart")
        assert sorted(found) == sorted(map(str.encode, values))


def clock_entries(nodes: Nodes) -> int:
    context, _ = nodes.client("a").execute_command("DYN.GET", "cart")
    return int(context[:8], 16)


@pytest.mark.thorough
def test_random_restores_lose_no_write_that_has_a_copy(tmp_path: Path) -> None:
    print(run_restores(tmp_path, 1, range(1000 if is_thorough() else 25), NODE))


@pytest.mark.parametrize("setting", ["", "w 1", "handoff-ms 4294967295"])
def test_a_put_survives_while_the_peer_that_knows_better_is_down(
    setting: str, nodes: Nodes
) -> None:
    nodes.text += f"{setting}\n"
    nodes.roll_back_a("b")
    nodes.kill("b")
    nodes.up("ca")
    put(nodes, "a", "tea")
    nodes.up("b")
    expect_cart(nodes, "jam", "tea")
    assert nodes.running["a"].log().count(NEW_ID) == 1


def test_copies_from_different_times_keep_all_their_keys(nodes: Nodes) -> None:
    nodes.up("abc")
    for name in "abc":
        put(nodes, name, name)
        nodes.stop(name)
        nodes.back_up(name)
        nodes.up(name)
    nodes.client("c").set("later", "rolled back")
    nodes.stop("abc")
    for name in "abc":
        nodes.restore(name)
    nodes.up("abc")
    for name in "abc":
        put(nodes, name, name.upper())
        assert nodes.running[name].log().count(NEW_ID) == 1
    expect_cart(nodes, *"abcABC")


def test_forwarded_puts_run_after_each_restore_of_one_backup(
    tmp_path: Path, nodes: Nodes
) -> None:
    """Each restore draws its operation numbers at random, so about half of them start
    below those that the peers remember."""
    cluster = FaultyCluster(
        nodes.stack, tmp_path, [NODE] * 3, "n 2", "give-up-ms 60000"
    )
    cluster.crash(1)
    backup = shutil.copytree(cluster.data(1), tmp_path / "backup")
    for _ in range(6):
        cluster.start(1)
        wait_until(lambda: cluster.info(1)["peers_up"] == "2")
        cluster.write(1, KEYS)
        assert cluster.running[1].log().count(NEW_ID) <= 1
        cluster.crash(1)
        shutil.rmtree(cluster.data(1))
        shutil.copytree(backup, cluster.data(1))
    assert len(cluster.acknowledged) == 6 * len(KEYS)
    assert cluster.acknowledged <= set().union(*cluster.items_on_disks().values())


def test_only_a_reboot_makes_clocks_grow(nodes: Nodes) -> None:
    nodes.up("ab")
    for restart in (nodes.stop, nodes.kill, nodes.kill, nodes.stop):
        nodes.client("a").set("cart", "jam")
        restart("a")
        nodes.start("a").kill()  # a run without writes
        nodes.up("a")
        assert NEW_ID not in nodes.running["a"].log()
    nodes.client("a").set("cart", "jam")
    assert clock_entries(nodes) == 1
    nodes.stop("a")
    proof_file(nodes.data("a")).unlink()
    nodes.up("a")
    nodes.client("a").set("cart", "jam")
    assert clock_entries(nodes) == 2


def test_a_peer_reveals_that_the_proof_was_restored_too(nodes: Nodes) -> None:
    nodes.up("ab")
    put(nodes, "a", "milk")
    nodes.stop("a")
    nodes.back_up("a")
    memory = proof_file(nodes.data("a")).read_bytes()
    nodes.up("a")
    put(nodes, "a", "jam")
    nodes.kill("ab")
    nodes.restore("a")
    proof_file(nodes.data("a")).write_bytes(memory)
    assert NEW_ID not in nodes.start("a").log()
    nodes.up("bc")
    nodes.running["a"].wait_for_log("a peer has seen a later state")
    put(nodes, "a", "tea")
    expect_cart(nodes, "milk", "jam", "tea")


def test_a_proof_that_others_could_change_is_not_used(nodes: Nodes) -> None:
    nodes.start("a").stop()
    proof = proof_file(nodes.data("a"))
    link = proof.with_suffix(".link")
    os.link(proof, link)
    nodes.stack.callback(link.unlink)
    assert "cannot keep a private file in /dev/shm" in nodes.start("a").log()


@pytest.mark.parametrize("flags", [(), ("--disk=2",)])
def test_a_copy_of_a_replaced_disk_keeps_its_data(
    flags: tuple[str, ...], nodes: Nodes
) -> None:
    nodes.text += "w 1\n"
    nodes.up("abc")
    nodes.stop("bc")
    put(nodes, "a", "milk")  # the backup has its only copy
    nodes.stop("a")
    nodes.back_up("a")
    shutil.rmtree(nodes.data("a"))
    nodes.up("bc")
    nodes.start("a", "--disk=2")
    put(nodes, "a", "jam")
    nodes.wait_for_copy("b")
    nodes.stop("a")
    nodes.restore("a")
    nodes.start("a", *flags)
    put(nodes, "a", "tea")
    expect_cart(nodes, "milk", "jam", "tea")
    nodes.stop("a")
    nodes.up("a")
    expect_cart(nodes, "milk", "jam", "tea")


def test_the_folders_of_version_3_are_upgraded_and_restored(nodes: Nodes) -> None:
    """The archive is from a 3.0.0 cluster in which each node had handled one put."""
    with tarfile.open(Path(__file__).parent / "released/folders.tar.gz") as archive:
        archive.extractall(nodes.folder / "backup")
    for name in "abc":
        shutil.copytree(nodes.folder / "backup" / name, nodes.data(name))
    nodes.up("abc")
    put(nodes, "a", "jam")
    nodes.stop("a")
    nodes.restore("a")
    nodes.up("a")
    put(nodes, "a", "tea")
    expect_cart(nodes, *"abc", "jam", "tea")
