"""Finds the comments and literals in C source text."""

import re

# Patterns for comments and for string and character literals. Literals must be matched
# because they may contain comment markers. An unterminated comment or literal extends
# to the end of the file or line, so matching takes linear time.
COMMENT = rb"//[^\n]*|/\*[^*]*(?:\*(?!/)[^*]*)*(?:\*/|\Z)"
# A quote after a hex digit is a digit separator, as in 50'000, except in u8'a' and
# case'a'.
_OPENING = rb"'(?:(?<![0-9a-fA-F]')|(?<=u8')|(?<=case'))"
_STRING = rb'"[^"\\\n]*(?:\\.[^"\\\n]*)*"?'
QUOTED = rb"(%s|%s[^'\\\n]*(?:\\.[^'\\\n]*)*'?)" % (_STRING, _OPENING)
COMMENTS = re.compile(COMMENT + rb"|" + QUOTED, re.DOTALL)
# Only for the kit's own C files, which use only block comments and never have comment
# markers inside a literal.
BLOCK_COMMENT = re.compile(r"/\*.*?\*/", re.DOTALL)


def without_comments(data: bytes) -> bytes:
    """Removes comments and empties literals. Every line keeps its line number."""

    def blank(match: re.Match[bytes]) -> bytes:
        return (b'""' if match[1] else b" ") + b"\n" * match[0].count(b"\n")

    return COMMENTS.sub(blank, data)
