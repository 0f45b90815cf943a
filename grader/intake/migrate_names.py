"""Migrates results that were stored under the names of uploads.

The first release of the grader used the entire upload name as the student's name, for
example `lovelaceada_1001_90001_lab1` from Canvas or `Ada
Lovelace_2001_assignsubmission_file_` from Moodle. Each later upload therefore counted
as a different student. Without this migration, regrading such a class would list its
students twice.
"""

import re
from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from grader.common.students import Student
from grader.intake.platforms import SCHEMES, Item
from grader.results import result as results

_UPLOAD_NAME = re.compile(r"_\d+_(?!.*\.next\.json$)")


def migrate(out: Path, students: Collection[Student]) -> None:
    """Moves results from upload names to student names, keeping older grades as
    history. A platform's results are migrated only if at least one of them belongs to
    one of `students`, which shows that the class uses that platform."""
    by_file = {student.file: student for student in students}
    items: list[Item] = []
    for path in sorted((out / "results").glob("[!.]*.json")):
        if (
            _UPLOAD_NAME.search(path.name)
            and (stored := results.load(path)) is not None
        ):
            # Make each name unique. Otherwise, only the newest of several uploads with
            # the same name would be kept.
            items.append(Item(f"{stored.student.name} {len(items)}", path, False))
    for scheme in SCHEMES:
        matching = [item for item in items if scheme.matches(item)]
        sources = scheme.read(matching) if matching else []
        if not any(source.student.file in by_file for source in sources):
            continue
        for source in sources:
            if source.problem is None:
                student = by_file.get(source.student.file, source.student)
                _merge(out, student, [u.path for u in reversed(source.uploads)])


def _merge(out: Path, student: Student, older: list[Path]) -> None:
    """Merges the results at `older` (oldest first) into one result with a history."""
    path = out / "results" / f"{student.file}.json"
    current = results.load(path)
    stored = [found for each in older if (found := results.load(each)) is not None]
    stored += [current] if current is not None else []
    grades = [each for each in stored if each.counts]
    last = (grades or stored)[-1]
    history = []
    for grade in grades[:-1]:
        history += [*grade.history, grade.summary()]
    history = (history + last.history)[-results.HISTORY_MAX :]
    kept = replace(last, student=student, history=history)
    results.Attempt(path, kept, False).save()
    # the newest submission has no grade
    if current is not None and current is not last:
        results.Attempt(path, current, True).save()
    for each in older:
        results.next_path(each).unlink(missing_ok=True)
        (out / "students" / f"{each.stem}.html").unlink(missing_ok=True)
        each.unlink()
