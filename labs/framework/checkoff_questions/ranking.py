"""Lists the statements that a student wrote, with the best topics for a question first.

A good statement implements a rule of the protocol or algorithm, and its removal causes
a wrong result. Every attempt costs a build, so the ranking also avoids statements whose
removal is likely to go unnoticed, or to cause a leak, a crash or an endless loop.
"""

from __future__ import annotations

import heapq
import random
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from labs.framework.checkoff_questions.statements import (
    Function,
    Statement,
    Tokens,
    functions,
    lines_of,
)

REMOVED_LINES_MAX = 6
COLUMNS_MAX = 100
MIN_SCORE, GOOD_SCORE = -2.0, 3.0
# Students with similar code should get different questions, so the top few good
# candidates are treated as tied, and random jitter is added to every score.
EQUALS, JITTER = 8, 2.0
ATTEMPTS = 8
# Subtracted from the scores of a function's other candidates after a failed attempt.
RETRY_PENALTY = 3.0

# Identifier fragments that suggest distributed systems logic.
_TOPICS = re.compile(
    r"ack|answered|asked|budget|bucket|clock|concurrent|context|counter|cover|credit"
    r"|deadline|delay|descend|dirty|distinct|dominat|dot$|dup|durable|fresh|hash|heard"
    r"|hedge|hint|late|merge|newe|olde|owner|partition|percentile|probe|quorum|rank"
    r"|repair|replica|seen|share|sibling|stale|stamp|suspect|sync|token|version|vote"
    r"|vouch|weight|wrap|yes"
)
_EFFECTS = frozenset(("env_send", "env_put", "env_delete", "env_timer"))
# Words that suggest memory management, error handling or debugging.
_CHORES = re.compile(
    r"(.*alloc|.*printf|assert|abort|cap|capacity|close|debug|destroy|dispose|ecorrupt"
    r"|einval|enomem|enospc|free|goto|grow|log|note|puts|release|reserve|room|void)$"
)
# Words in the names of functions that have little to do with the algorithm.
_CHORE_FUNCTIONS = re.compile(
    r"(.*alloc|check|clear|clone|close|copy|create|decode|destroy|dup|encode|free|grow"
    r"|init|new|open|pack|parse|release|reserve|room|unpack|valid|[uib]e?(8|16|32|64))$"
)
_STATUS_NAMES = frozenset("DYN_OK NULL err error rc ret rv status".split())
_WORD = re.compile(r"[A-Z]?[a-z0-9]+|[A-Z]+")
_UPDATES = frozenset(("++", "--", "+=", "-=", "|=", "^=", "*=", "/=", ">>=", "<<="))
_COMPARISONS = frozenset(("<", ">", "<=", ">=", "==", "!="))


@dataclass(frozen=True)
class Candidate:
    file: str
    function: Function
    statement: Statement
    score: float


@dataclass(frozen=True)
class Provided:
    """The starter code of one lab file."""

    statements: frozenset[Tokens]
    functions: frozenset[str]  # the functions that students do not have to edit


def rank(files: Iterable[tuple[str, bytes, Provided]], seed: int) -> list[Candidate]:
    """Returns the candidates in the files, best first. Each file is given by its name,
    its text and its starter code."""
    found = []
    for name, source, provided in files:
        for function, statement in _own_statements(source, provided):
            score = _score(function, statement)
            if score >= MIN_SCORE:
                found.append(Candidate(name, function, statement, score))
    best = heapq.nlargest(EQUALS, (each.score for each in found))
    ceiling, rng = max([GOOD_SCORE, *best[-1:]]), random.Random(seed)
    found = [
        replace(each, score=min(each.score, ceiling) + rng.uniform(0, JITTER))
        for each in found
    ]
    return sorted(found, key=lambda candidate: -candidate.score)


def attempts(remaining: list[Candidate]) -> Iterator[Candidate]:
    """Yields the candidates to try, and spreads them over several functions."""
    tried: Counter[tuple[str, str]] = Counter()

    def priority(each: Candidate) -> float:
        return each.score - RETRY_PENALTY * tried[each.file, each.function.name]

    for _ in range(min(ATTEMPTS, len(remaining))):
        candidate = max(remaining, key=priority)
        remaining = [each for each in remaining if each is not candidate]
        tried[candidate.file, candidate.function.name] += 1
        yield candidate


def _own_statements(
    source: bytes, provided: Provided
) -> Iterator[tuple[Function, Statement]]:
    """Yields the statements that fit on a sheet and do not come from the starter.
    Provided functions are skipped by name, because their text may be different in an
    earlier package."""
    lines = lines_of(source)
    for function in functions(source):
        if function.name in provided.functions:
            continue
        for statement in function.statements:
            if (
                len(statement.lines) <= REMOVED_LINES_MAX
                and statement.tokens not in provided.statements
                and all(_width(lines[n - 1]) <= COLUMNS_MAX for n in statement.lines)
            ):
                yield function, statement


def _width(line: str) -> int:
    return len(line.rstrip().expandtabs(4))


def _words(tokens: Tokens) -> set[str]:
    """Splits identifiers in snake case or camel case into lowercase words."""
    return {word.lower() for token in tokens for word in _WORD.findall(token)}


def _score(function: Function, statement: Statement) -> float:
    tokens, words = statement.tokens, _words(statement.tokens)
    name = _words((function.name,))
    if (
        tokens[0] in ("return", "{", ";")
        or any(map(_CHORES.match, words))
        or _initializes(function, tokens)
        or _advances_loop(statement)
    ):
        return float("-inf")
    score = 1.5 * min(2, sum(bool(_TOPICS.match(word)) for word in words))
    score += any(map(_TOPICS.match, name))
    score += 2 * (not _EFFECTS.isdisjoint(tokens))
    score -= 5 * any(map(_CHORE_FUNCTIONS.match, name))
    if tokens[0] == "if":
        return score + _score_of_if(tokens)
    if tokens[0] in ("for", "while", "do", "switch"):
        return score - 1
    if not _UPDATES.isdisjoint(tokens):
        return score + 2
    if tokens[0] in ("memcpy", "memmove", "memset", "env_cancel"):
        return score - 3
    return score


def _score_of_if(tokens: Tokens) -> float:
    depth = end = 0
    for end, token in enumerate(tokens[1:], 1):
        depth += (token == "(") - (token == ")")
        if depth == 0:
            break
    condition, body = tokens[2:end], tokens[end + 1 :]
    if condition[1:] == ("==", "DYN_OK"):  # an ordinary step in a chain of calls
        return 0
    score = 1.0 + (not _COMPARISONS.isdisjoint(condition))
    # Checks for errors and null pointers.
    if not _STATUS_NAMES.isdisjoint(condition) or condition[:-1] == ("!",):
        score -= 6
    # Removing both branches says little about the condition.
    score -= 2 * ("else" in body)
    # An early exit is often only an optimization, or guards a case that is rare.
    if "break" in body or "return" in body:
        return score - 1
    return score + 1


def _initializes(function: Function, tokens: Tokens) -> bool:
    """Returns whether a variable may be uninitialized without this statement."""
    return any(
        token in function.uninitialized
        and before not in (".", "->")
        and (before == "&" or after == "=")
        for before, token, after in zip(("", *tokens), tokens, tokens[1:])
    )


def _advances_loop(statement: Statement) -> bool:
    """Returns whether the enclosing loop may never end without this statement."""
    loop, tokens = statement.loop, statement.tokens
    if loop is None or (loop[:1] == ("for",) and loop[-2] != ";"):
        return False
    names = {token for token in loop[1:] if token.isidentifier()} - {"true"}
    if not names:
        return "break" in tokens or "return" in tokens or tokens[0] != "if"
    return any(
        (token in names and (after == "=" or after in _UPDATES))
        or (token in _UPDATES and after in names)
        for token, after in zip(tokens, tokens[1:])
    )
