"""A standalone "dynamo" cluster with fault injection and a durability oracle."""

import itertools
import os
import re
import shutil
import signal
from collections.abc import Collection, Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

import redis

from tests.kit.runtime.relay import Relay
from tests.kit.runtime.standalone import Node, reserve_port, write_cluster
from tests.kit.runtime.store_reader import read_store
from tests.support import TIMEOUT_S

ITEM = re.compile(rb"<\d+>")


class FaultyCluster:
    """Node i is named ni, and runs programs[i - 1]. Each write adds a unique item."""

    def __init__(
        self, stack: ExitStack, folder: Path, programs: Sequence[Path], *settings: str
    ) -> None:
        self.stack, self.folder = stack, folder
        self.programs = dict(enumerate(programs, 1))
        self.ids = list(self.programs)
        self.running: dict[int, Node] = {}
        self.clients: dict[int, Any] = {}
        self.paused: set[int] = set()
        self.disks = dict.fromkeys(self.ids, 1)
        self.acknowledged: set[bytes] = set()
        self.items = (b"<%d>" % number for number in itertools.count())
        self.ports = {node: reserve_port(stack) for node in self.ids}
        peer_ports = {node: reserve_port(stack) for node in self.ids}
        self.relays = {
            (sender, receiver): Relay(stack, peer_ports[receiver])
            for sender, receiver in itertools.permutations(self.ids, 2)
        }
        for node in self.ids:
            lines = ["cluster test", "program dynamo", *settings]
            for peer in self.ids:
                relay = self.relays.get((node, peer))
                port = relay.port if relay else peer_ports[node]
                lines.append(f"node n{peer} 127.0.0.1 {self.ports[peer]} {port}")
            write_cluster(folder / f"n{node}", "\n".join(lines), secret=None)
            self.start(node)

    def data(self, node: int) -> Path:
        return self.folder / f"n{node}/data/n{node}"

    def forwarded_bytes(self) -> int:
        return sum(relay.forwarded_bytes for relay in self.relays.values())

    # ---- Faults ----

    def start(self, node: int) -> None:
        self.running[node] = Node(
            self.stack,
            self.folder / f"n{node}/cluster.conf",
            f"n{node}",
            f"--disk={self.disks[node]}",
            "--log-mb=1",
            command=[self.programs[node]],
        )
        self.clients[node] = redis.Redis(
            "127.0.0.1", self.ports[node], socket_timeout=TIMEOUT_S
        )

    def crash(self, node: int) -> None:
        process = self.running.pop(node).process
        process.kill()
        process.wait()
        self.paused.discard(node)

    def lose_disk(self, node: int) -> None:
        if node in self.running:
            self.crash(node)
        shutil.rmtree(self.data(node), ignore_errors=True)
        self.disks[node] += 1

    def pause(self, node: int) -> None:
        process = self.running[node].process
        process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, process.pid, os.WSTOPPED)
        self.paused.add(node)

    def resume(self, node: int) -> None:
        self.running[node].process.send_signal(signal.SIGCONT)
        self.paused.remove(node)

    def partition(self, group: Collection[int]) -> None:
        """Separates the group from the other nodes. An empty group heals all links."""
        for (sender, receiver), relay in self.relays.items():
            if (sender in group) == (receiver in group):
                relay.is_open.set()
            else:
                relay.is_open.clear()

    # ---- Clients ----

    def responsive(self) -> list[int]:
        return sorted(self.running.keys() - self.paused)

    def client(self, node: int) -> Any:
        return self.clients[node]

    def write(self, node: int, keys: Sequence[str], padding: int = 0) -> None:
        """Adds an item to each key without reading it, which may create siblings."""
        items = [next(self.items) for _ in keys]
        pipeline = self.client(node).pipeline(transaction=False)
        for key, item in zip(keys, items):
            pipeline.execute_command("DYN.PUT", key, "", item.ljust(padding))
        replies = pipeline.execute(raise_on_error=False)
        self.acknowledged |= {i for i, reply in zip(items, replies) if reply == b"OK"}

    def overwrite(self, node: int, key: str) -> None:
        """Merges the key's siblings, adds an item, and writes the result back."""
        client, item = self.client(node), next(self.items)
        with suppress(redis.ResponseError):
            context, values = client.execute_command("DYN.GET", key)
            items = {*ITEM.findall(b"".join(values)), item}
            client.execute_command("DYN.PUT", key, context, b"".join(sorted(items)))
            self.acknowledged.add(item)

    def info(self, node: int) -> dict[str, str]:
        """Returns the fields of INFO as text."""
        text = self.client(node).execute_command("INFO all").decode()
        return dict(re.findall(r"(?m)^(\w+):(.*)\r$", text))

    # ---- The oracle ----

    def items_on_disks(self) -> dict[int, set[bytes]]:
        """Returns a consistent snapshot of the items on each disk, including hints."""
        with ExitStack() as stack:
            for node in self.responsive():
                self.pause(node)
                stack.callback(self.resume, node)
            stores = {node: read_store(self.data(node) / "store") for node in self.ids}
        return {
            node: set(ITEM.findall(b" ".join(store.values())))
            for node, store in stores.items()
        }

    def is_safe(self, node: int) -> bool:
        """Returns true if the node reports "yes". Verifies this against the disks."""
        info = self.info(node)
        if info["safe_to_replace_disk"] != "yes":
            return False
        members, disks = members_of(info), self.items_on_disks()
        for erased in members:
            others = (members | self.running.keys()) - {erased}
            kept = set().union(*(disks[other] for other in others))
            lost = self.acknowledged & disks[erased] - kept
            assert not lost, (
                f"false yes from n{node}: erasing the disk of n{erased} would lose "
                f"{len(lost)} of {len(self.acknowledged)} acknowledged writes"
            )
        return True


def members_of(info: dict[str, str]) -> set[int]:
    return set(map(int, info["members"].split(",")))
