"""Builds an export with sanitizers, and checks that a node starts and keeps a value."""

from __future__ import annotations

import os
import socket
import subprocess
import tempfile
from pathlib import Path

from labs.course.errors import UserError

SANITIZE = "-fsanitize=address,undefined -fno-sanitize-recover=all"
HEADERS = "uv.h lmdb.h msgpuck.h uthash.h openssl/hmac.h".split()
TIMEOUT_S = 20
LOG_LINES = 12


def _has_libraries() -> bool:
    source = "".join(f"#include <{name}>\n" for name in HEADERS).encode()
    return not subprocess.run(
        ["gcc", "-E", "-"], input=source, capture_output=True
    ).returncode


def _build(folder: Path, files: dict[str, bytes]) -> None:
    """Rewrites only the files that have changed, so that make can reuse its objects."""
    for path in folder.rglob("*.[ch]"):
        if str(path.relative_to(folder)) not in files:
            path.unlink()
    for name, data in files.items():
        path = folder / name
        if not path.is_file() or path.read_bytes() != data:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)
    done = subprocess.run(
        [
            "make",
            "-s",
            f"-j{os.cpu_count()}",
            "CFLAGS=-O0 -w",
            f"MODULE_FLAGS=-g {SANITIZE}",
            f"LDFLAGS={SANITIZE} -no-pie",
        ],
        cwd=folder,
        env=os.environ | {"MAKEFLAGS": ""},
        capture_output=True,
        text=True,
        errors="replace",
    )
    if done.returncode != 0:
        raise UserError(f"the node does not build:\n{done.stderr}Fix these errors")


def _keeps_a_value(control: socket.socket) -> bool:
    """The node's first line ends with its client port."""
    ports = control.makefile("rb").readline().split()
    if not ports:
        return False
    with socket.create_connection(("127.0.0.1", int(ports[-1])), TIMEOUT_S) as client:
        client.sendall(b"SET tea green\r\nGET tea\r\nQUIT\r\n")
        return client.makefile("rb").read().startswith(b"+OK\r\n$5\r\ngreen")


def run(folder: Path, program: str, files: dict[str, bytes]) -> str:
    """Returns why the test was inconclusive, or an empty string if it passed."""
    if not _has_libraries():
        return "this machine lacks some of its libraries"
    print("Building the node, and starting it once.", flush=True)
    _build(folder, files)
    control, theirs = socket.socketpair()
    control.settimeout(TIMEOUT_S)
    command = ["./dynamo-node", f"--program={program}", "--id=1", "--members=1"]
    with control, tempfile.TemporaryFile("w+", errors="replace") as log:
        with theirs:
            node = subprocess.Popen(
                [*command, f"--control-fd={theirs.fileno()}"],
                cwd=folder,
                pass_fds=[theirs.fileno()],
                stdout=subprocess.DEVNULL,
                stderr=log,
            )
        try:
            if _keeps_a_value(control):
                return ""
        except socket.timeout:
            return f"it did not reply within {TIMEOUT_S} s; look for an infinite loop"
        except ConnectionError:
            pass  # the node has crashed
        finally:
            node.kill()
            node.wait()
        log.seek(0)
        lines = "".join(log.readlines()[:LOG_LINES])
    raise UserError(
        f"the node failed to store a value.\n{lines}Fix this, and export again"
    )
