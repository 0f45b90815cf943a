"""Stores every sheet that was drawn, together with its key.

A sheet may have been printed, so its record is never changed or deleted. The record's
name is STUDENT.SUBMISSION.HASH.json, where HASH covers its contents. Two copies of a
folder therefore merge without conflicts, and a directory listing reveals outdated keys.
"""

import json
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from hashlib import sha256
from pathlib import Path

from grader.checkoffs.folder import FOLDER
from grader.common import other_rules
from grader.common.errors import StoreError
from grader.common.students import safe_name
from grader.common.text import format_names
from grader.results.result import Result, write_shared
from grader.scores.class_results import everybody
from grader.scores.entries import LabResults, Row

RECORDS = f"{FOLDER}/records"
NO_SUBMISSION = "none"
_NAMES = "[!.]*.*.*.json"


@dataclass(frozen=True, order=True)
class Record:
    number: int  # how many sheets the student had before this one
    file: str  # the student's file name when the sheet was drawn
    serial: str
    seed: int  # the value of --seed
    submission: str
    fingerprint: str
    # The rendered pages, which do not change when the kit is updated.
    sheet: str
    key: str
    points: float = 0  # the total that the pages show, or 0 if they show none


def submission_of(result: Result | None) -> str:
    """Returns a hash of the submitted code. A regrade does not change it."""
    if result is None or not result.stored:
        return NO_SUBMISSION
    return sha256(json.dumps(result.stored, sort_keys=True).encode()).hexdigest()[:12]


def _owners(rows: Sequence[Row]) -> dict[str, str]:
    """Maps each file name that a student may have had to the current one. Until they
    submit, students' files are named after an identifier from the roster."""
    aliases: list[tuple[str, str]] = []
    for row in rows:
        own = row.student
        names = set(map(safe_name, {own.login, own.email, own.id, own.name} - {""}))
        names.update(result.student.file for result in row.results)
        aliases += [(name, own.file) for name in names]
    counts = Counter(alias for alias, _ in aliases)
    unique = {alias: file for alias, file in aliases if counts[alias] == 1}
    return unique | {row.student.file: row.student.file for row in rows}


def _load(path: Path) -> Record:
    try:
        return Record(**json.loads(path.read_bytes()))
    except (OSError, ValueError, TypeError, RecursionError):
        raise StoreError(
            f"cannot read {path}; restore it, or delete it to draw the sheet again"
        ) from None


class Records:
    """One lab's records. `by_student` groups them by student, oldest first."""

    def __init__(self, out: Path, rows: Sequence[Row]) -> None:
        self.out = out
        self.by_student: dict[str, list[Record]] = {r.student.file: [] for r in rows}
        self.holders: dict[str, str] = {}  # the student who has each fingerprint
        owners = _owners(rows)
        for record in sorted(map(_load, (out / RECORDS).glob(_NAMES))):
            self._insert(owners.get(record.file, record.file), record)

    def _insert(self, file: str, record: Record) -> Record:
        own = self.by_student.setdefault(file, [])
        for each in own:
            if (each.serial, each.seed) == (record.serial, record.seed):
                return each
        own.append(record)
        self.holders[record.fingerprint] = file
        return record

    def add(self, record: Record) -> Record:
        """Stores a record and returns it, or returns an equivalent existing one."""
        stored = self._insert(record.file, record)
        if stored is record:
            data = (json.dumps(asdict(record), indent=1) + "\n").encode()
            name = f"{record.file}.{record.submission}.{sha256(data).hexdigest()[:12]}"
            write_shared(self.out / RECORDS / f"{name}.json", data)
        return stored

    def current(self, row: Row, seed: int) -> Record | None:
        """Returns the student's sheet for this seed and the current submission."""
        wanted = seed, submission_of(row.entries[0].result)
        own = self.by_student[row.student.file]
        return next((r for r in own if (r.seed, r.submission) == wanted), None)


def outdated_warnings(course_results: Sequence[LabResults]) -> list[str]:
    """Warns about students who have keys, but none for their current submission."""
    rows, warnings = everybody(course_results), []
    owners = _owners(rows)
    for index, lab_results in enumerate(course_results):
        drawn: dict[str, set[str]] = {}
        for path in (lab_results.folder / RECORDS).glob(_NAMES):
            file, submission, _ = path.stem.rsplit(".", 2)
            drawn.setdefault(owners.get(file, file), set()).add(submission)
        names = [
            row.name
            for row in rows
            if row.student.file in drawn
            and submission_of(row.entries[index].result) not in drawn[row.student.file]
        ]
        if names:
            version = f" of {other_rules.release(lab_results.lab)}"
            version = "" if lab_results.lab.has_current_rules else version
            warnings.append(
                f"the check-off keys for {lab_results.lab.id} are not based on the "
                f"current submissions of {format_names(names)}. Run the checkoffs "
                f"command{version} to add new sheets; it keeps the existing ones."
            )
    return warnings
