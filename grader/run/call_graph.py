"""Uses symbol tables to find the dependencies between the source files of a host."""

import re
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

from grader.intake.folder_reader import Refusal, read_regular
from grader.run.selection import Files, Selection

MAX_BYTES = 16 << 20
# Patterns for the output of `readelf -sW`. The first matches the header of an object
# file, and the second matches a global symbol.
_OBJECT = re.compile(r"^File: (.*)\.o$", re.MULTILINE)
_SYMBOL = re.compile(r" (?:GLOBAL|WEAK) +\w+ +(\w+) (\S+)$", re.MULTILINE)


def read_symbols(path: Path) -> str:
    """Returns the symbol tables that build-host.sh wrote, or "" if they are missing or
    too large."""
    try:
        data = read_regular(path, MAX_BYTES)
    except (OSError, Refusal):
        return ""
    return data.decode("utf-8", "replace") if len(data) < MAX_BYTES else ""


def reachable(symbols: str, files: Selection, roots: Iterable[str]) -> Files:
    """Returns `roots` and the files that they use, directly or indirectly. A file that
    was split off from a main file counts as that main file. Returns all of the lab's
    files if `symbols` is empty."""
    _, *sections = _OBJECT.split(symbols)
    if not sections:
        return Files(files.lab.sources)
    used, defined_in = defaultdict(set), defaultdict(set)
    for path, table in zip(sections[::2], sections[1::2]):
        file = files.main_file(f"{Path(path).name}.c")
        for section, symbol in _SYMBOL.findall(table):
            if section == "UND":
                used[file].add(symbol)
            else:
                defined_in[symbol].add(file)
    found, todo = set(), list(roots)
    while todo:
        if (file := todo.pop()) not in found:
            found.add(file)
            todo += (other for symbol in used[file] for other in defined_in[symbol])
    return Files(found)
