"""Lists the statements that implement a student's algorithm, in random order.

All of them are equally likely to come first, because any preference would tell students
which lines to rehearse. Every attempt costs a build, so the list omits error handling,
and statements whose removal is likely to cause a leak or an endless loop.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from random import Random

from labs.framework.checkoff_questions.statements import (
    Function,
    Statement,
    Tokens,
    functions,
)

ATTEMPTS = 8  # the number of candidates that a search tries
TOKENS_MAX, SEMICOLONS_MAX = 60, 3  # limit the size of a removed statement
LOOP_TOKENS_MAX = 200  # a longer loop header is not analyzed

# Words that suggest memory management, error handling or debugging.
_CHORES = re.compile(
    r"(.*alloc|.*printf|assert|abort|cap|capacity|close|debug|destroy|dispose|ecorrupt"
    r"|einval|enomem|enospc|free|goto|grow|log|note|puts|release|reserve|room)$"
)
# Words in the names of functions that have little to do with the algorithm.
_CHORE_FUNCTIONS = re.compile(
    r"(.*alloc|clear|clone|close|copy|decode|destroy|dup|encode|free|grow|pack|parse"
    r"|release|reserve|room|unpack|[uib]e?(8|16|32|64))$"
)
_WORD = re.compile(r"[A-Z]?[a-z0-9]+|[A-Z]+")
_UPDATES = frozenset(("++", "--", "+=", "-=", "|=", "^=", "*=", "/=", ">>=", "<<="))
_DECISIONS = frozenset(("<", ">", "<=", ">=", "==", "!=", "&&", "||", "?"))


@dataclass(frozen=True)
class Candidate:
    file: str
    function: Function
    statement: Statement


@dataclass(frozen=True)
class Provided:
    """The starter code of one lab file."""

    statements: frozenset[Tokens]
    functions: frozenset[str]  # the functions that students do not have to edit


def rank(files: Iterable[tuple[str, bytes, Provided]], seed: int) -> list[Candidate]:
    """Returns the candidates in the order in which to try them. Each file is given by
    its name, its text and its starter code. Provided functions are skipped by name,
    because their text may be different in an earlier package."""
    found = [
        Candidate(name, function, statement)
        for name, source, provided in files
        for function in functions(source)
        if function.name not in provided.functions
        and not any(map(_CHORE_FUNCTIONS.match, _words((function.name,))))
        for statement in _deciding_statements(function)
        if statement.tokens not in provided.statements
    ]
    Random(seed).shuffle(found)
    return found


def _deciding_statements(function: Function) -> Iterator[Statement]:
    skip_until = 0
    for statement in sorted(function.statements, key=lambda each: each.span.start):
        tokens = tuple(token for token in statement.tokens if token not in ("{", "}"))
        if statement.span.start < skip_until or len(tokens) < 2:
            continue
        if tokens[0] == "if" and "else" not in tokens and _checks_for_error(tokens):
            skip_until = statement.span.stop
        elif _decides(tokens) and not (
            statement.initializes or _advances_loop(statement)
        ):
            yield statement
            # Removing the only statement of an `if` would give the same question.
            if tokens.count(";") == 1:
                skip_until = statement.span.stop


def _words(tokens: Tokens) -> set[str]:
    """Splits identifiers in snake case or camel case into lowercase words."""
    return {word.lower() for token in tokens for word in _WORD.findall(token)}


def _decides(tokens: Tokens) -> bool:
    if len(tokens) > TOKENS_MAX or tokens.count(";") > SEMICOLONS_MAX:
        return False
    if any(map(_CHORES.match, _words(tokens))):
        return False
    if tokens[0] == "return":
        return not _DECISIONS.isdisjoint(tokens)
    if tokens[:3] == ("(", "void", ")"):
        return "(" in tokens[3:]  # a call, and not an unused parameter
    return tokens[0] not in ("for", "while", "do", "switch", "break")


def _checks_for_error(tokens: Tokens) -> bool:
    """Returns whether an `if` tests only for an error code or a null pointer."""
    pattern = r"if \( (\w+ == NULL|(rv|rc|err|ret)( != DYN_OK| != 0| < 0)?) \)"
    return bool(re.match(pattern, " ".join(tokens[:6])))


def _advances_loop(statement: Statement) -> bool:
    """Returns whether the enclosing loop may never end without this statement."""
    loop, tokens = statement.loop, statement.tokens
    if loop is None or (loop[:1] == ("for",) and loop[-2] != ";"):
        return False
    if len(loop) > LOOP_TOKENS_MAX:
        return True
    names = {token for token in loop[1:] if token.isidentifier()} - {"true"}
    if not names:
        return "break" in tokens or "return" in tokens or tokens[0] != "if"
    return any(
        (token in names and (after == "=" or after in _UPDATES))
        or (token in _UPDATES and after in names)
        for token, after in zip(tokens, tokens[1:])
    )
