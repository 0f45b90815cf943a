"""Recovers the options with which an earlier release graded a class.

Only --seed and --with-reference left a trace in the results.
"""

from collections import Counter
from pathlib import Path

from grader.results.reader import results_in
from grader.results.result import Result
from grader.results.seeds import explicit_seed
from grader.results.settings import StoredOptions
from grader.results.statuses import Status

# The string that those releases recorded for --with-reference. Never reword it.
_REQUESTED = "the instructor requested it"
# Replaces _REQUESTED when a result with a per-student exception is regraded. Never
# reword it.
_EXCEPTION = "the instructor requested it for this submission"
_RELEASES = ("1.", "2.0.", "2.1.")  # these did not apply options to the whole class


def _own_files(grades: list[Result]) -> set[str]:
    """Returns the earlier-lab files for which at least one student was allowed to use
    their own version."""
    needs = (need for each in grades for need in each.needs)
    return {need.file for need in needs if need.whose == "own" or need.usable}


def reference_exceptions(out: Path) -> dict[str, dict[str, str]]:
    """Finds the students whom an earlier release graded with --with-reference while the
    rest of the class used their own files. Returns the reasons for using the reference,
    keyed by result name and then by file name."""
    grades = list(results_in(out))
    own = _own_files(grades)
    found: dict[str, dict[str, str]] = {}
    for each in grades:
        for need in each.needs:
            was_requested = need.why == _REQUESTED and each.grader.startswith(_RELEASES)
            if need.why == _EXCEPTION or was_requested and need.file in own:
                found.setdefault(each.student.file, {})[need.file] = _EXCEPTION
    return found


def infer(out: Path) -> StoredOptions:
    """Returns the options that the grades in a results folder were computed with."""
    grades = [each for each in results_in(out) if each.status == Status.GRADED]
    counts = Counter(map(explicit_seed, grades))
    # Use the most common seed. In a tie, prefer the default.
    seed = max(counts, key=lambda s: (counts[s], s is None, s or ""), default=None)
    files = {n.file for each in grades for n in each.needs if n.why == _REQUESTED}
    return StoredOptions(seed=seed, with_reference=sorted(files - _own_files(grades)))
