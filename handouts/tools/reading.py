"""Counts the words that students must read, and estimates how long a lab takes."""

import re
from dataclasses import dataclass
from pathlib import Path

from handouts.tools import headers
from labs.course.c_comments import BLOCK_COMMENT
from labs.course.lab import Lab
from labs.course.starter import starter_of

# Lines of finished C code per hour. There is no separate allowance for debugging.
SLOW, QUICK = 40, 50
WORDS_PER_HOUR = 6000  # a specification is read at less than half the usual speed
# The anchors of the header sections that core students do not have to read.
FULL_TRACK_ONLY = ("robustness", "polling")
MARKUP = re.compile(r"(?<=\])\([^)\s]*\)|\{[#.=][^}\n]*\}|</?[a-z][^>\n]*>|```+\w*")


@dataclass(frozen=True)
class Reading:
    """A lab's required reading, in words."""

    handout: int
    sections: dict[tuple[str, str], int]  # by header and anchor
    starters: int

    @property
    def total(self) -> int:
        return self.handout + sum(self.sections.values()) + self.starters


def count_words(text: str) -> int:
    return sum(any(map(str.isalnum, word)) for word in text.split())


def words_in_markdown(markdown: str) -> int:
    """Counts all words, including collapsed text, code blocks, tables and captions."""
    return count_words(MARKUP.sub("", markdown.replace("><", "> <")))


def words_in_comments(code: str) -> int:
    return count_words(" ".join(BLOCK_COMMENT.findall(code)))


def required_sections(lab: Lab, markdown: str) -> dict[tuple[str, str], int]:
    """Returns the word count of each required header section. Students must read the
    headers that they implement, and any section that `markdown` links to. Headers
    quoted in `markdown` are skipped, since students read the excerpts instead."""
    known = headers.find(lab.root, [lab])
    quoted = re.findall(r'data-header="(.*?)"', markdown)
    links = [(f"{Path(name).stem}.h", "") for name in lab.files]
    found = {}
    for name, target in links + headers.LINK.findall(markdown):
        if name not in known or name in quoted:
            continue
        for anchor, text in known[name].sections.items():
            if lab.track == "core" and anchor in FULL_TRACK_ONLY:
                continue
            if not target or anchor == known[name].functions.get(target, target):
                found[name, anchor] = words_in_comments(text)
    return found


def of_lab(lab: Lab, handout: str) -> Reading:
    starters = sum(words_in_comments(starter_of(lab, name)) for name in lab.files)
    return Reading(
        words_in_markdown(handout), required_sections(lab, handout), starters
    )


def hours(lines: int, words: int) -> str:
    """Estimates the time to read `words` words and to write `lines` lines."""
    quick, slow = (round(lines / n + words / WORDS_PER_HOUR) for n in (QUICK, SLOW))
    if slow < 1:
        return "half an hour"
    if quick == slow or quick < 1:
        return "about an hour" if slow == 1 else f"about {slow} hours"
    return f"{quick} to {slow} hours"
