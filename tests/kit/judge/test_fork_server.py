"""Tests that the fork server creates isolated hosts and reports how they exit."""

import array
import errno
import os
import signal
import socket
import struct
import subprocess
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from tests.support import ROOT

HOST = ROOT / "build/hosts/solution/lab1/host"
HEAP_COUNT = b"\x0d\0\0\0\x91\x91\xaaheap_count"  # a frame with one call
UNKNOWN_CALL = b"\x06\0\0\0\x91\x91\xa3bad"
SHARED = """
#define _GNU_SOURCE
#include <sys/mman.h>
__attribute__((constructor)) static void share(void)
{
    mmap(0, 4096, RIGHTS, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}
"""
NO_DESCRIPTORS = """
#define _GNU_SOURCE
#include <sys/resource.h>
__attribute__((constructor)) static void fill(void)
{
    setrlimit(RLIMIT_NOFILE, &(struct rlimit){4, 4});
}
"""


class Host:
    """A forked host, represented by the judge's ends of its four pipes."""

    def __init__(self, control: socket.socket) -> None:
        calls, replies, out, err = (os.pipe() for _ in range(4))
        child_ends = (calls[0], replies[1], out[1], err[1])
        self.calls, self.replies, self.out, self.err = (
            calls[1],
            replies[0],
            out[0],
            err[0],
        )
        rights = (socket.SOL_SOCKET, socket.SCM_RIGHTS, array.array("i", child_ends))
        control.sendmsg([b"F"], [rights])
        for fd in child_ends:
            os.close(fd)

    def exchange(self, frame: bytes) -> bytes:
        os.write(self.calls, frame)
        return os.read(self.replies, 100)

    def close(self) -> None:
        for fd in (self.calls, self.replies, self.out, self.err):
            with suppress(OSError):
                os.close(fd)


class ForkServer:
    def __init__(self, **environment: str) -> None:
        self.control, child_ends = socket.socketpair(
            socket.AF_UNIX, socket.SOCK_SEQPACKET
        )
        self.control.settimeout(60)
        self.process = subprocess.Popen(
            [HOST],
            preexec_fn=lambda: os.dup2(child_ends.fileno(), 3),
            close_fds=False,
            stderr=subprocess.PIPE,
            text=True,
            env=environment,
        )
        child_ends.close()
        self.hosts: list[Host] = []

    def fork(self) -> tuple[Host, int]:
        self.hosts.append(Host(self.control))
        return self.hosts[-1], self.read_reply()

    def read_reply(self) -> int:
        (value,) = struct.unpack("i", self.control.recv(4))
        assert isinstance(value, int)
        return value

    def wait(self, pid: int) -> int:
        self.control.send(b"W" + struct.pack("i", pid))
        return self.read_reply()

    def close(self) -> None:
        self.control.close()
        self.process.wait(60)
        for host in self.hosts:
            host.close()


@pytest.fixture
def server() -> Iterator[ForkServer]:
    server = ForkServer()
    yield server
    server.close()


def wait_until_gone(pid: int) -> bool:
    for _ in range(600):
        if not Path(f"/proc/{pid}").exists():
            return True
        time.sleep(0.05)
    return False


def test_a_host_has_five_descriptors(server: ForkServer) -> None:
    server.fork()
    host, pid = server.fork()
    host.exchange(HEAP_COUNT)
    kinds = {
        int(fd.name): os.readlink(fd).partition(":")[0]
        for fd in Path(f"/proc/{pid}/fd").iterdir()
    }
    assert sorted(kinds) == [0, 1, 2, 3, 4]
    assert {kinds[fd] for fd in (1, 2, 3, 4)} == {"pipe"}
    pipes = [os.readlink(f"/proc/{pid}/fd/{fd}") for fd in (3, 4)]
    assert pipes == [
        os.readlink(f"/proc/self/fd/{fd}") for fd in (host.calls, host.replies)
    ]


def test_reports_each_exit_status(server: ForkServer) -> None:
    hosts = [server.fork() for _ in range(5)]
    for host, _ in hosts:
        assert host.exchange(HEAP_COUNT) == b"\x03\0\0\0\x91\x91\x00"
    hosts[0][0].close()  # closing the channel makes the host exit
    os.kill(hosts[1][1], signal.SIGKILL)
    assert hosts[2][0].exchange(UNKNOWN_CALL) == b""
    assert b"unknown function name" in os.read(hosts[2][0].err, 100)
    assert [os.waitstatus_to_exitcode(server.wait(hosts[i][1])) for i in range(3)] == [
        0,
        -signal.SIGKILL,
        64,
    ]
    # The status of a host that has already been reaped can be requested exactly once.
    os.kill(hosts[3][1], signal.SIGKILL)
    stat_path = f"/proc/{hosts[3][1]}/stat"
    while Path(stat_path).read_text().split()[2] != "Z":
        time.sleep(0.01)
    server.fork()
    assert server.wait(hosts[3][1]) == signal.SIGKILL
    assert server.wait(hosts[3][1]) == -errno.ECHILD
    assert server.wait(1) == -errno.ECHILD
    assert hosts[4][0].exchange(HEAP_COUNT) == b"\x03\0\0\0\x91\x91\x00"


def test_no_host_outlives_its_server(server: ForkServer) -> None:
    pids = [server.fork()[1] for _ in range(3)]
    server.process.kill()
    server.process.wait()
    assert all(wait_until_gone(pid) for pid in pids)


def test_closing_the_socket_stops_all_processes(server: ForkServer) -> None:
    pids = [server.fork()[1] for _ in range(3)]
    server.control.close()
    assert server.process.wait(60) == 0
    assert all(wait_until_gone(pid) for pid in pids)


@pytest.mark.parametrize("rights", ["PROT_READ|PROT_WRITE", "PROT_READ", "PROT_NONE"])
def test_no_memory_may_be_shared_before_the_first_host(
    tmp_path: Path, rights: str
) -> None:
    assert "must not have shared memory mappings" in startup_error(
        tmp_path, SHARED, f"-DRIGHTS={rights}"
    )


def test_exits_if_the_mappings_cannot_be_read(tmp_path: Path) -> None:
    """The constructor lowers the descriptor limit, so the file cannot be opened."""
    assert "cannot read /proc/self/maps" in startup_error(tmp_path, NO_DESCRIPTORS)


def startup_error(folder: Path, constructor: str, *flags: str) -> str:
    """Preloads a constructor that must make the server exit, and returns its stderr."""
    source, library = folder / "first.c", folder / "first.so"
    source.write_text(constructor)
    subprocess.run(
        ["gcc", "-shared", "-fPIC", *flags, "-o", library, source], check=True
    )
    server = ForkServer(LD_PRELOAD=str(library))
    with suppress(BrokenPipeError):  # the server may have exited already
        Host(server.control).close()
    _, stderr = server.process.communicate(timeout=60)
    assert server.process.returncode != 0
    server.close()
    assert isinstance(stderr, str)
    return stderr
