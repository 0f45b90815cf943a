"""Reads TOML files that instructors type, and explains the usual typing mistakes."""

import re
from collections.abc import Iterator
from datetime import date, datetime, time
from pathlib import Path
from typing import Any

from labs.course.decoding import NotText, decode_strictly
from labs.course.errors import UserError
from labs.course.toml_reader import NestingError, parse_toml

# The advice for a line that does not parse. The first pattern that matches is used.
_MISTAKES = (
    (r"^(<{7}|={7}|>{7})", "resolve this merge conflict, and delete git's markers"),
    (r"[\u2018-\u201f]", 'use straight double quotes, as in "jdoe"'),
    (
        r"^\s*due\s*=",
        "write a date as 2026-09-30, or with seconds as 2026-09-30 23:59:00",
    ),
    (r"=\s*(?i:true|false|yes|no)\b", "write true or false, in lower case"),
    (r"=\s*(#.*)?$", 'add a value, or "" for a mark that is still missing'),
    (
        r'^\s*(".*"|\w+)\s*=\s*[-+\u2212\u2013]?[.,]?\d',
        "write a plain number with a decimal point, as in 0.5 or 1.5",
    ),
    ("", 'write name = value, and put names and text in double quotes, as in "jdoe"'),
)
_DUPLICATE = "this name appears twice in the same table or file; keep only one"
# Matches a comment, a string or a bracket. A string may lack its closing quotes.
_TOKEN = re.compile(
    r"#[^\n]*"
    r'|"""(?:\\.?|[^\\])*?(?P<double>"{3,5}|\Z)'
    r"|'''.*?(?P<single>'{3,5}|\Z)"
    r'|"(?:\\[^\n]|[^"\\\n])*"?'
    r"|'[^'\n]*'?"
    r"|(?P<header>^[ \t]*)?(?P<open>[\[{])|(?P<close>[]}])",
    re.DOTALL | re.MULTILINE,
)
_CLOSING = {'"""': '"""', "'''": "'''", "[": "]", "{": "}"}


def read_text(path: Path) -> str:
    """Reads a file, handling the common encodings and line endings."""
    try:
        text = decode_strictly(path.read_bytes()).text
    except OSError as error:
        raise UserError(f"cannot read {path}: {error.strerror}") from None
    except NotText as reason:
        raise UserError(
            f"cannot read {path}: {reason}; save it as plain text (UTF-8)"
        ) from None
    # Text that is pasted from a web page often contains no-break spaces.
    return re.sub(r"\r+\n|\r", "\n", re.sub("[\xa0\u202f\u3000]", " ", text))


def _is_valid(text: str) -> bool:
    try:
        parse_toml(text)
    except ValueError:
        return False
    return True


def split_tables(text: str) -> Iterator[tuple[int, str]]:
    """Splits a file before each table header. Yields each piece's first line number and
    its text."""
    start, line, depth = 0, 1, 0
    for token in _TOKEN.finditer(text):
        if depth == 0 and token["header"] is not None and token["open"] == "[":
            yield line, text[start : token.start()]
            line += text.count("\n", start, token.start())
            start = token.start()
        depth += bool(token["open"]) - bool(token["close"])
    yield line, text[start:]


def _unclosed(text: str, before: int) -> tuple[int, str] | None:
    """Finds a multi-line string or a bracket that opens before the offset `before` and
    is never closed. Returns its offset and its opening characters."""
    brackets = []
    for token in _TOKEN.finditer(text):
        if token["open"]:
            brackets.append((token.start("open"), token["open"]))
        elif token["close"]:
            del brackets[-1:]
        elif token.lastgroup and token.start() < before:
            # The quotes that seem to close this string may be meant to open another.
            opens_another = re.search(r"\n[^\n=]+=[ \t]*[\"']{3}\Z", token[0])
            if opens_another or not token[token.lastgroup]:
                return token.start(), token[0][:3]
    return brackets[0] if brackets and brackets[0][0] < before else None


def _explain(text: str, index: int) -> tuple[int, str]:
    """Given an error in line `index`, returns the line to correct, and advice."""
    lines = text.split("\n")
    line = lines[index].strip()
    if found := _unclosed(text, before=len("\n".join(lines[: index + 1]))):
        offset, opening = found
        first = text.count("\n", 0, offset)
        if first < index or len(opening) > 1:
            return first, f"close the {opening} in this line with {_CLOSING[opening]}"
    if _is_valid(line):
        return index, _DUPLICATE
    return index, next(fix for pattern, fix in _MISTAKES if re.search(pattern, line))


def parse(path: Path, text: str, first_line: int = 1) -> dict[str, Any]:
    """Parses `text`, which starts at line `first_line` of a file."""
    try:
        return parse_toml(text)
    except NestingError as error:
        raise UserError(f"{path}: {error}; remove the extra brackets or dots") from None
    except ValueError as error:
        position = re.search(r"line (\d+)", str(error))
    lines = text.rstrip().split("\n")
    index = min(int(position[1]) if position else len(lines), len(lines)) - 1
    index, advice = _explain(text, index)
    line = lines[index].strip()
    raise UserError(
        f"{path}, line {first_line + index}: {line[:80]!r} is not valid TOML; {advice}"
    )


def due_date(where: str, value: Any) -> datetime:
    """Validates a due date. A date without a time means the end of that day."""
    if isinstance(value, datetime):
        return value
    if isinstance(value, date):
        return datetime.combine(value, time.max)
    raise UserError(
        f"{where} write the due date without quotes, as in due = 2026-09-30 23:59:00"
    )
