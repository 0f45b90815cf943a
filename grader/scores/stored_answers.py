"""Reads a student's written answers from the results folder."""

import re
from hashlib import sha256
from pathlib import Path

from grader.results import file_store
from grader.results.result import Result
from labs.course.lab import Question
from labs.course.questions import Answers

# Formats that browsers never treat as web pages. Each has a pattern for its first bytes
# and its extensions, of which the first is the default.
_INERT = {
    rb"\s*%PDF": ".pdf",
    rb"\x89PNG": ".png",
    rb"\xff\xd8\xff": ".jpg .jpeg",
    rb"GIF8": ".gif",
    rb"RIFF....WEBP": ".webp",
    rb"BM....\0\0": ".bmp",
    rb"II\*\0|MM\0\*": ".tif .tiff",
    rb"\0\0..ftyp": ".heic .avif",
    rb"PK[\x03\x05]": ".zip .docx .xlsx .pptx .odt .ods .odp .pages",
    rb"\xd0\xcf\x11\xe0": ".doc .xls .ppt",
    rb"\{\\rtf": ".rtf",
}


def answers_of(folder: Path, result: Result) -> str | None:
    """Returns the text of the student's answers.md with LF line endings, or None if
    there is none. `folder` is the lab's results folder. Raises StoreError if the stored
    file is missing or damaged. The text is untrusted."""
    if not result.answers:
        return None
    text = file_store.load(folder, result.answers).decode("utf-8", "replace")
    return text.replace("\r\n", "\n")


def answer_code(question: Question, answers: Answers, source: Result | None) -> str:
    """Returns a short hash of everything that a marker reads for one question.
    `answers` is the parsed file of `source`. Markers' files contain these codes, so the
    calculation must not change."""
    texts = [question.text, answers.by_question.get(question, ""), answers.unassigned]
    texts += sorted(source.attachments.values()) if source else []
    return sha256(ascii([text.split() for text in texts]).encode()).hexdigest()[:6]


def inert_name(name: str, data: bytes) -> str:
    """Returns a safe file name for an attachment. The extension depends on the
    contents, and is .txt for any unknown format, including HTML and SVG."""
    known = (each for start, each in _INERT.items() if re.match(start, data, re.S))
    extensions = tuple(next(known, ".txt").split())
    safe = re.sub(r"[^\w.-]", "_", name)[-50:].lstrip(".-") or "attachment"
    return safe if safe.lower().endswith(extensions) else safe + extensions[0]


def attachments_of(folder: Path, result: Result) -> dict[str, bytes]:
    """Returns the attachments that were kept, under unique inert names."""
    found: dict[str, bytes] = {}
    for original, digest in result.attachments.items():
        if data := file_store.load(folder, digest):
            name = inert_name(original, data)
            while name in found:
                name = f"{len(found) + 1}-{name}"
            found[name] = data
    return found
