"""make bench-peers: compares the store with redis-server on the same machine.

Three-node clusters (N=3, R=W=2) that keep their data in memory and on disk are
compared with one redis-server, without persistence and with `appendfsync always`.
BASELINE adds another build of dynamo-node. dynamo-load drives each store in a closed
loop, with 100-byte values and equal numbers of gets and puts. The runs are interleaved
and repeated REPEATS times, so that a change in machine speed affects all stores alike.

The report shows the median throughput and 99.9th percentile latency, both absolute and
relative to the matching redis-server. It also shows CPU time and run queue wait per
request, and the time spent waiting for the disk.

A brief stall of the machine delays one request per connection, which is a larger
fraction of the requests when throughput is lower. To show how much of the in-memory
cluster's tail latency is due to the machine, redis-server is measured once more with
its request rate limited to that cluster's throughput.

    python3 -m tests.measure.bench_peers --repeats 5 --seconds 3
"""

import argparse
import json
import os
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from tests.kit.real_store import NODE, StoreError
from tests.measure.servers import Servers, nodes, redis_server
from tests.support import ROOT

LOAD = ROOT / "build/dynamo-load"
CONNECTIONS = (50, 8)
ALLOCATOR = "libjemalloc.so.2"  # installed as a dependency of redis-server
REDIS, MEMORY = "redis-server", "3 nodes, memory"
SYNCING, DISK = "redis, syncing", "3 nodes, disk"
OLD_MEMORY, OLD_DISK = "baseline, memory", "baseline, disk"
# Maps each store to the redis-server that it is compared with.
COMPARED_WITH = {
    **dict.fromkeys((REDIS, MEMORY, OLD_MEMORY), REDIS),
    **dict.fromkeys((SYNCING, DISK, OLD_DISK), SYNCING),
}
PACED = "redis, paced"  # limited to the in-memory cluster's throughput


@dataclass(frozen=True)
class Measurement:
    """The results of one load run."""

    ops_s: float
    mean_us: float
    p999_us: float
    errors: int
    # Disk syncs per second and the fraction of time spent syncing, averaged over the
    # nodes.
    syncs_s: float
    waiting: float
    # Time per request, summed over all server processes.
    busy_us: float
    kernel_us: float
    queued_us: float


def sync_totals(ports: list[int]) -> tuple[int, int]:
    """Returns the total number and duration (in us) of the nodes' disk syncs."""
    found = {"syncs": 0, "sync_us": 0}
    for port in ports:
        with socket.create_connection(("127.0.0.1", port), 5) as connection:
            connection.sendall(b"*1\r\n$4\r\nINFO\r\n*1\r\n$4\r\nQUIT\r\n")
            text = connection.makefile("rb").read().decode()
        for name in found:
            match = re.search(rf"^{name}:(\d+)", text, re.M)
            found[name] += int(match[1]) if match else 0  # not reported by redis-server
    return found["syncs"], found["sync_us"]


def scheduler_times(pids: list[int]) -> tuple[float, float, float]:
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
) -> Measurement:
    """Runs dynamo-load at `rate` requests per second, or in a closed loop if it is 0.

    Error replies are counted. A get of a key that has siblings counts as an error.
    """
    ports, pids = servers.ports, servers.pids
    before, start, spent = sync_totals(ports), time.monotonic(), scheduler_times(pids)
    targets = ",".join(f"127.0.0.1:{port}" for port in ports)
    with tempfile.NamedTemporaryFile() as json_file:
        result = subprocess.run(
            [str(LOAD), f"--target={targets}", f"--connections={connections}"]
            + [f"--keys={options.keys}", "--reads=0.5", "--size=100"]
            + [f"--warmup={options.warmup}", f"--seconds={options.seconds}"]
            + [f"--json={json_file.name}"]
            + ([f"--rate={rate:.0f}"] if rate else []),
            capture_output=True,
            text=True,
            check=False,
        )
        if result.returncode != 0:
            raise StoreError(
                f"dynamo-load exited with status {result.returncode}: "
                f"{result.stderr.strip()}"
            )
        report = json.loads(Path(json_file.name).read_text("utf-8"))
    # Service time is measured from when a request is sent, so paced and closed-loop
    # runs are comparable.
    latency = report["service_us"]["all"]
    took_s = time.monotonic() - start
    node_s, requests = took_s * len(ports), took_s * report["throughput"]
    busy, kernel, queued = (
        now - then for now, then in zip(scheduler_times(pids), spent)
    )
    syncs, sync_us = (now - then for now, then in zip(sync_totals(ports), before))
    return Measurement(
        report["throughput"],
        latency["mean"],
        latency["p99.9"],
        report["counts"]["errors"],
        syncs / node_s,
        sync_us / 1e6 / node_s,
        busy / requests,
        kernel / requests,
        queued / requests,
    )


def run_benchmark(
    options: argparse.Namespace,
) -> dict[tuple[str, int], list[Measurement]]:
    """Starts all stores and keeps them running, but applies load to one at a time."""
    found: dict[tuple[str, int], list[Measurement]] = {}
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        program, baseline = options.program, options.baseline
        wanted = {
            REDIS: redis_server(),
            MEMORY: nodes(None, program, ALLOCATOR),
            SYNCING: redis_server(folder),
            DISK: nodes(folder, program, ALLOCATOR),
        }
        if baseline is not None:
            wanted[OLD_MEMORY] = nodes(None, program, ALLOCATOR, baseline)
            wanted[OLD_DISK] = nodes(folder / "old", program, ALLOCATOR, baseline)
        stores = {name: stack.enter_context(each) for name, each in wanted.items()}
        for repeat in range(options.repeats):
            for connections in CONNECTIONS:
                for name, servers in stores.items():
                    measure = load(servers, connections, options)
                    found.setdefault((name, connections), []).append(measure)
                memory_rate = found[MEMORY, connections][-1].ops_s
                measure = load(stores[REDIS], connections, options, memory_rate)
                found.setdefault((PACED, connections), []).append(measure)
            if sys.stderr.isatty():
                print(f"{repeat + 1} of {options.repeats}", file=sys.stderr)
    return found


def median(measures: list[Measurement], of: str) -> float:
    return float(statistics.median(getattr(measure, of) for measure in measures))


def print_report(found: dict[tuple[str, int], list[Measurement]], repeats: int) -> None:
    print(f"Medians of {repeats} runs; 50% gets, 100-byte values, N=3, R=W=2.")
    print("The nodes allocate with jemalloc, as redis-server does.")
    print(
        f"{'':18}{'connections':>12}{'ops/s':>10}{'vs redis':>10}{'mean us':>10}"
        f"{'p99.9 us':>11}{'vs redis':>10}{'errors':>8}  ops/s range"
    )
    for connections in CONNECTIONS:
        for name, redis in COMPARED_WITH.items():
            if (name, connections) not in found:
                continue
            measures, baseline = found[name, connections], found[redis, connections]
            rates = [measure.ops_s for measure in measures]
            speed = median(measures, "ops_s") / median(baseline, "ops_s")
            tail = median(measures, "p999_us") / median(baseline, "p999_us")
            print(
                f"{name:18}{connections:12}{median(measures, 'ops_s'):10.0f}"
                f"{speed:10.3f}{median(measures, 'mean_us'):10.0f}"
                f"{median(measures, 'p999_us'):11.0f}{tail:10.2f}"
                f"{sum(measure.errors for measure in measures):8}"
                f"  {min(rates):.0f} to {max(rates):.0f}"
            )
        measures = found[DISK, connections]
        print(
            f"  on disk, each node syncs {median(measures, 'syncs_s'):.0f} times per "
            "second, which takes "
            f"{100 * median(measures, 'waiting'):.0f}% of its time"
        )
        print(
            "  redis-server, limited to the in-memory cluster's throughput: p99.9 "
            f"{median(found[PACED, connections], 'p999_us'):.0f} us"
        )
    print("Time per request in us, summed over all processes of a store:")
    print(f"{'':18}{'connections':>12}{'total CPU':>11}{'kernel CPU':>14}", end="")
    print(f"{'run queue wait':>23}")
    for (name, connections), measures in found.items():
        print(
            f"{name:18}{connections:12}{median(measures, 'busy_us'):11.1f}"
            f"{median(measures, 'kernel_us'):14.1f}"
            f"{median(measures, 'queued_us'):23.1f}"
        )


def main() -> int:
    parser = argparse.ArgumentParser(description="Compare with redis-server.")
    parser.add_argument("--repeats", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=3.0, help="length of a run")
    parser.add_argument("--warmup", type=float, default=0.5)
    parser.add_argument("--keys", type=int, default=10000)
    parser.add_argument("--program", default="dvv", help="node program to run")
    parser.add_argument("--baseline", type=Path, help="another build of dynamo-node")
    options = parser.parse_args()
    for program in (NODE, LOAD, options.baseline or NODE):
        if not program.exists():
            print(f"bench-peers: {program} is missing", file=sys.stderr)
            return 1
    try:
        print_report(run_benchmark(options), options.repeats)
    except StoreError as error:
        print(f"bench-peers: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
