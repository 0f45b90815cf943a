"""Talks to real nodes through the Python client for Redis."""

import subprocess
from contextlib import contextmanager

import redis

from tests.kit.real_store import NODE
from tests.measure.servers import kill_process, read_ports
from tests.support import TIMEOUT_S


def versions(store, node, key):
    client = redis.Redis(port=store.ports[node - 1])
    return sorted(client.execute_command("DYN.GET", key)[1])


def put(store, node, key, value):
    redis.Redis(port=store.ports[node - 1]).execute_command("DYN.PUT", key, "", value)


@contextmanager
def single_node(*flags, **options):
    """Yields a node that was started by hand, its peer port and a client."""
    node = subprocess.Popen(
        [NODE, "--program=dvv", "--members=1", "--id=1", *flags],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        **options,
    )
    try:
        peer_port, client_port = read_ports(node)
        yield node, peer_port, redis.Redis(port=client_port, socket_timeout=TIMEOUT_S)
    finally:
        kill_process(node)
        node.stderr.close()
