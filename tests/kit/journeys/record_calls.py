"""A wrapper for the judge's --wrap option that logs every call to a host.

    python3 record_calls.py LOG HOST [ARGUMENT...]

It proxies the fork server's control socket, and inserts a relay into the call pipe of
each new host. The relay appends the checksum of each frame to LOG.
"""

import os
import socket
import sys
import zlib
from contextlib import suppress
from threading import Thread

CONTROL_FD = 3  # see labs/framework/host/fork_server.h


def relay_calls(source: int, target: int, log: int) -> None:
    with open(source, "rb") as judge, open(target, "wb") as host:
        while header := judge.read(4):
            frame = judge.read(int.from_bytes(header, sys.byteorder))
            os.write(log, b"%d\n" % zlib.crc32(frame))
            host.write(header + frame)
            host.flush()


def relay_control(source: socket.socket, target: socket.socket, log: int) -> None:
    """Forwards messages in one direction, and exits when either side disconnects."""
    with suppress(ConnectionError):
        while True:
            message, fds, _, _ = socket.recv_fds(source, 64, 4)
            if not message:
                break
            if fds:
                read_end, write_end = os.pipe()
                Thread(target=relay_calls, args=(fds[0], write_end, log)).start()
                socket.send_fds(target, [message], [read_end, *fds[1:]])
                for fd in (read_end, *fds[1:]):
                    os.close(fd)
            else:
                target.send(message)
    os._exit(0)


def main(log_path: str, *command: str) -> None:
    server, server_end = socket.socketpair(type=socket.SOCK_SEQPACKET)
    # The parent becomes the fork server, because the judge monitors its PID.
    if os.fork():
        os.dup2(server_end.fileno(), CONTROL_FD)
        os.execv(command[0], command)
    server_end.close()
    judge = socket.socket(fileno=CONTROL_FD)
    log = os.open(log_path, os.O_WRONLY | os.O_APPEND)
    Thread(target=relay_control, args=(server, judge, log)).start()
    relay_control(judge, server, log)


if __name__ == "__main__":
    main(*sys.argv[1:])
