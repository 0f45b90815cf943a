"""Ranks the most similar pairs of submissions.

Comparing every pair takes minutes for a large class. One pass over the whole class
therefore finds each submission's best matches, and only those are compared pair by
pair. Submissions that resemble the same third submission are then compared as well.
"""

from __future__ import annotations

import hashlib
import json
import sys
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import combinations, islice
from pathlib import Path

from grader import __version__
from grader.common.errors import GraderError
from grader.results.result import read_json, write_shared
from grader.rosters.identity import components
from grader.similarity import sim
from grader.similarity.documents import Document, own_code, starter
from labs.course.lab import Lab

MAX_CANDIDATES = 200  # the most pairs that each of the two steps compares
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
    one: Document
    other: Document
    share: float  # the fraction of `one`'s own code that also occurs in `other`
    runs: list[sim.Run]  # in the order of the lines of `one`

    @property
    def tokens(self) -> int:
        return sum(run.tokens for run in self.runs)

    @property
    def needs_review(self) -> bool:
        return self.share >= REVIEW_SHARE


def _may_be_copy(one: Document, other: Document) -> bool:
    teammates = one.team and one.team == other.team
    return bool(one.key or other.key) and not teammates


def _best_matches(texts: sim.Texts, everything: range) -> list[tuple[int, int]]:
    """Returns pairs of texts, sorted by estimated similarity."""
    shares: Counter[tuple[int, int]] = Counter()
    # sim_c looks for matches only in later texts, so it runs once in each direction.
    for order in (everything, everything[::-1]):
        found = texts.within(order)
        for run in found.runs:
            a, b = sorted((run.text, run.other_text))
            size = min(found.sizes[a], found.sizes[b])
            shares[a, b] += 1_000_000 * run.tokens // max(size, MIN_TOKENS)
    return [pair for pair, _ in shares.most_common()]


def _compare(texts: sim.Texts, a: int, b: int) -> Ranked:
    found = texts.between([a], [b])
    runs = sorted(
        (r.lines.start, r.lines.stop, r.other_lines.start, r.other_lines.stop, r.tokens)
        for r in found.runs
    )
    tokens = sum(run.tokens for run in found.runs)
    return min(1, tokens / max(found.sizes[a], MIN_TOKENS)), a, b, runs


def _rank(lab: Lab, documents: Sequence[Document]) -> tuple[list[Ranked], bool]:
    """Compares each candidate pair in both directions, so that padding a copy does not
    hide it."""
    if len(documents) > PROGRESS_FROM:
        print(
            f"Comparing {len(documents)} submissions for similarity.", file=sys.stderr
        )
    code = ["\n".join(lines) + "\n" for lines in own_code(lab, documents)]
    compared: dict[tuple[int, int], Ranked] = {}
    with sim.texts(code) as texts:

        def compare(candidates: Iterable[tuple[int, int]]) -> bool:
            """Returns whether all candidates were compared."""
            new = (
                (a, b)
                for a, b in candidates
                if (a, b) not in compared and _may_be_copy(documents[a], documents[b])
            )
            for a, b in islice(new, MAX_CANDIDATES):
                compared[a, b] = max(_compare(texts, a, b), _compare(texts, b, a))
            return next(new, None) is None

        is_complete = compare(_best_matches(texts, range(len(documents))))
        # The best matches came first, so the rest are probably harmless if the last
        # one is.
        is_complete = is_complete or [*compared.values()][-1][0] < REVIEW_SHARE
        links: dict[int, set[int]] = {}
        for share, a, b, _ in compared.values():
            if share >= REVIEW_SHARE:
                links.setdefault(a, set()).add(b)
                links.setdefault(b, set()).add(a)
        clusters = sorted(components(links), key=len)
        is_complete &= compare(p for each in clusters for p in combinations(each, 2))
    ranked = sorted((p for p in compared.values() if p[0]), key=lambda pair: -pair[0])
    return ranked, is_complete


def _cached_rank(
    lab: Lab, documents: Sequence[Document], cache: Path
) -> tuple[list[Ranked], bool]:
    digest = hashlib.sha256(__version__.encode())
    for each in (starter(lab), *documents):
        digest.update(ascii((bool(each.key), each.team, each.files)).encode())
    try:
        stored = read_json(cache) or {}
    except GraderError:
        stored = {}
    if stored.get("input") != digest.hexdigest() or "complete" not in stored:
        ranked, is_complete = _rank(lab, documents)
        stored = {"input": digest.hexdigest(), "pairs": ranked, "complete": is_complete}
        write_shared(cache, json.dumps(stored).encode())
    return list(stored["pairs"]), bool(stored["complete"])


def rank(
    lab: Lab, documents: Sequence[Document], cache: Path
) -> tuple[list[Pair], bool]:
    """Returns the most similar pairs that involve this class, most similar first. The
    second value is false if MAX_CANDIDATES may have excluded pairs that need review.
    The ranking is saved in the file `cache`, and reused until the documents change."""
    ranked, is_complete = _cached_rank(lab, documents, cache)
    pairs = [
        Pair(
            documents[a],
            documents[b],
            share,
            [sim.Run(a, range(*r[:2]), b, range(*r[2:4]), r[4]) for r in runs],
        )
        for share, a, b, runs in ranked
    ]
    return pairs, is_complete
