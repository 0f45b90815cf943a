"""Flags hard-to-read wording in the documentation and suggests alternatives.

    tests/kit/project/wording.py                     check, as `make lint` does
    tests/kit/project/wording.py --report [FILE...]  also print a count per file

Checks the Markdown files, the comments in labs/include/dynamo/*.h and the hints in
labs/*/lab.toml. To flag another pattern, add an entry to RULES. Code and text in double
quotes, such as the title of a paper, are ignored.
"""

from __future__ import annotations

import re
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]

MAX_WORDS = 40  # per sentence
DUPLICATE_MIN_WORDS = 12  # sentences this long must not be repeated across pages

# Maps each pattern to a suggested replacement. Patterns that start with ^ are matched
# against the start of every complete sentence that is not a question.
RULES = {
    r"^Who\b": "a noun: 'A student who ...', 'A node that ...'",
    r"^What\b|^That which\b": "a noun: 'The value that ...', 'The tests that ...'",
    r"\b(he|she|him|her|his|hers|himself|herself)\b": "it/its; for people, they/their",
    r"\bmend(s|ed|ing)?\b": "fix, repair or correct",
    r"\banew\b": "again",
    r"\bbefalls?\b|\bbefell\b": "happens to",
    r"\blent\b": "provided",
    r"\bbeside\b": "next to",
    r"\bovertaken\b": "reordered",
    r"\bhalf-bytes?\b": "hex digit",
    r"\bwhoever\b": "a noun: 'any node that ...', 'students who ...'",
    r"\bwhom\b": "a shorter sentence, with the person or node as its subject",
}


@dataclass(frozen=True)
class Sentence:
    """A sentence, or a fragment such as a heading or a table cell."""

    file: str
    line: int
    text: str
    prose: str  # `text` with code and quotations masked
    quoted: bool = False  # inside a Markdown block quote

    @property
    def ends(self) -> bool:
        """Whether this is a complete sentence and not a question."""
        return self.prose.rstrip("\"')*_] ").endswith((".", ":", "!"))


@dataclass(frozen=True)
class Complaint:
    file: str
    line: int
    text: str

    def __str__(self) -> str:
        return f"{self.file}:{self.line}: {self.text}"


# ---- Extracting prose ----


def blank(pattern: str, text: str, by: str = " ") -> str:
    """Masks every match of `pattern`, preserving newlines and thus line numbers."""
    return re.sub(
        pattern, lambda found: re.sub(r"[^\n]", by, found[0]), text, flags=re.M | re.S
    )


def blocks(text: str) -> Iterator[tuple[int, str]]:
    """Yields (first line number, text) for each paragraph, list item, heading and table
    cell of a Markdown document. Code blocks are skipped."""
    text = blank(r"\A---\n.*?^---$", text)
    text = blank(r"^ *```.*?^ *```", text)
    text = blank(r"<!--.*?-->", text)
    text = blank(r"(?<=\n\n)(?: {4}[^\n]*\n)+", text)
    block: list[str] = []
    first = 0
    for number, line in enumerate(text.split("\n") + [""], 1):
        alone = line.lstrip().startswith(("|", "#"))
        if block and (alone or re.match(r"\s*([-*+] |\d+\. |$)", line)):
            yield first, "\n".join(block)
            block = []
        if alone:
            for cell in re.split(r"(?<!\\)\||^#+", line):
                yield number, cell
        elif line.strip():
            first = first if block else number
            block.append(line)


def comments(text: str) -> Iterator[tuple[int, str]]:
    """Like blocks(), but for the comments of a C header."""
    for found in re.finditer(r"/\*(.*?)\*/|//([^\n]*)", text, re.S):
        first = text.count("\n", 0, found.start())
        # Drop indented lines, which hold tables and examples.
        text_of = re.sub(r"\n *\* {3,}[^\n]*", "\n", found[1] or found[2])
        inside = re.sub(r"\n *\* ?|\n +", "\n", text_of)
        for line, block in blocks(inside):
            yield first + line, block


def hints(text: str) -> Iterator[tuple[int, str]]:
    """Yields (line number, text) for each hint in a lab.toml."""
    for number, line in enumerate(text.split("\n"), 1):
        if found := re.match(r'hint = "(.*)"', line):
            yield number, found[1]


def sentences(file: str, text: str) -> Iterator[Sentence]:
    """Yields the sentences of a file."""
    read = {".h": comments, ".toml": hints}.get(Path(file).suffix, blocks)
    for line, block in read(text):
        quoted = block.lstrip().startswith(">")
        block = blank(r"\A\s*([-*+]|\d+\.) |^ *> ?", block)
        prose = blank(r"\]\([^)]*\)", blank(r"`[^`]+`", block, "X"))
        prose = blank(r'"[^"]{1,80}"', prose, "X")
        # A sentence starts with a capital letter or an identifier such as ring_join.
        ends = re.finditer(r"[.?!][\"')*_\]]*\s+(?=[\"'(*\[`]*([A-Z]|\w+_\w))", prose)
        begin = 0
        for end in [found.end() for found in ends] + [len(block)]:
            begin += len(block[begin:end]) - len(block[begin:end].lstrip())
            if begin < end:
                at = line + block.count("\n", 0, begin)
                yield Sentence(file, at, block[begin:end], prose[begin:end], quoted)
            begin = end


# ---- Checking prose ----


def complaints(texts: dict[str, str]) -> Iterator[Complaint]:
    """Yields all complaints about `texts`, which maps file names to contents."""
    seen: dict[str, Sentence] = {}
    for sentence in (s for file, text in texts.items() for s in sentences(file, text)):
        file, line = sentence.file, sentence.line
        for pattern, better in RULES.items():
            if pattern.startswith("^") and not sentence.ends:
                continue
            found = re.search(pattern, sentence.prose, re.I if pattern[0] != "^" else 0)
            if found:
                yield Complaint(file, line, f"'{found[0]}'; better: {better}")
        words = len(re.findall(r"\w\S*", sentence.prose))
        if words > MAX_WORDS:
            yield Complaint(file, line, f"sentence has {words} words; split it")
        if (
            words >= DUPLICATE_MIN_WORDS
            and file.endswith(".md")
            and not sentence.quoted
        ):
            same = seen.setdefault(" ".join(sentence.text.split()), sentence)
            if same.file != file:
                text = f"the same sentence is in {same.file}:{same.line}; link to it"
                yield Complaint(file, line, text)


def texts() -> dict[str, str]:
    """Returns the contents of all files to check, keyed by file name."""
    command = ["git", "ls-files", "-co", "--exclude-standard"]
    command += ["*.md", "labs/include/dynamo/*.h", "labs/*/lab.toml"]
    listed = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, check=True
    )
    paths = [name for name in listed.stdout.splitlines() if (ROOT / name).is_file()]
    return {name: (ROOT / name).read_text("utf-8") for name in paths}


def report(wanted: list[str]) -> None:
    """Prints the complaints and a count for each file in `wanted` (default: all)."""
    read = texts()
    found = [c for c in complaints(read) if not wanted or c.file in wanted]
    counts = Counter(complaint.file for complaint in found)
    print("\n".join(map(str, found)))
    for file in wanted or read:
        print(f"{counts[file]:5} {file}")


def main(arguments: list[str]) -> int:
    if arguments[:1] == ["--report"]:
        report(arguments[1:])
        return 0
    found = list(complaints(texts()))
    for complaint in found:
        print(complaint)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
