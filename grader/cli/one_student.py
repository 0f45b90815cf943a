"""Turns an emailed archive, a file or a folder into an attempt by a known student."""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Source, Upload, person
from grader.common.text import format_names
from grader.intake.file_names import match_lab_file
from grader.intake.single_submission import is_loose_file
from grader.platforms import registry
from grader.results import attempt_log, file_store
from grader.results.reader import results_in
from grader.results.result import Result
from grader.rosters import matching, stored_roster
from grader.rosters.directory import Directory
from grader.scores import class_results
from labs.course.course_file import Course
from labs.course.lab import Lab
from labs.course.questions import FILE_NAME


def _with_login(source: Source, lab: Lab, out: Path) -> Source:
    """Names an individual submission after its author's login on the roster."""
    roster, name = stored_roster.load(lab, out, registry.PLATFORMS), source.student.name
    if roster is None:
        return source
    people = matching.match([matching.Assignment([source.student], roster)])
    author = next((p.student for p in people if p.lines and p.submissions), None)
    if author is None:
        raise GraderError(
            f"{name!r} does not identify a student on the roster; add --only LOGIN, or "
            "a current --roster"
        )
    known = author.login or author.email or author.id or name
    return replace(source, student=person(known))


def _counting_result(
    name: str, course: Course, lab: Lab, out: Path
) -> tuple[Result | None, bool]:
    """Returns the result that determines the named student's grade, if any, and whether
    a correction may replace it."""
    if not (out / "results").is_dir():
        return None, False
    course_results = class_results.read_leniently(course, lab, out, registry.PLATFORMS)
    rows = course_results.everybody
    if not Directory([[row.student] for row in rows]).find(name):
        return None, False
    row = class_results.named(rows, [name])[0]
    result = row.entries[0].result
    team = [each for each in rows if result and each.entries[0].result is result]
    roster = course_results[0].roster
    if result and registry.of_result(result).has_unknown_author(result, roster):
        team = [each for each in team if each.entries[0].adjustment.submission]
    is_own = any(each is row for each in team)
    if is_own and len(team) > 1:
        names = format_names(each.name for each in team)
        print(f"This attempt is for the whole team: {names}.")
    return result, is_own


def _replaced_file(path: Path, lab: Lab, stored: Sequence[str]) -> str:
    """Returns the name of the submission file that `path` replaces."""
    if path.name in (*stored, FILE_NAME):
        return path.name
    if name := match_lab_file(path.name, (*lab.files, *lab.needs)):
        return name
    raise GraderError(
        f"{path.name} is not a file of {lab.id}; check --lab, rename it to "
        f"{' or '.join((*lab.files, FILE_NAME))}, or pass the whole folder"
    )


def _completed(source: Source, result: Result, lab: Lab, out: Path) -> Source:
    """Adds missing files from their stored copies, so that a correction can omit
    unchanged files."""
    stored = {
        name: Upload(name, out / file_store.FOLDER / digest)
        for name, digest in result.stored.items()
    }
    if is_loose_file(source.path):
        file_store.files_of(out, result)  # reports a missing or damaged file
        name = _replaced_file(source.path, lab, list(stored))
        stored[name] = Upload(name, source.path)
        return replace(source, uploads=tuple(stored.values()))
    if not file_store.has_files(out, result):
        return source
    own = source.uploads or (Upload(source.path.name, source.path, is_folder=True),)
    earlier = (replace(each, attempt="stored") for each in stored.values())
    return replace(source, uploads=(*own, *earlier))


def as_attempt(
    source: Source, course: Course, lab: Lab, out: Path, is_only_lab: bool
) -> Source:
    """Treats a submission as a resubmission if its author already has a result."""
    source = replace(source, by_hand=source.path.name)
    result, is_own = _counting_result(source.student.name, course, lab, out)
    if not is_own:
        source = _with_login(source, lab, out)
        result, is_own = _counting_result(source.student.name, course, lab, out)
    if result is None:
        return source
    if is_own:
        source = replace(source, student=result.student)
    return _completed(source, result, lab, out) if is_only_lab else source


def contested(sources: Sequence[Source], lab: Lab, out: Path) -> dict[str, float]:
    """Finds the results that may compete with another attempt by the same student. Maps
    each result's name to the sort key of that student's latest upload."""
    stored = list(results_in(out))
    orders = {each.student.file: attempt_log.last_upload(each) for each in stored}
    found, file = {}, sources[0].student.file
    # Do not record a choice for a new student before the first download is graded,
    # because the uploads in that download may be older than this submission.
    has_download = any(each.receipt.platform for each in stored)
    if sources[0].by_hand and (file in orders or has_download):
        found[file] = orders.get(file, 0)
    students = [each.student for each in stored]
    students += [each.student for each in sources if each.student.file not in orders]
    assignment = matching.Assignment(
        students, stored_roster.load(lab, out, registry.PLATFORMS)
    )
    for owner in matching.match([assignment]):
        files = [students[i].file for i in owner.submissions.get(0, [])]
        if len(files) > 1:
            found |= dict.fromkeys(files, max(orders.get(each, 0) for each in files))
    return found
