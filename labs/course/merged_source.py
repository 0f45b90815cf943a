"""The reference's files as students have them: one for each file of the lab.

    python3 -m labs.course.merged_source ring.c

solution/ring.c is split by job: ring_table.c and others lie beside it, and all include
ring_parts.h. Students may split theirs, too; labs/host/compile/build-host.sh says how.
"""

from __future__ import annotations

import re
import sys
from pathlib import Path

from labs.course.lab import ROOT, with_split

_INCLUDE = re.compile(r'#include ["<](.*)[">]\n')
_PROTOTYPE = re.compile(r"^(?=[a-z][^(){};]*\()", re.MULTILINE)


def whole(file: str, root: Path = ROOT) -> str:
    """The text of solution/FILE, and of all that was split from it, as one file. What
    its parts share is static there, as helpers in one file are."""
    first = root / "solution" / file
    included: set[str] = set()

    def lines(path: Path) -> str:
        text = ""
        for line in path.read_text("utf-8").splitlines(keepends=True):
            include = _INCLUDE.fullmatch(line)
            if include is None:
                text += line
            elif include[1] not in included:
                included.add(include[1])
                beside = path.parent / include[1]
                text += header(beside) if beside.is_file() else line
        return text

    def header(path: Path) -> str:
        return _PROTOTYPE.sub("static ", lines(path))

    names = with_split(first.parent, [file])
    return "\n".join(lines(first.parent / name) for name in names if name[-2:] == ".c")


if __name__ == "__main__":
    sys.stdout.write(whole(sys.argv[1]))
