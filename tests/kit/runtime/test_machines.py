"""Tests a cluster whose nodes run in separate network namespaces."""

import os
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.kit.real_store import NODE
from tests.kit.runtime.namespaces import Namespace, Network, unavailable_reason
from tests.kit.runtime.standalone import PASSWORD, Node, write_cluster
from tests.support import ROOT, wait_until

HOSTS = {"a": "192.0.2.1", "b": "2001:db8::2", "c": "c.test"}
CLUSTER = "cluster test\nprogram dynamo\nsync-ms 100\n" + "".join(
    f"node {name} {host}\n" for name, host in HOSTS.items()
)
# A file in a later folder replaces the same file in an earlier one.
ALTERNATIVES = ["lab1-tree", "lab2-list", "lab3-lists", "lab4-ordered", "lab4-deep"]


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    reason = unavailable_reason()
    if reason is not None:
        pytest.skip(f"network namespaces are not available: {reason}")
    with ExitStack() as opened:
        yield opened


def build_alternative(program: Path) -> Path:
    """Builds a node from the alternative solutions and two reference files."""
    alternatives = {
        file.stem: file
        for folder in ALTERNATIVES
        for file in (ROOT / "tests/solutions/alternatives" / folder).glob("*.c")
        if file.name != "coordinator.c"  # lab 3's version lacks the features of lab 4
    }
    sources = [*alternatives.values(), ROOT / "solution/gossip.c"]
    sources += [ROOT / "solution/coordinator.c", ROOT / "labs/lab1-ring/store.c"]
    sources += [
        file
        for file in ROOT.glob("labs/lab4-failure/*.c")
        if not file.name.startswith(("calls", "programs"))
    ]
    objects = [
        ROOT / "build/judge/c" / folder / f"{file.stem}.o"
        for folder in ("runtime", "store", "base", "wire", "env")
        for file in (ROOT / "labs/framework" / folder).glob("*.c")
    ]
    flags = ["@labs/framework/host/compile/standard.flags", "-w", "-Ilabs/include"]
    flags.append("-Ilabs/framework")
    libraries = "build/plain/library.a -luv -llmdb -lcrypto -lmsgpuck -lm".split()
    subprocess.check_call(
        ["gcc", *flags, "-o", program, *sources, *objects, *libraries], cwd=ROOT
    )
    return program


def redis_cli(
    machine: Namespace, host: str, commands: list[str], password: str = PASSWORD
) -> list[str]:
    """Returns the nonempty lines of the replies."""
    auth = f"--no-auth-warning -a {password}" if password else ""
    output = machine.run(f"redis-cli -h {host} -p 7001 {auth}", "\n".join(commands))
    return [line for line in output.splitlines() if line]


class Cluster:
    """Has one node with an IPv4 address, one with IPv6, and one with a host name."""

    def __init__(self, stack: ExitStack, folder: Path) -> None:
        self.stack = stack
        self.hosts = folder / "hosts"
        self.hosts.touch()
        self.network = Network(stack, self.hosts)
        self.machines = {
            name: self.network.add_machine(number)
            for number, name in enumerate(HOSTS, 1)
        }
        self.file = write_cluster(folder, CLUSTER)
        self.programs = dict.fromkeys(HOSTS, NODE)
        self.nodes: dict[str, Node] = {}
        self.acknowledged: dict[str, str] = {}

    def start(self, name: str, file: Path | None = None) -> None:
        command = [*self.machines[name].enter, str(self.programs[name])]
        self.nodes[name] = Node(self.stack, file or self.file, name, command=command)

    def call(self, name: str, *commands: str) -> list[str]:
        return redis_cli(self.machines[name], HOSTS[name], list(commands))

    def wait_for_peers(self, **counts: int) -> None:
        for name, count in counts.items():
            wait_until(lambda: f"peers_up:{count}" in self.call(name, "INFO"))

    def write(self, name: str, phase: str) -> None:
        values = {f"{phase}-{name}-{i}": f"value-{phase}-{i}" for i in range(10)}
        values["overwritten"] = f"value-{phase}-{name}"
        commands = [f"SET {key} {value}" for key, value in values.items()]
        wait_until(lambda: self.call(name, *commands) == ["OK"] * len(commands))
        self.acknowledged.update(values)

    def check_writes(self, name: str) -> None:
        """A get may time out on a busy machine, but it must never miss a write."""
        for key, value in self.acknowledged.items():
            reply: list[str] = []

            def read() -> bool:
                reply[:] = self.call(name, f"DYN.GET {key}")
                return not any(line.startswith("UNAVAILABLE") for line in reply)

            wait_until(read)
            assert value in reply, f"{key} is missing on {name}"


def test_a_mixed_cluster_loses_no_write(stack: ExitStack, tmp_path: Path) -> None:
    cluster = Cluster(stack, tmp_path)
    network, machines, nodes = cluster.network, cluster.machines, cluster.nodes
    cluster.programs["b"] = build_alternative(tmp_path / "alternative-node")
    for name in "cab":
        cluster.start(name)
    nodes["a"].wait_for_log("cannot reach c")
    cluster.hosts.write_text("192.0.2.3 c.test\n")
    cluster.wait_for_peers(a=2, b=2, c=2)
    for name in "abc":
        cluster.write(name, "before")

    network.isolate(machines["c"])
    assert cluster.call("c", "SET minority value")[0].startswith("UNAVAILABLE")
    for name in "ab":
        cluster.write(name, "partition")
    cluster.wait_for_peers(a=1, b=1, c=0)
    nodes["a"].kill()
    nodes["b"].kill()
    cluster.start("b")
    network.connect(machines["c"])
    cluster.wait_for_peers(b=1, c=1)
    # Only the alternative implementation's disk can supply the latest writes.
    cluster.check_writes("c")

    # Node c loses power, which leaves half-open connections, and gets a new address.
    cluster.write("c", "healed")
    network.isolate(machines["c"])
    nodes["c"].kill()
    machines["c"] = network.add_machine(4)
    cluster.hosts.write_text("2001:db8::4 c.test\n")
    cluster.start("c")
    cluster.start("a")
    wait_until(lambda: nodes["b"].log().count("connected to c") >= 2)
    cluster.wait_for_peers(a=2, b=2, c=2)
    for name in "ab":
        cluster.check_writes(name)
    for node in nodes.values():
        node.stop()


def test_nothing_works_without_the_secret(stack: ExitStack, tmp_path: Path) -> None:
    cluster = Cluster(stack, tmp_path)
    cluster.hosts.write_text("192.0.2.3 c.test\n")
    outsider = cluster.machines["c"]
    cluster.start("a")
    cluster.start("b")
    cluster.write("a", "private")
    commands = ["GET overwritten", "SET overwritten forged"]

    def errors(host: str, password: str) -> list[str]:
        return [r.split()[0] for r in redis_cli(outsider, host, commands, password)]

    assert errors(HOSTS["a"], "") == errors(HOSTS["b"], "wrong") == ["NOAUTH"] * 2

    # A node without a cluster file has no secret.
    flags = "--cluster=test --program=dynamo --members=1,2,3 --id=3 --client-port=7001"
    command = [*outsider.enter, str(NODE), *flags.split(), "--give-up-ms=500"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, bufsize=0) as node:
        assert node.stdin is not None
        node.stdin.write(b"peer 1 192.0.2.1 17001\n")
        cluster.nodes["a"].wait_for_log("peer at 192.0.2.3: it has no secret")
        assert errors("127.0.0.1", "") == ["UNAVAILABLE"] * 2

    file = write_cluster(tmp_path / "wrong", CLUSTER + "give-up-ms 500", b"x" * 16)
    password = subprocess.check_output([NODE, "--cluster", file, "--print-password"])
    cluster.start("c", file)
    for name in "abc":
        cluster.nodes[name].wait_for_log("it has a different secret")
    assert errors("c.test", password.decode()) == ["UNAVAILABLE"] * 2
    assert "forged" not in cluster.call("a", "DYN.GET overwritten")
    cluster.write("b", "private")
    cluster.nodes["c"].stop()
    assert b"private" not in (tmp_path / "wrong/data/c/store/data.mdb").read_bytes()


def test_a_stuck_name_lookup_blocks_nothing(stack: ExitStack, tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "hosts")  # the resolver blocks when it opens this file
    cluster = Cluster(stack, tmp_path)
    cluster.start("a")
    cluster.start("b")
    cluster.write("a", "stuck")
    assert "cannot reach c" not in cluster.nodes["a"].log()
    cluster.nodes["a"].stop()
