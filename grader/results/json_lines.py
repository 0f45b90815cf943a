"""Reads and writes files with one JSON value per line, which git can union-merge."""

import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from grader.results.result import write_shared


def read(path: Path) -> list[Any]:
    """Returns an empty list for a missing file. Raises ValueError for a damaged one."""
    lines = path.read_bytes().splitlines() if path.is_file() else []
    try:
        return list(json.loads(b"[" + b",".join(filter(None, lines)) + b"]"))
    except RecursionError:
        raise ValueError("nested too deeply") from None


def write(path: Path, values: Iterable[object]) -> None:
    lines = sorted(json.dumps(value) + "\n" for value in values)
    write_shared(path, "".join(lines).encode())
