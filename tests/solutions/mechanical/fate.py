"""The possible outcomes of testing a mutant."""

from __future__ import annotations

from dataclasses import dataclass

CAUGHT = "caught"
SURVIVES = "survives"
BREAKS = "breaks the judge"
REFUSED = "rejected by the compiler"  # includes warnings, which students see too
SAME = "compiles to the same code as the reference"
SPARED = "spared"
NEITHER = (REFUSED, SAME)  # outcomes of changes that do not count as mutants


@dataclass(frozen=True)
class Fate:
    """The outcome of testing one mutant."""

    key: str  # digest of all inputs, for cache validation
    what: str
    caught_by: str = ""
    said: str = ""  # error message if the judge itself failed
    later: str = ""  # digest of a later lab's judges, if they also ran
