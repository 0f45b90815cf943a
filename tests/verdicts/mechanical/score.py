"""Computes the mutation score of a lab's tests."""

from collections.abc import Mapping

from tests.verdicts.mechanical.outcome import BREAKS, CAUGHT, Outcome
from tests.verdicts.mechanical.reviewed import Reviewed

MIN_SCORE = 0.95


class Score:
    """The fraction of mutants caught, excluding the reviewed ones."""

    def __init__(
        self, outcomes: Mapping[str, Outcome], known: Mapping[str, Reviewed]
    ) -> None:
        counted = {
            name: outcome for name, outcome in outcomes.items() if name not in known
        }
        self.count = len(counted)
        self.skipped = len(outcomes) - len(counted)
        self.missed = [
            name for name, outcome in counted.items() if outcome.status != CAUGHT
        ]
        # Reviewed mutants that were unexpectedly caught by a test.
        self.contradictions = [
            f"{name} is listed as {known[name].verdict}, but {outcome.caught_by} "
            "catches it. Either the entry or the test is wrong."
            for name, outcome in outcomes.items()
            if name in known and outcome.status == CAUGHT
        ]
        self.broken = any(outcome.status == BREAKS for outcome in outcomes.values())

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
            f"{self.skipped} more are equivalent or legal"
        )
