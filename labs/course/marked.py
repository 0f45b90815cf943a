"""Generates starters from solutions with marks.

  python3 -m labs.course.marked solution/leases.c > starter/leases.c

Instructors' own labs may use this format. Each mark is on its own line:

  /* @solution B */   Starts code that students write. B is the part of the lab, and
                      applies until another marker names a different part.
  /* @provided B */   Like @solution, but the core track provides this code.
  /* @starter         Ends that code and starts the stub that replaces it.
  @end */             Ends the stub.
  /* @part ring_walk.c B */
                      Inserts the starter text of a file that was split from this one.
  /* @part ring_walk.c provided B */
                      Like @part, but the core track provides the file, except for any
                      regions between @solution and @starter.

If a course omits a part of a lab, the starter includes the code for that part, along
with all code marked @provided in the same file.
"""

import re
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.merged_source import inline_headers

_MARKER = re.compile(r" */\* @(solution|provided|part)((?: [\w.]+)*) \*/\n")
_GUARD = re.compile(r"#ifndef (\w+)\n#define \1\n(.*)#endif\n*\Z", re.DOTALL)


@dataclass(frozen=True)
class Piece:
    """A run of lines between two markers. `in_provided_file` is True if the lines come
    from a split file that the core track provides."""

    kind: str  # "given", "solution", "provided" or "stub"
    part: str
    text: str
    in_provided_file: bool = False

    @property
    def written(self) -> bool:
        """Whether this is reference code that students may have to write."""
        return self.kind in ("solution", "provided")


Writes = Callable[[Piece], bool]


def is_marked(path: Path) -> bool:
    return path.is_file() and _MARKER.search(path.read_text("utf-8")) is not None


def pieces(path: Path) -> list[Piece]:
    """Splits a file at its markers, including the pieces of its split files."""
    return [piece for piece in _read(path, "given", "given", "") if piece.text]


def _read(
    path: Path, kind: str, base: str, part: str, split: bool = False
) -> Iterator[Piece]:
    """Yields the pieces of one file. `kind` is the kind of the lines before the first
    marker, and `base` is the kind of later lines outside any marked region. A `split`
    file needs no closing marker, because the whole file may be solution code."""
    text, lines = "", path.read_text("utf-8").splitlines(keepends=True)
    if split and (title := re.match(r"/\* \w+\.c: (\w)", lines[0])):
        lines[0] = f"/* {title[1].upper()}{lines[0][title.end() :]}"
    for line in lines:
        marker = _MARKER.fullmatch(line)
        if marker is None and line.strip() not in ("/* @starter", "@end */"):
            text += line
            continue
        yield Piece(kind, part, text, base == "provided")
        text = ""
        if marker is None:
            kind = "stub" if "@starter" in line else base
            continue
        words = marker[2].split()
        if marker[1] != "part":
            kind, part = marker[1], (words or [part])[0]
            continue
        name, *words = words or [""]
        if not (path.parent / name).is_file():
            raise UserError(
                f"{path}: @part refers to a missing file: {name or '(no name given)'}"
            )
        provided = words[:1] == ["provided"]
        letter = (words[provided:] or [part])[0]
        if provided:
            yield from _read(path.parent / name, "provided", "provided", letter, True)
        else:
            yield from _read(path.parent / name, "solution", "given", letter, True)
    if kind == "stub" or (kind != base and not split):
        raise UserError(f"{path}: a marked region is not closed")
    yield Piece(kind, part, text, base == "provided")


def starter(found: list[Piece], writes: Writes, folder: Path) -> str:
    """Returns the starter text. Each piece for which `writes` returns True is replaced
    by its stub."""
    text, use_stub = "", True
    for piece in found:
        if piece.kind == "stub":
            provided = Piece("provided", piece.part, "")
            include = use_stub and not (piece.in_provided_file and writes(provided))
        elif piece.kind == "given":
            include, use_stub = True, writes(Piece("solution", piece.part, ""))
        else:
            use_stub = writes(piece)
            include = not use_stub
        text += piece.text if include else ""
    return re.sub(r"\n{3,}", "\n\n", inline_headers(text, folder, _header_body))


def _header_body(header: str) -> str:
    """Removes the include guard from a header. Also removes the file names from its
    section titles, since a starter is a single file."""
    guarded = _GUARD.search(header)
    return re.sub(r" \(\w+\.c\)(?= ----)", "", guarded[2] if guarded else header)


def _part_of(lab: Lab, piece: Piece) -> str:
    """Returns the ID of a piece's part. Unlabelled pieces belong to the first part."""
    return piece.part or lab.parts[0].id


def _writes(lab: Lab, found: list[Piece]) -> Writes:
    """Returns a predicate that is true for the pieces that students must write. Code
    that a later lab adds to a file is marked with that lab's ID instead of a part. Such
    code is replaced by its stub, unless the starter includes the file's @provided code.
    """
    parts = {part.id for part in lab.parts}

    def is_for_later_lab(piece: Piece) -> bool:
        return piece.part.startswith("lab")

    provided = lab.track == "core" or any(
        _part_of(lab, piece) not in parts and not is_for_later_lab(piece)
        for piece in found
        if piece.written
    )

    def writes(piece: Piece) -> bool:
        if is_for_later_lab(piece):
            return not provided
        selected = _part_of(lab, piece) in parts
        return selected and (piece.kind == "solution" or not provided)

    return writes


def starter_of(lab: Lab, path: Path) -> str:
    """Returns the starter for the lab's track and parts."""
    found = pieces(path)
    return starter(found, _writes(lab, found), path.parent)


def to_write(lab: Lab, path: Path) -> list[tuple[str, str]]:
    """Returns the part and the text of each piece that students write."""
    found = pieces(path)
    written = filter(_writes(lab, found), (each for each in found if each.written))
    return [(_part_of(lab, each), each.text) for each in written]


def main() -> None:
    source = Path(sys.argv[1])
    try:
        if not is_marked(source):
            raise UserError(f"{source} has no marks; edit its starter by hand")
        sys.stdout.write(starter(pieces(source), lambda _: True, source.parent))
    except (UserError, OSError) as error:
        sys.exit(f"starter: {error}.")


if __name__ == "__main__":
    main()
