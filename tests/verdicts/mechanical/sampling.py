"""Samples changes so that every function and every kind of change is represented."""

import hashlib
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator

from tests.verdicts.mechanical.changes import Change


def sort_key(seed: int, name: str) -> str:
    """Returns a pseudorandom sort key that depends only on the seed and the name.

    This keeps the sample stable when other functions change.
    """
    return hashlib.sha256(f"{seed} {name}".encode()).hexdigest()


def sampling_order(changes: Iterable[Change], seed: int) -> Iterator[Change]:
    """Yields all changes, preferring the least-sampled functions and kinds."""
    waiting: dict[tuple[str, str], list[tuple[str, Change]]] = defaultdict(list)
    for number, change in sorted((sort_key(seed, each.name), each) for each in changes):
        function = f"{change.file}:{change.function}"
        waiting[function, change.kind].append((number, change))
    sampled: Counter[str] = Counter()
    while waiting:
        cell = min(
            waiting,
            key=lambda each: (
                # Give kinds a lower weight, because there are fewer kinds than
                # functions.
                sampled[each[0]] + sampled[each[1]] / 8,
                waiting[each][0][0],
            ),
        )
        sampled.update(cell)
        yield waiting[cell].pop(0)[1]
        if not waiting[cell]:
            del waiting[cell]
