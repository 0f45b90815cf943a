"""Relays TCP connections between standalone nodes, so that tests can partition them."""

import socket
import threading
from contextlib import ExitStack, suppress


class Relay:
    """Forwards connections from `port` to a target port on loopback.

    While `is_open` is clear, nothing is forwarded, not even the end of a connection.
    The nodes therefore cannot tell whether their peer is still running.
    """

    def __init__(self, stack: ExitStack, target: int) -> None:
        self.target = target
        self.forwarded_bytes = 0
        self.is_open = threading.Event()
        self.is_open.set()
        self.listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.port = self.listener.getsockname()[1]
        stack.callback(self.listener.shutdown, socket.SHUT_RDWR)
        stack.callback(self.is_open.set)
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                client, _ = self.listener.accept()
                threading.Thread(target=self._serve, args=[client], daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        self.is_open.wait()
        with client, suppress(OSError):
            with socket.create_connection(("127.0.0.1", self.target)) as server:
                server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                back = threading.Thread(
                    target=self._copy, args=[server, client], daemon=True
                )
                back.start()
                self._copy(client, server)
                back.join()

    def _copy(self, source: socket.socket, sink: socket.socket) -> None:
        with suppress(OSError):
            while data := source.recv(1 << 16):
                self.is_open.wait()
                sink.sendall(data)
                self.forwarded_bytes += len(data)
        self.is_open.wait()
        with suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)
