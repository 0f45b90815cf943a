"""Decodes C source files for the compiler, and analyzes them for comparison.

Editors may save a file as UTF-16 or Windows-1252, with a byte order mark, or with
unusual line endings. A plain UTF-8 file is left unchanged, byte for byte. Any other
text file is converted to UTF-8 with LF line endings.
"""

import re
from collections.abc import Iterator

from grader.intake.folder_reader import Refusal, quoted
from labs.course.c_comments import COMMENT, COMMENTS, QUOTED
from labs.course.decoding import NotText, decode

_RETURNS = re.compile("\r+\n?")


def _line_feeds(match: re.Match[str]) -> str:
    """Converts a run of CRs to the same number of LFs, or to a single LF if the run is
    followed by an LF."""
    return "\n" if match[0].endswith("\n") else "\n" * len(match[0])


def decode_source(name: str, data: bytes) -> bytes:
    """Returns the text of a C file as UTF-8. Raises Refusal if the file is not text."""
    try:
        text = decode(data).text
    except NotText as reason:
        raise Refusal(
            f"{quoted(name)} is not a text file: {reason}. Submit your C source code "
            "under this name, saved as plain text (UTF-8)."
        ) from None
    if text.encode() == data and not re.search(r"\r(?!\n)", text):
        return data
    return _RETURNS.sub(_line_feeds, text.lstrip("\ufeff")).encode()


_TOKENS = re.compile(COMMENT + rb"|\s+|" + QUOTED, re.DOTALL)
_SPACE = b" \t\n\r\v\f"
_LINE_CONTINUATION = re.compile(rb"\\\r?\n")


def canonical_form(data: bytes) -> bytes:
    """Returns C source text without comments and without whitespace outside literals.

    released_starters.txt stores hashes of this form, so the output must not change.
    """
    parts = COMMENTS.split(_LINE_CONTINUATION.sub(b"", data))
    # Even elements are code. Odd elements are literals, or None for comments.
    parts[::2] = [part.translate(None, _SPACE) for part in parts[::2]]
    return b"".join(filter(None, parts))


_FUNCTION_HEAD = re.compile(
    rb"\b([A-Za-z_]\w*)\s*\([^(){};]*(?:\([^()]*\)[^(){};]*)*\)\s*\{"
)
_STATEMENTS = frozenset((b"if", b"for", b"while", b"switch"))


def functions(data: bytes) -> frozenset[bytes]:
    """Returns the names of the functions that a C file defines, using a heuristic."""
    bare = _TOKENS.sub(lambda match: b"0" if match[1] else b" ", data)
    return frozenset(_FUNCTION_HEAD.findall(bare)) - _STATEMENTS


_BETWEEN_QUOTES = re.compile(rb'"([^"\n]+)(?=")')
_DIRECTIVE = re.compile(
    rb'^[ \t\v\f]*#[ \t\v\f]*(if|endif|include)\w*(?:[ \t\v\f]*"([^"\n]+)")?',
    re.MULTILINE,
)


def quoted_strings(data: bytes) -> set[str]:
    """Returns all text that lies between double quotes. This is a cheap superset of the
    headers that the file includes with quotes."""
    found = _BETWEEN_QUOTES.findall(_LINE_CONTINUATION.sub(b"", data))
    return {name.decode("utf-8", "replace") for name in found}


def required_headers(data: bytes) -> Iterator[str]:
    """Yields the headers that a C file includes with quotes, outside any #if block."""
    joined = _LINE_CONTINUATION.sub(b"", data)
    bare = COMMENTS.sub(lambda match: match[1] or b" ", joined)
    depth = 0
    for word, header in _DIRECTIVE.findall(bare):
        depth += {b"if": 1, b"endif": -1}.get(word, 0)
        if header and depth == 0:
            yield header.decode("utf-8", "replace")


_INCLUDE = re.compile(rb'#include["<][^"<>]*[">]')  # the canonical form has no spaces
_DELIMITER = re.compile(rb"[{};]")
_DEPTHS = {b"{": 1, b"}": -1, b";": 0}


def definitions(text: bytes) -> Iterator[bytes]:
    """Splits text in canonical form into top-level definitions of functions, types and
    variables. Ignores #include directives."""
    start, depth = 0, 0
    text = _INCLUDE.sub(b"", text)
    for mark in _DELIMITER.finditer(text):
        depth += _DEPTHS[mark[0]]
        if depth <= 0 and mark[0] != b"{":
            if mark.end() - start > 1 or mark[0] != b";":
                yield text[start : mark.end()]
            start = mark.end()
    if text[start:] not in (b"", b";"):
        yield text[start:]
