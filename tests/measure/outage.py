"""Measures client latency and errors while a real node is killed and restarted.

Five nodes run on LMDB with sloppy quorums, hinted handoff and anti-entropy. dynamo-load
sends open-loop requests at a fixed average rate, while a second client writes a
separate set of keys, each exactly once. One node is killed a third of the way through
the run. It restarts after --down seconds and receives the writes that it missed from
the other nodes. At the end, every acknowledged write must be readable through every
node.

Writes a per-second plot to sla.svg and the raw results to load.json.

    python3 -m tests.measure.outage --seconds 60 --rate 1000 --out build/figures/sla
"""

from __future__ import annotations

import argparse
import itertools
import json
import subprocess
import sys
import tempfile
import threading
import time
from dataclasses import dataclass, field
from pathlib import Path

import redis

from tests.kit.real_store import ROOT, Store, StoreError

LOAD = ROOT / "build/dynamo-load"
SLA_MS = 300  # for 99.9% of requests; see section 2.2 of the paper
NODES, VICTIM = 5, 3
WARMUP_S = 3
PAUSE_S = 0.005  # delay between the second client's writes


@dataclass
class Writer:
    """Writes keys sequentially and records which writes were acknowledged."""

    ports: list[int]
    acknowledged: list[str] = field(default_factory=list)
    refused: int = 0
    stopped: bool = False

    def run(self) -> None:
        nodes = [redis.Redis(port=port, socket_timeout=5) for port in self.ports]
        turn = 0
        for number in itertools.count():
            if self.stopped:
                break
            key = f"once:{number}"
            try:
                nodes[turn % len(nodes)].set(key, f"value of {key}")
                self.acknowledged.append(key)
            except redis.RedisError:
                # The write may or may not have taken effect.
                self.refused += 1
                turn += 1
            time.sleep(PAUSE_S)


def has_value(node: redis.Redis, key: str) -> bool:
    try:
        return node.get(key) == f"value of {key}".encode()
    except redis.ResponseError:
        return False


def missing(port: int, keys: list[str]) -> list[str]:
    """Returns the keys that are missing or wrong when read through the given node."""
    node = redis.Redis(port=port)
    return [key for key in keys if not has_value(node, key)]


@dataclass(frozen=True)
class Results:
    rows: list[dict[str, int]]  # one row per second
    killed_s: float
    back_s: float
    acknowledged: int
    refused: int
    lost: list[str]


def experiment(options: argparse.Namespace) -> Results:
    out: Path = options.out
    out.mkdir(parents=True, exist_ok=True)
    result = out / "load.json"
    with tempfile.TemporaryDirectory() as folder:
        flags = ["--program=dynamo", f"--again-after={options.down}"]
        store = Store(Path(folder), *flags, nodes=NODES)
        writer = Writer(store.ports)
        thread = threading.Thread(target=writer.run)
        targets = ",".join(f"127.0.0.1:{port}" for port in store.ports)
        load = None
        try:
            thread.start()
            load = subprocess.Popen(
                [str(LOAD), f"--target={targets}", f"--rate={options.rate}"]
                + ["--arrivals=poisson", "--keys=100000", "--reads=0.5"]
                + [f"--warmup={WARMUP_S}", f"--seconds={options.seconds}"]
                + ["--timeout=2", f"--json={result}"],
                stdout=subprocess.DEVNULL,
                stderr=subprocess.PIPE,
                text=True,
            )
            start = time.monotonic() + WARMUP_S
            time.sleep(WARMUP_S + options.seconds / 3)
            store.kill(VICTIM)
            killed_s = time.monotonic() - start
            back = f"node {VICTIM} is up again"
            time.sleep(options.down)
            store.wait(back, lambda: back in store.output())
            back_s = time.monotonic() - start
            _, stderr = load.communicate()
            if load.returncode != 0:
                raise StoreError(
                    f"dynamo-load exited with status {load.returncode}: {stderr}"
                )
            writer.stopped = True
            thread.join()
            lost = [
                f"{key} at node {number}"
                for number, port in enumerate(store.ports, 1)
                for key in missing(port, writer.acknowledged)
            ]
        finally:
            writer.stopped = True
            if load is not None and load.poll() is None:
                load.kill()
                load.wait()
            store.stop()
    rows = json.loads(result.read_text("utf-8"))["seconds"][: options.seconds]
    return Results(
        rows, killed_s, back_s, len(writer.acknowledged), writer.refused, lost
    )


def draw(results: Results, out: Path) -> None:
    import matplotlib

    matplotlib.use("Agg")
    from matplotlib import pyplot

    matplotlib.rcParams.update({"svg.hashsalt": "sla", "svg.fonttype": "none"})
    figure, (times, errors) = pyplot.subplots(
        2,
        1,
        figsize=(8.6, 5.6),
        layout="constrained",
        sharex=True,
        height_ratios=(3, 1.3),
    )
    middle = [row["second"] + 0.5 for row in results.rows]
    for name, title, colour in (
        ("p99.9", "99.9th percentile", "#d55e00"),
        ("p50", "median", "#0072b2"),
    ):
        times.plot(
            middle,
            [max(row[name], 1) / 1000 if row["ops"] else None for row in results.rows],
            color=colour,
            marker=".",
            label=title,
        )
    times.axhline(SLA_MS, color="#444444", linestyle=":", linewidth=1)
    times.annotate(
        f"SLA: {SLA_MS} ms",
        (0, SLA_MS),
        xytext=(4, 4),
        textcoords="offset points",
        color="#444444",
    )
    times.set_yscale("log")
    times.yaxis.set_major_formatter(lambda ms, _: f"{ms:g}")
    times.set_ylabel("latency (ms)")
    times.legend(frameon=False, loc="upper right")
    errors.bar(middle, [100 * error_rate(row) for row in results.rows], color="#cc79a7")
    errors.set_ylabel("errors (%)")
    errors.set_ylim(bottom=0, top=max(1.0, 110 * max(map(error_rate, results.rows))))
    errors.set_xlabel("seconds")
    errors.set_xlim(0, len(results.rows))
    for axes in (times, errors):
        axes.axvspan(results.killed_s, results.back_s, color="#eeeeee", zorder=0)
        axes.grid(color="#dddddd", linewidth=0.6)
        axes.set_axisbelow(True)
        axes.spines[["top", "right"]].set_visible(False)
    times.set_title(
        f"One of {NODES} nodes is down during the shaded interval", loc="left"
    )
    figure.savefig(out / "sla.svg", metadata={"Date": None})


def error_rate(row: dict[str, int]) -> float:
    """Returns the fraction of requests that failed during one second."""
    return row["errors"] / max(1, row["ops"] + row["errors"])


def print_report(results: Results, out: Path) -> None:
    def line(title: str, first: float, last: float) -> None:
        rows = [
            r for r in results.rows if first <= r["second"] and r["second"] + 1 <= last
        ]
        if not rows:
            return
        errors = sum(row["errors"] for row in rows)
        total = sum(row["ops"] for row in rows) + errors
        worst = max(row["p99.9"] for row in rows) / 1000
        kept = sum(
            row["ops"] > 0
            and error_rate(row) <= 0.001  # errors count against the SLA
            and row["p99.9"] <= 1000 * SLA_MS
            for row in rows
        )
        print(
            f"  {title:<12} {len(rows):3} s   worst p99.9 {worst:8.1f} ms   SLA met "
            f"for {kept:3} s   errors {errors:5} of {total}"
        )

    killed, back = f"{results.killed_s:.1f}", f"{results.back_s:.1f}"
    print(f"A node was killed at {killed} s and was running again at {back} s.")
    line("before", 0, results.killed_s)
    line("down", int(results.killed_s), results.back_s + 1)
    line("back", int(results.back_s) + 1, len(results.rows))
    print(
        f"{results.acknowledged} writes acknowledged, {results.refused} failed; "
        f"acknowledged writes lost, summed over all nodes: {len(results.lost)}"
    )
    for each in results.lost[:10]:
        print(f"  {each}")
    print(f"Plot: {out / 'sla.svg'}")


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--seconds", type=int, default=60)
    parser.add_argument("--down", type=float, default=15.0, help="seconds")
    parser.add_argument(
        "--rate", type=float, default=1000.0, help="requests per second"
    )
    parser.add_argument("--out", type=Path, default=ROOT / "build/figures/sla")
    options = parser.parse_args()
    try:
        if options.seconds < 9:
            raise StoreError(
                "--seconds must be at least 9, to leave time before and after the "
                "outage"
            )
        if options.down + 5 > options.seconds * 2 / 3:
            raise StoreError(
                "--down is too long: the node must restart before the run ends"
            )
        results = experiment(options)
    except (StoreError, OSError, redis.RedisError) as error:
        print(f"bench-outage: {error}.", file=sys.stderr)
        return 1
    draw(results, options.out)
    print_report(results, options.out)
    return 1 if results.lost else 0


if __name__ == "__main__":
    sys.exit(main())
