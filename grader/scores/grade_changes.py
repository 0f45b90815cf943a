"""Reports every grade that has changed since the previous command.

Each copy of a results folder has its own snapshot of the grades, which git ignores.
Changes that come from an edited file or from a colleague are therefore reported too.
A new clone has no snapshot, and starts from a log of changes that all copies share.
Each batch of changes gets a file named after its hash, so two copies never conflict.
"""

import json
import os
from collections.abc import Iterator, Sequence
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from grader.common.errors import GraderError
from grader.common.text import format_names, number, one_line
from grader.results.provenance import SOURCE_GROUPS
from grader.results.result import Result, read_json, write_shared
from grader.rosters.roster import Formats
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults, Row
from labs.course.course_file import Course
from labs.course.lab import Lab

SNAPSHOT = ".local/grades.json"
LOG = ".grade-log"
# The reasons why the same files can get another score.
REGRADES = {
    "release": "regraded with release {}",
    "tests": "regraded with changed tests",
    "support": "regraded with a changed grader or reference solution",
    "options": "regraded with other options",
    "seed": "regraded with another seed",
    "points": "the points changed",
    "compiler": "regraded with another compiler",
}


class Grade(NamedTuple):
    """A student's grade and the inputs used to compute it."""

    code: float | None
    code_max: float
    total: float | None
    total_max: float
    tests: float | None
    author: str
    submission: str
    waivers: str
    adjustment: list[float | None]  # the score, the bonus and, if it is set, the total
    marks: list[float | None]  # each mark, followed by its maximum
    # The grading inputs, keyed as in REGRADES. Older records lack them.
    run: dict[str, str] = {}
    late: list[float | None] = []  # a LateCredit, if the upload was late

    @property
    def is_typed(self) -> bool:
        """Whether the instructor's score or total has replaced the tests' points."""
        score, _, *total = self.adjustment
        return score is not None or bool(total)

    @property
    def mark_values(self) -> list[float]:
        return [value for value in self.marks[::2] if value is not None]

    @property
    def mark_maximums(self) -> list[float]:
        return [value for value in self.marks[1::2] if value is not None]


def _run_of(result: Result | None) -> dict[str, str]:
    if result is None or result.provenance is None:
        return {}
    origin, points = result.provenance, [each.points for each in result.outcomes]
    inputs = {
        "options": origin.options,
        "seed": result.seed,
        "points": repr([round(float(each), 6) for each in points]),
        "compiler": origin.compiler,
    }
    short = {k: sha256(text.encode()).hexdigest()[:8] for k, text in inputs.items()}
    sources = {"tests": origin.tests, "support": origin.support}
    return {"release": origin.release, **sources, **short}


def _regrade_reasons(old: Grade, new: Grade) -> list[str]:
    if not new.run:
        return ["a regrade or a change of the points"]
    if old.submission != new.submission:
        return [REGRADES["points"]]
    changed = [key for key in REGRADES if old.run.get(key) != new.run.get(key)]
    if "release" in changed:  # which accounts for the changed sources
        changed = [key for key in changed if key not in SOURCE_GROUPS]
    if not old.run:
        changed = ["release", *(["points"] if old.code_max != new.code_max else [])]
    found = [REGRADES[key].format(new.run.get(key)) for key in changed]
    return found or ["the same tests were run again, or a scoring rule changed"]


def grade_of(entry: Entry, waivers: str) -> Grade:
    score, result, own = entry.breakdown, entry.result, entry.adjustment
    return Grade(
        score.code,
        score.code_max,
        score.score,
        score.max,
        score.tests,
        result.student.file if result else "",
        result.submission[:12] if result else "",
        waivers,
        [own.score, own.bonus, *([] if own.total is None else [own.total])],
        [each for mark in entry.marks for each in (mark.typed, mark.max)],
        _run_of(result),
        list(entry.lateness.credit) if any(score.late) and entry.lateness else [],
    )


def _from_marks(grade: Grade) -> float:
    return round((grade.total or 0) - (grade.code or 0), 4)


def reasons(old: Grade, new: Grade) -> Iterator[str]:
    if old.author != new.author:
        yield "another submission counts" if new.author else "no submission matches"
    elif old.submission != new.submission:
        yield "another attempt was graded"
    is_same_work = (old.author, old.submission) == (new.author, new.submission)
    if old.waivers != new.waivers:
        yield "a test was dropped, passed or restored"
    elif is_same_work and {old.tests, new.tests} == {None, 0}:
        yield "--zero-refused was added or removed"
    elif old.code_max != new.code_max or is_same_work and old.tests != new.tests:
        yield from _regrade_reasons(old, new)
    if old.adjustment != new.adjustment:
        yield "the score or bonus was edited"
    if old.late != new.late:
        yield "the late credit changed"
    has_totals = None not in (old.total, new.total) and old.late == new.late
    if len(old.marks) == len(new.marks) and old.mark_maximums != new.mark_maximums:
        yield "the points for marks changed"
        if any(new.mark_values) and old.mark_values == new.mark_values:
            yield "the marks were not scaled, so check the points line in their file"
    elif old.marks != new.marks or has_totals and _from_marks(old) != _from_marks(new):
        is_removed = len(new.marks) < len(old.marks)
        yield "a mark no longer counts" if is_removed else "the marks changed"


def _change(old: Grade, new: Grade) -> tuple[float, str]:
    """Returns the change in the score as a fraction of the maximum, and a description.
    Compares only the code scores while marks are still missing."""
    before, old_max, after, new_max = old.code, old.code_max, new.code, new.code_max
    has_marks = old.mark_values or new.mark_values
    if has_marks and new.total is not None and old.total is not None:
        before, old_max = old.total, old.total_max
        after, new_max = new.total, new.total_max
    if before is None or not (old_max and new_max):
        return 0, ""
    now = "no grade" if after is None else f"{number(after)}/{number(new_max)}"
    text = f"from {number(before)}/{number(old_max)} to {now}"
    return round((after or 0) / new_max - before / old_max, 6), text


def keys_of(row: Row) -> Iterator[str]:
    """Yields a student's identifiers, starting with the most stable one."""
    stored = row.student.json()
    for kind in ("canvas", "id", "login", "email", "file"):
        if value := stored[kind]:
            yield f"{kind} {value}"


def _load(paths: Sequence[Path]) -> dict[str, Grade]:
    """Loads a snapshot or replays the log files. A null entry deletes a grade."""
    try:
        rows = {k: row for path in paths for k, row in (read_json(path) or {}).items()}
        return {key: Grade(*row) for key, row in rows.items() if row is not None}
    except (GraderError, TypeError):
        return {}  # a damaged file must not stop the grading


def _log_files(out: Path) -> list[Path]:
    return sorted((out / LOG).glob("[0-9]*.json"))


def history(out: Path) -> list[dict[str, Grade]]:
    """Returns the logged batches of changed grades, newest first."""
    return [_load([path]) for path in reversed(_log_files(out))]


def _save(out: Path, grades: dict[str, Grade]) -> None:
    files = _log_files(out)
    logged = _load(files)
    changed = [key for key in logged | grades if logged.get(key) != grades.get(key)]
    if changed:
        data = json.dumps({key: grades.get(key) for key in changed}).encode()
        name = f"{len(files):05}-{sha256(data).hexdigest()[:8]}.json"
        write_shared(out / LOG / name, data)
    # The snapshot comes last, so that an interrupted command is repeated in full.
    write_shared((out / SNAPSHOT).with_name(".gitignore"), b"*\n")
    write_shared(out / SNAPSHOT, json.dumps(grades).encode())


def update(lab_results: LabResults, entries: Sequence[tuple[Row, Entry]]) -> list[str]:
    """Takes a new snapshot and returns the lines to print. Each lowered grade gets its
    own line, while raised grades are grouped by reason."""
    out, waivers = lab_results.folder, json.dumps(lab_results.waivers)
    snapshot = _load([out / SNAPSHOT])
    before, after, lines = snapshot or _load(_log_files(out)), {}, []
    raised: dict[str, list[str]] = {}
    for row, entry in entries:
        old = next(filter(None, map(before.get, keys_of(row))), None)
        new = grade_of(entry, waivers)
        if old and new.author in lab_results.with_other_points:
            new = old  # the new grade is unknown until the regrade
        if old and entry.has_withheld_marks and new.code == old.code:
            new = old  # the new total is unknown until the new answer is marked
        if old and old.total is not None and new.total is None and new.code == old.code:
            new = old  # compare with the last known total once the marks are complete
        if new.code is not None:
            after[next(keys_of(row))] = new
        if old and old != new and not entry.adjustment.excused:
            (amount, text), why = _change(old, new), "; ".join(reasons(old, new))
            text = f"{one_line(row.name)}, {text}"
            if amount < 0:
                lines.append(f"Lowered in {entry.lab.id}: {text} ({why})")
            elif amount > 0:
                raised.setdefault(why, []).append(text)
    lines += [
        f"Raised in {lab_results.lab.id}: {format_names(texts, limit=None)} ({why})"
        for why, texts in raised.items()
    ]
    if after != snapshot and os.access(out, os.W_OK):
        _save(out, after)
    return lines


def ensure_snapshot(course: Course, lab: Lab, out: Path, formats: Formats) -> None:
    """Creates the initial snapshot for a folder that an earlier release wrote."""
    has_grades = (out / SNAPSHOT).exists() or _log_files(out)
    if (out / "results").is_dir() and not has_grades:
        found = class_results.read_leniently(course, lab, out, formats)
        update(found[0], [(row, row.entries[0]) for row in found.everybody])
