"""A cluster of three standalone nodes whose folders a test backs up and restores."""

import shutil
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from tests.kit.real_store import NODE
from tests.kit.runtime.standalone import Node
from tests.kit.runtime.standalone_cluster import Cluster
from tests.support import wait_until


class Nodes(Cluster):
    def __init__(
        self, stack: ExitStack, folder: Path, command: Sequence[str | Path] = (NODE,)
    ) -> None:
        super().__init__(stack, folder)
        self.command = command
        self.running: dict[str, Node] = {}
        self.configure("dynamo\nsync-ms 100\ngive-up-ms 60000")

    def configure(self, program: str) -> None:
        nodes = self.text[self.text.index("node a") :]
        self.text = f"cluster test\nprogram {program}\n{nodes}"

    def start(self, name: str, *flags: str, **options: Any) -> Node:
        options.setdefault("command", self.command)
        self.running[name] = super().start(name, "--log-mb=1", *flags, **options)
        return self.running[name]

    def up(self, names: str) -> None:
        for name in names:
            self.start(name)
        for name in names:
            wait_until(lambda: self.client(name).info()["peers_up"] >= len(names) - 1)

    def stop(self, names: str) -> None:
        for name in names:
            self.running[name].stop()

    def kill(self, names: str) -> None:
        for name in names:
            self.running[name].kill()

    def data(self, name: str) -> Path:
        return self.folder / name / "data" / name

    def back_up(self, name: str) -> None:
        shutil.copytree(self.data(name), self.folder / "backup" / name)

    def restore(self, name: str) -> None:
        shutil.rmtree(self.data(name))
        shutil.copytree(self.folder / "backup" / name, self.data(name))

    def refusal(self, name: str, *flags: str) -> str:
        log = self.start(name, *flags, wait=False).refusal()
        assert "is ready" not in log
        return log

    def roll_back_a(self, peers: str) -> None:
        """Restores a copy of node a that lacks a write which `peers` have."""
        self.start("a").stop()
        self.back_up("a")
        self.up("a" + peers)
        self.client("a").set("cart", "jam")
        for name in peers:
            self.wait_for_copy(name)
        self.stop("a")
        self.restore("a")

    def wait_for_copy(self, name: str) -> None:
        client = self.client(name)
        wait_until(lambda: b"jam" in client.execute_command("DYN.HELD", "cart"))


@pytest.fixture
def nodes(tmp_path: Path) -> Iterator[Nodes]:
    with ExitStack() as stack:
        yield Nodes(stack, tmp_path)
