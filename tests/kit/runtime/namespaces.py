"""Simulates machines with network namespaces that are joined by a bridge.

Everything lives in a private user namespace, so it needs no privileges, cannot reach
the real network, and disappears with its processes.
"""

import shlex
import subprocess
from contextlib import ExitStack
from pathlib import Path

from tests.support import TIMEOUT_S

UNSHARE = ["unshare", "--user", "--map-root-user", "--net", "--mount"]


def unavailable_reason() -> str | None:
    """Returns the error if this machine cannot create a Network."""
    probe = (
        "ip link add br0 type bridge && ip link add v0 type veth peer name v1 && "
        "ip address add 2001:db8::1/64 dev v0 && mount --bind /dev/null /etc/hosts"
    )
    done = subprocess.run([*UNSHARE, "sh", "-c", probe], capture_output=True, text=True)
    return done.stderr.strip() if done.returncode != 0 else None


class Namespace:
    """A network and mount namespace. Prefix a command with `enter` to run it there."""

    def __init__(self, stack: ExitStack, unshare: list[str]) -> None:
        holder = stack.enter_context(
            subprocess.Popen(
                [*unshare, "sh", "-c", "echo && exec cat"],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
            )
        )
        assert holder.stdout is not None and holder.stdout.readline()
        self.pid = holder.pid
        self.enter = ["nsenter", f"--target={self.pid}", "--preserve-credentials"]
        self.enter += ["--user", "--net", "--mount"]

    def run(self, script: str, stdin: str = "") -> str:
        return subprocess.check_output(
            [*self.enter, "sh", "-ec", script],
            input=stdin,
            text=True,
            timeout=TIMEOUT_S,
        )


class Network:
    """Its machines resolve names only through the file `hosts`."""

    def __init__(self, stack: ExitStack, hosts: Path) -> None:
        self.stack = stack
        self.switch = Namespace(stack, UNSHARE)
        nsswitch = hosts.with_name("nsswitch.conf")
        nsswitch.write_text("hosts: files\n")
        self.switch.run(
            f"""
            ip link add br0 up type bridge mcast_snooping 0
            mount --bind {shlex.quote(str(hosts))} /etc/hosts
            mount --bind {shlex.quote(str(nsswitch))} /etc/nsswitch.conf
            if [ -d /run/nscd ]; then mount -t tmpfs none /run/nscd; fi
            """
        )

    def add_machine(self, number: int) -> Namespace:
        """The machine has the addresses 192.0.2.NUMBER and 2001:db8::NUMBER."""
        unshare = [*self.switch.enter, "unshare", "--net", "--mount"]
        machine = Namespace(self.stack, unshare)
        self.switch.run(
            f"ip link add v{machine.pid} type veth peer name eth0 netns {machine.pid}"
        )
        self.connect(machine)
        machine.run(
            f"""
            ip link set lo up
            ip link set eth0 up
            ip address add 192.0.2.{number}/24 dev eth0
            ip address add 2001:db8::{number}/64 dev eth0 nodad
            """
        )
        return machine

    def connect(self, machine: Namespace) -> None:
        self.switch.run(f"ip link set v{machine.pid} up master br0")

    def isolate(self, machine: Namespace) -> None:
        """Silently drops the machine's packets. Its link stays up."""
        self.switch.run(f"ip link set v{machine.pid} nomaster")
