"""Tests that stores written by earlier releases can still be opened.

released/PROGRAM.mdb.gz is a store of the first release with 20 keys. For programs that
support siblings, it also holds a cart with two concurrent versions.

released/counters.tar.gz has the stores that each release's dynamo-node left after 20
puts, with the options in running().
"""

import gzip
import json
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from subprocess import PIPE, Popen
from typing import Any

import pytest
import redis

from tests.kit.real_store import NODE, Store
from tests.support import TIMEOUT_S

RELEASED = Path(__file__).parent / "released"
RESERVED_OPERATIONS = 1024  # the releases may have used any lower number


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


@contextmanager
def running(program: str, store: Path, *flags: str) -> Iterator[Any]:
    """Runs node 1 of two, and yields a client. Node 2 is never reachable."""
    command = [str(NODE), f"--program={program}", f"--store=lmdb:{store}", *flags]
    command += ["--id=1", "--members=1,2", "--n=2", "--r=1", "--w=1"]
    with Popen(command, stdin=PIPE, stdout=PIPE, text=True) as process:
        assert process.stdout is not None
        yield redis.Redis(port=int(process.stdout.readline().split()[-1]))
        process.communicate("stop\n", TIMEOUT_S)


@pytest.mark.parametrize("release", [1, 2, 3])
@pytest.mark.parametrize("program", ["register", "vclock", "dvv", "failure"])
def test_counters_continue(release: int, program: str, tmp_path: Path) -> None:
    store, trace = tmp_path / "store", tmp_path / "trace.jsonl"
    store.mkdir()
    with tarfile.open(RELEASED / "counters.tar.gz") as archive:
        data = archive.extractfile(f"release{release}/{program}/data.mdb")
        assert data is not None
        (store / "data.mdb").write_bytes(data.read())
    with running(program, store, f"--trace={trace}") as client:
        # No replica has a version of this key from which to recover the counter.
        client.set("new key", "new value")
        for number in range(20):
            assert client.get(f"key {number}") == f"value {number}".encode()

    events = map(json.loads, trace.read_text().splitlines())
    sent = [e for e in events if e.get("e") == "send" and e.get("key") == "new key"]
    assert min(message["operation"] for message in sent) >= RESERVED_OPERATIONS
    if program == "register":
        assert {m["version"] for m in sent if m["kind"] == "store"} == {"21.1"}
