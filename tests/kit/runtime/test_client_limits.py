"""Tests that long pipelines and idle connections cannot block a node."""

import re
import socket
import time
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest

from tests.kit.real_store import NODE
from tests.kit.runtime import standalone_cluster
from tests.kit.runtime.redis_clients import single_node
from tests.kit.runtime.standalone import PASSWORD, SECRET, greeting, receive
from tests.kit.runtime.standalone_cluster import Cluster
from tests.support import TIMEOUT_S, wait_until

MB = 1 << 20
LARGE = b"v" * MB
cluster = standalone_cluster.cluster  # a fixture


def peak_mb(pid: int) -> int:
    status = Path(f"/proc/{pid}/status").read_text()
    return int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) // 1024


def connect(client) -> socket.socket:
    port = client.connection_pool.connection_kwargs["port"]
    return socket.create_connection(("127.0.0.1", port), TIMEOUT_S)


def echo(value: bytes) -> bytes:
    return b"*2\r\n$4\r\nECHO\r\n$%d\r\n%s\r\n" % (len(value), value)


# ---- Pipelines ----


@pytest.mark.parametrize("gets, sets", [(20, 20), (150, 10), (15, 150)])
def test_redis_py_finishes_a_pipeline(gets: int, sets: int) -> None:
    """Either the commands or the replies may exceed the node's buffers."""
    with single_node() as (node, _, client):
        client.set("read", LARGE)
        pipeline = client.pipeline(transaction=False)
        for _ in range(gets):
            pipeline.get("read")
        for _ in range(sets):
            pipeline.set("written", LARGE)
        assert pipeline.execute() == [LARGE] * gets + [True] * sets
        assert peak_mb(node.pid) < 100


def test_a_pipeline_that_cannot_fit_is_closed() -> None:
    with single_node() as (node, _, client), connect(client) as connection:
        with pytest.raises(ConnectionError):
            for _ in range(1000):
                connection.sendall(echo(LARGE))
        assert client.info()["clients_evicted"] == 1
        assert "fewer commands per pipeline" in node.stderr.readline()
        assert peak_mb(node.pid) < 200


@pytest.mark.parametrize(
    "count, commands",
    [(40, echo(LARGE)), (300, b"GET large\r\n" * 10_000)],
    ids=["large commands", "large replies"],
)
def test_clients_that_never_read_share_one_limit(count: int, commands: bytes) -> None:
    with single_node() as (node, _, client), ExitStack() as stack:
        client.set("large", LARGE)
        unsent: dict[socket.socket, bytes | memoryview] = {}
        for _ in range(count):
            connection = stack.enter_context(socket.socket())
            # With small segments, the kernel buffers fewer of the replies.
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)
            connection.connect(("127.0.0.1", client.get_connection_kwargs()["port"]))
            connection.setblocking(False)
            unsent[connection] = b""

        # A slow machine may not fill the buffers in time, but then the test passes.
        deadline = time.monotonic() + 1
        while time.monotonic() < deadline:
            for connection in unsent:
                with suppress(BlockingIOError, ConnectionError):
                    data = unsent[connection] or memoryview(commands)
                    unsent[connection] = data[connection.send(data) :]
            client.ping()
        assert client.get("large") == LARGE
        assert peak_mb(node.pid) < 220


def test_commands_that_were_read_ahead_survive_the_end_of_input() -> None:
    with single_node() as (_, _, client), connect(client) as connection:
        connection.sendall(echo(LARGE) * 40 + b"SET last done\r\n")
        connection.shutdown(socket.SHUT_WR)
        replies = connection.makefile("rb").read()
        assert len(replies) > 40 * MB and replies.endswith(b"+OK\r\n")


# ---- File descriptors ----


@pytest.mark.parametrize("secret", [None, SECRET])
def test_idle_connections_leave_room_for_peers(
    secret: bytes | None, cluster: Cluster
) -> None:
    cluster.text += "give-up-ms 60000"
    node = cluster.start("a", secret=secret, command=["prlimit", "--nofile=64", NODE])
    client = cluster.client("a", secret and PASSWORD)
    client.ping()
    replies = []
    for _ in range(70):
        idle = cluster.connect(cluster.ports["a"])
        idle.sendall(f"AUTH {PASSWORD}\r\n".encode() * bool(secret) + b"PING\r\n")
        replies.append(idle.recv(100))
    assert b"-ERR too many clients" in replies[-1] + receive(idle)
    assert "raise the limit on open files" in node.log()
    for _ in range(70):
        cluster.connect(cluster.ports["a"])
        cluster.connect(cluster.peer_ports["a"])
        cluster.connect(cluster.peer_ports["a"]).sendall(greeting(3, 1, version=2))
    cluster.start("b", secret=secret)
    assert client.set("tea", "green")
    wait_until(lambda: client.info()["clients_refused"] > 40)
    assert "too many open files" not in node.log()


def test_a_node_names_the_limit_that_it_needs(cluster: Cluster) -> None:
    node = cluster.start("a", command=["prlimit", "--nofile=30", NODE], wait=False)
    (needed,) = re.findall(r"at least (\d+) \(ulimit -n\)", node.refusal())
    cluster.start("a", command=["prlimit", f"--nofile={needed}", NODE])
    cluster.start("b")
    wait_until(lambda: cluster.client("a").info()["peers_up"] == 1)
