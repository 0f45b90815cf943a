"""The possible outcomes of testing a mutant."""

from dataclasses import dataclass

CAUGHT = "caught"
SURVIVES = "survives"
BREAKS = "breaks the judge"
REJECTED = "rejected by the compiler"  # includes warnings, which students see too
SAME = "compiles to the same code as the reference"
SKIPPED = "skipped"
NOT_MUTANTS = (REJECTED, SAME)  # outcomes of changes that do not count as mutants


@dataclass(frozen=True)
class Outcome:
    """The outcome of testing one mutant."""

    key: str  # digest of all inputs, for cache validation
    status: str
    caught_by: str = ""
    error: str = ""  # error message if the judge itself failed
    later: str = ""  # digest of a later lab's judges, if they also ran
