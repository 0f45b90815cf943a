"""Merges the split files of the reference solution into one file per lab file.

  python3 -m labs.course.merged_source ring.c

The result needs no provided files, so it is a valid submission on either track.
"""

import re
import sys
from collections.abc import Callable
from pathlib import Path

from labs.course.lab import ROOT, with_split

SELF_STUDY_FOLDER = "labs/solution"  # where `make start` puts the reference solution
_INCLUDE = re.compile(r'^#include ["<](.*?)[">].*\n', re.MULTILINE)
_PROTOTYPE = re.compile(r"^(?=[a-z][^(){};]*\()", re.MULTILINE)


def inline_headers(text: str, folder: Path, adapt: Callable[[str], str]) -> str:
    """Replaces each #include of a header in `folder` with the header's text, after
    passing that text through `adapt`. Repeated includes of any header are dropped."""
    included: set[str] = set()

    def expand(match: re.Match[str]) -> str:
        if match[1] in included:
            return ""
        included.add(match[1])
        header = folder / match[1]
        if not header.is_file():
            return match[0]
        return _INCLUDE.sub(expand, adapt(header.read_text("utf-8")))

    return _INCLUDE.sub(expand, text)


def whole(file: str, root: Path = ROOT) -> str:
    """Returns the text of solution/FILE merged with the files that were split from it.
    Functions declared in their shared header become static, like ordinary helpers."""
    folder = root / (
        SELF_STUDY_FOLDER if (root / ".self-study").exists() else "solution"
    )
    paths = with_split(folder, [file]).values()
    text = "\n".join(path.read_text("utf-8") for path in paths if path.suffix == ".c")
    for home in (folder, folder / "provided"):
        text = inline_headers(text, home, lambda each: _PROTOTYPE.sub("static ", each))
    return text


if __name__ == "__main__":
    sys.stdout.write(whole(sys.argv[1]))
