"""A model of lab 4's sloppy quorums and hinted handoff, with a choice of flaws."""

from itertools import product
from random import Random

from labs.framework.checkoff_questions.flawed_store import Move
from labs.framework.checkoff_questions.lab3_flaws import (
    SET_RULES,
    VersionedStore,
    Versions,
    with_requests,
)

OWNERS, FALLBACKS = (1, 2), (3, 4)
OTHER_OWNER = {1: 2, 2: 1}
HINTS = list(product(FALLBACKS, OWNERS))  # each is a holder and an owner


class SloppyStore(VersionedStore):
    SETTING = (
        "An empty store has N = R = W = 2, sloppy quorums, no anti-entropy, and the "
        "preference list 1, 2, 3, 4. A coordinator suspects unreachable nodes, and "
        "contacts only its targets (sloppy.h). Handoff occurs only where shown. Read "
        "repair is immediate. A fallback node whose reply lacks a value gets a hint "
        f"for the missing owner. {SET_RULES}"
    )
    FLAWS = {
        "handoff-forgets-hints-on-restart": "A node loses its hints when it restarts.",
        "monitor-versions-omit-hints": "A fallback node replies to a get with an empty "
        "set, whatever hints it holds.",
        "reads-first-owner": "A fallback node's reply to a get omits its hint for "
        "node 2.",
        "sloppy-farthest-first": "Fallback nodes are chosen from the end of the "
        "preference list.",
        "keeps-first-hint": "A fallback node acknowledges but discards a hint if it "
        "already holds one for that owner.",
    }
    HEADINGS = "context", "can reach"
    COPIES = {f"node {node}": f"Node {node}" for node in OWNERS} | {
        f"{node}'s hint for {owner}": f"Node {node}'s hint for {owner}"
        for node, owner in HINTS
    }

    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.sets = dict.fromkeys(OWNERS, Versions())
        self.hints = dict.fromkeys(HINTS, Versions())

    def draw_moves(self, random: Random) -> list[Move]:
        forgets = self.flaw == "handoff-forgets-hints-on-restart"
        extra = "restart" if forgets else "handoff"
        kinds = random.sample(["put", "put", "put", "get", extra], 5)
        moves: list[Move] = []
        for kind, value, read in with_requests(random, ["put", "put", *kinds, "get"]):
            if kind in ("put", "get"):
                owner, fallback = random.choice(OWNERS), random.choice(FALLBACKS)
                peers = [fallback], [fallback], [3, 4], [OTHER_OWNER[owner], fallback]
                moves.append(Move(kind, owner, random.choice(peers), value, read))
            else:  # choose a node that is likely to hold a hint
                put = random.choice([move for move in moves if move.value])
                owner, fallback = OTHER_OWNER[put.at], put.peers[-1]
                moves.append(Move(kind, fallback, [owner] if kind == "handoff" else []))
        return moves

    def copies(self) -> list[str]:
        return [*super().copies(), *map(str, self.hints.values())]

    def apply(self, step: int, move: Move) -> str:
        if move.kind == "restart":
            if self.flaw == "handoff-forgets-hints-on-restart":
                self.hints |= {(move.at, owner): Versions() for owner in OWNERS}
        elif move.kind == "handoff":
            (owner,) = move.peers
            self.sets[owner] |= self.hints[move.at, owner]
            self.hints[move.at, owner] = Versions()
        elif move.kind == "put":
            context = self.contexts[move.context]
            self.sets[move.at] = self.sets[move.at].put(move.value, context)
            self._send(move.at, self._target(move))
        else:
            reply = self._reply(self._target(move))
            self.sets[move.at] |= reply
            if reply != self.sets[move.at]:
                self._send(move.at, self._target(move))
            self.contexts[step] = self.sets[move.at]
            return str(self.contexts[step])
        return ""

    def _target(self, move: Move) -> int:
        """Returns the node that the coordinator contacts for the other replica."""
        if self.flaw == "sloppy-farthest-first" and min(move.peers) in FALLBACKS:
            return max(move.peers)
        return min(move.peers)

    def _send(self, at: int, target: int) -> None:
        hint = target, OTHER_OWNER[at]
        if target in OWNERS:
            self.sets[target] |= self.sets[at]
        elif self.flaw != "keeps-first-hint" or not self.hints[hint].history:
            self.hints[hint] |= self.sets[at]

    def _reply(self, node: int) -> Versions:
        if node in OWNERS:
            return self.sets[node]
        if self.flaw == "monitor-versions-omit-hints":
            return Versions()
        first, second = (self.hints[node, owner] for owner in OWNERS)
        if self.flaw == "reads-first-owner":
            return first
        return first | second
