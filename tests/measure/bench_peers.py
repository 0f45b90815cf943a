"""make bench-peers: compares the store with redis-server on the same machine.

The baseline is a single redis-server process without persistence. It is compared with
three-node clusters (N=3, R=W=2) that keep their data in memory and in LMDB. dynamo-load
drives each one in a closed loop, with 100-byte values and equal numbers of gets and
puts. The runs are interleaved and repeated REPEATS times, so that a change in machine
speed affects all stores equally.

The report shows the median throughput and 99.9th percentile latency, both absolute and
relative to redis-server. It also shows CPU time and run queue wait per request, and the
time spent waiting for the disk.

A brief stall of the machine delays one request per connection, which is a larger
fraction of the requests when throughput is lower. To show how much of the in-memory
cluster's tail latency is due to the machine, redis-server is measured once more with
its request rate limited to that cluster's throughput.

      python3 -m tests.measure.bench_peers --repeats 5 --seconds 3
"""

from __future__ import annotations

import argparse
import json
import os
import re
import select
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.kit.real_store import NODE, ROOT, Trouble, free_ports

LOAD = ROOT / "build/dynamo-load"
SAID = re.compile(r"node \d+ peer (\d+) client (\d+)\n")
STARTS_WITHIN_S = 20.0
NODES = 3
# Maps the number of connections to the minimum throughput and the maximum 99.9th
# percentile latency, both relative to redis-server.
GOALS = {50: (0.5, 2.0), 8: (0.25, 6.0)}
ALLOCATOR = "libjemalloc.so.2"  # installed as a dependency of redis-server
LMDB_GOAL = 0.7  # minimum throughput relative to the in-memory cluster
REDIS, MEMORY, LMDB = "redis-server", "3 nodes, memory", "3 nodes, LMDB"
PACED = "redis, as often"  # limited to the in-memory cluster's throughput


@dataclass(frozen=True)
class Measure:
    """The results of one load run."""

    ops_s: float
    mean_us: float
    p999_us: float
    errors: int
    # Disk syncs per second and fraction of time spent in them, averaged over the nodes.
    syncs_s: float
    waiting: float
    # Time per request, summed over all server processes.
    busy_us: float
    kernel_us: float
    queued_us: float


@dataclass(frozen=True)
class Servers:
    """The client ports and process IDs of one store."""

    ports: list[int]
    pids: list[int]


def ended(process: subprocess.Popen[str]) -> None:
    process.kill()
    process.wait()
    for pipe in (process.stdin, process.stdout):
        if pipe is not None:
            pipe.close()


def wait_for(name: str, process: subprocess.Popen[str], port: int) -> None:
    """Waits until the process accepts connections on `port`."""
    until = time.monotonic() + STARTS_WITHIN_S
    while True:
        try:
            socket.create_connection(("127.0.0.1", port), 1).close()
            return
        except OSError as error:
            if time.monotonic() > until or process.poll() is not None:
                raise Trouble(f"{name} does not answer: {error}") from error
            time.sleep(0.05)


@contextmanager
def redis_server() -> Iterator[Servers]:
    """Runs redis-server on a free port, without persistence."""
    if shutil.which("redis-server") is None:
        raise Trouble("redis-server is missing: make ready installs it")
    port = free_ports(1)
    process = subprocess.Popen(
        ["redis-server", "--port", str(port), "--bind", "127.0.0.1"]
        + ["--save", "", "--appendonly", "no"],
        stdout=subprocess.DEVNULL,
        text=True,
    )
    try:
        wait_for("redis-server", process, port)
        yield Servers([port], [process.pid])
    finally:
        ended(process)


def reported(process: subprocess.Popen[str]) -> tuple[int, int]:
    """Returns the peer port and client port that a node prints at startup."""
    assert process.stdout is not None
    ready, _, _ = select.select([process.stdout], [], [], STARTS_WITHIN_S)
    said = SAID.fullmatch(process.stdout.readline() if ready else "")
    if said is None:
        raise Trouble("a node did not start; above it says why")
    return int(said[1]), int(said[2])


@contextmanager
def nodes(store: Path | None, program: str, preload: str = "") -> Iterator[Servers]:
    """Runs a cluster of three nodes.

    `store` is the directory for the LMDB files, or None to keep the data in memory.
    `preload` is the value of LD_PRELOAD for the nodes.
    """
    with ExitStack() as stack:
        started = []
        members = ",".join(str(number + 1) for number in range(NODES))
        for number in range(NODES):
            command = [str(NODE), f"--id={number + 1}", f"--members={members}"]
            command += [f"--program={program}", "--n=3", "--r=2", "--w=2"]
            if store is not None:
                folder = store / f"node-{number + 1}"
                folder.mkdir()
                command.append(f"--store=lmdb:{folder}")
            process = subprocess.Popen(
                command,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
                env=os.environ | {"LD_PRELOAD": preload},
            )
            stack.callback(ended, process)
            started.append(process)
        ports = [reported(process) for process in started]
        for self, process in enumerate(started):
            assert process.stdin is not None
            for other, (peer, _) in enumerate(ports):
                if other != self:
                    process.stdin.write(f"peer {other + 1} 127.0.0.1 {peer}\n")
            process.stdin.flush()
        yield Servers(
            [client for _, client in ports], [process.pid for process in started]
        )


def waited(ports: list[int]) -> tuple[int, int]:
    """Returns the nodes' total number of disk syncs and their total duration in us."""
    found = {"syncs": 0, "sync_us": 0}
    for port in ports:
        with socket.create_connection(("127.0.0.1", port), 5) as connection:
            connection.sendall(b"*1\r\n$4\r\nINFO\r\n*1\r\n$4\r\nQUIT\r\n")
            text = connection.makefile("rb").read().decode()
        for name in found:
            said = re.search(rf"^{name}:(\d+)", text, re.M)
            found[name] += int(said[1]) if said else 0  # not reported by redis-server
    return found["syncs"], found["sync_us"]


def scheduled(pids: list[int]) -> tuple[float, float, float]:
    """Returns the processes' total CPU time, kernel time and run queue wait, in us.

    See `stat` in proc(5) and Documentation/scheduler/sched-stats.rst in the kernel.
    """
    busy = kernel = queued = 0.0
    for pid in pids:
        for thread in Path(f"/proc/{pid}/task").iterdir():
            ran, waiting, _ = (thread / "schedstat").read_text("utf-8").split()
            busy += int(ran) / 1e3
            queued += int(waiting) / 1e3
        fields = Path(f"/proc/{pid}/stat").read_text("utf-8").rpartition(")")[2]
        kernel += int(fields.split()[12]) * 1e6 / os.sysconf("SC_CLK_TCK")
    return busy, kernel, queued


def load(
    servers: Servers, connections: int, options: argparse.Namespace, rate: float = 0
) -> Measure:
    """Runs dynamo-load at `rate` requests per second, or in a closed loop if it is 0.

    Error replies are counted. A get of a key that has siblings counts as an error.
    """
    ports, pids = servers.ports, servers.pids
    before, began, spent = waited(ports), time.monotonic(), scheduled(pids)
    targets = ",".join(f"127.0.0.1:{port}" for port in ports)
    with tempfile.NamedTemporaryFile() as result:
        done = subprocess.run(
            [str(LOAD), f"--target={targets}", f"--connections={connections}"]
            + [f"--keys={options.keys}", "--reads=0.5", "--size=100"]
            + [f"--warmup={options.warmup}", f"--seconds={options.seconds}"]
            + [f"--json={result.name}"]
            + ([f"--rate={rate:.0f}"] if rate else []),
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode != 0:
            raise Trouble(
                f"dynamo-load ended with status {done.returncode}: "
                f"{done.stderr.strip()}"
            )
        told = json.loads(Path(result.name).read_text("utf-8"))
    # Service time is measured from when a request is sent, so paced and closed-loop
    # runs are comparable.
    latency = told["service_us"]["all"]
    took_s = time.monotonic() - began
    node_s, requests = took_s * len(ports), took_s * told["throughput"]
    busy, kernel, queued = (now - then for now, then in zip(scheduled(pids), spent))
    syncs, sync_us = (now - then for now, then in zip(waited(ports), before))
    return Measure(
        told["throughput"],
        latency["mean"],
        latency["p99.9"],
        told["counts"]["errors"],
        syncs / node_s,
        sync_us / 1e6 / node_s,
        busy / requests,
        kernel / requests,
        queued / requests,
    )


def measured(options: argparse.Namespace) -> dict[tuple[str, int], list[Measure]]:
    """Starts all stores and keeps them running, but applies load to one at a time."""
    found: dict[tuple[str, int], list[Measure]] = {}
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        stores = {
            REDIS: stack.enter_context(redis_server()),
            MEMORY: stack.enter_context(nodes(None, options.program, ALLOCATOR)),
            LMDB: stack.enter_context(nodes(folder, options.program, ALLOCATOR)),
        }
        for repeat in range(options.repeats):
            for connections in GOALS:
                for name, servers in stores.items():
                    measure = load(servers, connections, options)
                    found.setdefault((name, connections), []).append(measure)
                as_often = found[MEMORY, connections][-1].ops_s
                measure = load(stores[REDIS], connections, options, as_often)
                found.setdefault((PACED, connections), []).append(measure)
            if sys.stderr.isatty():
                print(f"{repeat + 1} of {options.repeats}", file=sys.stderr)
    return found


def median(measures: list[Measure], of: str) -> float:
    return float(statistics.median(getattr(measure, of) for measure in measures))


def tell(found: dict[tuple[str, int], list[Measure]], repeats: int) -> bool:
    """Prints the results and returns whether all goals were met."""
    reached = True
    print(f"Medians of {repeats}; half gets, values of 100 bytes, N=3, R=W=2.")
    print("The nodes allocate with jemalloc, as redis-server does.")
    print(
        f"{'':18}{'connections':>12}{'ops/s':>10}{'of redis':>10}{'mean us':>10}"
        f"{'99.9 % us':>11}{'of redis':>10}{'errors':>8}"
    )
    for connections, (least, most) in GOALS.items():
        of_redis = found[REDIS, connections]
        for name in (REDIS, MEMORY, LMDB):
            measures = found[name, connections]
            speed = median(measures, "ops_s") / median(of_redis, "ops_s")
            tail = median(measures, "p999_us") / median(of_redis, "p999_us")
            print(
                f"{name:18}{connections:12}{median(measures, 'ops_s'):10.0f}"
                f"{speed:10.3f}{median(measures, 'mean_us'):10.0f}"
                f"{median(measures, 'p999_us'):11.0f}{tail:10.2f}"
                f"{sum(measure.errors for measure in measures):8}"
            )
            if name == MEMORY:
                reached &= speed >= least and tail <= most
        share = median(found[LMDB, connections], "ops_s")
        share /= median(found[MEMORY, connections], "ops_s")
        reached &= share >= LMDB_GOAL
        measures = found[LMDB, connections]
        print(
            f"  on LMDB {share:.2f} of the throughput in memory: a node waits for its "
            f"disk {median(measures, 'syncs_s'):.0f} times a second, "
            f"{100 * median(measures, 'waiting'):.0f} % of the time"
        )
        print(
            "  redis-server, asked only as often as the nodes in memory answer: 99.9 % "
            f"within {median(found[PACED, connections], 'p999_us'):.0f} us"
        )
    print("Where the time goes, in us a request, of all servers of a store together:")
    print(f"{'':18}{'connections':>12}{'processor':>11}{'of it kernel':>14}", end="")
    print(f"{'waits for a processor':>23}")
    for (name, connections), measures in found.items():
        print(
            f"{name:18}{connections:12}{median(measures, 'busy_us'):11.1f}"
            f"{median(measures, 'kernel_us'):14.1f}"
            f"{median(measures, 'queued_us'):23.1f}"
        )
    goals = "; ".join(
        f"{count} connections: at least {least} of its throughput, at most {most:g} "
        "times its 99.9th percentile"
        for count, (least, most) in GOALS.items()
    )
    print(f"What memory is to reach of redis-server's: {goals}.")
    print(f"LMDB: at least {LMDB_GOAL} of memory's throughput.")
    print("All of it is reached." if reached else "Not all of it is reached.")
    return reached


def main() -> int:
    """Returns 0 if the benchmark ran, even if it missed its goals, and 1 otherwise."""
    parser = argparse.ArgumentParser(description="Our store beside redis-server.")
    parser.add_argument("--repeats", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=3.0, help="of each load")
    parser.add_argument("--warmup", type=float, default=0.5)
    parser.add_argument("--keys", type=int, default=10000)
    parser.add_argument("--program", default="dvv", help="what the nodes run")
    options = parser.parse_args()
    for program in (NODE, LOAD):
        if not program.exists():
            print(f"bench-peers: {program} is missing", file=sys.stderr)
            return 1
    try:
        tell(measured(options), options.repeats)
    except Trouble as trouble:
        print(f"bench-peers: {trouble}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
