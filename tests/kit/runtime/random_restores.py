"""Checks that random puts, kills, backups and restores on five nodes lose a write only
if restores have rolled back every copy of it.

    python3 -m tests.kit.runtime.random_restores SEED SECONDS [DYNAMO_NODE]

A seed reproduces the choices of a run, but not their timing.
"""

import itertools
import random
import shutil
import sys
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Iterable
from contextlib import ExitStack, redirect_stdout, suppress
from io import StringIO
from pathlib import Path

import redis

from tests.kit.real_store import NODE
from tests.kit.runtime.faulty_cluster import ITEM, FaultyCluster
from tests.kit.runtime.standalone import proof_file
from tests.support import wait_until

KEYS = [f"key{number}" for number in range(20)]
SETTINGS = ("sync-ms 400", "handoff-ms 100", "retry-ms 50", "give-up-ms 1000")


class Restores:
    def __init__(self, stack: ExitStack, folder: Path, seed: int, node: Path) -> None:
        self.random, self.folder = random.Random(seed), folder
        self.cluster = FaultyCluster(stack, folder, [node] * 5, *SETTINGS)
        self.backups: dict[int, list[Path]] = {node: [] for node in self.cluster.ids}
        self.rolled_back: set[bytes] = set()  # items whose last copy a restore removed
        self.counts: Counter[str] = Counter()

    def write(self, node: int) -> None:
        self.cluster.write(node, KEYS)

    def merge_siblings(self, seed: float, is_done: threading.Event) -> None:
        """Runs in its own thread, so that faults also hit puts that are in flight."""
        choose = random.Random(seed)
        while not is_done.wait(0.02):
            node, key = choose.choice(self.cluster.ids), choose.choice(KEYS)
            with suppress(redis.ConnectionError):
                self.cluster.overwrite(node, key)

    def reboot(self, node: int) -> None:
        self.cluster.crash(node)
        proof_file(self.cluster.data(node)).unlink(missing_ok=True)

    def back_up(self, node: int) -> None:
        """Takes a disk snapshot, or stops the node and copies its folder."""
        cluster, is_snapshot = self.cluster, self.random.random() < 0.5
        copy = self.folder / f"backups/{node}-{self.counts.total()}"
        if is_snapshot:
            cluster.pause(node)
        else:
            cluster.running.pop(node).stop()
        self.backups[node].append(shutil.copytree(cluster.data(node), copy))
        if len(self.backups[node]) > 3:
            shutil.rmtree(self.backups[node].pop(0))
        (cluster.resume if is_snapshot else cluster.start)(node)
        self.write(node)

    def restore(self, node: int) -> None:
        """Restoring one backup twice is the likeliest way to reuse an identifier."""
        backup = self.random.choice(self.backups[node])
        for _ in range(self.random.randint(1, 2)):
            self.roll_back(node, backup)
            self.write(node)  # before anti-entropy has repaired the node

    def roll_back(self, node: int, backup: Path) -> None:
        cluster = self.cluster
        cluster.crash(node)
        others = cluster.responsive()
        for other in others:
            cluster.pause(other)
        before = cluster.items_on_disks()[node]
        shutil.rmtree(cluster.data(node))
        shutil.copytree(backup, cluster.data(node))
        self.rolled_back |= before.difference(*cluster.items_on_disks().values())
        for other in others:
            cluster.resume(other)
        cluster.start(node)

    def step(self) -> None:
        cluster = self.cluster
        running = sorted(cluster.running)
        down = [node for node in cluster.ids if node not in running]
        steps = [
            (2, self.write, running),
            (2, cluster.crash, running if len(down) < 2 else []),
            (1, self.reboot, running if len(down) < 2 else []),
            (5, cluster.start, down),
            (3, self.back_up, running),
            (5, self.restore, [node for node in running if self.backups[node]]),
        ]
        possible = [step for step in steps if step[2]]
        weights = [weight for weight, _, _ in possible]
        ((_, action, nodes),) = self.random.choices(possible, weights)
        node = self.random.choice(nodes)
        print(f"{action.__name__} n{node}")
        self.counts[action.__name__] += 1
        action(node)

    def run(self, steps: Iterable[object]) -> str:
        """Takes one step for each element of `steps`, and returns a summary."""
        cluster, is_done = self.cluster, threading.Event()
        writer = threading.Thread(
            target=self.merge_siblings, args=(self.random.random(), is_done)
        )
        writer.start()
        try:
            for _ in steps:
                self.step()
        finally:
            is_done.set()
            writer.join()
        for node in set(cluster.ids) - cluster.running.keys():
            cluster.start(node)
        wait_until(lambda: cluster.info(1)["safe_to_replace_disk"] == "yes")
        values = [cluster.client(1).execute_command("DYN.GET", key)[1] for key in KEYS]
        found = ITEM.findall(b"".join(itertools.chain(*values)))
        missing = cluster.acknowledged.difference(found)
        lost = missing - self.rolled_back
        assert not lost, f"{len(lost)} writes that still had a copy were lost"
        return (
            f"{dict(self.counts)}: of {len(cluster.acknowledged)} acknowledged writes, "
            f"{len(missing)} were rolled back everywhere, and no other was lost"
        )


def run_restores(folder: Path, seed: int, steps: Iterable[object], node: Path) -> str:
    print(f"seed {seed}")
    with ExitStack() as stack:
        return Restores(stack, folder, seed, node).run(steps)


def main(seed: str, seconds: str, node: str = str(NODE)) -> None:
    deadline = time.monotonic() + float(seconds)
    steps = iter(lambda: time.monotonic() < deadline, False)
    with tempfile.TemporaryDirectory() as folder, redirect_stdout(StringIO()):
        summary = run_restores(Path(folder), int(seed), steps, Path(node).resolve())
    print(summary)


if __name__ == "__main__":
    main(*sys.argv[1:])
