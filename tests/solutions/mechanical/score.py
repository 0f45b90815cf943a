"""Computes the mutation score of a lab's tests."""

from __future__ import annotations

from collections.abc import Mapping

from tests.solutions.mechanical.fate import BREAKS, CAUGHT, Fate
from tests.solutions.mechanical.reviewed import Reviewed

MIN_SCORE = 0.95


class Score:
    """The fraction of mutants caught, excluding the reviewed ones."""

    def __init__(
        self, fates: Mapping[str, Fate], known: Mapping[str, Reviewed]
    ) -> None:
        counted = {name: fate for name, fate in fates.items() if name not in known}
        self.count = len(counted)
        self.spared = len(fates) - len(counted)
        self.missed = [name for name, fate in counted.items() if fate.what != CAUGHT]
        # Reviewed mutants that a test caught, although no test should.
        self.contradictions = [
            f"{name} is listed as {known[name].verdict}, but {fate.caught_by} "
            "catches it. Either the entry or the test is wrong."
            for name, fate in fates.items()
            if name in known and fate.what == CAUGHT
        ]
        self.broken = any(fate.what == BREAKS for fate in fates.values())

    @property
    def caught(self) -> int:
        return self.count - len(self.missed)

    @property
    def is_enough(self) -> bool:
        return self.caught >= MIN_SCORE * self.count > 0 and not self.broken

    def __str__(self) -> str:
        share = self.caught / max(1, self.count)
        return (
            f"{self.caught} of {self.count} mutants are caught ({share:.1%}); "
            f"{self.spared} more are equivalent or legal"
        )
