"""Decodes the text files that people save with editors and spreadsheets."""

import codecs
import re
from dataclasses import dataclass

UTF_8, WINDOWS_1252, LATIN_1 = "utf-8", "windows-1252", "iso-8859-1"
_EMPTY_FILES = (b"", codecs.BOM_UTF8, codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)
_DOCUMENTS = (
    (b"{\\rtf", "an RTF document"),
    (b"%PDF", "a PDF"),
    (b"PK\3\4", "an archive or an Office document"),
    (b"\xd0\xcf\x11\xe0", "an Office document"),
    (b"\x7fELF", "a compiled program"),
    (b"\xcf\xfa\xed\xfe", "a compiled program"),
)
_CONTROLS = re.compile(rb"[\x01-\x08\x0e-\x1f\x7f]")


class NotText(Exception):
    """The message gives the reason, such as "it is a PDF"."""


@dataclass(frozen=True)
class Decoded:
    text: str  # without a byte order mark
    encoding: str

    @property
    def is_unicode(self) -> bool:
        return self.encoding.startswith("utf-")


def decode(data: bytes) -> Decoded:
    """Decodes UTF-8, Windows-1252, or UTF-16 with a byte order mark. Text in any other
    8-bit encoding keeps its ASCII characters. Raises NotText."""
    from bs4 import UnicodeDammit  # imported lazily, because only instructors have bs4

    if data in _EMPTY_FILES:
        return Decoded("", UTF_8)
    for start, kind in _DOCUMENTS:
        if data.startswith(start):
            raise NotText(f"it is {kind}")
    # Latin-1 accepts every byte, so the library never replaces a character, and never
    # calls an optional detector whose result would depend on the machine.
    found = UnicodeDammit(data, user_encodings=[UTF_8, WINDOWS_1252, LATIN_1])
    decoded = Decoded(found.unicode_markup or "", found.original_encoding or "")
    if "\0" in decoded.text:
        raise NotText("it contains NUL bytes")
    if not decoded.is_unicode and len(_CONTROLS.findall(data)) > len(data) // 50:
        raise NotText("it contains binary data")
    return decoded


def decode_strictly(data: bytes) -> Decoded:
    """Like decode(), for files that contain people's names. Also rejects unsupported
    and mixed encodings, which would garble those names."""
    decoded = decode(data)
    if decoded.is_unicode:
        return decoded
    as_utf8 = data.decode(errors="replace")
    if decoded.encoding == LATIN_1 or re.search(r"[^\0-\x7f\ufffd]", as_utf8):
        line = as_utf8.count("\n", 0, as_utf8.index("\ufffd")) + 1
        raise NotText(f"line {line} is not valid UTF-8")
    return decoded
