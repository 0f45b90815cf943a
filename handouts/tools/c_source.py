"""Splits C source code in this project's style into its top-level definitions."""

import re
from dataclasses import dataclass

from labs.course.c_comments import BLOCK_COMMENT


# Inside a definition, a blank line is followed by an indented line or by a label.
_SEPARATOR = re.compile(r"\n\n+(?=\S)(?!\w+:\n)")
_NAME = re.compile(r"(?:struct|enum) (\w+) \{|\w[\w\s*]*?(\w+)(?:\([^;]*\n\{|\[| =)")


@dataclass(frozen=True)
class Block:
    """A definition and its comment, or any other top-level text between blank lines."""

    text: str
    code: str  # the text without comments
    name: str  # of the function, type or constant; empty for any other text


def split(source: str) -> list[Block]:
    blocks = []
    for text in _SEPARATOR.split(source.strip()):
        code = BLOCK_COMMENT.sub("", text).strip()
        match = _NAME.match(code)
        blocks.append(Block(text, code, (match[1] or match[2]) if match else ""))
    return blocks


def join(blocks: list[Block]) -> str:
    return "\n\n".join(block.text for block in blocks) + "\n"


def without_unused(blocks: list[Block], keep: set[str]) -> list[Block]:
    """Removes the private definitions that are not reachable from a public one, or from
    one that is named in `keep`."""
    unused = {
        block.name: block
        for block in blocks
        if block.name not in {"", *keep}
        and block.code.startswith(("static ", "struct ", "enum "))
    }
    reachable = [block for block in blocks if block.name not in unused]
    for block in reachable:  # the list grows as definitions are found
        words = re.findall(r"\w+", block.code)
        reachable += (unused.pop(word) for word in words if word in unused)
    return [block for block in blocks if block.name not in unused]
