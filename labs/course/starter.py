"""What students are given of a file, made from the reference solution.

    python3 -m labs.course.starter solution/ring.c > starter/ring.c

Marks in solution/*.c, each on a line of its own, say who writes what:

    /* @solution B */   From here on students write. B is the part of the lab that this
                        belongs to, until another mark names one.
    /* @provided B */   Likewise, but the core course provides it.
    /* @starter         In place of that, the starter has these lines,
    @end */             to here.
    /* @part ring_walk.c B */
                        Here the starter has what that file, which was split from this
                        one, leaves of itself.
    /* @part ring_walk.c provided B */
                        Likewise; the core course provides that file, but for regions
                        between @solution and @starter.

A course may leave out parts of a lab. Then their text is provided, and with it all that
is marked @provided in the same file.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from labs.course.errors import UserError
from labs.course.merged_source import inline_headers

_MARK = re.compile(r" */\* @(solution|provided|part)((?: [\w.]+)*) \*/\n")
_GUARD = re.compile(r"#ifndef (\w+)\n#define \1\n(.*)#endif\n*\Z", re.DOTALL)


@dataclass(frozen=True)
class Piece:
    """Lines that belong together. `framed`: a stub of a file that is provided."""

    kind: str  # "given", "solution", "provided" or "stub"
    part: str
    text: str
    framed: bool = False

    @property
    def written(self) -> bool:
        """Whether it is the reference's in the place of what students may write."""
        return self.kind in ("solution", "provided")


Writes = Callable[[Piece], bool]


def pieces(path: Path) -> list[Piece]:
    """The file, and what was split from it, as marked."""
    return [piece for piece in _read(path, "given", "given", "") if piece.text]


def _read(
    path: Path, kind: str, base: str, part: str, split: bool = False
) -> Iterator[Piece]:
    """`kind` is what the first lines are, and `base` what stands outside all marks. All
    of a file that was `split` off may be the solution."""
    text, lines = "", path.read_text("utf-8").splitlines(keepends=True)
    if split and (title := re.match(r"/\* \w+\.c: (\w)", lines[0])):
        lines[0] = f"/* {title[1].upper()}{lines[0][title.end():]}"
    for line in lines:
        mark = _MARK.fullmatch(line)
        if mark is None and line.strip() not in ("/* @starter", "@end */"):
            text += line
            continue
        yield Piece(kind, part, text, base == "provided")
        text = ""
        if mark is None:
            kind = "stub" if "@starter" in line else base
            continue
        words = mark[2].split()
        if mark[1] != "part":
            kind, part = mark[1], (words or [part])[0]
            continue
        of, *words = words or [""]
        if not (path.parent / of).is_file():
            raise UserError(f"{path}: there is no {of or 'file named'} for @part")
        provided = words[:1] == ["provided"]
        letter = (words[provided:] or [part])[0]
        if provided:
            yield from _read(path.parent / of, "provided", "provided", letter, True)
        else:
            yield from _read(path.parent / of, "solution", "given", letter, True)
    if kind == "stub" or (kind != base and not split):
        raise UserError(f"{path}: a marked region is not closed")
    yield Piece(kind, part, text, base == "provided")


def starter(found: list[Piece], writes: Writes, folder: Path) -> str:
    """What students are given where they write what `writes` says."""
    text, instead = "", True
    for piece in found:
        if piece.kind == "stub":
            frame = Piece("provided", piece.part, "")
            shown = instead and not (piece.framed and writes(frame))
        elif piece.kind == "given":
            shown, instead = True, writes(Piece("solution", piece.part, ""))
        else:
            instead = writes(piece)
            shown = not instead
        text += piece.text if shown else ""
    return re.sub(r"\n{3,}", "\n\n", inline_headers(text, folder, _header_body))


def _header_body(header: str) -> str:
    """Removes the include guard, and the file names in section titles, since a starter
    is a single file."""
    guarded = _GUARD.search(header)
    return re.sub(r" \(\w+\.c\)(?= ----)", "", guarded[2] if guarded else header)


def code_lines(text: str) -> int:
    """Lines of C that are neither blank nor comments."""
    text = re.sub(r"/\*.*?\*/", "", text, flags=re.DOTALL)
    # Students do not have to write the reference's assertions.
    text = re.sub(r"(?m)^ *(#include <assert\.h>|(static_)?assert\([^;]*;)", "", text)
    return sum(
        bool(line.strip()) for line in re.sub(r"//[^\n]*", "", text).splitlines()
    )


if __name__ == "__main__":
    source = Path(sys.argv[1])
    try:
        sys.stdout.write(starter(pieces(source), lambda _: True, source.parent))
    except (UserError, OSError) as error:
        sys.exit(f"starter: {error}.")
