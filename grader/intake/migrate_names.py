"""Finds results that earlier releases stored under other names.

The first release of the grader used the entire upload name as the student's name, for
example `lovelaceada_1001_90001_lab1` from Canvas or `Ada
Lovelace_2001_assignsubmission_file_` from Moodle. Each later upload therefore counted
as a different student. Without this migration, regrading such a class would list its
students twice.

Later releases stored a Moodle student under the name alone, without the participant
number. Such results stay where they are.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Platform, Source, Student, safe_name
from grader.intake.items import Item
from grader.intake.platforms import SCHEMES
from grader.results import result as results
from grader.results.reader import load_lazily, results_in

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
    for scheme in (SCHEMES[Platform.CANVAS], SCHEMES[Platform.MOODLE]):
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


def with_stored_names(out: Path, sources: Sequence[Source]) -> list[Source]:
    """Returns the sources of a complete download. A Moodle student whose result is
    stored under the student's name is given that file name again."""
    moodle = [s.student for s in sources if s.receipt.platform == Platform.MOODLE]
    if not moodle:
        return list(sources)
    names = Counter(student.name for student in moodle)
    # A name identifies a student only if this download contains everybody from the
    # earlier download. Otherwise it may contain just that student's namesake.
    partial = {
        result.folder
        for result in results_in(out)
        if not result.student.participant and result.student.name not in names
    }

    def stored_name(student: Student) -> str:
        name = student.name.removesuffix(f" {student.participant}")
        numbered = safe_name(f"{name} {student.participant}")
        if (out / "results" / f"{numbered}.json").exists():
            return numbered
        bare = safe_name(name if " " in name else f"{name} of Moodle")
        stored = load_lazily(out / "results" / f"{bare}.json")
        if stored is None:
            return student.file
        if stored.student.participant:
            same = stored.student.participant == student.participant
        else:
            same = names[student.name] == 1 and stored.folder not in partial
        return bare if same else student.file

    return [
        replace(s, student=replace(s.student, file=stored_name(s.student)))
        if s.receipt.platform == Platform.MOODLE
        else s
        for s in sources
    ]
