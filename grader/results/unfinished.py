"""Records the submissions that a grade command has accepted but not yet graded.

Without this record, a student whom an interrupted run did not reach would appear to
have submitted nothing, or nothing new. Shards use shard_log.py instead.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from grader.common.errors import GraderError
from grader.common.students import Source
from grader.results import attempts
from grader.results.result import read_json, write_shared

NAME = "unfinished.json"


class Waiting(NamedTuple):
    file: str
    name: str
    download: str
    order: float
    file_time: str
    by_hand: bool

    def is_covered_by(self, other: Waiting) -> bool:
        """Returns whether `other` is the same submission or a later one."""
        if (self.download, self.order) == (other.download, other.order):
            return True
        is_later = (other.order, other.file_time) >= (self.order, self.file_time)
        return self.by_hand == other.by_hand and is_later


def _waiting(source: Source, download: Path) -> Waiting:
    student, receipt = source.student, source.receipt
    when = attempts.order(receipt), receipt.file_time
    name = download.resolve().name
    return Waiting(student.file, student.name, name, *when, bool(source.by_hand))


def load(out: Path) -> list[Waiting]:
    try:
        table = read_json(out / NAME)
        rows = [] if table is None else table["submissions"]
        return [
            Waiting(
                str(file),
                str(name),
                str(download),
                float(order),
                str(time),
                bool(by_hand),
            )
            for file, name, download, order, time, by_hand in rows
        ]
    except (GraderError, KeyError, TypeError, ValueError):
        raise GraderError(
            f"{out / NAME} is damaged; delete it, and grade the latest download again"
        ) from None


def _save(out: Path, waiting: Sequence[Waiting]) -> None:
    if waiting:
        table = {"submissions": sorted(set(waiting))}
        write_shared(out / NAME, json.dumps(table).encode())
    else:
        (out / NAME).unlink(missing_ok=True)


def add(out: Path, sources: Sequence[Source], download: Path) -> None:
    _save(out, [*load(out), *(_waiting(each, download) for each in sources)])


def remove(out: Path, sources: Sequence[Source], download: Path) -> None:
    done = {each.student.file: _waiting(each, download) for each in sources}
    rest = [
        w for w in load(out) if not (w.file in done and w.is_covered_by(done[w.file]))
    ]
    _save(out, rest)


def report_marker(out: Path, file: str) -> Path:
    """Returns the path of the marker for a student's unfinished log and failure
    reports, which are written after the grade has been stored."""
    return out / "logs" / f".{file}.unfinished"
