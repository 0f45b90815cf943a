"""Tests that a node shares a bounded budget among its connections.

Requests have a long timeout, so that none fails on a slow machine.
overload_test.cc tests the limits themselves.
"""

import json
import signal
import socket
from contextlib import ExitStack, closing

import pytest
import redis

from tests.kit.real_store import NODE
from tests.measure.servers import Cluster
from tests.support import TIMEOUT_S, wait_until

LARGE = b"v" * 10**6


@pytest.fixture
def cluster(tmp_path):
    """Two replicas. Only node 1 writes a trace."""
    command = [str(NODE), "--program=dvv", "--give-up-ms=600000"]
    with closing(Cluster(2, None, command)) as nodes:
        nodes.start(2)
        nodes.command.append(f"--trace={tmp_path}/trace")
        nodes.start(1)
        for port in nodes.client_ports.values():
            wait_until(lambda: redis.Redis(port=port).info()["peers_up"] == 1)
        yield nodes


@pytest.fixture
def client(cluster):
    return redis.Redis(port=cluster.client_ports[1], socket_timeout=TIMEOUT_S)


@pytest.fixture
def connections(cluster):
    """Fifty connections to node 1, which have received only small values so far."""
    address = ("127.0.0.1", cluster.client_ports[1])
    with ExitStack() as stack:
        opened = [socket.create_connection(address, TIMEOUT_S) for _ in range(50)]
        for connection in map(stack.enter_context, opened):
            connection.sendall(b"GET none\r\n" * 20)
            assert connection.makefile("rb").read(100) == b"$-1\r\n" * 20
        yield opened


def send_at_once(cluster, connections, commands):
    cluster.processes[1].send_signal(signal.SIGSTOP)
    for connection in connections:
        connection.sendall(commands)
    cluster.processes[1].send_signal(signal.SIGCONT)


def test_stuck_requests_do_not_block_the_node(cluster, client, connections):
    before = client.info()["requests"]
    cluster.kill(2)
    send_at_once(cluster, connections, b"GET key\r\n" * 3)
    wait_until(lambda: client.info()["requests"] == before + 150)


def test_stalled_uploads_do_not_block_other_clients(client, connections):
    for connection in connections[:20]:
        connection.sendall(b"SET key " + LARGE[:70_000])
    assert client.set("key", LARGE)


def test_connections_take_turns(cluster, connections, tmp_path):
    send_at_once(cluster, connections, b"GET key\r\n" * 40)
    for connection in connections:
        assert connection.makefile("rb").read(200) == b"$-1\r\n" * 40
    cluster.kill(1)
    events = map(json.loads, (tmp_path / "trace").read_text().split("\n")[:-1])
    calls = [event["call"] for event in events if event.get("e") == "request"]
    first_half = calls[-2000:-1000]
    assert len({call.split(".")[0] for call in first_half}) == len(connections)


def test_a_burst_of_large_gets_overflows_no_queue(cluster, client, connections):
    """Node 1 serves only small values before the burst, so it underestimates the size
    of the replies."""
    replica = redis.Redis(port=cluster.client_ports[2])
    replica.set("key", LARGE)
    for _ in range(100):
        client.get("none")
    send_at_once(cluster, connections, b"GET key\r\n" * 2)
    expected = 2 * (b"$1000000\r\n" + LARGE + b"\r\n")
    for connection in connections:
        assert connection.makefile("rb").read(len(expected)) == expected
    assert replica.info()["messages_dropped"] == 0
