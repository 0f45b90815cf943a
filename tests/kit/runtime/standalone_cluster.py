"""A cluster of three standalone nodes that a test starts one by one."""

import socket
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
import redis

from tests.kit.runtime.standalone import (
    NONCE_SIZE,
    PASSWORD,
    SECRET,
    Node,
    greeting,
    receive,
    reserve_port,
    write_cluster,
)
from tests.support import TIMEOUT_S

SETTINGS = (
    b"cluster test\nprogram register\nnodes a b c\nn 3\nfirst 0\ngossip-ms 0\n"
    b"strategy 1\ntokens 8\npartitions 64\nring-seed 0\nweights 1,1,1\n"
    b"r 2\nw 2\nf 0\nsloppy 1\n"
)


class Cluster:
    """The nodes a, b and c. Each has its own copy of the cluster file."""

    def __init__(self, stack: ExitStack, folder: Path) -> None:
        self.stack, self.folder = stack, folder
        self.ports = {name: reserve_port(stack) for name in "abc"}
        self.peer_ports = {name: reserve_port(stack) for name in "abc"}
        self.text = "cluster test\nprogram register\n" + "".join(
            f"node {name} 127.0.0.1 {self.ports[name]} {self.peer_ports[name]}\n"
            for name in "abc"
        )

    def start(
        self, name: str, *flags: str, secret: bytes | None = SECRET, **options: Any
    ) -> Node:
        file = write_cluster(self.folder / name, self.text, secret)
        return Node(self.stack, file, name, *flags, **options)

    def client(self, name: str, password: str | None = PASSWORD) -> Any:
        return redis.Redis(
            "127.0.0.1", self.ports[name], password=password, socket_timeout=TIMEOUT_S
        )

    def connect(self, port: int, source: str = "127.0.0.1") -> socket.socket:
        return self.stack.enter_context(
            socket.create_connection(("127.0.0.1", port), TIMEOUT_S, (source, 0))
        )

    def greet(self) -> tuple[socket.socket, bytes]:
        """Connects to node a as node b. Returns the connection and a's nonce."""
        peer = self.connect(self.peer_ports["a"])
        peer.sendall(greeting(2, 1))
        return peer, receive(peer, NONCE_SIZE)


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    with ExitStack() as stack:
        yield Cluster(stack, tmp_path)
