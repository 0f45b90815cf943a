"""Builds a copy of an export with its own Makefile, and runs its demo."""

import os
import random
import shutil
import socket
import subprocess
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from pathlib import Path

from labs.course.errors import UserError
from labs.course.jobs import default_jobs

HEADERS = "uv.h lmdb.h msgpuck.h uthash.h openssl/hmac.h".split()
DEMO_PORTS = 10


@dataclass(frozen=True)
class Demo:
    transcript: str = ""  # the output of a demo that passed
    obstacle: str = ""  # why the demo could not run


def _has_headers(names: list[str]) -> bool:
    source = "".join(f"#include <{name}>\n" for name in names).encode()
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
    # A compiler that was killed leaves a partial object, which make would reuse.
    marker = folder / "unfinished"
    if marker.exists():
        shutil.rmtree(folder / "build", ignore_errors=True)
    marker.touch()
    environment = os.environ | {"MAKEFLAGS": ""}
    environment.pop("CFLAGS", None)  # make has replaced the user's with the kit's
    done = subprocess.run(
        ["make", "-s", f"-j{default_jobs()}"],
        cwd=folder,
        env=environment,
        capture_output=True,
        text=True,
        errors="replace",
    )
    if done.returncode != 0:
        raise UserError(f"the node does not build:\n{done.stderr}Fix these errors")
    marker.unlink()


def _free_ports() -> int | None:
    """Returns the first of DEMO_PORTS unused ports, below the ephemeral range."""
    for first in random.sample(range(10000, 30000, DEMO_PORTS), 20):
        with suppress(OSError), ExitStack() as sockets:
            for port in range(first, first + DEMO_PORTS):
                sockets.enter_context(socket.socket()).bind(("127.0.0.1", port))
            return first
    return None


def _run_demo(folder: Path, port: int) -> str:
    """Shows the demo's output while it runs, and returns it."""
    transcript = ""
    with subprocess.Popen(
        ["bash", "demo.sh"],
        cwd=folder,
        env=os.environ | {"PORT": str(port)},
        stdout=subprocess.PIPE,
        text=True,
        errors="replace",
    ) as demo:
        for line in demo.stdout or ():
            print(line, end="", flush=True)
            transcript += line
    if demo.returncode != 0:
        raise UserError(
            "the demo failed, so nothing was exported. To repeat it, run make -C "
            f"{folder} demo. To run the store with the sanitizers, which report the "
            "line of a crash, run make cluster"
        )
    return transcript


def run(folder: Path, files: dict[str, bytes], needs_libbsd: bool) -> Demo:
    if not _has_headers(HEADERS + ["bsd/string.h"] * needs_libbsd):
        return Demo(obstacle="this machine lacks some of its libraries")
    print("Building the exported node.", flush=True)
    _build(folder, files)
    if not shutil.which("redis-cli"):
        return Demo(obstacle="its demo needs redis-cli, which this machine lacks")
    if (port := _free_ports()) is None:
        return Demo(obstacle="its demo found no free ports")
    print("Running its demo.", flush=True)
    return Demo(_run_demo(folder, port))
