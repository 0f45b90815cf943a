"""Tests standalone nodes that must refuse an outdated or empty data folder."""

import shutil
import signal
import socket
import struct
import subprocess
import time
from pathlib import Path

import pytest

from tests.kit.real_store import NODE
from tests.kit.runtime import restorable_cluster
from tests.kit.runtime.relay import Relay
from tests.kit.runtime.restorable_cluster import Nodes
from tests.kit.runtime.standalone import (
    NONCE_SIZE,
    PASSWORD,
    PROOF_SIZE,
    Node,
    greeting,
    proof,
    receive,
    write_cluster,
)
from tests.kit.runtime.standalone_cluster import SETTINGS
from tests.support import TIMEOUT_S, wait_until

OUT_OF_DATE = "has seen a later state of this node"
DVV = "dvv\nn 3\ngive-up-ms 60000"
nodes = restorable_cluster.nodes  # a fixture

# ---- Old copies ----


def test_a_node_without_replicas_refuses_an_old_copy(nodes: Nodes) -> None:
    nodes.configure("dynamo\nn 1\ngive-up-ms 60000")
    nodes.start("a").stop()
    nodes.back_up("a")
    nodes.up("abc")
    for number in range(20):
        nodes.client("b").set(f"key{number}", "jam")
    nodes.stop("a")
    nodes.restore("a")
    log = nodes.refusal("a")
    assert OUT_OF_DATE in log and "Keep any folder" in log and "--disk" not in log


def test_the_latest_folder_can_be_put_back(nodes: Nodes) -> None:
    """Node c accepts the old copy, but must not hold that against the latest one."""
    nodes.configure(DVV)
    nodes.start("a").stop()
    nodes.back_up("a")
    nodes.up("ab")
    nodes.client("a").set("cart", "jam")
    nodes.stop("a")
    shutil.copytree(nodes.data("a"), nodes.folder / "latest")
    nodes.restore("a")
    nodes.start("c")
    assert "put this node's latest folder back" in nodes.refusal("a")
    shutil.rmtree(nodes.data("a"))
    (nodes.folder / "latest").rename(nodes.data("a"))
    nodes.up("a")
    wait_until(lambda: nodes.client("a").info()["peers_up"] == 2)
    assert nodes.client("a").get("cart") == b"jam"


def test_a_refusal_holds_while_the_peers_are_down(nodes: Nodes) -> None:
    nodes.configure(DVV)
    nodes.roll_back_a("b")
    nodes.kill("b")
    nodes.start("b")
    assert OUT_OF_DATE in nodes.refusal("a")
    nodes.kill("b")
    assert OUT_OF_DATE in nodes.refusal("a")


def test_a_copy_of_a_running_node_is_refused(nodes: Nodes) -> None:
    nodes.configure(DVV)
    nodes.up("ab")
    nodes.client("a").set("cart", "milk")
    nodes.running["a"].process.send_signal(signal.SIGSTOP)
    nodes.back_up("a")
    nodes.running["a"].process.send_signal(signal.SIGCONT)
    nodes.client("a").set("cart", "jam")
    nodes.kill("a")
    nodes.restore("a")
    assert OUT_OF_DATE in nodes.refusal("a")


def test_a_copy_that_has_caught_up_stops_when_a_peer_returns(nodes: Nodes) -> None:
    nodes.configure(DVV)
    nodes.roll_back_a("b")
    nodes.kill("b")
    nodes.start("c")
    for _ in range(2):
        nodes.up("a")
        for number in range(20):
            nodes.client("a").set("other", number)
        nodes.stop("a")
    # Node c relays the copy's higher position to b before a meets b.
    nodes.up("b")
    wait_until(lambda: nodes.client("b").get("other") == b"19")
    nodes.kill("bc")
    nodes.start("a")
    nodes.start("b")
    assert OUT_OF_DATE in nodes.running["a"].refusal()


def test_a_peer_that_has_the_write_second_hand_refuses(nodes: Nodes) -> None:
    nodes.configure(DVV)
    nodes.roll_back_a("b")
    nodes.up("c")
    wait_until(lambda: nodes.client("c").get("cart") == b"jam")  # causes a read repair
    nodes.wait_for_copy("c")
    nodes.kill("bc")
    nodes.start("c")
    assert "c " + OUT_OF_DATE in nodes.refusal("a")


def test_no_write_is_acknowledged_before_a_slow_peer_responds(nodes: Nodes) -> None:
    nodes.configure("dvv\nn 3\nw 1")
    nodes.roll_back_a("b")
    relay = Relay(nodes.stack, nodes.peer_ports["b"])
    relay.is_open.clear()
    nodes.running["b"].process.send_signal(signal.SIGSTOP)  # so that it cannot dial a
    nodes.text = nodes.text.replace(f" {nodes.peer_ports['b']}\n", f" {relay.port}\n")
    node = nodes.start("a", wait=False)
    node.wait_for_log("cannot reach c")
    client = nodes.connect(nodes.ports["a"])
    client.sendall(f'AUTH {PASSWORD}\r\nDYN.PUT cart "" tea\r\n'.encode())
    time.sleep(0.4)
    nodes.running["b"].process.send_signal(signal.SIGCONT)
    relay.is_open.set()
    assert receive(client) == b"" and OUT_OF_DATE in node.refusal()


def test_a_copy_from_before_an_upgrade_is_refused(nodes: Nodes) -> None:
    """The proofs of this test are those of a release without positions."""
    nodes.configure("register\ngive-up-ms 60000")
    nodes.up("ab")
    nodes.client("b").set("cart", "jam")
    nodes.kill("ab")
    node = nodes.start("a")
    disk = (1, int((nodes.data("b") / "disks").read_text().split()[3], 16))
    peer, nonce = nodes.greet()
    peer.sendall(proof(b"S", greeting(2, 1), nonce, 2, SETTINGS, disk=disk))
    reported = struct.unpack_from(">IQ", receive(peer, PROOF_SIZE), NONCE_SIZE + 16)
    assert reported[0] == 1 and reported != disk  # this makes that release stop
    node.wait_for_log("an earlier release on an old copy")


# ---- Starts that must not be refused ----


def test_killed_nodes_restart_in_any_order(nodes: Nodes) -> None:
    nodes.configure(DVV)
    for number, order in enumerate(["abc", "cba", "bca"]):
        nodes.up(order)
        for name in order:
            nodes.client(name).set(name, number)
        nodes.kill(order)
        nodes.start(order[0]).kill()  # a run that no peer has seen
    nodes.up("abc")


def test_all_nodes_can_be_restored_from_one_backup(nodes: Nodes) -> None:
    nodes.configure(DVV)
    nodes.up("abc")
    nodes.client("a").set("cart", "milk")
    nodes.stop("abc")
    for name in "abc":
        nodes.back_up(name)
    nodes.up("abc")
    for name in "abc":
        nodes.client(name).set("cart", "jam")
    nodes.stop("abc")
    for name in "abc":
        nodes.restore(name)
    nodes.up("cab")
    assert nodes.client("b").get("cart") == b"milk"


def test_deleting_the_lists_of_disks_accepts_mixed_copies(nodes: Nodes) -> None:
    nodes.configure(DVV)
    nodes.roll_back_a("b")
    assert OUT_OF_DATE in nodes.refusal("a")
    nodes.stop("b")
    for name in "ab":
        (nodes.data(name) / "disks").unlink()
    nodes.up("ab")
    assert nodes.client("a").get("cart") == b"jam"


def test_a_frozen_peer_does_not_delay_the_start_until_it_times_out(
    nodes: Nodes,
) -> None:
    nodes.up("abc")
    nodes.running["b"].process.send_signal(signal.SIGSTOP)
    nodes.kill("a")
    assert "cannot reach b" not in nodes.start("a").log().partition("is ready")[0]


# ---- Refused starts ----


@pytest.mark.parametrize("exists", [False, True])
@pytest.mark.parametrize(
    "program, flag, wrapper, message",
    [
        ("dynamo", "--listen=127.0.0.2", [], "address already in use"),
        ("masking\nf 1", "--log-mb=1", [], "failed to open"),
        ("dynamo", "--trace=.", [], "cannot open the trace"),
        ("dynamo", "--log-mb=1", ["prlimit", "--fsize=100000"], "ulimit -f"),
        ("dynamo", "--log-mb=1", ["prlimit", "--nofile=30"], "ulimit -n"),
    ],
)
def test_a_refused_start_leaves_no_files(
    program: str,
    flag: str,
    wrapper: list[str],
    message: str,
    exists: bool,
    nodes: Nodes,
) -> None:
    nodes.configure(program)
    nodes.stack.enter_context(
        socket.create_server(("127.0.0.2", nodes.peer_ports["a"]))
    )
    if exists:
        nodes.data("a").mkdir(parents=True)
    node = nodes.start("a", flag, command=[*wrapper, NODE], wait=False)
    assert message in node.refusal()
    assert nodes.data("a").exists() == exists and not list(nodes.data("a").glob("*"))


def test_a_late_refusal_keeps_only_a_folder_with_writes(nodes: Nodes) -> None:
    nodes.configure("dvv\nn 3\nr 1\nw 1")
    nodes.up("ab")
    nodes.kill("ab")
    shutil.rmtree(nodes.data("a"))
    for has_write in (False, True):
        node = nodes.start("a")
        if has_write:
            nodes.client("a").execute_command("DYN.PUT", "cart", "", "tea")
        nodes.start("b")
        assert "put that folder back" in node.refusal()
        assert nodes.data("a").exists() == has_write
        nodes.kill("b")


def test_a_second_process_leaves_a_new_folder_alone(nodes: Nodes) -> None:
    nodes.start("a")
    file = write_cluster(nodes.folder / "twin", nodes.text)
    twin = Node(nodes.stack, file, "a", f"--data={nodes.data('a')}", wait=False)
    assert "another process is using" in twin.refusal()
    nodes.stop("a")
    assert (nodes.data("a") / "store/data.mdb").exists()


def test_a_node_without_a_cluster_file_leaves_no_files(tmp_path: Path) -> None:
    flags = f"--store=lmdb:{tmp_path}", f"--witness={tmp_path}/witness"
    command = [str(NODE), "--program=none", "--members=1", "--id=1", *flags]
    assert subprocess.run(command, input=b"", timeout=TIMEOUT_S).returncode == 70
    assert not list(tmp_path.iterdir())
