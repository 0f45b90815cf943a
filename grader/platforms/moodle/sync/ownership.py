"""Decides whether this copy of a course folder is the one that writes to the site.

--start stores a random ID in the shared ledger and in the copy's untracked state, so a
clone lacks it. A copy of the whole folder has it, so the user's home folder also
records the owner's path. A folder at another path is the owner only if the original is
gone.
"""

import os
import secrets
from pathlib import Path
from urllib.parse import quote

from grader.exports import sync_state
from grader.exports.sync_state import SyncState
from grader.platforms.moodle.ledger import Ledger
from grader.results.result import write_shared


def _path_file(ledger: Ledger) -> Path:
    name = quote(ledger.assignment, safe="")
    return Path.home() / ".config/dynamo-labs/started" / name


def _record_path(ledger: Ledger, out: Path) -> None:
    write_shared(_path_file(ledger), os.fsencode(f"{ledger.owner} {out.resolve()}"))


def is_owner(ledger: Ledger, state: SyncState, out: Path) -> bool:
    file = _path_file(ledger)
    if not (state.owner and state.owner == ledger.owner and file.is_file()):
        return False
    owner, _, path = os.fsdecode(file.read_bytes()).partition(" ")
    if owner != state.owner:
        return False
    if sync_state.load(Path(path)).owner == owner:
        return out.samefile(path)
    _record_path(ledger, out)  # the folder has moved
    return True


def take(ledger: Ledger, state: SyncState, out: Path) -> None:
    ledger.owner = state.owner = secrets.token_hex(8)
    _record_path(ledger, out)
    state.save(out)
    ledger.save(out)
