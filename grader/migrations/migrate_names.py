"""Finds results that were stored under other names than a student now has.

The first release of the grader used the entire upload name as the student's name, for
example `lovelaceada_1001_90001_lab1` from Canvas or `Ada
Lovelace_2001_assignsubmission_file_` from Moodle. Each later upload therefore counted
as a different student. Without this migration, regrading such a class would list its
students twice.

Later releases stored a Moodle student under the name alone, without the participant
number. Such results stay where they are.
"""

import re
from collections.abc import Collection, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Source, Student, safe_name
from grader.intake.downloads import Download
from grader.intake.find_submissions import find_submissions
from grader.intake.items import Item
from grader.results import result as results
from grader.results.reader import load_lazily, results_in
from grader.results.result import Result

_UPLOAD_NAME = re.compile(r"_\d+_(?!.*\.next\.json$)")
_BLACKBOARD_NAME = re.compile(r".+?_([^_]+)_attempt_\d{4}-")
_BRIGHTSPACE_NAME = re.compile(r"(\d+)-\d+ - (.+?) - \w+\.? \w+,? \d{4} \d")


def rename_results(
    out: Path, students: Collection[Student], platforms: Sequence[Download]
) -> None:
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
    for platform in (each for each in platforms if each.name in ("Canvas", "Moodle")):
        sources = platform.read(platform.select(items))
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


def _numbers(sources: Sequence[Source]) -> dict[str, set[str]]:
    """Maps each name in a Moodle download to its participant numbers."""
    found: dict[str, set[str]] = {}
    for source in sources:
        if source.receipt.platform == "Moodle":
            found.setdefault(source.student.name, set()).add(source.student.participant)
    return found


def _recovered_numbers(
    out: Path, sources: Sequence[Source], platforms: Sequence[Download]
) -> dict[str, set[str]]:
    """Returns the possible participant numbers of each result that lacks one.

    The numbers come from the result's own download or else from `sources`. A download
    is used only if it has most of the students who were graded together. A download of
    a few late submissions could contain just a student's namesake.
    """
    by_download: dict[str, list[Student]] = {}
    for result in results_in(out):
        if not result.student.participant:
            by_download.setdefault(result.folder, []).append(result.student)
    found = {}
    for folder, students in by_download.items():
        try:
            original = (
                find_submissions(Path(folder), platforms).sources if folder else []
            )
        except GraderError:
            original = []
        for numbers in (_numbers(sources), _numbers(original)):
            known = {s.file: numbers[s.name] for s in students if s.name in numbers}
            if 2 * len(known) > len(students):
                found.update(known)
    return found


def with_stored_names(
    out: Path, sources: Sequence[Source], platforms: Sequence[Download]
) -> list[Source]:
    """Returns `sources`, updated so that Moodle students who have already been graded
    keep the names of their existing result files."""
    if not _numbers(sources):
        return list(sources)
    recovered = _recovered_numbers(out, sources, platforms)

    def stored_name(student: Student) -> str:
        name = student.name.removesuffix(f" {student.participant}")
        numbered = safe_name(f"{name} {student.participant}")
        if (out / "results" / f"{numbered}.json").exists():
            return numbered
        bare = safe_name(name if " " in name else f"{name} of Moodle")
        stored = load_lazily(out / "results" / f"{bare}.json")
        if stored is None or (out / "results" / f"{student.file}.json").exists():
            return student.file
        numbers = recovered.get(bare, {stored.student.participant})
        return bare if numbers == {student.participant} else student.file

    return [
        replace(s, student=replace(s.student, file=stored_name(s.student)))
        if s.receipt.platform == "Moodle"
        else s
        for s in sources
    ]


def _current_file(upload_name: str) -> str:
    """Converts the name of a result that an earlier release named after a Blackboard or
    Brightspace upload to the current naming scheme. Returns "" for any other name."""
    if found := _BLACKBOARD_NAME.match(upload_name):
        return safe_name(found[1])
    found = _BRIGHTSPACE_NAME.match(upload_name)
    return safe_name(f"{found[2]} {found[1]}") if found else ""


def superseded(stored: Sequence[Result]) -> set[str]:
    """Returns the file names of results whose student has since been graded under
    another name. That happens when Canvas reveals anonymous students, and after earlier
    releases, which did not know Brightspace, Blackboard or Moodle's numbers."""
    current = [result for result in stored if result.receipt.platform]
    if not current:
        return set()
    uploads = {r.receipt.upload for r in current if r.student.canvas} - {""}
    work = {(r.student.name, r.submission) for r in current if r.student.participant}
    files = {result.student.file for result in current}

    def is_superseded(result: Result) -> bool:
        name = result.student.name
        if result.receipt.platform:
            return result.student.is_anonymous and result.receipt.upload in uploads
        return (name, result.submission) in work or _current_file(name) in files

    return {result.student.file for result in stored if is_superseded(result)}
