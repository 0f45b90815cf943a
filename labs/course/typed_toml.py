"""Reads TOML files that instructors type, and explains the usual typing mistakes."""

from __future__ import annotations

import codecs
import re
from datetime import date, datetime, time
from pathlib import Path
from typing import Any

from labs.course.errors import UserError
from labs.course.lab import parse_toml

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


def read_text(path: Path) -> str:
    """Reads a file, handling the common encodings and line endings."""
    try:
        data = path.read_bytes()
    except OSError as error:
        raise UserError(f"cannot read {path}: {error.strerror}") from None
    wide = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    encoding = "utf-16" if wide else "utf-8-sig"
    if not wide and b"\0" in data[:2]:
        encoding = "utf-16-le" if data[0] else "utf-16-be"
    try:
        text = data.decode(encoding)
    except UnicodeError:
        text = data.decode("cp1252", "replace")
    if "\0" in text or text.startswith("{\\rtf"):
        raise UserError(f"{path} is not text; save it as plain text (UTF-8)")
    # Text that is pasted from a web page often contains no-break spaces.
    return re.sub(r"\r+\n|\r", "\n", re.sub("[\xa0\u202f\u3000]", " ", text))


def is_valid(text: str) -> bool:
    try:
        parse_toml(text)
    except ValueError:
        return False
    return True


def parse(path: Path, text: str, first_line: int = 1) -> dict[str, Any]:
    """Parses `text`, which starts at line `first_line` of a file."""
    try:
        return parse_toml(text)
    except ValueError as error:
        position = re.search(r"line (\d+)", str(error))
    lines = text.rstrip().split("\n")
    index = min(int(position[1]) if position else len(lines), len(lines)) - 1
    line = lines[index].strip()
    advice = next(fix for pattern, fix in _MISTAKES if re.search(pattern, line))
    if text.count('"""') % 2:
        advice = 'end the text that starts with """ with another """'
    elif is_valid(line):
        advice = _DUPLICATE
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
