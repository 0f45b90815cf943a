"""Recovers the options with which an earlier release graded a class.

Only --seed and --with-reference left a trace in the results.
"""

from __future__ import annotations

from collections import Counter
from pathlib import Path

from grader.results import settings
from grader.results.reader import results_in
from grader.results.seeds import explicit_seed
from grader.results.settings import StoredOptions
from grader.results.statuses import Status

# The string that those releases recorded for --with-reference. Never reword it.
_REQUESTED = "the instructor requested it"


def load(out: Path) -> StoredOptions:
    """Returns the stored options of a results folder of any release."""
    if stored := settings.load(out).options:
        return stored
    grades = [each for each in results_in(out) if each.status == Status.GRADED]
    counts = Counter(map(explicit_seed, grades))
    # Use the most common seed. In a tie, prefer the default.
    seed = max(counts, key=lambda s: (counts[s], s is None, s or ""), default=None)
    files = {n.file for each in grades for n in each.needs if n.why == _REQUESTED}
    return StoredOptions(seed=seed, with_reference=sorted(files))
