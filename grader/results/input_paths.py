"""Remembers where a class's downloads and rosters are on this machine.

The weakest sandbox needs their paths to hide them, also in later commands such as
regrade. The list is in a folder that git ignores.
"""

import json
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from grader.common.errors import GraderError
from grader.results.result import read_json, write_shared

NAME = ".local/inputs.json"


def _load(path: Path) -> set[Path]:
    with suppress(GraderError, KeyError, TypeError):
        return set(map(Path, (read_json(path) or {})["paths"]))
    return set()


def add(out: Path, paths: Iterable[Path]) -> None:
    new = {path.resolve() for path in paths}
    known = _load(out / NAME)
    if (
        outer := {each for each in new if (new | known).isdisjoint(each.parents)}
        - known
    ):
        write_shared((out / NAME).with_name(".gitignore"), b"*\n")
        table = {"paths": sorted(map(str, known | outer))}
        write_shared(out / NAME, json.dumps(table).encode())


def load(out: Path) -> list[Path]:
    """Returns the paths of the lab in `out`, and those of the labs next to it."""
    return sorted(
        set().union(*map(_load, [out / NAME, *out.parent.glob(f"lab*/{NAME}")]))
    )
