"""Starts the servers that the benchmarks measure, without a launcher or a proxy."""

import os
import re
import select
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.kit.real_store import NODE, StoreError, free_ports

STARTUP_LINE = re.compile(r"node \d+ peer (\d+) client (\d+)\n")
STARTUP_TIMEOUT_S = 20.0


@dataclass(frozen=True)
class Servers:
    """The client ports and process IDs of one store."""

    ports: list[int]
    pids: list[int]


def kill_process(process: subprocess.Popen[str]) -> None:
    process.kill()
    process.wait()
    for pipe in (process.stdin, process.stdout):
        if pipe is not None:
            pipe.close()


def wait_for(name: str, process: subprocess.Popen[str], port: int) -> None:
    """Waits until the process accepts connections on `port`."""
    deadline = time.monotonic() + STARTUP_TIMEOUT_S
    while True:
        try:
            socket.create_connection(("127.0.0.1", port), 1).close()
            return
        except OSError as error:
            if time.monotonic() > deadline or process.poll() is not None:
                raise StoreError(
                    f"{name} does not accept connections: {error}"
                ) from error
            time.sleep(0.05)


@contextmanager
def redis_server(folder: Path | None = None) -> Iterator[Servers]:
    """Runs redis-server on a free port. With a folder, it syncs every write to disk
    before replying. Without one, it has no persistence."""
    if shutil.which("redis-server") is None:
        raise StoreError("redis-server is not installed; run make ready to install it")
    port = free_ports(1)
    persistence = ["--appendonly", "no"]
    if folder is not None:
        persistence = ["--appendonly", "yes", "--appendfsync", "always"]
        persistence += ["--dir", str(folder)]
    process = subprocess.Popen(
        ["redis-server", "--port", str(port), "--bind", "127.0.0.1"]
        + ["--save", "", *persistence],
        stdout=subprocess.DEVNULL,
        text=True,
    )
    try:
        wait_for("redis-server", process, port)
        yield Servers([port], [process.pid])
    finally:
        kill_process(process)


def read_ports(process: subprocess.Popen[str]) -> tuple[int, int]:
    """Returns the peer port and client port that a node prints at startup."""
    assert process.stdout is not None
    ready, _, _ = select.select([process.stdout], [], [], STARTUP_TIMEOUT_S)
    match = STARTUP_LINE.fullmatch(process.stdout.readline() if ready else "")
    if match is None:
        raise StoreError("a node failed to start; see the error above")
    return int(match[1]), int(match[2])


class Cluster:
    """Nodes 1 to `count`, which are started individually. The default is N=3, R=W=2.

    `store` is the directory for the nodes' stores, or None to keep the data in memory.
    `command` is the node program and its options, and `preload` is its LD_PRELOAD.
    """

    def __init__(
        self, count: int, store: Path | None, command: Sequence[str], preload: str = ""
    ) -> None:
        self.ids = range(1, count + 1)
        self.store = store
        members = ",".join(map(str, self.ids))
        self.command = [*command, "--cluster=default", f"--members={members}"]
        self.preload = preload
        self.processes: dict[int, subprocess.Popen[str]] = {}
        self.peer_ports: dict[int, int] = {}
        self.client_ports: dict[int, int] = {}

    def start(self, node: int, connect: bool = True) -> None:
        command = [*self.command, f"--id={node}"]
        if self.store is not None:
            folder = self.store / f"node-{node}"
            folder.mkdir(parents=True, exist_ok=True)
            command.append(f"--store=lmdb:{folder}")
            command.append(f"--witness={folder}.witness")
        self.processes[node] = subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env=os.environ | {"LD_PRELOAD": self.preload},
        )
        ports = read_ports(self.processes[node])
        self.peer_ports[node], self.client_ports[node] = ports
        if connect:
            self.connect(node)

    def connect(self, node: int) -> None:
        """Exchanges addresses between a node and all other running nodes."""
        for other in self.processes.keys() - {node}:
            self._send_address(node, other)
            self._send_address(other, node)

    def _send_address(self, node: int, peer: int) -> None:
        pipe = self.processes[node].stdin
        assert pipe is not None
        pipe.write(f"peer {peer} 127.0.0.1 {self.peer_ports[peer]}\n")
        pipe.flush()

    def kill(self, node: int) -> None:
        self.client_ports.pop(node, None)
        kill_process(self.processes.pop(node))

    def close(self) -> None:
        for node in list(self.processes):
            self.kill(node)


@contextmanager
def nodes(
    store: Path | None, program: str, preload: str = "", binary: Path = NODE
) -> Iterator[Servers]:
    """Runs a cluster of three nodes. See Cluster for `store` and `preload`."""
    command = [str(binary), f"--program={program}"]
    with closing(Cluster(3, store, command, preload)) as cluster:
        for node in cluster.ids:
            cluster.start(node)
        yield Servers(
            list(cluster.client_ports.values()),
            [process.pid for process in cluster.processes.values()],
        )
