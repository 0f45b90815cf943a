"""Draws the question that names a store's flaw, and asks for the outcome of a run.

The key comes from a model of the store, so students can practise without a reference
solution. handouts/tests/test_flawed_stores.py compares the models with real stores.
"""

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import combinations
from random import Random

from labs.framework.checkoff_questions.sheet import FlawedRun

ATTEMPTS = 100_000
FIRST_ASKED_STEP = 5  # the results of earlier gets are too easy to guess


class Unsuitable(Exception):
    """A run is uninformative, or depends on something that the sheet does not state."""


@dataclass(frozen=True)
class Move:
    kind: str  # "put", "get", "restart" or "handoff"
    at: int
    peers: Sequence[int] = ()  # the other nodes that `at` can reach
    value: str = ""
    context: int = 0  # the step of the get whose context a put carries, or 0
    stored: Sequence[int] = ()  # the nodes that a register's put reaches

    @property
    def label(self) -> str:
        request = f"{self.kind} {self.value}".strip()
        return f"{request} at node {self.at}"


class Store(ABC):
    """A model of the nodes that store one key."""

    PART: str  # the part of the lab in which students write this store
    SETTING: str
    FLAWS: Mapping[str, str]  # descriptions, by name
    HEADINGS: Sequence[str]  # of the cells that `describe` returns
    # Maps each replica's column heading to the name that questions use.
    COPIES: Mapping[str, str]

    def __init__(self, flaw: str) -> None:
        self.flaw = flaw  # empty for a correct store

    @abstractmethod
    def draw_moves(self, random: Random) -> list[Move]:
        """Returns a random run that ends with a get."""

    @abstractmethod
    def describe(self, move: Move) -> list[str]:
        """Returns the details of a move, for the sheet's table."""

    @abstractmethod
    def apply(self, step: int, move: Move) -> str:
        """Applies a move. Returns the result of a get, or else an empty string."""

    @abstractmethod
    def copies(self) -> list[str]:
        """Returns the contents of the COPIES."""

    def run(self, moves: Sequence[Move]) -> list[list[str]]:
        """Returns a row for each move, with the resulting copies and its result."""
        rows = []
        for step, move in enumerate(moves, 1):
            before, result = self.copies(), self.apply(step, move)
            after = self.copies()
            if self.flaw and not result and after == before:
                raise Unsuitable
            rows.append([*after, result])
        return rows


def _choose_blanks(
    model: type[Store], flaw: str, moves: Sequence[Move], random: Random
) -> dict[str, str]:
    """Asks about two gets and two final copies. At most two of the answers are equal,
    and a student who ignores the flaw gets at least two of them wrong."""
    gets = [i for i, move in enumerate(moves) if move.kind == "get"][-2:]
    if gets[0] + 1 < FIRST_ASKED_STEP:
        raise Unsuitable
    flawed, correct = model(flaw).run(moves), model("").run(moves)
    values = [move.value for move in moves if move.value]
    obvious = {"", values[-1], " ".join(values)}  # nothing, the last put, or all puts
    pairs = list(combinations(enumerate(model.COPIES.values()), 2))
    for pair in random.sample(pairs, len(pairs)):
        cells = {f"Result of step {row + 1}": (row, -1) for row in gets}
        cells |= {f"{name} at the end": (-1, column) for column, name in pair}
        answers = [flawed[row][column] for row, column in cells.values()]
        changed = sum(flawed[r][c] != correct[r][c] for r, c in cells.values())
        if obvious.isdisjoint(answers) and len(set(answers)) >= 3 and changed >= 2:
            return dict(zip(cells, answers))
    raise Unsuitable


def find_run(
    model: type[Store], flaw: str, random: Random
) -> tuple[list[Move], dict[str, str]]:
    """Returns a run that exposes the flaw, and its questions with their answers."""
    for _ in range(ATTEMPTS):
        moves = model(flaw).draw_moves(random)
        with suppress(Unsuitable):
            return moves, _choose_blanks(model, flaw, moves, random)
    raise AssertionError(f"no run of {model.__name__} exposes the flaw {flaw}")


def draw_run(model: type[Store], seed: int) -> FlawedRun:
    random = Random(f"flaw {seed}")
    store = model(random.choice(list(model.FLAWS)))
    moves, blanks = find_run(model, store.flaw, random)
    return FlawedRun(
        setting=model.SETTING,
        flaw=model.FLAWS[store.flaw],
        headings=["step", *model.HEADINGS, *model.COPIES, "result"],
        steps=[[f"{n}. {m.label}", *store.describe(m)] for n, m in enumerate(moves, 1)],
        states=store.run(moves),
        blanks=blanks,
    )
