"""Chooses among thousands of changes: a few of each function and of each kind."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator

from tests.solutions.mechanical.changes import Change


def drawn(seed: int, name: str) -> str:
    """A random number that depends on nothing but the seed and the name: a change that
    is chosen today is chosen when other functions have changed."""
    return hashlib.sha256(f"{seed} {name}".encode()).hexdigest()


def spread(changes: Iterable[Change], seed: int) -> Iterator[Change]:
    """All of them, those first whose function and kind have had the fewest."""
    waiting: dict[tuple[str, str], list[tuple[str, Change]]] = defaultdict(list)
    for number, change in sorted((drawn(seed, each.name), each) for each in changes):
        function = f"{change.file}:{change.function}"
        waiting[function, change.kind].append((number, change))
    had: Counter[str] = Counter()
    while waiting:
        cell = min(
            waiting,
            key=lambda each: (
                had[each[0]] + had[each[1]] / 8,  # there are more functions than kinds
                waiting[each][0][0],
            ),
        )
        had.update(cell)
        yield waiting[cell].pop(0)[1]
        if not waiting[cell]:
            del waiting[cell]
