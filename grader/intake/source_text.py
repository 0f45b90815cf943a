"""Decodes C source files for the compiler, and analyzes them for comparison.

Editors may save a file as UTF-16 or Windows-1252, with a byte order mark, or with
unusual line endings. A plain UTF-8 file is left unchanged, byte for byte. Any other
text file is converted to UTF-8 with LF line endings.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from grader.intake.folder_reader import Refusal, quoted
from labs.course.c_comments import COMMENT, COMMENTS, QUOTED

_BOMS = (  # UTF-32 comes first, because its LE mark starts with that of UTF-16
    (b"\xff\xfe\0\0", "utf-32-le"),
    (b"\0\0\xfe\xff", "utf-32-be"),
    (b"\xff\xfe", "utf-16-le"),
    (b"\xfe\xff", "utf-16-be"),
    (b"\xef\xbb\xbf", "utf-8"),
)
_DOCUMENTS = (
    (b"{\\rtf", "an RTF document"),
    (b"%PDF", "a PDF"),
    (b"PK\3\4", "an archive or an Office document"),
    (b"\xd0\xcf\x11\xe0", "an Office document"),
    (b"\x7fELF", "a compiled program"),
    (b"\xcf\xfa\xed\xfe", "a compiled program"),
)
# Windows-1252 differs from Latin-1 only in this range. Its five undefined bytes keep
# their Latin-1 meaning.
_WINDOWS = {
    byte: bytes([byte]).decode("cp1252", "ignore") or chr(byte)
    for byte in range(0x80, 0xA0)
}
_CONTROLS = re.compile(rb"[\x01-\x08\x0e-\x1f\x7f]")


_RETURNS = re.compile("\r+\n?")


def _line_feeds(match: re.Match[str]) -> str:
    """Converts a run of CRs to the same number of LFs, or to a single LF if the run is
    followed by an LF."""
    return "\n" if match[0].endswith("\n") else "\n" * len(match[0])


def decode_source(name: str, data: bytes) -> bytes:
    """Returns the text of a C file as UTF-8. Raises Refusal if the file is not text."""
    text = _decoded(name, data)
    if text is None:  # already UTF-8, but may have bare CR line endings
        if not re.search(rb"\r(?!\n)", data):
            return data
        text = data.decode()
    text = _RETURNS.sub(_line_feeds, text.lstrip("\ufeff"))
    if "\0" in text:
        raise _not_text(name, "it contains NUL bytes")
    return text.encode("utf-8", "replace")


def _decoded(name: str, data: bytes) -> str | None:
    """Decodes a file. Returns None if it is already UTF-8 without a byte order mark."""
    for start, what in _DOCUMENTS:
        if data.startswith(start):
            raise _not_text(name, f"it is {what}")
    for mark, encoding in _BOMS:
        if data.startswith(mark):
            return _decode(name, data[len(mark) :], encoding)
    if b"\0" in data:
        return _decode(name, data, _guess_utf16(name, data))
    try:
        data.decode()
        return None
    except UnicodeDecodeError:
        pass
    if len(_CONTROLS.findall(data)) > len(data) // 50:
        raise _not_text(name, "it contains binary data")
    return data.decode("latin-1").translate(_WINDOWS)


def _guess_utf16(name: str, data: bytes) -> str:
    """Guesses the byte order of UTF-16 text that has no byte order mark. Nearly every
    character of C code is ASCII, so one of its two bytes is zero."""
    even, odd = data[::2].count(0), data[1::2].count(0)
    threshold = len(data) // 2 * 0.7
    if odd > threshold and even < len(data) // 20:
        return "utf-16-le"
    if even > threshold and odd < len(data) // 20:
        return "utf-16-be"
    raise _not_text(name, "it contains NUL bytes")


def _decode(name: str, data: bytes, encoding: str) -> str:
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        if encoding == "utf-8":
            return data.decode("latin-1").translate(_WINDOWS)
        raise _not_text(
            name, f"it has a {encoding.upper()} byte order mark but invalid contents"
        )


def _not_text(name: str, reason: str) -> Refusal:
    return Refusal(
        f"{quoted(name)} is not a text file: {reason}. Submit your C source code "
        "under this name, saved as plain text (UTF-8)."
    )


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
