"""Sanitizes and formats untrusted text for display.

Messages and logs contain arbitrary output from student programs and the compiler,
including terminal escapes, control characters and lone surrogates. Results store this
text unsanitized, so every output format (terminal, HTML, XML, exported JSON, CSV) must
pass it through this module.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from math import isfinite
from typing import NamedTuple

OUTPUT_MAX = 100_000  # the most characters that a platform displays for one output
MAX_NAMES = 10  # the maximum number of names in one warning
# A spreadsheet treats a cell that starts with one of these characters as a formula.
FORMULA_STARTS = tuple("=+-@\t\r\n\uff1d\uff0b\uff0d\uff20")

_ANSI = re.compile(
    r"\x1b\[[0-?]*[ -/]*[@-~]"  # CSI sequences (colours, cursor movement)
    r"|\x1b[\]PX^_][^\x07\x1b]*(?:\x07|\x1b\\)"  # OSC and other string sequences
    r"|\x1b[ -/]*[0-~]"  # two-character escapes
)
# Matches control characters, bidirectional overrides, and invisible characters that
# could be used to spoof a name. Zero-width joiners match only after Latin text, because
# they have a visible effect in other scripts.
_UNSAFE = re.compile(
    "(?<=[\x20-\u024f])[\u200c\u200d]|[\xad\u034f\u115f\u1160\u17b4\u17b5\u180e\u200b"
    "\u2060-\u2064\u3164\uffa0\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f"
    "\u2028-\u202e\u2066-\u2069\ufeff\ufffe\uffff\ud800-\udfff]"
)


def _escape(match: re.Match[str]) -> str:
    code = ord(match.group())
    return f"\\x{code:02x}" if code < 0x100 else f"\\u{code:04x}"


def visible(text: str) -> str:
    """Strips terminal escapes and replaces unsafe characters with escape codes."""
    if text.isascii() and text.replace("\n", "").isprintable():
        return text  # fast path for the common case
    text = _ANSI.sub("", text.replace("\r\n", "\n"))
    return _UNSAFE.sub(_escape, text)


def one_line(text: str, limit: int = 200) -> str:
    """Sanitizes text and shortens it to one line, for progress output and tables."""
    line = visible(" ".join(text.split()))
    return line if len(line) <= limit else line[: limit - 3] + "..."


def cut(text: str, limit: int = OUTPUT_MAX) -> str:
    """Truncates text to at most `limit` characters by removing the middle."""
    if len(text) <= limit:
        return text
    note = f"\n[... at least {len(text) - limit} characters omitted ...]\n"
    available = max(0, limit - len(note))
    head = available * 2 // 3
    tail = available - head
    return (text[:head] + note + (text[-tail:] if tail else ""))[:limit]


def storable(text: str) -> str:
    """Returns valid Unicode by joining surrogate pairs and replacing lone ones."""
    return text.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "replace")


def number(value: float) -> str:
    """Formats a score, omitting the decimals if it is a whole number."""
    return f"{value:.2f}".removesuffix(".00")


def parse_number(text: str) -> float | None:
    """Parses a number with a decimal point or comma. Returns None if it is invalid."""
    try:
        parsed = float(text.strip().replace(",", "."))
    except ValueError:
        return None
    return parsed if isfinite(parsed) else None


def counted(count: int, noun: str) -> str:
    return f"{count} {noun}" + ("" if count == 1 else "s")


def format_names(names: Iterable[str], limit: int | None = MAX_NAMES) -> str:
    """Joins the first few names and appends the count of the rest."""
    all_names = [one_line(name, 120) for name in names]
    shown = all_names[:limit]
    more = len(all_names) - len(shown)
    separator = "; " if any("," in name for name in shown) else ", "
    return separator.join(shown) + (f" and {more} more" if more else "")


def cell(text: str) -> str:
    """Escapes a CSV cell so that spreadsheets never interpret it as a formula."""
    text = visible(text) if not text.startswith(FORMULA_STARTS) else "'" + visible(text)
    return "'" + text if text.startswith(FORMULA_STARTS) else text


class Reason(NamedTuple):
    """Explains why a student's grade is not exported."""

    title: str
    advice: str = ""
    detail: str = ""  # applies to one student only
    # A reason is identified by its code and its case-specific facts, not by its text.
    code: str = ""
    facts: str = ""

    @property
    def key(self) -> str:
        return f"{self.code} {self.facts}"

    def about(self, facts: str, detail: str) -> Reason:
        return self._replace(facts=facts, detail=detail)


class Advice(str):
    """A message that contains shell commands, which HTML pages display as code."""

    commands: Sequence[str]

    def __new__(cls, text: str, commands: Sequence[str] = ()) -> Advice:
        advice = super().__new__(cls, text)
        advice.commands = commands
        return advice
