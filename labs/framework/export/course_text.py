"""Removes the instructions for students from the comments of exported C files."""

from __future__ import annotations

import re

# A space in these patterns also matches a line break within a comment.
_SENTENCES = (
    r"You implement (?:[^.]|\.\w)*\.",
    r"You do not need to change this file\.",
    r"This is (?:the \w+ )?parts?\b[^./]*\.",
)
_SPACE = r"(?: |\r?\n \* )"
_INSTRUCTION = re.compile(
    "|".join(
        f" {each}".replace(" ", _SPACE) + r"(?=\s)" for each in _SENTENCES
    ).encode()
)
_EDITION = re.compile(rb"/\* Package edition \d+\. Keep this line\. \*/\r?\n")
# String literals are matched too, so that their contents are never taken for a comment.
_COMMENT_OR_STRING = re.compile(rb'(?s)(/\*.*?\*/)|"(?:\\.|[^"\\\n])*"')


def removed(source: bytes) -> bytes:
    return _COMMENT_OR_STRING.sub(
        lambda found: _INSTRUCTION.sub(b"", found[1]) if found[1] else found[0],
        _EDITION.sub(b"", source),
    )
