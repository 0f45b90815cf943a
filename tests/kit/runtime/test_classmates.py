"""Tests clusters of exported nodes by different authors."""

import re
import shutil
import time
from contextlib import ExitStack

import pytest

from tests.builds import cached_make
from tests.kit.real_store import NODE
from tests.kit.runtime import standalone_cluster
from tests.kit.runtime.faulty_cluster import FaultyCluster
from tests.kit.runtime.random_history import history_seeds, run_history
from tests.kit.runtime.random_restores import run_restores
from tests.kit.runtime.refill import refill
from tests.kit.runtime.restorable_cluster import Nodes
from tests.support import ROOT, wait_until
from tests.thorough import is_thorough

ALTERNATIVES = ROOT / "tests/solutions/alternatives"
KEYS = [f"k{i}" for i in range(10_000 if is_thorough() else 700)]
cluster = standalone_cluster.cluster  # a fixture
pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("classmates")]


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    """Builds an export several times, with one of its files replaced."""
    export = tmp_path_factory.mktemp("export")
    # With a shop, the export would overwrite the scorecard that other tests read.
    source = "build/classmates"
    without_shop = shutil.ignore_patterns("shop.c", "provided")
    shutil.copytree(
        ROOT / "solution", ROOT / source, ignore=without_shop, dirs_exist_ok=True
    )
    cached_make(ROOT, "export", f"SRC={source}", f"DIR={export}")
    ring, sync = ((export / f"src/{n}.c").read_text() for n in ("ring", "antientropy"))
    opaque = (ALTERNATIVES / "lab4-opaque/antientropy.c").read_text()
    start = "size_t i = token_at(ring, position); found"
    late = "size_t i = (token_at(ring, position) + 7) % ring->token_count; found"
    idle = "if (!next_peer(antientropy, env, &current->peer))"
    assert start in ring and idle in sync
    # A copy of the library's entry points, without the hook for operation numbers.
    own = (export / "src/coordinator.c").read_text() + re.sub(
        r'#include "(?=forward_table|router)',
        '#include "../lib/',
        (export / "kit/lib/coordinator_node.c").read_text(),
    ).replace("coordinator_skip_operations", "unused")
    variants = {
        "own-coordinator": ("coordinator.c", own),
        "opaque": ("antientropy.c", opaque),
        "deep": (
            "antientropy.c",
            (ALTERNATIVES / "lab4-deep/antientropy.c").read_text(),
        ),
        "stateless": (
            "antientropy.c",
            (ROOT / "solution/taught/antientropy.c").read_text(),
        ),
        "idle": ("antientropy.c", sync.replace(idle, "if (true)")),
        "wrong-ring": ("ring.c", ring.replace(start, late)),
    }
    for name, (file, text) in variants.items():
        original = (export / "src" / file).read_text()
        (export / "src" / file).write_text(text)
        cached_make(export)
        (export / "dynamo-node").rename(export / name)
        (export / "src" / file).write_text(original)
    return {name: [export / name] for name in variants} | {"reference": [NODE]}


def held(cluster, name):
    pipeline = cluster.client(name).pipeline(transaction=False)
    for key in KEYS:
        pipeline.execute_command("DYN.HELD", key)
    return sum(b"value" in each for each in pipeline.execute())


def is_safe(cluster, name):
    return cluster.client(name).info()["safe_to_replace_disk"] == "yes"


def start_and_fill(cluster, commands):
    cluster.text = cluster.text.replace(
        "register", "dynamo\nsync-ms 100\nw 3\ngive-up-ms 60000"
    )
    running = {name: cluster.start(name, command=commands[name]) for name in "abc"}
    wait_until(lambda: is_safe(cluster, "a"))
    pipeline = cluster.client("a").pipeline(transaction=False)
    for key in KEYS:
        pipeline.execute_command("DYN.PUT", key, "", "value")
    pipeline.execute()
    return running


def replace_disk(cluster, name, node, command):
    node.kill()
    shutil.rmtree(cluster.folder / name / "data")
    cluster.start(name, "--disk=2", command=command)


@pytest.mark.parametrize(
    "authors, fallback",
    [
        pytest.param(
            "reference opaque deep", "on", marks=pytest.mark.thorough(only=True)
        ),
        ("opaque opaque opaque", "off"),
    ],
)
def test_no_key_is_lost_when_each_disk_is_replaced(cluster, nodes, authors, fallback):
    commands = {name: nodes[each] for name, each in zip("abc", authors.split())}
    for name, node in start_and_fill(cluster, commands).items():
        replace_disk(cluster, name, node, commands[name])
        wait_until(lambda: is_safe(cluster, name))
        assert held(cluster, name) == len(KEYS)
        assert cluster.client(name).info()["fallback_repair"] == fallback


@pytest.mark.parametrize("author", ["stateless", "reference"])
def test_a_cluster_keeps_serving_while_it_refills_a_node(tmp_path, nodes, author):
    """The handout's anti-entropy has no flow control, so it could starve clients.
    Run pytest with -s to see the measurements."""
    count, sync_ms = (20_000, 1000) if is_thorough() else (500, 200)
    print(author, refill(tmp_path, nodes[author], count, f"sync-ms {sync_ms}"))


def test_the_fallback_does_not_hide_a_bug_in_identical_nodes(cluster, nodes):
    running = start_and_fill(cluster, dict.fromkeys("abc", nodes["idle"]))
    replace_disk(cluster, "c", running["c"], nodes["idle"])
    # By then, the peers have asked several times for their first batch of keys.
    wait_until(lambda: cluster.client("c").info()["messages_received"] > 4000)
    assert held(cluster, "c") == 0 and not is_safe(cluster, "c")
    assert "c" in cluster.client("a").info()["incomplete_peers"]


def test_an_exported_store_loses_no_write_to_a_restore(tmp_path, nodes):
    run_restores(tmp_path, 2, range(12), nodes["opaque"][0])


def test_a_coordinator_without_the_library_refuses_an_old_copy(tmp_path, nodes):
    with ExitStack() as stack:
        cluster = Nodes(stack, tmp_path, nodes["own-coordinator"])
        cluster.roll_back_a("b")
        log = cluster.refusal("a")
    assert "is out of date" in log and "Keep any folder" in log


def test_a_node_with_a_different_ring_is_refused(cluster, nodes):
    cluster.text = cluster.text.replace("register", "dynamo")
    for node in (cluster.start("a"), cluster.start("b", command=nodes["wrong-ring"])):
        node.wait_for_log("ring disagree on key ownership")
        assert "connected to" not in node.log()


def test_writes_through_a_wrong_ring_survive_its_correction(tmp_path, nodes):
    programs = 3 * nodes["reference"] + 2 * nodes["wrong-ring"]
    with ExitStack() as stack:
        cluster = FaultyCluster(stack, tmp_path, programs, "give-up-ms 60000")
        cluster.write(5, KEYS[:200])
        for node in (4, 5):
            cluster.crash(node)
            cluster.programs[node] = NODE
            cluster.start(node)
        wait_until(lambda: cluster.is_safe(5))
        assert all(cluster.client(1).get(key) for key in KEYS[:200])


@pytest.mark.parametrize("seed", history_seeds())
def test_a_random_history_of_a_mixed_cluster_has_no_false_yes(tmp_path, nodes, seed):
    authors = ("reference", "opaque", "deep")
    run_history(tmp_path, 1000 + seed, [nodes[author][0] for author in authors])


def test_an_idle_mixed_cluster_does_not_resend_its_values(tmp_path, nodes):
    programs = nodes["reference"] + nodes["opaque"] + nodes["deep"]
    settings = ("sync-ms 50", "w 3", "retry-ms 1000", "give-up-ms 60000")
    keys, size = KEYS[:30], 64 << 10
    with ExitStack() as stack:
        cluster = FaultyCluster(stack, tmp_path, programs, *settings)
        cluster.write(1, keys, padding=size)
        wait_until(lambda: cluster.is_safe(1))
        before = cluster.forwarded_bytes()
        time.sleep(4)  # long enough for a periodic scan
        assert cluster.forwarded_bytes() - before < len(keys) * size / 4
