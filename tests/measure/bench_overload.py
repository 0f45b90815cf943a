"""make bench-overload: measures the store's throughput under overload.

For each workload, a closed loop measures the capacity of three nodes on disk. An open
loop then offers 1, 2 and 10 times that rate over many pipelined connections. Requests
that the nodes push back on stay in the load generator. The runs are interleaved, so
that a change in machine speed affects all rates alike.

Goodput is the number of successful operations per second. Recovery is the time from the
end of the offered load until the backlog has drained and every node has served a put
and a get.
"""

import argparse
import json
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from statistics import median

import redis

from tests.kit.real_store import NODE, StoreError
from tests.measure.bench_peers import LOAD
from tests.measure.bench_scale import heap_mb
from tests.measure.servers import Servers, nodes
from tests.support import TIMEOUT_S

FACTORS = (1, 2, 10)
CONNECTIONS = 150


@dataclass(frozen=True)
class Workload:
    name: str
    size: int
    keys: int
    reads: int  # 1 for gets, 0 for puts
    pipeline: int  # requests in flight per connection, in the open loop
    saturation: int  # total requests in flight, in the closed loop


WORKLOADS = (
    Workload("100 B gets", 100, 2000, 1, 32, 600),
    Workload("100 B puts", 100, 10000, 0, 32, 600),
    Workload("1 MB gets", 10**6, 8, 1, 4, 12),
    Workload("1 MB puts", 10**6, 200, 0, 1, 6),
)


@dataclass(frozen=True)
class Measurement:
    goodput: float
    errors: int
    heap_mb: float
    recovery_s: float


def wait_until_serving(port: int) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    with redis.Redis(port=port, socket_timeout=TIMEOUT_S) as client:
        while True:
            try:
                client.set(f"probe {port}", "value")
                client.get(f"probe {port}")
                return
            except redis.ResponseError as error:
                if time.monotonic() > deadline:
                    raise StoreError(f"the store did not recover: {error}") from error


def load(
    servers: Servers, workload: Workload, seconds: float, *flags: str
) -> Measurement:
    """Runs the workload in a closed loop, unless `flags` override that."""
    connections = min(CONNECTIONS, workload.saturation)
    with tempfile.NamedTemporaryFile() as json_file:
        command = [
            str(LOAD),
            *(f"--target=127.0.0.1:{port}" for port in servers.ports),
            f"--size={workload.size}",
            f"--keys={workload.keys}",
            f"--reads={workload.reads}",
            f"--connections={connections}",
            f"--pipeline={workload.saturation // connections}",
            f"--seconds={seconds}",
            "--timeout=30",
            f"--json={json_file.name}",
            *flags,
        ]
        start, heap = time.monotonic(), 0.0
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
            while process.poll() is None:
                heap = max(heap, *map(heap_mb, servers.pids))
                time.sleep(0.02)
        elapsed_s = time.monotonic() - start
        if process.returncode != 0:
            raise StoreError(f"dynamo-load exited with status {process.returncode}")
        counts = json.load(json_file)["counts"]
    for port in servers.ports:
        wait_until_serving(port)
    return Measurement(
        (counts["gets"] + counts["puts"]) / elapsed_s,
        counts["errors"] + counts["unanswered"],
        heap,
        time.monotonic() - start - seconds,
    )


def measure(
    servers: Servers, workload: Workload, options: argparse.Namespace
) -> dict[str, list[Measurement]]:
    """Returns the measurements, grouped by offered load."""
    # Store the keys through one node, so that they have no siblings.
    fill = ["--reads=0", f"--requests={workload.keys * (8 if workload.reads else 2)}"]
    load(Servers(servers.ports[:1], servers.pids), workload, TIMEOUT_S, *fill)
    found: dict[str, list[Measurement]] = {}
    for _ in range(options.repeats):
        capacity = load(servers, workload, options.seconds)
        found.setdefault("capacity", []).append(capacity)
        for factor in FACTORS:
            rate = max(1, factor * capacity.goodput)
            flags = [f"--rate={rate:.0f}", f"--connections={CONNECTIONS}"]
            flags.append(f"--pipeline={workload.pipeline}")
            run = load(servers, workload, options.seconds, *flags)
            found.setdefault(f"{factor}x", []).append(run)
    return found


def print_rows(workload: Workload, found: dict[str, list[Measurement]]) -> None:
    goodput = {name: median(run.goodput for run in found[name]) for name in found}
    peak = max(1.0, *goodput.values())
    for name, runs in found.items():
        share = goodput[name] / peak
        heap = max(run.heap_mb for run in runs)
        recovery_s = max(run.recovery_s for run in runs)
        print(
            f"{workload.name:12}{name:>9}{goodput[name]:10.0f}{share:9.2f}"
            f"{sum(run.errors for run in runs):8}{heap:9.0f}{recovery_s:12.1f}",
            flush=True,
        )


def main() -> int:
    parser = argparse.ArgumentParser(description="Measure the store under overload.")
    parser.add_argument("--repeats", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=3.0, help="length of a run")
    parser.add_argument("--program", default="dvv", help="node program to run")
    parser.add_argument("--node", type=Path, default=NODE, help="node binary to run")
    options = parser.parse_args()
    if options.repeats < 1 or options.seconds <= 0:
        parser.error("REPEATS and SECONDS must be positive")
    print(f"Median goodput of {options.repeats} runs; worst heap and recovery.")
    print(f"{'offered':>21}   goodput  of peak  errors  heap MB  recovery s")
    try:
        for workload in WORKLOADS:
            with (
                tempfile.TemporaryDirectory() as folder,
                nodes(Path(folder), options.program, binary=options.node) as servers,
            ):
                print_rows(workload, measure(servers, workload, options))
    except (StoreError, OSError, redis.RedisError) as error:
        print(f"bench-overload: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
