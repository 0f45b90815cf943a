"""Runs the cluster of a store that `make export` has written."""

import re
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.builds import cached_make
from tests.kit.real_store import free_ports
from tests.support import wait_until


@contextmanager
def cluster(export: Path, nodes: int) -> Iterator[str]:
    """Runs `make cluster` and yields its output once `nodes` nodes are ready."""
    command = ["timeout", "300", "make", "-s", "cluster"]
    with subprocess.Popen(
        command, cwd=export, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as process:
        try:
            log = ""
            while log.count("is ready") < nodes or "Ctrl-C" not in log:
                assert process.stdout and (line := process.stdout.readline()), log
                log += line
            yield log
        finally:
            process.terminate()
            process.communicate(timeout=60)


def assert_serves(export: Path) -> int:
    """Builds and starts a cluster, writes to the first node and reads from the last.
    Returns the first node's port."""
    cached_make(export, "-j2")
    port, settings = free_ports(10), export / "cluster.conf"
    text = settings.read_text()
    for i, node in enumerate("abcde"):
        text = re.sub(rf"(node {node} \S+) \d+", rf"\1 {port + i} {port + i + 5}", text)
    settings.write_text(text)
    with cluster(export, 5):
        assert redis(port, "SET", "tea", "green") == "OK"
        wait_until(lambda: redis(port + 4, "GET", "tea") == "green")
        wait_until(lambda: "peers_up:4" in redis(port, "INFO"))
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(("127.0.0.1", port))
    return port


def redis(port: int, *words: str) -> str:
    """Retries while the nodes are still connecting to each other."""
    for _ in range(20):
        command = ["redis-cli", "-p", str(port), *words]
        reply = subprocess.check_output(command, text=True, timeout=60).strip()
        if "UNAVAILABLE" not in reply:
            break
    return reply
