"""Starts the cluster of `make measure-lab5` with dynamo-cluster, and pauses nodes."""

import os
import random
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from labs.experiments.program import FiguresError

NODES = 3
START_TIMEOUT_S, STOP_TIMEOUT_S = 60, 5


@dataclass(frozen=True)
class Cluster:
    ports: list[int]
    pids: list[int]
    log: Path
    banner_size: int

    @contextmanager
    def paused(self, node: int) -> Iterator[None]:
        """Suspends a node for the duration of the `with` block. Nodes are numbered from
        0."""
        try:
            os.kill(self.pids[node], signal.SIGSTOP)
            yield
        except ProcessLookupError:
            raise FiguresError(f"node {node + 1} has exited") from None
        finally:
            with suppress(ProcessLookupError):
                os.kill(self.pids[node], signal.SIGCONT)

    def messages(self) -> str:
        """Returns the launcher's output after its banner, such as a crash report."""
        return self.log.read_bytes()[self.banner_size :].decode(errors="replace")


def ramdisk() -> str | None:
    """Returns the directory for the nodes' data, or None for the default temporary
    directory. A RAM disk is preferred because fsync on a shared disk would dominate
    every result."""
    if "TMPDIR" in os.environ or not os.access("/dev/shm", os.W_OK | os.X_OK):
        return None
    return "/dev/shm"


def free_ports() -> int:
    """Returns the first of NODES consecutive free ports below the ephemeral range."""
    reason = None
    for first in random.sample(range(20000, 32000), 20):
        try:
            with ExitStack() as probes:
                for port in range(first, first + NODES):
                    probes.enter_context(socket.socket()).bind(("127.0.0.1", port))
            return first
        except OSError as error:
            reason = error.strerror
    raise FiguresError(f"cannot find free ports on 127.0.0.1: {reason}")


def await_output(launcher: subprocess.Popen[bytes], log: Path, text: str) -> None:
    deadline = time.monotonic() + START_TIMEOUT_S
    while True:
        has_exited = launcher.poll() is not None
        output = log.read_text(errors="replace")
        if has_exited or time.monotonic() > deadline:
            raise FiguresError(f"the cluster did not start.\n{output.rstrip()}")
        if text in output:
            return
        time.sleep(0.02)


def pid_of(port: int) -> int:
    """Returns the process ID of the node on `port`, using the INFO command."""
    with (
        suppress(OSError),
        socket.create_connection(("127.0.0.1", port), START_TIMEOUT_S) as connection,
        connection.makefile("rb") as lines,
    ):
        connection.sendall(b"INFO\r\nQUIT\r\n")
        for line in lines:
            if line.startswith(b"process_id:"):
                return int(line.partition(b":")[2])
    raise FiguresError(f"the node on port {port} does not reply")


def stop(launcher: subprocess.Popen[bytes]) -> None:
    launcher.terminate()
    try:
        launcher.wait(STOP_TIMEOUT_S)
    except subprocess.TimeoutExpired:
        launcher.kill()  # the kernel then kills the nodes
        launcher.wait()


@contextmanager
def running(command: list[str], lag_ms: int = 0) -> Iterator[Cluster]:
    """Runs a cluster with N=3 and R=W=2. Its processes and files are removed when the
    `with` block exits.

    `lag_ms` delays the messages between the last node and the others. This requires the
    launcher's proxy and prompt, which it starts only when stdin is a terminal.
    """
    with ExitStack() as stack:
        folder = stack.enter_context(
            tempfile.TemporaryDirectory(prefix="dynamo-measure.", dir=ramdisk())
        )
        log, first = Path(folder, "log"), free_ports()
        ports = list(range(first, first + NODES))
        options = [f"--nodes={NODES}", f"--port={first}", "--parent=measure"]
        keyboard, terminal = os.openpty() if lag_ms else os.pipe()[::-1]
        stack.callback(os.close, keyboard)
        stack.callback(os.close, terminal)
        launcher = subprocess.Popen(
            [*command, *options, f"--data={folder}/data"],
            stdin=terminal,
            stdout=stack.enter_context(log.open("wb")),
            stderr=subprocess.STDOUT,
            env=os.environ | {"TERM": "dumb"},
            # Ctrl-C must not stop the cluster before a paused node is resumed.
            start_new_session=True,
        )
        stack.callback(stop, launcher)
        await_output(launcher, log, f" {ports[-1]}")  # the banner lists the ports
        if lag_ms:
            # `slow` prints nothing, so wait for the output of `show` to confirm that
            # `slow` has run.
            os.write(keyboard, f"slow {NODES} by {lag_ms}\nshow\n".encode())
            await_output(launcher, log, f"node {NODES} ")
        pids = [pid_of(port) for port in ports]
        cluster = Cluster(ports, pids, log, log.stat().st_size)
        try:
            yield cluster
        except FiguresError as error:
            time.sleep(0.3)  # the launcher checks its nodes every 100 ms
            raise type(error)(f"{error}.\n{cluster.messages()}".rstrip()) from None
