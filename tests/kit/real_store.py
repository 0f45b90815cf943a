"""Starts a real cluster as `make cluster` does, but on free ports. Used by tests and
benchmarks."""

import os
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from tests.support import ROOT, TIMEOUT_S

NODE = ROOT / "build/dynamo-node"


class StoreError(Exception):
    """An error with a one-sentence message for the user who ran the command."""


def free_ports(count: int) -> int:
    """Returns the first of `count` consecutive ports that are currently free.

    The search stays below the ephemeral port range. Its starting point depends on the
    PID, so parallel workers are unlikely to collide.
    """
    for first in range(10000 + os.getpid() * 7 % 20000, 32000, count):
        try:
            for port in range(first, first + count):
                socket.create_server(("127.0.0.1", port)).close()
        except OSError:
            continue
        return first
    raise StoreError(f"cannot find {count} consecutive free ports")


class Store:
    """A cluster that restarts nodes when they exit. Its data and its log are stored in
    `folder`."""

    def __init__(
        self, folder: Path, *flags: str, nodes: int = 5, wrapper: tuple[str, ...] = ()
    ) -> None:
        self.port = free_ports(nodes)
        self.ports = [self.port + number for number in range(nodes)]
        self.log = folder / "log"
        command = [
            *wrapper,
            sys.executable,
            str(ROOT / "labs/framework/runtime/cluster.py"),
        ]
        command += [f"--node={NODE}", f"--nodes={nodes}", f"--port={self.port}"]
        command += [f"--data={folder / 'stores'}", *flags]
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT
            )
        self.wait("the cluster is running", lambda: "\nready\n" in self.output())

    def output(self) -> str:
        return self.log.read_text("utf-8")

    def wait(self, what: str, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + TIMEOUT_S
        while not condition():
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise StoreError(
                    f"timed out or exited while waiting until {what}\n{self.output()}"
                )
            time.sleep(0.02)

    def kill(self, node: int) -> None:
        """Kills a running node. Before killing the same node again, the caller must
        wait until the log reports that the node has restarted."""
        found = re.findall(rf"node {node} .*process (\d+)", self.output())
        os.kill(int(found[-1]), signal.SIGKILL)

    def stop(self) -> None:
        if self.process.poll() is None:
            self.process.send_signal(signal.SIGINT)
        try:
            self.process.wait(TIMEOUT_S)
        finally:
            self.process.kill()  # this also kills the nodes
