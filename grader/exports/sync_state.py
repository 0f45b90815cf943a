"""Stores the state of sync for this copy of a lab's folder, in an untracked file."""

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from grader.common.errors import GraderError
from grader.results.result import read_json, write_shared

NAME = ".local/sync.json"


@dataclass
class SyncState:
    owner: str = ""  # the random ID that --start gave this copy
    runs: int = 0
    filter: str = ""  # the instructor's filter on the site, until it has been restored
    succeeded: float = 0  # the Unix time of the last successful run
    failed: float = 0  # the Unix time of the last failed run
    error: str = ""
    items: list[str] = field(default_factory=list)  # what is left to decide
    printed: list[str] = field(default_factory=list)  # the last items or error shown

    def save(self, out: Path) -> None:
        write_shared((out / NAME).with_name(".gitignore"), b"*\n")
        write_shared(out / NAME, json.dumps(asdict(self), indent=1).encode())


def load(out: Path) -> SyncState:
    try:
        return SyncState(**read_json(out / NAME) or {})
    except (GraderError, TypeError):
        return SyncState()  # the next run asks for --start
