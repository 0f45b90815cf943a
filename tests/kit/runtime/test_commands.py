"""Tests that the command parser is independent of chunking and survives bad input."""

from __future__ import annotations

import random
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
HERE = "tests/kit/runtime/read_commands.c"
PARTS = [
    f"labs/runtime/{name}.c" for name in ("redis_parser", "redis_inline", "buffer")
]
KEPT = (3 << 20) + (64 << 10)  # COMMAND_SIZE_MAX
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
    flags += ["-Ilabs", "-Ilabs/include", "-o", str(program)]
    subprocess.run(["gcc", *flags, HERE, *PARTS], cwd=ROOT, check=True)
    return program


def read(reader: Path, stream: bytes, piece: int = 65536) -> bytes:
    done = subprocess.run([reader, str(piece)], input=stream, capture_output=True)
    assert done.returncode == 0, done.stderr.decode()
    return done.stdout


def test_pieces_of_any_size_are_the_same_commands(reader: Path) -> None:
    for piece in (1, 2, 3, 5, 7, 64, 65536):
        assert read(reader, STREAM, piece) == COMMANDS


def test_of_what_is_too_long_the_size_is_known(reader: Path) -> None:
    most, more = b"x" * KEPT, b"x" * (KEPT + 1)
    stream = b"*2\r\n$%d\r\n%s\r\n$1\r\na\r\nPING\r\n"
    assert read(reader, stream % (len(most), most)) == b"[%s] (1) \n[PING] \n" % most
    assert read(reader, stream % (len(more), more)) == b"(%d) [a] \n[PING] \n" % (
        KEPT + 1
    )
    assert read(reader, more + b"\nPING\n").endswith(b") \n[PING] \n")


def test_mangled_commands_do_no_harm(reader: Path) -> None:
    chance = random.Random(1)
    for _ in range(20):
        stream = bytearray(STREAM * 3)
        for _ in range(4):
            stream[chance.randrange(len(stream))] = chance.choice(b"*$\r\n\"'\\-019 x")
        pieces = {read(reader, bytes(stream), piece) for piece in (1, 65536)}
        assert len(pieces) == 1, bytes(stream)
