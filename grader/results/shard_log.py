"""Records which shards of a class have finished, so that a missing one is noticed.

Each shard writes shards/N-of-M.json in the lab's results folder when it starts, and
again when it finishes. Shards belong to the same run if they have the same number of
shards and the same fingerprint, which covers the submissions and the tests.
"""

import json
import time
from dataclasses import asdict, dataclass
from pathlib import Path

from grader.common.errors import GraderError
from grader.results.result import read_json, write_shared

FOLDER = "shards"
RECORDS = "[0-9]*-of-[0-9]*.json"  # the folder may also contain the user's own files


@dataclass(frozen=True)
class Record:
    part: int
    of: int
    fingerprint: str
    finished: bool
    time: float


def _write(out: Path, entry: Record) -> None:
    path = out / FOLDER / f"{entry.part}-of-{entry.of}.json"
    write_shared(path, json.dumps(asdict(entry)).encode())


def record(out: Path, part: int, of: int, fingerprint: str, finished: bool) -> None:
    _write(out, Record(part, of, fingerprint, finished, time.time()))


def _records(out: Path) -> list[Record]:
    """Returns all records, oldest first."""
    found = []
    for path in (out / FOLDER).glob(RECORDS):
        try:
            found.append(Record(**read_json(path) or {}))
        except (GraderError, TypeError):
            raise GraderError(
                f"{path} is damaged; delete it and grade that shard again"
            ) from None
    return sorted(found, key=lambda entry: entry.time)


def shard_count(out: Path) -> int:
    """Returns the number of shards in the latest run, or 0 if it was not sharded."""
    records = _records(out)
    return records[-1].of if records else 0


def unfinished(out: Path) -> list[int]:
    """Returns the shards of the latest run that have not finished."""
    records = _records(out)
    if not records:
        return []
    run = records[-1].of, records[-1].fingerprint
    done = {r.part for r in records if r.finished and (r.of, r.fingerprint) == run}
    return [part for part in range(1, run[0] + 1) if part not in done]


def clear(out: Path) -> None:
    for path in (out / FOLDER).glob(RECORDS):
        path.unlink(missing_ok=True)


def merge(out: Path, other: Path) -> None:
    """Adds the newer records from another machine's results folder."""
    for entry in sorted(_records(out) + _records(other), key=lambda entry: entry.time):
        _write(out, entry)
