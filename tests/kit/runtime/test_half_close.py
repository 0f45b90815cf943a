"""Tests that a client that closes its sending side still gets all its replies."""

import signal
import socket
import struct
import time

import pytest

from tests.kit.runtime import standalone_cluster
from tests.kit.runtime.redis_clients import single_node
from tests.kit.runtime.standalone import receive
from tests.support import TIMEOUT_S, wait_until

LARGE = b"v" * (1 << 20)
OK = b"+OK\r\n"
cluster = standalone_cluster.cluster  # a fixture


def send_and_close(port: int, commands: bytes) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", port), TIMEOUT_S)
    connection.sendall(commands)
    connection.shutdown(socket.SHUT_WR)
    return connection


def replies(connection: socket.socket) -> bytes:
    with connection:
        return receive(connection, 1 << 24)


def start(cluster, names: str):
    """Starts nodes whose requests never time out. Returns a client of node a."""
    cluster.text += "give-up-ms 600000\n"
    nodes = [cluster.start(name, secret=None) for name in names]
    return nodes, cluster.client("a", None)


@pytest.mark.parametrize(
    "commands, expected",
    [
        (b"", b""),
        (b"SET tea green\r\n", OK),
        (b"".join(b"SET %d v\r\n" % i for i in range(3000)), OK * 3000),
        (b"SET tea green\r\n*2\r\n$3\r\nGET\r\n$3\r\nte", OK),
        (b"SET tea green\r\nQUIT\r\n", OK * 2),
        (b"GET large\r\n" * 8, b"$%d\r\n%s\r\n" % (len(LARGE), LARGE) * 8),
    ],
    ids=["nothing", "one", "pipeline", "incomplete", "quit", "large"],
)
def test_all_replies_arrive(commands, expected, cluster):
    _, client = start(cluster, "ab")
    client.set("large", LARGE)
    assert replies(send_and_close(cluster.ports["a"], commands)) == expected
    assert client.info()["clients_connected"] == 1


def test_a_command_that_waits_for_the_budget_is_not_dropped(cluster):
    """Without a quorum, each batch of 32 requests ties up the budget for 250 ms."""
    start(cluster, "a")
    gets = b"GET key\r\n" * 32
    connections = [send_and_close(cluster.ports["a"], gets) for _ in range(16)]
    time.sleep(0.7)  # the node checks the waiting connections several times
    cluster.start("b", secret=None)
    assert [replies(each) for each in connections] == [b"$-1\r\n" * 32] * 16


def test_a_node_that_is_starting_replies_later(cluster):
    """Node a serves no client while it waits for the frozen node b."""
    (b,), _ = start(cluster, "b")
    b.process.send_signal(signal.SIGSTOP)
    cluster.start("a", secret=None, wait=False)
    with socket.socket() as probe:
        wait_until(lambda: probe.connect_ex(("127.0.0.1", cluster.ports["a"])) == 0)
    connection = send_and_close(cluster.ports["a"], b"SET tea green\r\n")
    b.process.send_signal(signal.SIGCONT)
    assert replies(connection) == OK


def test_info_waits_for_the_audit(cluster):
    cluster.text = cluster.text.replace("register", "dynamo")
    start(cluster, "abc")
    safe = b"safe_to_replace_disk:yes"
    wait_until(lambda: safe in replies(send_and_close(cluster.ports["a"], b"INFO\r\n")))


def test_a_client_that_has_gone_is_freed_without_a_reply():
    with single_node("--members=1,2,3", "--give-up-ms=600000") as (_, _, client):
        port = client.connection_pool.connection_kwargs["port"]
        with send_and_close(port, b"GET key\r\n") as connection:
            wait_until(lambda: client.info()["requests"] == 1)
            assert client.info()["clients_connected"] == 2
            reset = struct.pack("ii", 1, 0)
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, reset)
        wait_until(lambda: client.info()["clients_connected"] == 1)
