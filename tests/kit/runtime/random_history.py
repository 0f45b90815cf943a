"""Checks `safe_to_replace_disk` in random histories of writes and faults.

    python3 -m tests.kit.runtime.random_history FIRST_SEED COUNT [DYNAMO_NODE...]

Each node runs one of the given programs. A seed reproduces the choices of a history,
but not their timing.
"""

import random
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack, redirect_stdout, suppress
from io import StringIO
from pathlib import Path

import redis

from tests.kit.real_store import NODE
from tests.kit.runtime.faulty_cluster import FaultyCluster, members_of
from tests.support import TIMEOUT_S
from tests.thorough import is_thorough

STEPS = 20
POLL_S = 0.1


class History:
    def __init__(
        self, stack: ExitStack, folder: Path, seed: int, programs: Sequence[Path]
    ) -> None:
        self.random = choose = random.Random(seed)
        count = choose.randint(4, 5)
        self.n, w = choose.choice([(2, 2), (3, 2), (3, 2), (3, 3)])
        settings = [f"n {self.n}", f"w {w}", f"sloppy {choose.choice([0, 1, 1, 1])}"]
        settings += [f"sync-ms {choose.choice([100, 400])}", "handoff-ms 100"]
        settings += ["retry-ms 50", "give-up-ms 400"]
        first = choose.choice([0, count - 1, count, count])
        self.has_gossip = first > 0
        if self.has_gossip:
            settings += [f"first {first}", "gossip-ms 100"]
        print(f"seed {seed}: {count} nodes, {', '.join(settings)}")
        mix = [programs[(seed + node) % len(programs)] for node in range(count)]
        self.cluster = FaultyCluster(stack, folder, mix, *settings)
        # Nodes that remain members even if a disk loss reverts a membership change.
        self.members = set(range(1, (first or count) + 1))
        self.longest_recovery_s = 0.0

    def write(self, node: int) -> None:
        keys = [f"key{self.random.randrange(400)}" for _ in range(30)]
        self.cluster.write(node, sorted(set(keys)))
        self.cluster.overwrite(node, keys[0])

    def lose_disk_silently(self, node: int) -> None:
        self.cluster.partition([node])
        self.cluster.lose_disk(node)

    def replace_disk(self, node: int) -> None:
        self.cluster.lose_disk(node)
        self.cluster.start(node)

    def isolate(self, node: int) -> None:
        self.cluster.partition([node, self.random.choice(self.cluster.ids)])

    def change_membership(self, command: str, node: int) -> None:
        for admin in self.cluster.responsive()[:1]:
            with suppress(redis.ResponseError):
                self.cluster.client(admin).execute_command(command, node)

    def join(self, node: int) -> None:
        self.change_membership("DYN.JOIN", node)

    def leave(self, node: int) -> None:
        self.members.remove(node)
        self.change_membership("DYN.LEAVE", node)

    def retire(self, node: int) -> None:
        if node in self.cluster.running:
            self.cluster.crash(node)
        self.leave(node)

    def recover(self) -> None:
        """Clears all faults, and waits until every running node reports that disk
        replacement is safe. Removed nodes may stay down."""
        cluster, started = self.cluster, time.monotonic()
        cluster.partition([])
        for node in list(cluster.paused):
            cluster.resume(node)
        needed = self.members
        while True:
            for node in needed - cluster.running.keys():
                cluster.start(node)
            if all(cluster.is_safe(node) for node in cluster.running):
                break
            infos = [cluster.info(node) for node in cluster.running]
            needed = set().union(*map(members_of, infos))
            assert time.monotonic() - started < TIMEOUT_S, f"no yes in time: {infos}"
            time.sleep(POLL_S)
        elapsed = time.monotonic() - started
        self.longest_recovery_s = max(self.longest_recovery_s, elapsed)

    def choose_step(self) -> tuple[Callable[[int], None], int]:
        cluster = self.cluster
        down = [node for node in cluster.ids if node not in cluster.running]
        others = [node for node in cluster.ids if node not in self.members]
        removable = sorted(self.members) if len(self.members) > self.n else []
        steps = [
            (8, self.write, cluster.responsive()),
            (2, cluster.crash, sorted(cluster.running)),
            (3, cluster.start, down),
            (1, cluster.pause, cluster.responsive()),
            (2, cluster.resume, sorted(cluster.paused)),
            (2, self.isolate, cluster.ids),
            (1, self.lose_disk_silently, cluster.ids),
            (2, self.replace_disk, cluster.ids),
            (2, self.join, others if self.has_gossip else []),
            (1, self.leave, removable if self.has_gossip else []),
            (2, self.retire, removable if self.has_gossip else []),
        ]
        possible = [step for step in steps if step[2]]
        weights = [weight for weight, _, _ in possible]
        ((_, action, nodes),) = self.random.choices(possible, weights)
        return action, self.random.choice(nodes)

    def run(self) -> None:
        self.recover()
        self.write(1)
        for _ in range(STEPS):
            action, node = self.choose_step()
            print(f"{action.__name__} n{node}")
            action(node)
            for _ in range(self.random.choice([1, 1, 4])):
                for asked in self.cluster.responsive():
                    self.cluster.is_safe(asked)
                time.sleep(POLL_S)
            if self.random.random() < 0.15:
                print("recover")
                self.recover()
        self.recover()


def history_seeds() -> range:
    """Returns the seeds that the tests run."""
    return range(1, 31 if is_thorough() else 3)


def run_history(folder: Path, seed: int, programs: Sequence[Path]) -> float:
    """Returns the longest time from the end of the faults to "yes", in seconds."""
    with ExitStack() as stack:
        history = History(stack, folder, seed, programs)
        history.run()
    return history.longest_recovery_s


def main(first_seed: str, count: str, *programs: str) -> int:
    failed = 0
    for seed in range(int(first_seed), int(first_seed) + int(count)):
        try:
            with tempfile.TemporaryDirectory() as folder:
                with redirect_stdout(StringIO()) as log:
                    paths = [Path(program) for program in programs] or [NODE]
                    seconds = run_history(Path(folder), seed, paths)
            print(f"seed {seed}: ok, longest recovery {seconds:.1f} s", flush=True)
        except AssertionError as error:
            print(f"{log.getvalue()}seed {seed}: FAILED, {error}", flush=True)
            failed += 1
    print(f"{int(count) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
