"""Tests standalone nodes on loopback: startup, authentication and limits."""

import os
import select
import shutil
import signal
import socket
import subprocess
import time

import pytest
import redis

from tests.kit.real_store import NODE
from tests.kit.runtime import standalone_cluster
from tests.kit.runtime.standalone import (
    FRAME,
    NONCE_SIZE,
    PASSWORD,
    PROOF_SIZE,
    SECRET,
    Node,
    greeting,
    proof,
    receive,
    write_cluster,
)
from tests.kit.runtime.standalone_cluster import SETTINGS, Cluster
from tests.support import TIMEOUT_S, wait_until

AUTH = f"AUTH {PASSWORD}\r\n".encode()
NOAUTH = b"-NOAUTH Authentication required.\r\n"
cluster = standalone_cluster.cluster  # a fixture


# ---- Starting and stopping ----


@pytest.mark.parametrize("program", ["ring", "register", "dvv", "dynamo\nfirst 3"])
def test_a_local_cluster_needs_no_secret(program: str, cluster: Cluster) -> None:
    cluster.text = cluster.text.replace("register", program)
    for order in ("cab", "abc"):
        nodes = [cluster.start(name, secret=None) for name in order]
        wait_until(lambda: all(n.log().count("connected to") == 2 for n in nodes))
        if order == "cab":
            cluster.client("a", None).set("tea", "green")
        assert cluster.client("b", None).get("tea") == b"green"
        for node in nodes:
            node.stop()
        assert not list(cluster.folder.rglob("wal.log"))


@pytest.mark.parametrize(
    "old, new, theirs, ours",
    [
        ("test", "other", "cluster other", "cluster test"),
        ("register", "dvv", "program dvv", "program register"),
        ("node c", "node d", "nodes a b d", "nodes a b c"),
        ("node c", "w 1\nnode c", "w 1", "w 2"),
        ("node c", "tokens 80\nnode c", "tokens 80", "tokens 8"),
    ],
)
def test_both_nodes_report_a_different_setting(
    old: str, new: str, theirs: str, ours: str, cluster: Cluster
) -> None:
    a = cluster.start("a")
    cluster.text = cluster.text.replace(old, new)
    b = cluster.start("b")
    a.wait_for_log(f"it has '{theirs}', but this node has '{ours}'")
    b.wait_for_log(f"it has '{ours}', but this node has '{theirs}'")
    assert "connected to" not in a.log() + b.log()


def test_a_node_outlives_its_parent(cluster: Cluster) -> None:
    script = """sh -c 'echo $$ >&2; exec "$0" "$@"' "$0" "$@" & wait"""
    parent = cluster.start("a", command=["sh", "-c", script, NODE])
    pid = int(parent.log().split()[0])
    cluster.stack.callback(os.kill, pid, signal.SIGKILL)
    parent.kill()
    assert cluster.client("a").ping()


def test_only_settings_that_move_keys_are_permanent(cluster: Cluster) -> None:
    cluster.start("a").stop()
    file = write_cluster(cluster.folder / "a", cluster.text + "n 2")
    done = subprocess.run(
        [NODE, "--cluster", file, "--name=a"], capture_output=True, timeout=TIMEOUT_S
    )
    assert done.returncode == 70 and b"was created with 'n 3'" in done.stderr
    cluster.text += "w 3"
    cluster.start("a")


def test_a_node_that_lost_its_folder_needs_a_new_disk(cluster: Cluster) -> None:
    cluster.text = cluster.text.replace("register", "dynamo")
    a, b = cluster.start("a"), cluster.start("b")
    a.wait_for_log("connected to b")
    a.kill()
    b.kill()
    shutil.rmtree(cluster.folder / "b")
    for node in (cluster.start("a"), b := cluster.start("b", wait=False)):
        node.wait_for_log("a new folder and --disk=2")
        assert "connected to" not in node.log()
    assert "is ready" not in b.refusal()
    cluster.start("b", "--disk=2").stop()
    cluster.start("b").wait_for_log("connected to a")


def test_a_duplicate_name_does_not_lock_out_the_running_node(cluster: Cluster) -> None:
    cluster.text = cluster.text.replace("register", "dynamo")
    a, b = cluster.start("a"), cluster.start("b")
    b.wait_for_log("connected to a")
    for disk in (1, 2):
        file = write_cluster(cluster.folder / f"twin{disk}", cluster.text)
        flags = f"--disk={disk}", "--listen=127.0.0.2"
        twin = Node(cluster.stack, file, "a", *flags, wait=False)
        twin.wait_for_log("named a is already connected; check --name")
        twin.kill()
    a.stop()
    cluster.start("a").wait_for_log("connected to b")


def test_an_unreachable_node_names_the_port_to_open(cluster: Cluster) -> None:
    cluster.start("a")
    b = cluster.start("b", "--listen=127.0.0.2")
    b.wait_for_log(f"TCP port {cluster.peer_ports['b']} is open")
    assert "a has not connected back" in b.log()


def test_a_spare_node_joins_by_name(cluster: Cluster) -> None:
    text = cluster.text.replace("register", "dynamo\nn=2\nfirst = 2")
    cluster.text = text.replace("127.0.0.1 ", "127.0.0.1:")
    for name in "abc":
        cluster.start(name)
    client = cluster.client("a")
    for unknown in ("d", "9"):
        with pytest.raises(redis.ResponseError, match="name or number of a node"):
            client.execute_command("DYN.JOIN", unknown)
    client.execute_command("DYN.JOIN", "c")
    wait_until(lambda: b"members: 1 2 3" in client.execute_command("DYN.STATUS"))


def test_a_name_wins_over_the_id_of_another_node(cluster: Cluster) -> None:
    text = cluster.text.replace("register", "dynamo\nn 1\nfirst 1")
    cluster.text = text.replace("node b", "node 3").replace("node c", "node 2")
    cluster.start("a")
    client = cluster.client("a")
    client.execute_command("DYN.JOIN", "2")
    wait_until(lambda: b"members: 1 3\n" in client.execute_command("DYN.STATUS"))
    with pytest.raises(redis.ResponseError, match="^NOENT"):
        client.execute_command("DYN.LEAVE", "3")
    client.execute_command("DYN.LEAVE", "1")  # no node has this name


def test_vector_clocks_are_stamped_with_the_wall_clock(cluster: Cluster) -> None:
    cluster.text = cluster.text.replace("register", "vclock\nr 1\nw 1")
    cluster.start("a")
    cluster.client("a").set("k", "v")
    context, _ = cluster.client("a").execute_command("DYN.GET", "k")
    assert abs(int(context[32:48], 16) / 1000 - time.time()) < TIMEOUT_S


# ---- Peers ----


def test_only_a_fresh_proof_for_this_connection_is_accepted(cluster: Cluster) -> None:
    node = cluster.start("a")
    genuine, nonce = cluster.greet()
    recorded = proof(b"S", greeting(2, 1), nonce, 2, SETTINGS)
    genuine.sendall(recorded)
    response = receive(genuine, PROOF_SIZE)
    assert SETTINGS in response and SECRET not in response
    forgeries = [
        lambda n: recorded,
        lambda n: response,
        lambda n: proof(b"R", greeting(2, 1), n, 2, SETTINGS),
        lambda n: proof(b"S", greeting(2, 3), n, 2, SETTINGS),
        lambda n: proof(b"S", greeting(3, 1), n, 2, SETTINGS),
        lambda n: proof(b"S", greeting(2, 1), n, 2, SETTINGS, b""),
        lambda n: proof(b"S", greeting(2, 1), n, 2, SETTINGS, PASSWORD.encode()),
        lambda n: FRAME * 100,
    ]
    for forge in forgeries:
        peer, nonce = cluster.greet()
        peer.sendall(forge(nonce))
        assert not any(receive(peer))
    peer = cluster.connect(cluster.peer_ports["a"])
    peer.sendall(greeting(2, 1, version=2) + FRAME)
    assert receive(peer) == b""
    info = cluster.client("a").info()
    assert info["peers_refused"] == len(forgeries) + 1
    assert info["messages_received"] == 0
    assert "refused a peer at 127.0.0.1: it has a different secret" in node.log()
    assert node.log().count("refused a peer") <= 2
    genuine.sendall(FRAME)
    wait_until(lambda: cluster.client("a").info()["messages_received"] == 1)


def test_a_peer_without_fingerprints_is_refused(cluster: Cluster) -> None:
    node = cluster.start("a")
    peer, nonce = cluster.greet()
    peer.sendall(proof(b"S", greeting(2, 1), nonce, 2, SETTINGS, antientropy=b""))
    assert len(receive(peer)) == PROOF_SIZE
    node.wait_for_log("upgrade the whole cluster to 2.7.0 first")
    assert cluster.client("a").info()["peers_refused"] == 1


@pytest.mark.parametrize("message", ["a different secret", "but reached node 3"])
def test_the_wrong_listener_receives_nothing(message: str, cluster: Cluster) -> None:
    with socket.create_server(("127.0.0.1", cluster.peer_ports["b"])) as server:
        server.settimeout(TIMEOUT_S)
        node = cluster.start("a")
        peer = cluster.stack.enter_context(server.accept()[0])
    peer.settimeout(TIMEOUT_S)
    cluster.connect(cluster.ports["a"]).sendall(AUTH + b"SET tea green\r\n")
    wait_until(lambda: cluster.client("a").info()["messages_sent"] > 0)
    assert receive(peer, len(greeting(1, 2))) == greeting(1, 2)
    peer.sendall(bytes(NONCE_SIZE))
    reflected = receive(peer, PROOF_SIZE)
    of_c = proof(b"R", greeting(1, 2), reflected[:NONCE_SIZE], 3, SETTINGS)
    peer.sendall(reflected if "secret" in message else of_c)
    assert receive(peer) == b""
    node.wait_for_log(message)


# ---- Clients ----


def exchange(cluster: Cluster, commands: bytes) -> bytes:
    client = cluster.connect(cluster.ports["a"])
    client.sendall(commands + b"QUIT\r\n")
    return receive(client).removesuffix(b"+OK\r\n")


def test_a_client_needs_the_password(cluster: Cluster) -> None:
    node = cluster.start("a")
    commands = "GET k,SET k v,DYN.HELD k,DYN.STATUS,DYN.LEAVE 1,INFO,MULTI,HELLO 3,?"
    for command in commands.split(","):
        assert exchange(cluster, command.encode() + b"\r\n") == NOAUTH
    attempts = [f"AUTH admin {PASSWORD}"] + [
        f'{command} "{password}"'
        for command in ("AUTH", "AUTH default", "HELLO 3 AUTH default")
        for password in ("", PASSWORD[:-1] + "x", PASSWORD + "0", SECRET.decode())
    ]
    for attempt in attempts:
        replies = exchange(cluster, attempt.encode() + b"\r\nGET k\r\n")
        assert replies.startswith(b"-WRONGPASS") and replies.endswith(NOAUTH)
    assert exchange(cluster, AUTH + b"RESET\r\nGET k\r\n").endswith(NOAUTH)
    info = cluster.client("a").info()
    assert (info["requests"], info["passwords_refused"]) == (0, len(attempts))
    assert 1 <= node.log().count("client at 127.0.0.1: wrong password") <= 2
    for command in ("AUTH", "AUTH default", "HELLO 3 AUTH default"):
        replies = exchange(cluster, f"{command} {PASSWORD}\r\nPING\r\n".encode())
        assert replies.endswith(b"+PONG\r\n")


# ---- Limits ----


def test_only_unauthenticated_input_is_limited(cluster: Cluster) -> None:
    cluster.start("a")
    value = b"v" * 5000
    echo = b"*2\r\n$4\r\nECHO\r\n$5000\r\n" + value + b"\r\n"
    assert value in exchange(cluster, AUTH + echo)
    for excess in (echo, b"PING\r\n" * 400, b"\r\n" * 1100):
        assert b"PONG" not in exchange(cluster, excess + AUTH + b"PING\r\n")


def test_a_flood_displaces_only_itself_and_expires(cluster: Cluster) -> None:
    node = cluster.start("a", command=["prlimit", "--nofile=128", NODE])
    client = cluster.connect(cluster.ports["a"])
    peer, nonce = cluster.greet()
    remaining = []
    for name, port in {"client": cluster.ports, "peer": cluster.peer_ports}.items():
        flood = [cluster.connect(port["a"], "127.0.0.2") for _ in range(100)]
        message = f"127.0.0.2: the {name} port has reached its limit of "
        node.wait_for_log(message)
        kept = int(node.log().partition(message)[2].split()[0]) - 1
        assert 10 < kept < 32 and not any(map(receive, flood[:-kept]))
        remaining += flood[-kept:]
    assert not select.select(remaining, [], [], 0)[0]
    client.sendall(AUTH)
    peer.sendall(proof(b"S", greeting(2, 1), nonce, 2, SETTINGS))
    assert SETTINGS in receive(peer, PROOF_SIZE)
    assert not any(map(receive, remaining))
    client.sendall(b"QUIT\r\n")
    assert receive(client) == b"+OK\r\n+OK\r\n"
    peer.sendall(FRAME)
    wait_until(lambda: cluster.client("a").info()["messages_received"] == 1)
