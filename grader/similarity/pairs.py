"""Ranks the most similar pairs of submissions.

Comparing every pair takes minutes for a large class. One pass over the whole class
therefore finds each submission's best matches, and only those are compared pair by
pair. Two documents are not compared if other pairs have already put them in one group,
so the time is linear in the size of the class even if everybody copied.
"""

from __future__ import annotations

import hashlib
import json
import sys
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from grader import __version__
from grader.common.errors import GraderError
from grader.results.result import read_json, write_shared
from grader.similarity import sim
from grader.similarity.documents import Document, own_code, starter
from labs.course.lab import Lab

# A pair is always compared if its estimated share reaches LIKELY_SHARE, or if it is a
# document's best match. Others are compared until MAX_MISSES pairs needed no review.
LIKELY_SHARE, MAX_MISSES = 0.25, 100
# Shares are computed as if each submission had at least this many tokens, because the
# first few functions of honest beginners are often nearly identical.
MIN_TOKENS = 400
REVIEW_SHARE = 0.5  # pairs that share at least this much are flagged for review
PROGRESS_FROM = 50  # a larger class takes long enough to need a progress message

# A pair as it is cached: the share, the two documents' positions, and the runs. Each
# run has its line range in both documents and its number of tokens.
Ranked = tuple[float, int, int, list[tuple[int, int, int, int, int]]]


@dataclass(frozen=True)
class Pair:
    one: Document  # always from this class
    other: Document
    # The fraction of one document's own code that also occurs in the other. It is
    # measured in both directions, and the larger value counts.
    share: float
    runs: list[sim.Run]

    @property
    def tokens(self) -> int:
        return sum(run.tokens for run in self.runs)

    @property
    def needs_review(self) -> bool:
        return self.share >= REVIEW_SHARE

    def reversed(self) -> Pair:
        runs = [
            sim.Run(r.other_text, r.other_lines, r.text, r.lines, r.tokens)
            for r in self.runs
        ]
        return Pair(self.other, self.one, self.share, runs)


def _may_be_copy(one: Document, other: Document) -> bool:
    teammates = one.team and one.team == other.team
    return bool(one.key or other.key) and not teammates


def _estimates(*comparisons: sim.Comparison) -> dict[tuple[int, int], float]:
    """Returns the estimated fraction of common code for each pair, highest first."""
    shares: dict[tuple[int, int], float] = defaultdict(float)
    for found in comparisons:
        for run in found.runs:
            a, b = sorted((run.text, run.other_text))
            size = min(found.sizes[a], found.sizes[b])
            shares[a, b] += run.tokens / max(size, MIN_TOKENS)
    return dict(sorted(shares.items(), key=lambda item: -item[1]))


def _reference_matches(
    texts: sim.Texts, documents: Sequence[Document]
) -> Iterator[tuple[int, int]]:
    """Yields the pairs with the reference that could need review. They need a separate
    pass, because sim_c reports only the longest match, which may be another copy."""
    own = [number for number, each in enumerate(documents) if each.key]
    for number, each in enumerate(documents):
        if each.is_reference and own:
            shares = _estimates(texts.between(own, [number]))
            yield from (pair for pair in shares if shares[pair] >= LIKELY_SHARE)


def _compare(texts: sim.Texts, a: int, b: int) -> Ranked:
    found = texts.between([a], [b])
    runs = sorted(
        (r.lines.start, r.lines.stop, r.other_lines.start, r.other_lines.stop, r.tokens)
        for r in found.runs
    )
    tokens = sum(run.tokens for run in found.runs)
    return min(1, tokens / max(found.sizes[a], MIN_TOKENS)), a, b, runs


def _rank(lab: Lab, documents: Sequence[Document]) -> list[Ranked]:
    """Compares each candidate pair in both directions, so that padding a copy does not
    hide it."""
    if len(documents) > PROGRESS_FROM:
        print(
            f"Comparing {len(documents)} submissions for similarity.", file=sys.stderr
        )
    code = ["\n".join(lines) + "\n" for lines in own_code(lab, documents)]
    compared: dict[tuple[int, int], Ranked] = {}
    group = list(range(len(documents)))  # members of a group have the same number
    with sim.texts(code) as texts:

        def compare(a: int, b: int) -> bool:
            """Returns whether the pair needs review, and if so, merges its groups."""
            compared[a, b] = max(_compare(texts, a, b), _compare(texts, b, a))
            if compared[a, b][0] < REVIEW_SHARE:
                return False
            group[:] = [group[a] if each == group[b] else each for each in group]
            return True

        for a, b in _reference_matches(texts, documents):
            compare(a, b)
        misses, matched = 0, set[int]()
        # sim_c looks for matches only in later texts, so it runs in both directions.
        order = range(len(documents))
        estimates = _estimates(texts.within(order), texts.within(order[::-1]))
        for (a, b), estimate in estimates.items():
            if not _may_be_copy(documents[a], documents[b]):
                continue
            is_likely = estimate >= LIKELY_SHARE or not {a, b} <= matched
            is_wanted = is_likely or misses < MAX_MISSES
            matched |= {a, b}
            if is_wanted and group[a] != group[b] and (a, b) not in compared:
                misses += not compare(a, b)
    return sorted((p for p in compared.values() if p[0]), key=lambda pair: -pair[0])


def _cached_rank(lab: Lab, documents: Sequence[Document], cache: Path) -> list[Ranked]:
    digest = hashlib.sha256(__version__.encode())
    for each in (starter(lab), *documents):
        digest.update(ascii((bool(each.key), each.team, each.files)).encode())
    try:
        stored = read_json(cache) or {}
    except GraderError:
        stored = {}
    if stored.get("input") != digest.hexdigest():
        stored = {"input": digest.hexdigest(), "pairs": _rank(lab, documents)}
        write_shared(cache, json.dumps(stored).encode())
    return list(stored["pairs"])


def rank(lab: Lab, documents: Sequence[Document], cache: Path) -> list[Pair]:
    """Returns the most similar pairs that involve this class, most similar first. The
    ranking is saved in the file `cache`, and reused until the documents change."""
    pairs = [
        Pair(
            documents[a],
            documents[b],
            share,
            [sim.Run(a, range(*r[:2]), b, range(*r[2:4]), r[4]) for r in runs],
        )
        for share, a, b, runs in _cached_rank(lab, documents, cache)
    ]
    return [pair if pair.one.key else pair.reversed() for pair in pairs]
