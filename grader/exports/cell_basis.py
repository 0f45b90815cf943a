"""Records the inputs from which an exported cell was computed. Any copy of the results
folder can then explain why the cell changed, or detect that an input is missing."""

import json
from collections.abc import Iterator
from functools import cached_property
from typing import NamedTuple

from grader.common.text import number
from grader.decisions import decision_files
from grader.results import attempt_log, score
from grader.scores import grade_changes
from grader.scores.entries import Entry, LabResults, Row
from grader.scores.grade_changes import Grade


class Basis(NamedTuple):
    value: str
    grade: Grade
    excused: bool
    column: str
    scale: str  # the column's maximum, and whether the score was scaled to it
    files: list[str]  # mark and adjustment files, relative to the lab's folder
    since: float  # identifies the version of the attempt log
    accepted: bool = False  # --overwrite has accepted the loss of any inputs


def parse(text: str) -> Basis:
    """Raises ValueError or TypeError for a damaged record."""
    raw = Basis(*json.loads(text))
    files, since = list(map(str, raw.files)), float(raw.since)
    return raw._replace(grade=Grade(*raw.grade), files=files, since=since)


def explain(old: Basis | None, new: Basis) -> str:
    """Explains why a previously exported cell has changed."""
    if new.excused or old and old.excused:
        return "now excused" if new.excused else "no longer excused"
    if old is None:
        return "the old value is from a version of the kit that recorded no reasons"
    found = list(grade_changes.reasons(old.grade, new.grade))
    if old.scale != new.scale:
        found.append("the column's maximum or --no-scale changed")
    return "; ".join(found) or "the platform shows a rounded value"


class Inputs:
    """The inputs to one lab's gradebook cells, as found in this results folder."""

    def __init__(
        self, lab_results: LabResults, column: str, maximum: float | None, scaled: bool
    ) -> None:
        self.lab_results, self.out = lab_results, lab_results.folder
        self.column, self.target = column, maximum if scaled else None
        self.scale = number(maximum or 0) + ("" if scaled else " unscaled")
        paths = {line.path for line in decision_files.read(self.out).values()}
        self.files = sorted(path.relative_to(self.out).as_posix() for path in paths)

    @cached_property
    def versions(self) -> dict[str, float]:
        results = self.lab_results.results
        return {r.student.file: attempt_log.current(r).since for r in results}

    def basis(self, entry: Entry, value: str) -> Basis:
        grade = grade_changes.grade_of(entry, json.dumps(self.lab_results.waivers))
        excused, since = entry.adjustment.excused, self.versions.get(grade.author, 0)
        where = self.column, self.scale, self.files
        return Basis(value, grade, excused, *where, float(since))

    @cached_property
    def history(self) -> list[dict[str, Grade]]:
        return grade_changes.history(self.out)

    def recovered(self, row: Row, value: str) -> Basis | None:
        """Uses the grade log to reconstruct the Basis for a value that was exported by
        an earlier release."""
        keys = list(grade_changes.keys_of(row))
        for old in (each[key] for each in self.history for key in keys if key in each):
            points = old.total or 0, old.total_max, self.target or old.total_max
            if old.total is not None and number(score.scaled(*points)) == value:
                return Basis(value, old, False, self.column, self.scale, [], 0.0)
        return None

    def missing(self, old: Basis, new: Basis) -> Iterator[str]:
        """Yields any missing files that could explain why a cell changed."""
        before, now = old.grade, new.grade
        if _decisions(old) != _decisions(new) or before.tests == now.tests:
            lost = (name for name in old.files if not (self.out / name).exists())
            yield from (f"{self.out.name}/{name}" for name in lost)
        name = f"results/{before.author}.json"
        if before.author and not (self.out / name).exists():
            yield f"{self.out.name}/{name}"
        elif self.versions.get(before.author, old.since) < old.since:
            # Two copies of the folder may have graded the same attempt at different
            # times.
            if before.submission != now.submission:
                yield f"a newer version of {self.out.name}/{name}"


def _decisions(basis: Basis) -> object:
    grade = basis.grade
    return basis.excused, grade.author, grade.adjustment, grade.marks
