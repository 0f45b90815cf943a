"""Hides the moves that expose a flaw among random ones, and writes them as a scenario.

Moves name nodes by role. The first N roles are the key's owners, in random order, and
the others follow the preference list.

    put 1 12       a new client puts a new value at 1, and only 1 and 2 are reachable
    put 1 12 1     the same, but the write reaches only 1 (labs 2 and 3)
    ... delayed    the remaining messages stay in flight (labs 2 and 3)
    get 3 32       a new client reads at 3, and the replies arrive in this order
    update 1 12    a put by the latest reader that has not written yet
    start 1        a put whose messages all stay in flight
    reboot 1       a crash and a restart
    connect 23     time passes, and only 2 and 3 can communicate

Any other move is a scenario line, in which $1 stands for the node with role 1. A
node's messages to itself cannot be lost, so an owner that coordinates must be listed.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from random import Random

from labs.framework.checkoff_questions.runner import KEY

UNCHECKED = "check off"
STEP_COUNTS = (7, 8)  # after the opening put
_CLIENTS = "Ada Ben Cleo Dev Eva Finn Gus Hana Ivo Jo Kim Leo Mia Noor Omar Pia".split()
_VALUES = (
    "bun cod egg fig ham jam kale lime milk nut oil pear rice salt tea yam".split()
)
_SIBLINGS = (
    "A put should supersede exactly the versions that its client has read, and their "
    'ancestors. A put without "having read" has an empty context. "Stores" lists the '
    "whole resulting set."
)
_UNACKNOWLEDGED_HANDOFF = "put 1 13; heal; wait 2000; deliver all merge from $3 to $2"


@dataclass(frozen=True)
class Store:
    """The cluster that a lab's questions use. R and W are always 2."""

    program: str
    nodes: int
    n: int
    description: str
    fillers: Sequence[str]  # ordinary moves, which resemble those that expose flaws

    @property
    def is_sloppy(self) -> bool:
        return self.program == "dynamo"


STORES = {
    "lab2": Store(
        "register",
        4,
        3,
        "A register has N = 3 and R = W = 2. Nodes {}, {} and {} are the replicas. "
        "A version is written as counter.writer.",
        (
            *("put 1 12", "put 1 123", "put 4 23", "get 1 12", "get 4 23"),
            *("put 1 12 1; get 2 12", "put 4 12 3; put 1 12", "get 2 12", "reboot 1"),
            "put 1 12 12 delayed; get 2 12; deliver store to $3; drop all",
        ),
    ),
    "lab3": Store(
        "dvv",
        4,
        3,
        "dvv_program runs with N = 3 and R = W = 2. Nodes {}, {} and {} are the "
        f"replicas. {_SIBLINGS}",
        (
            *("put 1 12", "put 1 1", "get 1 12", "reboot 1"),
            *("get 1 12; update 1 123", "get 1 12; update 2 23"),
            "start 4; run 10",
        ),
    ),
    "lab4": Store(
        "dynamo",
        4,
        2,
        "A store has N = R = W = 2, with sloppy quorums and without anti-entropy. "
        "Nodes {} and {} own the key. Read repair may create hints. A handoff that "
        f"changes nothing is not shown. {_SIBLINGS}",
        (
            *("put 1 12", "get 1 12", "get 1 13", "reboot 1", "get 1 12; update 2 12"),
            *("put 1 13; connect 1234", "get 1 12; update 1 14; connect 1234"),
            # These moves correctly delete a hint in a step that shows no handoff.
            f"{_UNACKNOWLEDGED_HANDOFF}; reboot 2; deliver all merged",
            "put 1 13; get 2 12; connect 1234",
        ),
    ),
}


def _step_count(moves: str) -> int:
    """Estimates the number of story steps that the moves will produce."""
    verbs = "put|get|update|start|reboot|connect|deliver store|deliver all merge"
    return len(re.findall(verbs, moves))


class Schedule:
    """A random scenario that contains `moves`. `order` is the key's preference list."""

    def __init__(
        self, store: Store, order: Sequence[int], moves: str, random: Random
    ) -> None:
        self._store, self._order, self._random = store, order, random
        self._clients = random.sample(_CLIENTS, len(_CLIENTS))
        self._values = random.sample(_VALUES, len(_VALUES))
        self._requests = 0
        self._readers: list[str] = []
        self._roles: list[int] = []
        self._lines = [
            f"cluster program {store.program} nodes {store.nodes} n {store.n} r 2 w 2"
            + (" sync_ms 0 handoff_ms 2000" if store.is_sloppy else ""),
            *("hold", "lenient", UNCHECKED),
        ]
        # The number of requests up to and including the move that is marked with a !.
        self.requests_until_flaw = 0
        spare = max(0, random.choice(STEP_COUNTS) - _step_count(moves))
        early = random.randint(0, spare)
        before, after = self._fillers(early), self._fillers(spare - early)
        for group in ("put 1 12", *before, moves, *after):
            self._add_group(group)
        self.script = "\n".join([*self._lines, ""])

    def _fillers(self, steps: int) -> list[str]:
        groups = []
        while steps > 0:
            fitting = [
                each for each in self._store.fillers if _step_count(each) <= steps
            ]
            groups.append(self._random.choice(fitting))
            steps -= _step_count(groups[-1])
        return groups

    def _add_group(self, moves: str) -> None:
        n = self._store.n
        self._roles = [*self._random.sample(self._order[:n], n), *self._order[n:]]
        for move in map(str.strip, moves.split(";")):
            self._add(move.removeprefix("!"))
            if move.startswith("!"):
                self.requests_until_flaw = self._requests

    def _nodes(self, roles: str) -> list[int]:
        return [self._roles[int(role) - 1] for role in roles]

    def _add(self, move: str) -> None:
        verb, *words = move.split()
        if verb == "reboot":
            (node,) = self._nodes(words[0])
            self._lines += [f"crash {node}", f"restart {node}"]
        elif verb == "connect":
            self._connect(self._nodes(words[0]))
            self._lines.append("run 3000")
        elif verb == "start":
            self._request("put", *self._nodes(words[0]))
        elif verb in ("put", "get", "update"):
            (at,), *reached = (self._nodes(word) for word in words if word.isdigit())
            if self._store.is_sloppy:  # fallback nodes are used only after a timeout
                self._connect(reached[0])
                client = self._request(verb, at)
                self._lines += [f"finish {client}", "run 10"]
            else:
                self._request(verb, at)
                self._deliver(verb, at, reached[0], reached[-1])
                if "delayed" not in words:
                    self._lines.append(f"drop all from {at}")
        else:
            line = re.sub(r"\$(\d)", lambda role: str(*self._nodes(role[1])), move)
            self._lines.append(line)

    def _request(self, verb: str, at: int) -> str:
        """Starts a request, and returns its client."""
        client = self._readers.pop() if verb == "update" else self._clients.pop()
        self._requests += 1
        if verb == "get":
            self._readers.append(client)
            self._lines.append(f"{client} get {KEY} at {at}")
        else:
            self._lines.append(f"{client} put {KEY} {self._values.pop()} at {at}")
        return client

    def _connect(self, nodes: Sequence[int]) -> None:
        others = (node for node in self._order if node not in nodes)
        self._lines += ["heal", *(f"cut {node} from others" for node in others)]

    def _deliver(self, verb: str, at: int, read: list[int], written: list[int]) -> None:
        query, write = ("versions?", "versions"), ("merge", "merged")
        if self._store.program == "register":
            query = ("read?", "value") if verb == "get" else ("version?", "version")
            write = ("store", "stored")
        for (request, reply), nodes in (query, read), (write, written):
            for node in nodes:
                self._lines.append(f"deliver all {request} from {at} to {node}")
                self._lines.append(f"deliver all {reply} from {node} to {at}")
