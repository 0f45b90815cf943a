"""Tests the upgrade of stores in formats 1 and 2, which have no checksums.

released/format2.tar.gz has two data folders of release 2.7.0, with 20 keys each:
- named/ is from a standalone node that was killed. Ten keys are only in its log.
- unnamed/ is from a node without a cluster name or a witness, after a clean shutdown.
"""

import gzip
import itertools
import os
import shutil
import signal
import subprocess
import tarfile
from contextlib import ExitStack
from pathlib import Path

import lmdb
import pytest
import redis

from tests.kit.real_store import NODE
from tests.kit.runtime.redis_clients import single_node
from tests.kit.runtime.standalone import Node, reserve_port, write_cluster
from tests.kit.runtime.store_reader import CHECKPOINT_KEY, read_store
from tests.support import TIMEOUT_S

HERE = Path(__file__).parent
VALUES = {f"key {number}": f"value {number}".encode() for number in range(20)}


@pytest.fixture(scope="module")
def nth_write(tmp_path_factory: pytest.TempPathFactory) -> str:
    library = tmp_path_factory.mktemp("nth_write") / "nth_write.so"
    command = ["gcc", "-shared", "-fPIC", "-o", str(library), str(HERE / "nth_write.c")]
    subprocess.run(command, check=True)
    return str(library)


def unpack(kind: str, parent: Path) -> Path:
    """Creates a fresh copy of a released data folder."""
    folder = parent / kind
    shutil.rmtree(folder, ignore_errors=True)
    (folder / "store").mkdir(parents=True)
    if kind == "format1":
        packed = (HERE / "released/dvv.mdb.gz").read_bytes()
        (folder / "store/data.mdb").write_bytes(gzip.decompress(packed))
        return folder
    with tarfile.open(HERE / "released/format2.tar.gz") as archive:
        for member in archive:
            if member.isfile() and member.name.startswith(f"{kind}/"):
                file = archive.extractfile(member)
                assert file is not None
                (parent / member.name).write_bytes(file.read())
    return folder


def flags(folder: Path) -> list[str]:
    program = "dynamo" if folder.name == "named" else "dvv"
    files = [f"--store=lmdb:{folder}/store", f"--witness={folder}/witness"]
    return [f"--program={program}", "--members=1", "--id=1", "--log-mb=1", *files]


def run(folder: Path, *more: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Starts a node, which shuts down as soon as it is ready."""
    return subprocess.run(
        [str(NODE), *flags(folder), *more],
        env=os.environ | variables,
        input="stop\n",
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )


def check_values(folder: Path) -> None:
    with single_node(*flags(folder)) as (_, _, client):
        assert {key: client.get(key) for key in VALUES} == VALUES
    assert len(read_store(folder / "store", verify=True)) > len(VALUES)
    assert not (folder / "store/upgrade").exists()


def checkpoint_format(folder: Path) -> int:
    """Returns the format number, or 0 if there is no checkpoint."""
    with lmdb.open(str(folder / "store"), readonly=True, lock=False) as database:
        with database.begin() as transaction:
            return int.from_bytes(transaction.get(CHECKPOINT_KEY, b"")[:2], "big")


def test_a_standalone_node_upgrades_its_folder_once(tmp_path):
    folder = unpack("named", tmp_path)
    with ExitStack() as stack:
        port, peer_port = reserve_port(stack), reserve_port(stack)
        text = f"cluster test\nprogram dynamo\nn 1\nnode a 127.0.0.1 {port} {peer_port}"
        file = write_cluster(tmp_path, text, None)
        for upgrades in (1, 0):
            node = Node(stack, file, "a", f"--data={folder}")
            assert node.log().count("upgraded the store") == upgrades
            assert {key: redis.Redis(port=port).get(key) for key in VALUES} == VALUES
            node.stop()


@pytest.mark.parametrize("fault", ["KILL_AT", "FULL_AT"])
@pytest.mark.parametrize("kind", ["format1", "named", "unnamed"])
def test_an_upgrade_can_be_interrupted_at_any_point(kind, fault, nth_write, tmp_path):
    outcomes = set()
    for point in itertools.count(1):
        folder = unpack(kind, tmp_path)
        original = (folder / "store/data.mdb").read_bytes()
        done = run(folder, LD_PRELOAD=nth_write, **{fault: str(point)})
        if done.returncode == 0:
            break
        if fault == "KILL_AT":
            assert done.returncode == -signal.SIGKILL
        else:
            assert done.returncode == 70
            assert "free up some space" in done.stderr
            assert not (folder / "store/upgrade").exists()
        # An earlier release either finds its own data, or refuses the format.
        is_unchanged = (folder / "store/data.mdb").read_bytes() == original
        assert is_unchanged or checkpoint_format(folder) == 3
        outcomes.add(is_unchanged)
        check_values(folder)
    assert outcomes == {True, False}


def test_a_store_that_outgrows_its_limit_is_left_unchanged(tmp_path):
    folder = unpack("unnamed", tmp_path)
    with lmdb.open(str(folder / "store"), map_size=1 << 20) as database:
        with database.begin(write=True) as transaction:
            # Sequential inserts at the end fill the pages completely.
            checkpoint = transaction.pop(CHECKPOINT_KEY)
            for number in range(45_000):
                transaction.put(b"z%05d" % number, b"")
            transaction.put(CHECKPOINT_KEY, checkpoint)
    original = (folder / "store/data.mdb").read_bytes()
    assert "larger size limit than --store-mb=1" in run(folder, "--store-mb=1").stderr
    assert (folder / "store/data.mdb").read_bytes() == original
    check_values(folder)


def test_a_refused_store_is_not_upgraded(tmp_path):
    folder = unpack("named", tmp_path)
    assert "belongs to cluster test" in run(folder, "--cluster=other").stderr
    assert checkpoint_format(folder) == 2


def test_a_store_that_has_lost_its_checkpoint_is_not_taken_for_format_1(tmp_path):
    """A second upgrade would turn the checksums into part of the values."""
    folder = unpack("unnamed", tmp_path)
    assert run(folder).returncode == 0
    (folder / "witness").unlink()
    data = folder / "store/data.mdb"
    data.write_bytes(data.read_bytes().replace(b"labs checkpoint", b"labs checkpoinT"))
    done = run(folder)
    assert done.returncode == 70
    assert "data.mdb is damaged" in done.stderr
