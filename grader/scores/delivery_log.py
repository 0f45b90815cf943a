"""Stores the records of a lab's exports and deliveries.

Each line of the log is [kind, key, time, value]. git merges two copies by keeping the
lines of both, so a key may have several records, which their times put in order.
"""

import json
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, TypeVar

from grader import migrations
from grader.common.errors import GraderError
from grader.results import json_lines

NAME = "deliveries.jsonl"
Row = tuple[str, str, float, Any]
Records = Callable[[str], list[tuple[str, Any]]]  # a kind's keys and values
T = TypeVar("T")


def _rows(out: Path) -> list[Row]:
    found = [*migrations.earlier_deliveries(out), *json_lines.read(out / NAME)]
    rows = [(kind, key, float(when), value) for kind, key, when, value in found]
    return sorted(rows, key=lambda row: row[2])


def load(out: Path, parse: Callable[[Records], T]) -> T:
    """Calls `parse` with a function that returns all records of a given kind, oldest
    first."""
    try:
        rows = _rows(out)
        return parse(lambda kind: [(r[1], r[3]) for r in rows if r[0] == kind])
    except (AttributeError, LookupError, TypeError, ValueError):
        raise GraderError(
            f"cannot read {out / NAME}; restore it, or delete it, after which grades "
            "that are already on your platform count as somebody else's"
        ) from None


def save(out: Path, **kinds: Mapping[str, object]) -> None:
    """Replaces all records of the given kinds. An unchanged record keeps its time, so
    that it does not override a colleague's change in a merge."""
    rows = _rows(out)
    latest = {row[:2]: row for row in rows}
    now = max([time.time(), *(row[2] + 0.001 for row in rows)])  # tolerates clock skew
    rows = [row for row in rows if row[0] not in kinds]
    for kind, values in json.loads(json.dumps(kinds)).items():
        for key, value in values.items():
            old = latest.get((kind, key))
            rows.append(old if old and old[3] == value else (kind, key, now, value))
    json_lines.write(out / NAME, rows)
    migrations.delete_earlier_deliveries(out)
