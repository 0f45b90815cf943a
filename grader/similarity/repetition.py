"""Removes highly repetitive code, such as a table of numbers.

sim_c ignores identifiers and constants, so all rows of a table look alike to it. Its
run time is quadratic in the number of times that a run of tokens occurs.
"""

import re
from collections import Counter

from grader.similarity.sim import MIN_RUN

MAX_REPEATS = 16  # the number of times that a run of MIN_RUN tokens may occur in a text

# Splits code as sim_c does, which ignores semicolons. The group matches a constant, an
# identifier or a keyword.
_TOKEN = re.compile(r'(0x[0-9a-fA-F]+|[0-9][0-9a-fA-F]*|\w+|"")|[^\s;]')


def without_repetition(code: str) -> str:
    """Blanks the last token of a token sequence once it has occurred MAX_REPEATS times.
    `code` has no comments, and its literals are empty. Line numbers are preserved."""
    tokens = list(_TOKEN.finditer(code))
    kinds = "".join("x" if token[1] else token[0] for token in tokens)
    seen: Counter[str] = Counter()
    text = list(code)
    for end, token in enumerate(tokens[MIN_RUN - 1 :], MIN_RUN):
        run = kinds[end - MIN_RUN : end]
        seen[run] += 1
        if seen[run] > MAX_REPEATS:
            text[token.start() : token.end()] = " " * len(token[0])
    return "".join(text)
