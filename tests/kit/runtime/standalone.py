"""Runs standalone nodes, and speaks their client and peer protocols."""

import hashlib
import hmac
import os
import socket
import struct
import subprocess
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path

from tests.kit.real_store import NODE
from tests.support import TIMEOUT_S, wait_until

SECRET = b"the secret of the test cluster"
PASSWORD = hmac.digest(SECRET, b"dynamo client password", "sha256").hex()[:32]
NONCE_SIZE, SETTINGS_SIZE, PROOF_SIZE = 32, 1024, 1116
KIT_ANTIENTROPY = hashlib.md5(b"the course kit").digest()
# A frame with a "store" message that sets the register k to "v".
STORE = b"\x85\x00\x03\x01\x06\x02\xc4\x01k\x03\x92\x01\x02\x04\xc4\x01v"
FRAME = struct.pack("<IQ", 8 + len(STORE), 1) + STORE


def reserve_port(stack: ExitStack) -> int:
    """Reserves a port for a node, so that the kernel does not assign it elsewhere."""
    holder = stack.enter_context(socket.socket())
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    return int(holder.getsockname()[1])


def write_cluster(folder: Path, text: str, secret: bytes | None = SECRET) -> Path:
    folder.mkdir(exist_ok=True)
    if secret is not None:
        (folder / "secret").touch(0o600)
        (folder / "secret").write_bytes(secret + b"\n")
        text += "\nsecret-file secret\n"
    (folder / "cluster.conf").write_text(text, "utf-8")
    return folder / "cluster.conf"


def proof_file(data: Path) -> Path:
    """Returns the file in which a node records its last sync (incarnation.h)."""
    digest = hashlib.md5(bytes(data.resolve())).hexdigest()[:16]
    return Path(f"/dev/shm/dynamo-node-{os.geteuid()}-{digest}")


class Node:
    """A running node. Closing `stack` kills it and prints its log."""

    def __init__(
        self,
        stack: ExitStack,
        file: Path,
        name: str,
        *flags: str,
        command: Sequence[str | Path] = (NODE,),
        wait: bool = True,
    ) -> None:
        self.log_file = file.with_name(f"{name}.log")
        with self.log_file.open("w") as log:
            self.process = subprocess.Popen(
                [*command, "--cluster", file, "--name", name, *flags],
                stdin=subprocess.DEVNULL,
                stderr=log,
            )
        stack.callback(proof_file(file.parent / "data" / name).unlink, missing_ok=True)
        stack.callback(self.kill)
        if wait:
            self.wait_for_log(f"{name} is ready")

    def log(self) -> str:
        return self.log_file.read_text()

    def wait_for_log(self, text: str) -> None:
        wait_until(lambda: text in self.log() or self.process.poll() is not None)
        assert text in self.log()

    def refusal(self) -> str:
        """Waits for the node to exit with an error, and returns its log."""
        assert self.process.wait(TIMEOUT_S) == 70
        return self.log()

    def stop(self) -> None:
        self.process.terminate()
        assert self.process.wait(TIMEOUT_S) == 0

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()
        print(self.log())


def receive(connection: socket.socket, size: int = 1 << 20) -> bytes:
    """Reads until `size` bytes have arrived or the connection is closed."""
    data = b""
    with suppress(ConnectionResetError):
        while len(data) < size and (more := connection.recv(size - len(data))):
            data += more
    return data


def greeting(sender: int, receiver: int, version: int = 3) -> bytes:
    tag = b"dynamo %d" % version
    return struct.pack("<I8sII32s", 48, tag, sender, receiver, b"test")


def proof(
    role: bytes,
    greeted: bytes,
    challenge: bytes,
    node: int,
    settings: bytes,
    secret: bytes = SECRET,
    disk: tuple[int, int] = (1, 99),
    antientropy: bytes = KIT_ANTIENTROPY,
) -> bytes:
    """An independent implementation of struct proof in handshake.h."""
    body = os.urandom(NONCE_SIZE) + struct.pack(">IIQIQ", node, *disk, 0, 0)
    body += settings.ljust(SETTINGS_SIZE - len(antientropy), b"\0") + antientropy
    return body + hmac.digest(secret, role + greeted + challenge + body, "sha256")
