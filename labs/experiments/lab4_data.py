"""Parses and checks the output of lab4-figures: availability during outages, the cost
of repair, and the speed of gossip."""

import json
import math
import sys
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs.experiments.program import FiguresError, run_program

CHECK_RUNS = 1  # the seeds are fixed
CHECK_NODES = 100  # 1,000 nodes would take almost a minute


@dataclass(frozen=True)
class Repair:
    """The cost of synchronizing one key range between two replicas."""

    keys: int
    differ: int
    bytes: int  # total size of the encoded messages
    trees: int  # the portion spent on subtree requests and replies
    naive: int  # the total if one replica simply sent all its keys and hashes
    whole: bool  # true for runs with full nodes, false for merkle.h alone


@dataclass(frozen=True)
class Second:
    """Counts of the operations that started during one second of the outage run."""

    asked: int
    in_time: int
    gets: int  # gets that succeeded
    stale: int

    @property
    def answered_share(self) -> float:
        return self.in_time / self.asked

    @property
    def stale_share(self) -> float:
        return self.stale / self.gets if self.gets else 0.0


@dataclass(frozen=True)
class Fault:
    """A period during which nodes are down or the network is partitioned."""

    from_ms: int
    until_ms: int
    down: int  # the number of nodes down, or 0 for a partition

    @property
    def name(self) -> str:
        return {0: "partition", 1: "one node down"}.get(self.down, "two nodes down")


@dataclass(frozen=True)
class Recovery:
    """The cost of bringing a restarted node up to date."""

    missed: int  # number of keys
    ms: int
    bytes: int  # sent by all nodes during the recovery
    own_bytes: int  # the portion sent or received by the recovering node


@dataclass(frozen=True)
class GossipRun:
    """The spread of one membership change from a single node to all nodes."""

    nodes: int
    looks: int  # samples per gossip round
    bytes: int  # total gossip traffic
    # The number of nodes that have received the change, at the start and at each
    # sample.
    knowing: list[int]

    @property
    def rounds(self) -> float:
        """The number of rounds until every node has received the change."""
        return (len(self.knowing) - 1) / self.looks

    @property
    def shares(self) -> list[float]:
        return [knowing / self.nodes for knowing in self.knowing]


@dataclass(frozen=True)
class Data:
    """The JSON output of lab4-figures."""

    raw: dict[str, Any]

    @property
    def repairs(self) -> list[Repair]:
        return [Repair(**row) for row in self.raw["repairs"]]

    def repairs_by_size(self) -> dict[int, list[Repair]]:
        """Groups the repairs by range size, preferring the runs with full nodes."""
        whole = {r.keys for r in self.repairs if r.whole}
        lines: dict[int, list[Repair]] = {}
        for repair in self.repairs:
            if repair.whole or repair.keys not in whole:
                lines.setdefault(repair.keys, []).append(repair)
        return lines

    @property
    def faults(self) -> list[Fault]:
        return [Fault(**row) for row in self.raw["outages"]["troubles"]]

    @property
    def in_time_ms(self) -> int:
        return int(self.raw["outages"]["in_time_ms"])

    def seconds(self, mode: str) -> list[Second]:
        return [Second(**row) for row in self.raw["outages"]["modes"][mode]]

    def during(self, mode: str, down: int | None) -> Second:
        """Sums the per-second counts over all faults with the given `down` value.

        If `down` is None, sums the counts before the first fault.
        """
        spans = [
            (t.from_ms // 1000, t.until_ms // 1000)
            for t in self.faults
            if t.down == down
        ] or [(0, min(t.from_ms for t in self.faults) // 1000)]
        rows = [s for a, b in spans for s in self.seconds(mode)[a:b]]
        return Second(
            sum(s.asked for s in rows),
            sum(s.in_time for s in rows),
            sum(s.gets for s in rows),
            sum(s.stale for s in rows),
        )

    def recoveries(self, kind: str) -> dict[int, Recovery]:
        """Returns the recoveries by cluster size. `kind` is "hints" or "trees"."""
        return {row["nodes"]: Recovery(**row[kind]) for row in self.raw["scales"]}

    @property
    def lacks_gossip(self) -> str:
        """The reason why the gossip experiment failed, or an empty string."""
        return str(self.raw.get("rumours", {}).get("lacks", ""))

    def gossip_runs(self) -> dict[int, list[GossipRun]]:
        """Returns the gossip runs by cluster size."""
        looks = self.raw["rumours"]["looks"]
        found: dict[int, list[GossipRun]] = {}
        for row in self.raw["rumours"]["runs"]:
            found.setdefault(row["nodes"], []).append(GossipRun(looks=looks, **row))
        return found


def measure(program: Path, runs: int | None, names: Collection[str]) -> Data:
    arguments = [] if runs is None else [f"--runs={runs}"]
    if runs == CHECK_RUNS:
        arguments.append(f"--nodes={CHECK_NODES}")
    for name in ("outage", "repair", "scale", "gossip"):
        if name not in names:
            arguments.append(f"--{name}=0")
    data = Data(json.loads(run_program(program, arguments, "test-lab4")))
    if data.lacks_gossip:
        problem = (
            f"the gossip experiment failed: {data.lacks_gossip.rstrip('.')}. It runs "
            "your whole store, so make test-lab4 must pass first"
        )
        if len(names) == 1:
            raise FiguresError(problem)
        print(f"figures: {problem}.", file=sys.stderr)
    return data


# ---- Checks ----


def max_tree_bytes(keys: int, differ: int) -> int:
    """Returns an upper bound on the bytes of subtree requests and replies.

    Each differing key needs one path from the root, with 16 hashes per level, and one
    leaf with 16 keys of up to 10 bytes. A message has up to 64 bytes of overhead.
    """
    subtrees, total = 1, 0
    while True:
        total += min(subtrees, differ) * (2 * 64 + 16 + 1 + 16 * 16)
        if subtrees >= keys:
            return total + differ * (64 + 3 + 16 * (2 + 10 + 16))
        subtrees *= 16


def check_repair(data: Data) -> list[str]:
    found = []
    byte_counts: dict[tuple[int, int], set[int]] = {}
    for r in data.repairs:
        name = f"{r.differ} of {r.keys} keys differ"
        if r.trees > max_tree_bytes(r.keys, r.differ):
            found.append(f"{name}: comparing subtrees took {r.trees} bytes")
        byte_counts.setdefault((r.keys, r.differ), set()).add(r.bytes)
    for (keys, differ), sums in byte_counts.items():
        if len(sums) > 1:
            found.append(
                f"{differ} of {keys} keys differ: the byte counts for full nodes and "
                f"for the trees alone disagree: {sorted(sums)}"
            )
    lines = data.repairs_by_size()
    for line in lines.values():
        if line[0].keys >= 10000 and line[0].bytes * 20 > line[0].naive:
            found.append(
                f"repairing one of {line[0].keys} keys took {line[0].bytes} bytes"
            )
    return found


def check_outage(data: Data) -> list[str]:
    found = []
    for mode in ("strict", "sloppy"):
        if data.during(mode, None).answered_share < 0.99:
            found.append(f"{mode}: operations fail while all nodes are up")
    if any(s.stale for s in data.seconds("strict")):
        found.append("strict: some gets are stale although R + W > N")
    if data.during("strict", 0).answered_share > 0.7:
        found.append("strict: too many operations succeed during the partition")
    for down in (0, 2):
        strict, sloppy = (data.during(m, down) for m in ("strict", "sloppy"))
        if sloppy.answered_share < strict.answered_share + 0.03:
            found.append(
                "sloppy quorums do not improve availability with "
                f"{down or 'half the'} nodes unreachable: "
                f"{sloppy.answered_share:.2f}, against {strict.answered_share:.2f} "
                "for strict quorums"
            )
    if data.during("sloppy", 0).stale_share < 0.02:
        found.append("sloppy: too few gets are stale during the partition")
    if any(s.stale for s in data.seconds("sloppy")[-2:]):
        found.append("sloppy: gets are still stale seconds after the last fault")
    return found


def check_recovery(data: Data) -> list[str]:
    found = []
    for kind, max_ms in (("hints", 5000), ("trees", 30000)):
        recoveries = data.recoveries(kind)
        for nodes, recovery in recoveries.items():
            if recovery.ms > max_ms:
                found.append(f"{kind}, {nodes} nodes: recovery took {recovery.ms} ms")
        low, high = recoveries[min(recoveries)], recoveries[max(recoveries)]
        if high.own_bytes > 4 * low.own_bytes:
            found.append(
                f"{kind}: the recovering node exchanged {high.own_bytes} bytes in a "
                f"cluster of {max(recoveries)} nodes, but only {low.own_bytes} in a "
                f"cluster of {min(recoveries)}"
            )
    return found


def check_gossip(data: Data) -> list[str]:
    found = [f"gossip: {data.lacks_gossip}"] if data.lacks_gossip else []
    for nodes, runs in data.gossip_runs().items():
        slowest = max(run.rounds for run in runs)
        # With push-pull gossip, each round first doubles the number of informed nodes,
        # and later squares the fraction of uninformed nodes.
        if not 1 <= slowest <= 2 * math.log2(nodes) + 4:
            found.append(
                f"{nodes} nodes: the change took {slowest} rounds to reach every node"
            )
    return found


def check(data: Data) -> list[str]:
    """Returns the differences between the results and the expected values."""
    return (
        check_repair(data)
        + check_outage(data)
        + check_recovery(data)
        + check_gossip(data)
    )
