"""make bench-scale: checks that a large store stays correct and responsive.

Stores KEYS values of 1 KB on a lab 4 cluster with four members. Then, under load, a
fifth node joins, a node crashes and returns, a node leaves, and all nodes crash and
return. Each phase lasts until all nodes have delivered their hints and rebuilt their
Merkle trees. Finally, every key is read.

The load consists of gets of random stored keys, and a tenth as many SETs. The report
shows the worst values of any node in each phase. The CPU time is that of a whole event
loop iteration, including its sync, so it is an upper bound for a single event. The heap
is the process's resident anonymous memory.

    python3 -m tests.measure.bench_scale --keys 500000
"""

import argparse
import random
import re
import sys
import tempfile
import time
from collections.abc import Iterable, Sequence
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import redis

from tests.kit.real_store import NODE, StoreError
from tests.measure.servers import Cluster

VALUE_SIZE = 1000
BULK_BATCH, LOAD_BATCH = 500, 20  # commands per pipeline
PAUSE_S = 0.005  # between two batches of the load
SAMPLE_INTERVAL_S = 0.1
OUTAGE_S = 3.0
PHASE_TIMEOUT_S = 900.0
SEED = 1
COMMAND = [str(NODE), "--program=dynamo", "--gossip-ms=1000", "--first=4"]


@dataclass
class Phase:
    """The results of one phase."""

    name: str
    seconds: float = 0
    gets: int = 0
    misses: int = 0  # gets that succeeded without the stored value
    errors: int = 0
    ping_ms: float = 0
    cpu_ms: float = 0  # the maximum since the process started
    heap_mb: float = 0


def key_of(number: int) -> bytes:
    return b"key:%d" % number


def value_of(number: int) -> bytes:
    return (b"%d " % number).ljust(VALUE_SIZE, b"v")


def heap_mb(pid: int) -> float:
    status = Path(f"/proc/{pid}/status").read_text("utf-8")
    match = re.search(r"^RssAnon:\s*(\d+) kB", status, re.M)
    return int(match[1]) * 1024 / 1e6 if match else 0


def node_list(field: object) -> set[int]:
    """Parses a list of nodes from INFO."""
    return {int(node) for node in re.findall(r"\d+", str(field))}


class Benchmark:
    """Applies load to a cluster, and records the results in the current phase."""

    def __init__(self, cluster: Cluster, keys: int) -> None:
        self.cluster, self.keys = cluster, keys
        self.random = random.Random(SEED)
        self.clients: dict[int, Any] = {}
        self.members = {1, 2, 3, 4}
        self.phases: list[Phase] = []
        self.began = self.sampled = 0.0
        self.settled = False

    def start(self, nodes: Iterable[int]) -> None:
        for node in nodes:
            self.cluster.start(node)
            port = self.cluster.client_ports[node]
            self.clients[node] = redis.Redis(port=port, socket_timeout=60)

    def kill(self, nodes: Iterable[int]) -> None:
        for node in nodes:
            self.clients.pop(node).close()
            self.cluster.kill(node)

    def begin(self, name: str) -> None:
        self.phases.append(Phase(name))
        self.began = time.monotonic()

    def end(self) -> None:
        self.sample()
        phase = self.phases[-1]
        print(
            f"{phase.name:22}{phase.seconds:8.1f}{phase.gets:9}{phase.misses:8}"
            f"{phase.errors:8}{phase.ping_ms:9.0f}{phase.cpu_ms:8.1f}"
            f"{phase.heap_mb:9.1f}",
            flush=True,
        )

    def sample(self) -> None:
        """Measures every running node, and checks whether the cluster has settled."""
        phase, hints, self.settled = self.phases[-1], 0, True
        for node, client in self.clients.items():
            began = time.monotonic()
            client.ping()
            phase.ping_ms = max(phase.ping_ms, 1000 * (time.monotonic() - began))
            info = client.info()
            phase.cpu_ms = max(phase.cpu_ms, info["turn_cpu_us_most"] / 1000)
            pid = self.cluster.processes[node].pid
            phase.heap_mb = max(phase.heap_mb, heap_mb(pid))
            hints += info["hints_pending"]
            self.settled &= (
                node_list(info["members"]) == self.members
                and info["transition"] == "none"
                and info["trees"] == "ready"
                and info["hints_pending"] == 0
            )
        self.sampled = time.monotonic()
        phase.seconds = self.sampled - self.began
        if phase.seconds > PHASE_TIMEOUT_S:
            raise StoreError(f"'{phase.name}' took more than {PHASE_TIMEOUT_S:.0f} s")
        if sys.stderr.isatty():
            progress = f"{phase.name}: {phase.seconds:.0f} s, {hints} hints pending"
            print(f"{progress:60}", end="\r", file=sys.stderr)

    def send(self, gets: Sequence[int] = (), sets: Sequence[int] = ()) -> None:
        """Sends one pipeline of commands to a random node, and checks the replies."""
        phase = self.phases[-1]
        pipeline = self.random.choice(list(self.clients.values())).pipeline(False)
        for number in gets:
            pipeline.execute_command("DYN.GET", key_of(number))
        for number in sets:
            pipeline.set(key_of(number), value_of(number))
        replies = pipeline.execute(raise_on_error=False)
        phase.gets += len(gets)
        phase.errors += sum(isinstance(reply, Exception) for reply in replies)
        for number, reply in zip(gets, replies):
            if not isinstance(reply, Exception):
                phase.misses += set(reply[1]) != {value_of(number)}
        if time.monotonic() - self.sampled > SAMPLE_INTERVAL_S:
            self.sample()

    def batches(self) -> Iterable[range]:
        for first in range(0, self.keys, BULK_BATCH):
            yield range(first, min(first + BULK_BATCH, self.keys))

    def apply_load(self) -> None:
        numbers = self.random.choices(range(self.keys), k=LOAD_BATCH * 11 // 10)
        self.send(numbers[:LOAD_BATCH], numbers[LOAD_BATCH:])
        time.sleep(PAUSE_S)

    def settle(self) -> None:
        """Applies load until the cluster has settled, and then ends the phase."""
        self.settled = False
        while not self.settled:
            self.apply_load()
        self.end()

    def run(self) -> None:
        self.start(self.cluster.ids)
        self.begin("store all keys")
        for batch in self.batches():
            self.send(sets=batch)
        if self.phases[-1].errors > 0:
            raise StoreError("some keys could not be stored; is the machine busy?")
        self.settle()

        self.begin("node 5 joins")
        self.clients[1].execute_command("DYN.JOIN", 5)
        self.members.add(5)
        self.settle()

        self.begin("node 2 crashes")
        self.kill([2])
        while time.monotonic() - self.began < OUTAGE_S:
            self.apply_load()
        self.start([2])
        self.settle()

        self.begin("node 1 leaves")
        self.clients[3].execute_command("DYN.LEAVE", 1)
        self.members.remove(1)
        self.settle()

        self.begin("all nodes crash")
        self.kill(self.cluster.ids)
        self.start(self.cluster.ids)
        restart_s = time.monotonic() - self.began
        self.settle()

        self.begin("read all keys")
        for batch in self.batches():
            self.send(gets=batch)
        self.end()
        print(f"Restarting all five nodes took {restart_s:.2f} s.")


def main() -> int:
    """Returns 1 if the cluster failed or a get missed a stored key."""
    parser = argparse.ArgumentParser(description="Measure a large store.")
    parser.add_argument("--keys", type=int, default=500_000)
    keys = parser.parse_args().keys
    if keys < 1:
        parser.error("--keys must be at least 1")
    # LMDB's pages are only partly filled.
    command = [*COMMAND, f"--store-mb={256 + keys * VALUE_SIZE * 4 // 2**20}"]
    print(f"{keys} keys of {VALUE_SIZE} bytes; N=3, R=W=2; seed {SEED}.")
    print(f"{'':22}{'seconds':>8}{'gets':>9}{'misses':>8}{'errors':>8}", end="")
    print(f"{'PING ms':>9}{'CPU ms':>8}{'heap MB':>9}", flush=True)
    with tempfile.TemporaryDirectory() as folder:
        with closing(Cluster(5, Path(folder), command)) as cluster:
            benchmark = Benchmark(cluster, keys)
            try:
                benchmark.run()
            except (StoreError, redis.RedisError) as error:
                print(f"bench-scale: {error}", file=sys.stderr)
                return 1
    misses = sum(phase.misses for phase in benchmark.phases)
    print(f"Gets that missed a stored key: {misses}")
    return 1 if misses else 0


if __name__ == "__main__":
    sys.exit(main())
