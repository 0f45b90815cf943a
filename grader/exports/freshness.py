"""Detects gradebooks, import files and reports that no longer show the current grades.

These files exist both in each lab's folder and, for several labs, in the parent folder.
Each folder records a fingerprint of the grades from which its files were generated.
"""

import hashlib
import json
from collections.abc import Sequence
from functools import cached_property
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.results.result import read_json, write_shared
from grader.rosters import roster_file
from grader.rosters.roster import Roster
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults

NAME = ".generated.json"
GRADEBOOK, IMPORT_FILE = "gradebook.csv", "import.csv"
REPORTS, WITHHELD_REPORTS, FEEDBACK_ZIP = "students", "withheld", "feedback.zip"
LEADERBOARD = "leaderboard.html"
FORMAT = "2"  # change it if files that earlier releases generated must be replaced


def _state(entry: Entry, roster: Roster | None) -> str:
    work = [
        (result.student.file, result.graded_at, result.receipt.feedback)
        for result in filter(None, (entry.result, entry.newer))
    ]
    # Row numbers would change whenever another section is exported.
    who = [roster.students[line].key for line in entry.lines if roster], entry.team
    marks, notes = [mark.value for mark in entry.marks], entry.adjustment_notes
    notes += ["withheld"] * entry.adjustment.withhold + ["late"] * bool(entry.late)
    notes += ["chosen"] * entry.is_chosen + ["cut short"] * entry.is_cut_short
    notes += [mark.answer for mark in entry.marks if mark.answer]
    if not (work or notes or entry.has_marks):
        return ""
    notes += ["separate check-off"] * entry.separate_checkoff
    notes += map(str, entry.scheme.late_credit)
    return repr((who, work, entry.code_score, entry.max, marks, notes))


def recorded(path: Path) -> dict[str, str]:
    """Returns the fingerprint of each lab that a file was generated from, if known."""
    found = load(path.parent).get(path.name)
    return found if isinstance(found, dict) else {}


def load(folder: Path) -> dict[str, Any]:
    try:
        return read_json(folder / NAME) or {}
    except GraderError:
        return {}  # all files are then reported as outdated


def _store(folder: Path, key: str, value: object) -> None:
    write_shared(folder / NAME, json.dumps(load(folder) | {key: value}).encode())


def is_news(folder: Path, topic: str, text: str) -> bool:
    """Returns whether `text` differs from that of the previous call for this topic. It
    keeps unchanged advice from being printed on every run."""
    if latest_advice(folder, topic) == text:
        return False
    _store(folder, f"advice on {topic}", text)
    return bool(text)


def latest_advice(folder: Path, topic: str) -> str:
    return str(load(folder).get(f"advice on {topic}", ""))


def _has_no_rows(path: Path) -> bool:
    """An import file has no students once all grades have been imported."""
    if path.name != IMPORT_FILE:
        return False
    try:
        return not roster_file.read(path, ()).students
    except GraderError:
        return False


class Freshness:
    def __init__(self, course_results: Sequence[LabResults]) -> None:
        self.course_results = course_results

    @cached_property
    def fingerprints(self) -> dict[str, str]:
        rows, found = class_results.everybody(self.course_results), {}
        for index, each in enumerate(self.course_results):
            states = sorted(_state(row.entries[index], each.roster) for row in rows)
            choices = [*each.waivers, *sorted(each.confirmed | each.held_by_sync)]
            data = "".join([FORMAT, each.course.title, *states, *choices]).encode()
            sections = [each.roster, *each.roster.sections] if each.roster else []
            roster = b"".join(sorted(section.without_grades for section in sections))
            found[each.lab.id] = hashlib.sha256(data + roster).hexdigest()
        return found

    def labs_of(self, path: Path) -> Sequence[LabResults]:
        """Returns the labs that a generated file covers."""
        own = [each for each in self.course_results if each.folder == path.parent]
        return own or self.course_results

    def expected(self, path: Path) -> dict[str, str]:
        return {e.lab.id: self.fingerprints[e.lab.id] for e in self.labs_of(path)}

    def record(self, path: Path) -> None:
        _store(path.parent, path.name, self.expected(path))

    def is_current(self, path: Path) -> bool:
        return path.exists() and self.expected(path).items() <= recorded(path).items()

    def outdated(self) -> list[Path]:
        folders = {each.folder for each in self.course_results}
        folders |= {
            e.folder.parent for e in self.course_results if e.folder.name == e.lab.id
        }
        names = GRADEBOOK, IMPORT_FILE, REPORTS, FEEDBACK_ZIP, LEADERBOARD
        paths = [folder / name for folder in sorted(folders) for name in names]
        stale = (path for path in paths if path.exists() and not self.is_current(path))
        return [path for path in stale if not _has_no_rows(path)]
