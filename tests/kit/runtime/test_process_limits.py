"""Tests a node under resource limits, and the default size of its store."""

import mmap
import re
import resource
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest
import redis

from tests.kit.real_store import NODE
from tests.kit.runtime import standalone_cluster
from tests.kit.runtime.redis_clients import single_node
from tests.support import TIMEOUT_S, wait_until

MB = 1 << 20
cluster = standalone_cluster.cluster  # a fixture


def limit(kind: int, value: int):
    return lambda: resource.setrlimit(kind, (value, value))


def store_flags(folder: Path) -> list[str]:
    return [f"--store=lmdb:{folder}", "--log-mb=1"]


def refusal(folder: Path, kind: int, value: int, *flags: str) -> str:
    done = subprocess.run(
        [NODE, "--program=dvv", "--members=1", "--id=1", *store_flags(folder), *flags],
        preexec_fn=limit(kind, value),
        input="",
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert done.returncode == 70
    return done.stderr


def mapped_mb(pid: int) -> int:
    maps = Path(f"/proc/{pid}/maps").read_text()
    ((start, end),) = re.findall(r"(?m)^(\w+)-(\w+) .*/data\.mdb$", maps)
    return (int(end, 16) - int(start, 16)) // MB


# ---- The size of the store ----


def test_the_default_size_reserves_only_addresses(tmp_path):
    try:
        mmap.mmap(-1, 128 << 30, mmap.MAP_PRIVATE, prot=0).close()
    except OSError:
        pytest.skip("the address space is limited (ulimit -v)")
    with single_node(*store_flags(tmp_path)) as (node, _, client):
        assert client.set("tea", "green")
        assert mapped_mb(node.pid) == 64 << 10
    assert (tmp_path / "data.mdb").stat().st_size < MB


def test_the_default_size_fits_the_address_space(tmp_path):
    limited = limit(resource.RLIMIT_AS, 3000 * MB)
    with single_node(*store_flags(tmp_path), preexec_fn=limited) as (node, _, _):
        assert mapped_mb(node.pid) == 1024
        assert "only 1024 MB" in node.stderr.readline()


def test_an_explicit_size_is_never_lowered(tmp_path):
    message = refusal(tmp_path, resource.RLIMIT_AS, 3000 * MB, "--store-mb=4096")
    assert "(ulimit -v), or lower --store-mb" in message


# ---- Other limits ----


@pytest.mark.parametrize("files", [7, 12, 16])
def test_the_limit_on_open_files_is_named(files, tmp_path):
    assert "(ulimit -n)" in refusal(tmp_path, resource.RLIMIT_NOFILE, files)


def test_the_file_size_limit_is_named(tmp_path):
    """LMDB reports a write that crosses the limit as EIO."""
    limited = limit(resource.RLIMIT_FSIZE, 2 * MB + 1000)
    with single_node(*store_flags(tmp_path), preexec_fn=limited) as (node, _, client):
        with pytest.raises(redis.ConnectionError):
            for number in range(100):
                client.set(number, b"v" * 300_000)
        assert node.wait(TIMEOUT_S) == 70
        assert "(ulimit -f)" in node.stderr.read()


def test_a_node_without_standard_streams_shuts_down_cleanly(cluster):
    command = ["sh", "-c", 'exec "$0" "$@" <&- >&- 2>&-', NODE]
    node = cluster.start("a", command=command, wait=False)

    def is_ready() -> bool:
        with suppress(redis.ConnectionError):
            return cluster.client("a").ping()
        return False

    wait_until(is_ready)
    node.stop()
