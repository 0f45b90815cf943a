"""Formats a course's policy as HTML. The policy is plain text, and never markup."""

import re
from html import escape


def to_html(policy: str) -> str:
    """Keeps the paragraphs and the line breaks, so that a list stays a list."""
    paragraphs = filter(None, re.split(r"\n\s*\n", policy))
    lines = ("<br>".join(map(escape, each.splitlines())) for each in paragraphs)
    return "".join(f"<p>{each}</p>" for each in lines)
