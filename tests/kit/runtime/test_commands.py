"""Tests that the command parser gives the same results for any input chunk size, and
survives bad input."""

import random
import subprocess
from pathlib import Path

import pytest

from tests.support import ROOT

MAIN = "tests/kit/runtime/read_commands.c"
SOURCES = [
    f"labs/framework/runtime/{name}.c"
    for name in ("redis_parser", "redis_inline", "buffer")
]
LIMIT = (3 << 20) + (64 << 10)  # COMMAND_SIZE_MAX
STREAM = (
    b"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$4\r\n\r\n*1\r\n"
    b'\r\n*0\r\n*-1\r\nget  \'a b\'\t"\\x41\\n" c"d"\n'
    b"*2\r\n$4\r\nECHO\r\n$0\r\n\r\n"
    b"*34\r\n" + b"$1\r\nw\r\n" * 34 + b"PING\r\n"
)
COMMANDS = (
    b"[SET] [k] [\r\n*1] \n[get] [a b] [A\n] [cd] \n[ECHO] [] \n"
    + b"[w] " * 32
    + b"\n[PING] \n"
)


@pytest.fixture(scope="module")
def reader(tmp_path_factory: pytest.TempPathFactory) -> Path:
    program = tmp_path_factory.mktemp("commands") / "read"
    flags = ["-g", "-O1", "-fsanitize=address,undefined", "-fno-sanitize-recover"]
    flags.append("-no-pie")  # see build-host.sh
    flags += ["-Ilabs/framework", "-Ilabs", "-Ilabs/include", "-o", str(program)]
    subprocess.run(["gcc", *flags, MAIN, *SOURCES], cwd=ROOT, check=True)
    return program


def read(reader: Path, stream: bytes, chunk_size: int = 65536) -> bytes:
    done = subprocess.run([reader, str(chunk_size)], input=stream, capture_output=True)
    assert done.returncode == 0, done.stderr.decode()
    return done.stdout


def test_chunk_size_does_not_matter(reader: Path) -> None:
    for chunk_size in (1, 2, 3, 5, 7, 64, 65536):
        assert read(reader, STREAM, chunk_size) == COMMANDS


def test_oversized_words_keep_their_size(reader: Path) -> None:
    largest, too_large = b"x" * LIMIT, b"x" * (LIMIT + 1)
    stream = b"*2\r\n$%d\r\n%s\r\n$1\r\na\r\nPING\r\n"
    assert (
        read(reader, stream % (len(largest), largest))
        == b"[%s] (1) \n[PING] \n" % largest
    )
    assert read(
        reader, stream % (len(too_large), too_large)
    ) == b"(%d) [a] \n[PING] \n" % (LIMIT + 1)
    assert read(reader, too_large + b"\nPING\n").endswith(b") \n[PING] \n")


@pytest.mark.parametrize("chunk_size", [LIMIT + 1, 2 * LIMIT])
def test_an_inline_command_has_an_exact_limit(reader: Path, chunk_size: int) -> None:
    assert read(reader, b"PING".ljust(LIMIT) + b"\n", chunk_size) == b"[PING] \n"
    assert read(reader, b"PING".ljust(LIMIT + 1) + b"\n", chunk_size).startswith(b"(")


def test_mangled_commands_do_no_harm(reader: Path) -> None:
    rng = random.Random(1)
    for _ in range(20):
        stream = bytearray(STREAM * 3)
        for _ in range(4):
            stream[rng.randrange(len(stream))] = rng.choice(b"*$\r\n\"'\\-019 x")
        outputs = {read(reader, bytes(stream), chunk_size) for chunk_size in (1, 65536)}
        assert len(outputs) == 1, bytes(stream)
