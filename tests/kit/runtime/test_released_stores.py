"""Tests that stores written by the first release can still be opened.

released/PROGRAM.mdb.gz is a single node's store with 20 keys. For programs that support
siblings, it also holds a cart with two concurrent versions.
"""

from __future__ import annotations

import gzip
import json
from pathlib import Path

import pytest

from tests.kit.real_store import Store

ROOT = Path(__file__).resolve().parents[3]

redis = pytest.importorskip("redis")
RELEASED = Path(__file__).parent / "released"


@pytest.mark.parametrize("program", ["register", "dvv", "failure"])
def test_a_released_store_is_opened(program: str, tmp_path: Path) -> None:
    node = tmp_path / "stores/node-1"
    node.mkdir(parents=True)
    packed = (RELEASED / f"{program}.mdb.gz").read_bytes()
    (node / "data.mdb").write_bytes(gzip.decompress(packed))
    settings = {"nodes": 1, "n": 1, "program": program}
    (node.parent / "cluster.json").write_text(json.dumps(settings))
    store = Store(tmp_path, f"--program={program}", "-n1", nodes=1)
    try:
        client = redis.Redis(port=store.port)
        for number in range(20):
            assert client.get(f"key {number}") == f"value {number}".encode()
        client.set("key 0", "new")
        assert client.get("key 0") == b"new"
        if program != "register":
            context, values = client.execute_command("DYN.GET", "cart")
            assert sorted(values) == [b"milk", b"tea"]
            client.execute_command("DYN.PUT", "cart", context, "milk tea")
            assert client.get("cart") == b"milk tea"
    finally:
        store.stop()
