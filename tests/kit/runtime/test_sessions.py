"""Runs the examples from labs/framework/runtime/README.md exactly as they are written.

The examples run against the five nodes of `make cluster`. The shopping cart runs while
nodes are being killed, and every acknowledged write must survive.
"""

import random
import re
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.kit.real_store import NODE, Store, free_ports
from tests.kit.runtime.launcher import launch_error
from tests.support import ROOT, TIMEOUT_S

NODES = 5
README_PORT = 7001  # node 1's port in the README
KILLS = 8
ADDS = 25  # minimum number of cart additions per client
CLIENTS = 4


def block(language: str) -> str:
    """Returns the first code block in `language` under "Using the store"."""
    text = (ROOT / "labs/framework/runtime/README.md").read_text("utf-8")
    section = text[text.index("## Using the store") :]
    found = re.search(rf"^```{language}\n(.*?)^```$", section, re.M | re.S)
    assert found, f"the README section has no {language} block"
    return found[1]


def kill_one(store: Store) -> None:
    restarts = store.output().count("is up again")
    store.kill(random.randint(1, NODES))
    store.wait(
        "the node has restarted", lambda: store.output().count("is up again") > restarts
    )


def rewrite_ports(store: Store, text: str) -> str:
    """Replaces the README's port numbers with those of the test cluster."""
    last = README_PORT + NODES  # exclusive end of the README's range()

    def port(found: re.Match[str]) -> str:
        return str(int(found[0]) - README_PORT + store.port)

    # Substitute in a single pass, because a new port may contain an old port's digits.
    return re.sub("|".join(map(str, range(README_PORT, last + 1))), port, text)


@pytest.fixture
def store(tmp_path: Path) -> Iterator[Store]:
    if not NODE.exists():
        pytest.fail(f"{NODE} is missing: run 'make ready' first")
    cluster = Store(tmp_path)
    yield cluster
    cluster.stop()
    assert cluster.process.returncode == 0, cluster.output()


def commands(session: str) -> list[tuple[str, str]]:
    """Splits a console session into (command, expected output) pairs."""
    found = []
    for part in re.split(r"^\$ ", session, flags=re.M)[1:]:
        command, _, output = part.partition("\n")
        found.append((command, output))
    return found


def test_the_session_of_redis_cli(store: Store) -> None:
    script, expected = "", ""
    for command, output in commands(rewrite_ports(store, block("console"))):
        if command.startswith("make cluster"):
            continue
        script += command + "\n"
        expected += output
    done = subprocess.run(
        ["bash", "-c", script], capture_output=True, text=True, timeout=TIMEOUT_S
    )

    def lines(text: str) -> list[str]:
        return [line for line in text.split("\n") if line.strip()]

    assert done.stderr == ""
    assert lines(done.stdout) == lines(expected)


def test_the_cart_in_python_loses_nothing_while_nodes_are_killed(
    store: Store,
) -> None:
    session: dict[str, Any] = {}
    exec(compile(rewrite_ports(store, block("python")), "README.md", "exec"), session)
    redis = session["redis"]
    added: list[bytes] = []
    killed = threading.Event()

    def fill(client: int) -> None:
        count = 0
        while count < ADDS or not killed.is_set():
            item = b"item-%d-%d" % (client, count)
            count += 1
            try:
                session["add"]("cart", item)
            except redis.RedisError:
                continue  # unacknowledged, so it may or may not be stored
            added.append(item)

    clients = [threading.Thread(target=fill, args=(n,)) for n in range(CLIENTS)]
    for client in clients:
        client.start()
    try:
        for _ in range(KILLS):
            kill_one(store)
    finally:
        killed.set()
        for client in clients:
            client.join()
    assert len(added) >= CLIENTS * ADDS / 2
    for node in range(NODES):
        context, values = redis.Redis(port=store.port + node).execute_command(
            "DYN.GET", "cart"
        )
        assert context
        found = set().union(*(value.split() for value in values))
        assert set(added) - found == set(), f"node {node + 1}: {store.output()}"


def ask(port: int, *words: str) -> str:
    done = subprocess.run(
        ["redis-cli", "-p", str(port), *words], capture_output=True, text=True
    )
    return done.stdout.strip()


def test_data_survives_a_cluster_restart(store: Store, tmp_path: Path) -> None:
    assert ask(store.port, "SET", "tea", "green") == "OK"
    store.stop()
    again = Store(tmp_path)
    assert ask(again.port + 3, "GET", "tea") == "green"
    again.stop()
    assert again.process.returncode == 0


def test_nodes_can_join_the_initial_members(tmp_path: Path) -> None:
    store = Store(tmp_path, "--program=failure", "--first=3")
    assert ask(store.port, "SET", "tea", "green") == "OK"
    assert ask(store.port, "DYN.JOIN", "4") == "OK"
    assert ask(store.port, "DYN.JOIN", "4").startswith("EXIST")
    assert ask(store.port + 4, "GET", "tea") == "green"
    store.stop()
    assert store.process.returncode == 0
    assert "DYN.JOIN 5" in store.output()


def test_launch_errors_name_their_cause(store: Store, tmp_path: Path) -> None:
    free = free_ports(NODES)
    data = f"--data={tmp_path / 'stores'}"
    assert "already running on" in launch_error(data, f"--port={free}")
    assert f"port {store.port} for node 1" in launch_error(
        f"--data={tmp_path / 'other'}", f"--port={store.port}"
    )
    store.stop()
    assert "contains the data of a cluster with NODES=5 N=3" in launch_error(
        data, "--nodes=4", f"--port={free}"
    )
    assert "N must be between 1 and 5" in launch_error(
        "-n=6", f"--data={tmp_path / 'new'}"
    )
    assert "NODES must be between 1 and 99" in launch_error("--nodes=0")
    assert "FIRST requires PROGRAM=dynamo" in launch_error("--first=3")
    assert "FIRST must be between N (3) and NODES (5)" in launch_error(
        "--program=dynamo", "--first=2"
    )
