"""Extracts the visible text from the grader's HTML pages."""

import html
import re
from pathlib import Path


def text_of(page: str | Path) -> str:
    page = page.read_text() if isinstance(page, Path) else page
    page = re.sub(r"(?s)<style.*?</style>|<wbr>", "", page)
    return " ".join(html.unescape(re.sub(r"<[^>]+>", " ", page)).split())


def titles(page: str) -> list[str]:
    return [text_of(title) for title in re.findall(r"(?s)<h3>.*?</h3>", page)]
