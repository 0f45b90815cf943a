"""Runs Debian's Redis clients against the nodes of `make cluster`."""

import subprocess
from collections.abc import Iterator

import pytest
import redis

from tests.kit.real_store import Store

pytestmark = pytest.mark.xdist_group("clients")


@pytest.fixture(scope="module")
def port(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    store = Store(tmp_path_factory.mktemp("clients"), nodes=3)
    yield str(store.port)
    store.stop()


def run(*command: str, stdin: bytes = b"") -> str:
    done = subprocess.run(command, input=stdin, capture_output=True)
    assert done.returncode == 0, (done.stdout, done.stderr)
    return done.stdout.decode() + done.stderr.decode()


def test_redis_py(port: str) -> None:
    node = redis.Redis(port=int(port), client_name="me", decode_responses=True)
    assert node.set("tea", "green") and node.get("tea") == "green"
    assert node.client_getname() == "me"
    with pytest.raises(redis.ResponseError, match="got 10000000"):
        node.set("photo", b"5" * 10_000_000)
    pipeline = node.pipeline().set("half", "done")
    with pytest.raises(redis.ResponseError, match=r"pipeline\(transaction=False\)"):
        pipeline.execute()
    assert node.get("half") is None
    assert node.pipeline(transaction=False).set("a", 1).get("a").execute() == [
        True,
        "1",
    ]


def test_redis_cli(port: str) -> None:
    assert run("redis-cli", "-3", "-p", port, "SET", "cup", "blue") == "OK\n"
    assert run("redis-cli", "-3", "-p", port, "GET", "cup") == "blue\n"
    assert "value must be at most 1048576 bytes long, got 10000000" in run(
        "redis-cli", "-p", port, "-x", "SET", "photo", stdin=bytes(10_000_000)
    )
    many = b"*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\nb\r\nSET 'a b' c\r\n" * 3000
    assert "errors: 0, replies: 6000" in run(
        "redis-cli", "-p", port, "--pipe", stdin=many
    )
    assert run("redis-cli", "-p", port, "GET", "a b") == "c\n"


def test_redis_benchmark(port: str) -> None:
    command = ["redis-benchmark", "-p", port, "-n", "500", "--csv"]
    output = run(*command, "-t", "ping,set,get")
    for name in ("PING_INLINE", "PING_MBULK", "SET", "GET"):
        assert f'"{name}","' in output
    # Without -t, the benchmark runs these tests and then fails with a hint about -t.
    done = subprocess.run(command, capture_output=True, text=True)
    assert '"GET","' in done.stdout
    assert "run redis-benchmark with -t ping,set,get" in done.stderr
