"""Measures how a real cluster refills a wiped node while it serves a client."""

import shutil
import time
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import redis

from tests.kit.runtime.standalone import Node, reserve_port, write_cluster
from tests.support import TIMEOUT_S, wait_until

NAMES = "abc"  # with N = 3, every node owns every key
VALUE = b"v" * 100
BATCH = 200


@dataclass(frozen=True)
class Refill:
    seconds: float
    messages: int  # received by the wiped node
    requests: int
    slowest_request_ms: float


def _drop_restored(client: Any, missing: list[str]) -> None:
    """Checks one batch of keys. Unlike a get, DYN.HELD triggers no read repair."""
    batch, pipeline = missing[-BATCH:], client.pipeline(transaction=False)
    for key in batch:
        pipeline.execute_command("DYN.HELD", key)
    held = zip(batch, pipeline.execute())
    missing[-BATCH:] = [key for key, stored in held if VALUE not in stored]


def _serve_until_restored(clients: list[Any], keys: list[str]) -> Refill:
    missing, start = list(keys), time.monotonic()
    latencies: list[float] = []
    while missing:
        assert time.monotonic() - start < TIMEOUT_S, "the node was not refilled"
        for client in clients:
            key, sent = f"live{len(latencies)}", time.monotonic()
            client.execute_command("DYN.PUT", key, "", VALUE)
            written = time.monotonic()
            assert client.get(key) == VALUE
            latencies += [written - sent, time.monotonic() - written]
        before = len(missing)
        _drop_restored(clients[-1], missing)
        if len(missing) > before - BATCH:
            time.sleep(0.02)
    seconds = time.monotonic() - start
    messages = clients[-1].info()["messages_received"]
    return Refill(seconds, messages, len(latencies), 1000 * max(latencies))


def refill(folder: Path, command: Sequence[Path], count: int, *settings: str) -> Refill:
    """Writes `count` keys, wipes the last node, and waits until it has them all again.
    Raises an error if a put or get through any node fails in the meantime."""
    keys = [f"k{i}" for i in range(count)]
    with ExitStack() as stack:
        ports = {name: reserve_port(stack) for name in NAMES}
        lines = ["cluster test", "program dynamo", *settings]
        lines += [f"node {n} 127.0.0.1 {ports[n]} {reserve_port(stack)}" for n in NAMES]
        file = write_cluster(folder, "\n".join(lines), secret=None)
        nodes = [Node(stack, file, name, command=command) for name in NAMES]
        clients: list[Any] = [
            redis.Redis("127.0.0.1", port, socket_timeout=TIMEOUT_S)
            for port in ports.values()
        ]
        pipeline = clients[0].pipeline(transaction=False)
        for key in keys:
            pipeline.execute_command("DYN.PUT", key, "", VALUE)
        pipeline.execute()
        wait_until(lambda: all(each.info()["hints_pending"] == 0 for each in clients))

        nodes[-1].kill()
        shutil.rmtree(folder / "data" / NAMES[-1])
        Node(stack, file, NAMES[-1], "--disk=2", command=command)
        assert all(each.info().get("fallback_repair") != "on" for each in clients)
        result = _serve_until_restored(clients, keys)
    return result
