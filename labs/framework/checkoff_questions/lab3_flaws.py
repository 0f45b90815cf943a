"""A model of lab 3's store, with a choice of flaws."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from random import Random

from labs.framework.checkoff_questions.flawed_store import Move, Store
from labs.framework.checkoff_questions.steps import numbers

NODES = (1, 2, 3, 4)
SET_RULES = (
    "Nodes send whole sets, and a merge drops the values that either set has "
    "superseded (dvv.h). Answer with sets of values."
)


@dataclass(frozen=True)
class Versions:
    """A version set. Every value is unique, so it can stand for its dot."""

    history: frozenset[str] = frozenset()
    superseded: frozenset[str] = frozenset()

    def __or__(self, other: Versions) -> Versions:
        history = self.history | other.history
        return Versions(history, self.superseded | other.superseded)

    def __str__(self) -> str:
        return " ".join(sorted(self.history - self.superseded))

    def put(self, value: str, context: Versions) -> Versions:
        return self | Versions(context.history | {value}, context.history)


def with_requests(
    random: Random, kinds: Sequence[str]
) -> Iterator[tuple[str, str, int]]:
    """Yields each kind of move with a value and a context, which only puts use."""
    values, gets = iter("abcdef"), [0]
    for step, kind in enumerate(kinds, 1):
        if kind == "get":
            gets.append(step)
        if kind == "put":
            yield kind, next(values), random.choice(gets)
        else:
            yield kind, "", 0


class VersionedStore(Store):
    PART = "C"
    SETTING = (
        "An empty store runs dvv_program with N = 4 and R = W = 2. In each step, the "
        "coordinator reaches one other replica, and all other messages are lost. Read "
        f"repair finishes within the step. {SET_RULES}"
    )
    FLAWS = {
        "monitor-blind-put-supersedes-all": "A put with an empty context supersedes "
        "every value that its coordinator holds.",
        "dvv-put-drops-all": "A put supersedes every value that its coordinator holds, "
        "in addition to those that its context covers.",
        "coordinator-believes-itself": "If a get's coordinator holds any value, it "
        "returns its own set without contacting or repairing another replica.",
        "coordinator-repairs-others-only": "Read repair skips the coordinator's own "
        "replica.",
        "coordinator-no-read-repair": "There is no read repair.",
    }
    HEADINGS = "context", "reaches"
    COPIES = {f"node {node}": f"Node {node}" for node in NODES}

    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.sets = dict.fromkeys(NODES, Versions())
        self.contexts = {0: Versions()}  # by step

    def draw_moves(self, random: Random) -> list[Move]:
        kinds = random.sample(["put", "put", "put", "get", "get"], 5)
        moves = []
        for kind, value, read in with_requests(random, ["put", "put", *kinds, "get"]):
            at, *peers = random.sample(NODES, 2)
            moves.append(Move(kind, at, peers, value, read))
        return moves

    def describe(self, move: Move) -> list[str]:
        context = f"step {move.context}" if move.context else "empty"
        return [context if move.kind == "put" else "", numbers(move.peers)]

    def copies(self) -> list[str]:
        return list(map(str, self.sets.values()))

    def apply(self, step: int, move: Move) -> str:
        (peer,) = move.peers
        if move.kind == "get":
            self.contexts[step] = self._get(move.at, peer)
            return str(self.contexts[step])
        own, context = self.sets[move.at], self.contexts[move.context]
        if self.flaw == "dvv-put-drops-all" or (
            self.flaw == "monitor-blind-put-supersedes-all" and not move.context
        ):
            context |= own
        self.sets[move.at] = own.put(move.value, context)
        self.sets[peer] |= self.sets[move.at]
        return ""

    def _get(self, at: int, peer: int) -> Versions:
        if self.flaw == "coordinator-believes-itself" and self.sets[at].history:
            return self.sets[at]
        merged = self.sets[at] | self.sets[peer]
        if self.flaw != "coordinator-no-read-repair":
            self.sets[peer] = merged
            if self.flaw != "coordinator-repairs-others-only":
                self.sets[at] = merged
        return merged
