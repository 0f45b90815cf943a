"""Results that are stored under the names of uploads.

The first grader took `lovelaceada_1001_90001_lab1`, from Canvas's download, or `Ada
Lovelace_2001_assignsubmission_file_`, from Moodle's export, for a student's name, and
each later upload for another student. If a class is graded again, its students would be
there twice.
"""

import re
from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from grader.common.students import Student
from grader.intake.platforms import FORMS, Item
from grader.results import result as results

_NAMED = re.compile(r"_\d+_(?!.*\.next\.json$)")


def migrate(out: Path, students: Collection[Student]) -> None:
    """Stores such results under their students' names, as earlier grades, if these
    `students` show that the class is handed in through that platform."""
    today = {student.file: student for student in students}
    items: list[Item] = []
    for path in sorted((out / "results").glob("[!.]*.json")):
        if _NAMED.search(path.name) and (stored := results.load(path)) is not None:
            # Numbered, as of uploads with one name only the newest would be read.
            items.append(Item(f"{stored.student.name} {len(items)}", path, False))
    for form in FORMS:
        own = [item for item in items if form.fits(item)]
        sources = form.read(own) if own else []
        if not any(source.student.file in today for source in sources):
            continue
        for source in sources:
            if source.problem is None:
                student = today.get(source.student.file, source.student)
                _join(out, student, [u.path for u in reversed(source.uploads)])


def _join(out: Path, student: Student, older: list[Path]) -> None:
    """Makes the results at these paths, the oldest first, one with its history."""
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
    if current is not None and current is not last:  # a newer one that was refused
        results.Attempt(path, current, True).save()
    for each in older:
        results.next_path(each).unlink(missing_ok=True)
        (out / "students" / f"{each.stem}.html").unlink(missing_ok=True)
        each.unlink()
