"""Tests that the other users of a machine cannot use what a student starts."""

import os
import signal
import socket
import sys
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import pytest
import redis

from labs.framework.step.__main__ import open_browser
from labs.framework.step.server import Server
from tests.kit.real_store import NODE, Store
from tests.kit.runtime import standalone_cluster
from tests.kit.runtime.redis_clients import single_node
from tests.kit.runtime.standalone import PASSWORD, SECRET, receive
from tests.kit.runtime.standalone_cluster import Cluster
from tests.support import TIMEOUT_S, wait_until

OWNER, OTHER = 60001, 60002
cluster = standalone_cluster.cluster  # a fixture


def socket_of(user: int) -> socket.socket:
    """A socket belongs to the user who created it."""
    own = os.geteuid()
    try:
        os.seteuid(user)
    except OSError:
        pytest.skip("acting as another user needs root")
    try:
        return socket.socket()
    finally:
        os.seteuid(own)


@contextmanager
def connect_as(user: int, port: int) -> Iterator[socket.socket]:
    with socket_of(user) as connection:
        connection.settimeout(TIMEOUT_S)
        connection.connect(("127.0.0.1", port))
        yield connection


def exchange(user: int, port: int, request: bytes = b"PING\r\nQUIT\r\n") -> bytes:
    with connect_as(user, port) as connection:
        with suppress(ConnectionError):
            connection.sendall(request)
        return receive(connection)


def test_make_cluster_refuses_other_users(tmp_path: Path) -> None:
    store = Store(tmp_path, nodes=2)
    try:
        client = redis.Redis(port=store.port)
        assert client.set("tea", "green")
        assert exchange(OTHER, store.port).startswith(b"-DENIED this cluster belongs")
        assert f"another user (uid {OTHER})" in store.output()
        assert exchange(OTHER, client.info()["peer_port"], b"") == b""
    finally:
        store.stop()


def test_the_owner_and_root_are_accepted(cluster: Cluster) -> None:
    socket_of(OWNER).close()  # skips the test if there are no other users
    cluster.text += "private yes"
    # The capability lets the node use the test's files, wherever they are.
    keep = "--inh-caps=+dac_override", "--ambient-caps=+dac_override"
    command = ["setpriv", f"--reuid={OWNER}", *keep, NODE]
    cluster.start("a", secret=None, command=command)
    users = OWNER, 0, OTHER
    replies = [exchange(user, cluster.ports["a"])[:5] for user in users]
    assert replies == [b"+PONG", b"+PONG", b"-DENI"]


def test_a_closed_connection_does_not_pass_for_root() -> None:
    with single_node() as (node, _, client):
        port = client.info()["client_port"]
        node.send_signal(signal.SIGSTOP)
        with connect_as(OTHER, port) as connection:
            connection.sendall(b'DYN.PUT tea "" forged\r\n')
        node.send_signal(signal.SIGCONT)
        assert redis.Redis(port=port).get("tea") is None
        assert client.info()["requests"] == 1


@pytest.mark.parametrize("line, secret", [("", None), ("private yes", SECRET)])
def test_other_cluster_files_accept_any_user(
    line: str, secret: bytes | None, cluster: Cluster
) -> None:
    cluster.text += line
    cluster.start("a", secret=secret)
    request = f"AUTH {PASSWORD}\r\nPING\r\nQUIT\r\n".encode()
    assert b"+PONG" in exchange(OTHER, cluster.ports["a"], request)


def test_the_link_on_a_browsers_command_line_is_useless_to_others(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    opened: list[str] = []
    monkeypatch.setenv("BROWSER", "true")
    monkeypatch.setattr("webbrowser.open", opened.append)
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    with Server(0, tmp_path, None) as server, ExitStack() as stack:
        threading.Thread(target=server.serve_forever).start()
        stack.callback(server.shutdown)
        open_browser(server, server.link)
        wait_until(lambda: opened)
        request = f"GET /{server.secret}/pages/ HTTP/1.0\r\n\r\n".encode()
        assert b" 200 " in exchange(os.geteuid(), server.server_port, request)
        assert b"another user" in exchange(OTHER, server.server_port, request)
