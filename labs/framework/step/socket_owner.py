"""Identifies the local user behind a loopback connection, with sock_diag(7)."""

import os
import socket
import struct

NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST = 4, 20, 1
LOOPBACK_INTERFACE, TCP_ESTABLISHED, ALL_BITS = 1, 1, 0xFFFFFFFF
# A struct nlmsghdr, followed by a struct inet_diag_req_v2 or inet_diag_msg.
REQUEST = struct.Struct("=IHH8x BB2xI 4s16s16sI8s")
REPLY = struct.Struct("=4xH10x 64xII")


def _remote_end(connection: socket.socket) -> tuple[int, int] | None:
    """Returns the owner and the inode of the other end, if the kernel has it."""
    ours, theirs = connection.getsockname(), connection.getpeername()
    header = REQUEST.size, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST
    kind = socket.AF_INET, socket.IPPROTO_TCP, ALL_BITS
    ports = struct.pack(">HH", theirs[1], ours[1])
    hosts = socket.inet_aton(theirs[0]), socket.inet_aton(ours[0])
    request = REQUEST.pack(
        *header, *kind, ports, *hosts, LOOPBACK_INTERFACE, b"\xff" * 8
    )
    with socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, NETLINK_SOCK_DIAG) as link:
        link.send(request)
        reply = link.recv(REPLY.size, socket.MSG_DONTWAIT)
    reply_type, owner, inode = REPLY.unpack(reply.ljust(REPLY.size, b"\0"))
    return (owner, inode) if reply_type == SOCK_DIAG_BY_FAMILY else None


def may_be_another_user(connection: socket.socket) -> bool:
    """Root is trusted, and so is a connection from outside this kernel, such as that
    of a Windows browser to WSL. A connection that was closed has no known owner."""
    try:
        found = _remote_end(connection)
    except OSError:  # the kernel has no sock_diag, or the connection was reset
        found = None
    if found is None:
        state = connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1)
        return state[0] != TCP_ESTABLISHED
    owner, inode = found
    return inode == 0 or owner not in (0, os.geteuid())
