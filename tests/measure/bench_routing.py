"""make bench-routing: compares server-driven and client-driven coordination on a real
cluster, as in Table 2 of the paper.

Three nodes run on this machine (N=3, R=W=2). In server-driven runs, a load balancer
(haproxy) assigns each user's connection to a node, which coordinates the requests. In
client-driven runs, lab 5's client.c coordinates gets itself and chooses the coordinator
for puts. The two kinds of run alternate, so that a change in machine speed affects both
equally. To mimic the stalls of production systems, one node is paused for 30 ms every
two seconds, in round-robin order.

    python3 -m tests.measure.bench_routing --repeats 5 --seconds 8 --rate 2000
"""

import argparse
import itertools
import json
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from tests.kit.real_store import StoreError, free_ports
from tests.measure.servers import kill_process, nodes, wait_for
from tests.support import ROOT

PROGRAM = ROOT / "build/routing"
SERVER, CLIENT = "server", "client"
# Latencies from Table 2 of the paper in ms, as (server-driven, client-driven).
PAPER = {
    "get": {"mean": (3.9, 1.55), "p99.9": (68.9, 30.4)},
    "put": {"mean": (4.02, 1.9), "p99.9": (68.5, 30.4)},
}
KEYS = 10_000
PAUSE_S, EVERY_S = 0.03, 2.0
Latencies = dict[str, dict[str, float]]
BALANCER = """
defaults
    mode tcp
    timeout connect 5s
    timeout client 1h
    timeout server 1h
listen store
    bind 127.0.0.1:{port}
    balance roundrobin
"""


@contextmanager
def pauses(pids: list[int]) -> Iterator[None]:
    """Pauses the processes one at a time in the background until the context exits."""
    stop = threading.Event()

    def pause() -> None:
        for pid in itertools.cycle(pids):
            os.kill(pid, signal.SIGSTOP)
            time.sleep(PAUSE_S)
            os.kill(pid, signal.SIGCONT)
            if stop.wait(EVERY_S - PAUSE_S):
                return

    thread = threading.Thread(target=pause)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


@contextmanager
def balancer(ports: list[int]) -> Iterator[int]:
    """Runs haproxy, which distributes connections round-robin, and yields its port."""
    port = free_ports(1)
    text = BALANCER.format(port=port)
    text += "".join(f"    server node-{to} 127.0.0.1:{to}\n" for to in ports)
    with tempfile.NamedTemporaryFile("w", suffix=".cfg") as settings:
        settings.write(text)
        settings.flush()
        # /usr/sbin is not on the PATH of ordinary users on Debian.
        command = ["/usr/sbin/haproxy", "-q", "-db", "-f", settings.name]
        process = subprocess.Popen(command, text=True)
        try:
            wait_for("haproxy", process, port)
            yield port
        finally:
            kill_process(process)


def load(
    mode: str, ports: list[int], port: int, options: argparse.Namespace
) -> Latencies:
    """Runs labs/lab5-tail/measure. `port` is the load balancer's port."""
    command = [str(PROGRAM), mode, f"--rate={options.rate:.0f}", f"--keys={KEYS}"]
    command += [f"--ms={1000 * options.seconds:.0f}", "--warmup-ms=1000"]
    command += [f"--connections={options.users}", *map(str, ports)]
    if mode == SERVER:
        command.append(f"--balancer={port}")
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    if process.returncode != 0:
        raise StoreError(process.stderr.strip())
    result = json.loads(process.stdout)
    histograms = {kind: result[f"{mode}_{kind}"] for kind in PAPER}
    return {
        kind: {"mean": found["mean"], "p99.9": dict(found["percentiles"])[999_000]}
        for kind, found in histograms.items()
    }


def print_report(
    found: dict[str, list[Latencies]], options: argparse.Namespace
) -> None:
    print(
        f"Median latencies in us over {options.repeats} runs; {options.rate:g} "
        "requests per second, 50% gets, 3 nodes, N=3, R=W=2; one node pauses for "
        f"{1000 * PAUSE_S:g} ms every {EVERY_S:g} s."
    )
    print(f"{'':20}{'server':>12}{'client':>12}{'ratio':>8}{'paper':>8}")
    for kind, measures in PAPER.items():
        for measure, (server_ms, client_ms) in measures.items():
            server, client = (
                statistics.median(latencies[kind][measure] for latencies in found[mode])
                for mode in (SERVER, CLIENT)
            )
            name = {"mean": "mean", "p99.9": "p99.9"}[measure]
            print(
                f"{kind + 's, ' + name:20}{server:12.0f}{client:12.0f}"
                f"{server / client:8.2f}{server_ms / client_ms:8.2f}"
            )


def main() -> int:
    parser = argparse.ArgumentParser(
        description="Compare server-driven and client-driven coordination."
    )
    parser.add_argument("--repeats", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=8.0, help="length of a run")
    parser.add_argument(
        "--rate", type=float, default=2000.0, help="requests per second"
    )
    parser.add_argument("--users", type=int, default=50, help="connections per port")
    options = parser.parse_args()
    found: dict[str, list[Latencies]] = {SERVER: [], CLIENT: []}
    try:
        with ExitStack() as stack:
            store = stack.enter_context(nodes(None, "dvv"))
            port = stack.enter_context(balancer(store.ports))
            stack.enter_context(pauses(store.pids))
            for _ in range(options.repeats):
                for mode in found:
                    found[mode].append(load(mode, store.ports, port, options))
    except (StoreError, OSError) as error:
        print(f"bench-routing: {error}", file=sys.stderr)
        return 1
    print_report(found, options)
    return 0


if __name__ == "__main__":
    sys.exit(main())
