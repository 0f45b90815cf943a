"""A model of lab 2's register, with a choice of flaws."""

from collections.abc import Iterable
from random import Random
from typing import NamedTuple

from labs.framework.checkoff_questions.flawed_store import Move, Store, Unsuitable
from labs.framework.checkoff_questions.steps import numbers

NODES = (1, 2, 3, 4, 5)


class Record(NamedTuple):
    value: str = ""
    counter: int = 0
    writer: int = 0

    def __str__(self) -> str:
        return f"{self.value} {self.counter}.{self.writer}" if self.value else ""


class Register(Store):
    PART = "B"
    SETTING = (
        "An empty register has N = 5 and R = W = 3. A put adds 1 to the highest "
        "counter in its replies, and a get writes its result back. Messages that the "
        "table does not list are lost, so some puts never finish. Answer with a "
        'value and its version (counter.writer), as in "z 7.2".'
    )
    FLAWS = {
        "register-believes-itself": "A get always chooses its coordinator's own reply.",
        "register-begins-anew": "A node loses its whole store when it restarts.",
        "writer-first": "Gets and replicas compare versions by writer first, and then "
        "by counter.",
        "own-counter": "A put adds 1 to the counter in its coordinator's own reply, "
        "and ignores the other replies.",
        "renumbers": "A get gives its result a new version, as a put would, and then "
        "writes back and returns that version.",
    }
    HEADINGS = "replies from", '"store" reaches'
    COPIES = {f"node {node}": f"Node {node}" for node in NODES}

    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.records = dict.fromkeys(NODES, Record())
        self.assigned = dict.fromkeys(NODES, 0)  # each node's latest counter

    def draw_moves(self, random: Random) -> list[Move]:
        extra = "restart" if self.flaw == "register-begins-anew" else "put"
        kinds = random.sample(["put", "put", "put", "get", extra], 5)
        moves, values = [], iter("abcdef")
        for kind in ("put", "put", *kinds, "get"):
            at, *peers = random.sample(NODES, 3)
            if kind == "put":
                stored = [at, *peers[: random.choice((0, 0, 1, 2))]]
                moves.append(Move(kind, at, peers, next(values), stored=stored))
            elif kind == "get":
                moves.append(Move(kind, at, peers, stored=[at, *peers]))
            else:
                moves.append(Move(kind, at))
        return moves

    def describe(self, move: Move) -> list[str]:
        replying = [move.at, *move.peers] if move.peers else []
        return [numbers(replying), numbers(move.stored)]

    def copies(self) -> list[str]:
        return list(map(str, self.records.values()))

    def apply(self, step: int, move: Move) -> str:
        if move.kind == "restart":
            if self.flaw == "register-begins-anew":
                self.records[move.at] = Record()
            return ""
        replies = [self.records[node] for node in (move.at, *move.peers)]
        if move.kind == "put":
            considered = replies[:1] if self.flaw == "own-counter" else replies
            record = self._new_version(move.value, move.at, considered)
        else:
            record = self._choose(move.at, replies)
        for node in move.stored:
            self.records[node] = max(self.records[node], record, key=self._order)
        return str(record) if move.kind == "get" else ""

    def _order(self, record: Record) -> tuple[int, int]:
        if self.flaw == "writer-first":
            return record.writer, record.counter
        return record.counter, record.writer

    def _new_version(self, value: str, at: int, replies: Iterable[Record]) -> Record:
        counter = max(reply.counter for reply in replies) + 1
        if counter <= self.assigned[at]:
            raise Unsuitable  # register.h leaves open how versions are made unique
        self.assigned[at] = counter
        return Record(value, counter, at)

    def _choose(self, at: int, replies: list[Record]) -> Record:
        if self.flaw == "register-believes-itself":
            return self.records[at]
        newest = max(replies, key=self._order)
        if self.flaw == "renumbers":
            return self._new_version(newest.value, at, replies)
        return newest
