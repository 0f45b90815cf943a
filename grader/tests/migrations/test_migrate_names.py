"""Tests the migration of results that the first release stored under upload names."""

import json
import shutil
from pathlib import Path

import pytest

from grader.common.students import safe_name
from grader.intake.find_submissions import find_by_file_name
from grader.results.result import next_path
from grader.scores import class_results
from grader.tests.support.course import Course, call, change_the_tests, grade
from tests.support import write_files

CANVAS = "lovelaceada_1001_90001_lab1"
LATE = "lovelaceada_LATE_1001_90007_lab1"
MOODLE = "Ada Lovelace_2001_assignsubmission_file_"


def store(course: Course, script: str, *names: str) -> None:
    """Stores a grade under each of the names, in the format of the first release."""
    course.add_submission("somebody", script)
    course.grade()
    path = course.out / "results/somebody.json"
    table = json.loads(path.read_text())
    for name in names:
        student = {"name": name, "file": safe_name(name), "id": "", "login": ""}
        older = {**table, "student": student | {"email": ""}}
        (path.parent / f"{safe_name(name)}.json").write_text(json.dumps(older))
    path.unlink()
    (course.submissions / "somebody/ring.c").unlink()
    (course.submissions / "somebody").rmdir()


def stored(course: Course) -> list[str]:
    return sorted(path.name for path in (course.out / "results").iterdir())


@pytest.mark.parametrize(
    "name, file", [(CANVAS, "canvas-1001"), (MOODLE, "moodle-2001")]
)
def test_regrading_does_not_duplicate_students(
    course: Course, name: str, file: str
) -> None:
    store(course, "Ring.Finds fail", name)
    course.add_submission(name)
    grade(course)
    assert stored(course) == [f"{file}.json"]
    result = course.result(file)
    assert (result.score, [old["score"] for old in result.history]) == (70, [60])
    assert len(class_results.rows([course.stored()])) == 1


def test_the_newest_graded_upload_becomes_the_grade(course: Course) -> None:
    """The newest graded upload counts, even if a later upload is refused."""
    store(course, "Ring.Finds fail", LATE, "hoppergrace_1002_90002_lab1")
    store(course, "", CANVAS)
    refused = f"{CANVAS.replace('90001', '90009')}.zip"
    (course.submissions / refused).write_bytes(b"PK but no zip")
    grade(course, status=1)
    ada, grace = course.result("canvas-1001"), course.result("canvas-1002")
    assert (ada.score, [old["score"] for old in ada.history]) == (60, [70])
    assert (grace.student.canvas, grace.score) == ("1002", 60)
    assert next_path(course.out / "results/canvas-1001.json").exists()
    assert not [file for file in stored(course) if "_" in file]


def test_results_are_not_migrated_for_an_unused_platform(course: Course) -> None:
    """A name that only looks like a Canvas name is kept if the class does not use
    Canvas."""
    store(course, "", CANVAS)
    before = Path(course.out / f"results/{CANVAS}.json").read_bytes()
    course.add_submission("ada")
    course.add_submission("bob")
    grade(course)
    assert (course.out / f"results/{CANVAS}.json").read_bytes() == before


def moodle_download(course: Course, *students: str) -> None:
    shutil.rmtree(course.submissions, ignore_errors=True)
    for student in students:
        course.add_submission(f"{student}_assignsubmission_file")
    assert call(course, "grade", str(course.submissions)) == 0


def test_moodle_results_stored_by_name_are_reused(course: Course) -> None:
    store(course, "Ring.Finds fail", "Jun Wei", "Ann Lee")
    before = stored(course)
    moodle_download(course, "Jun Wei_7309", "Ann Lee_7300")
    assert stored(course) == before
    assert len(course.result(safe_name("Jun Wei")).history) == 1
    moodle_download(course, "Jun Wei_7310")  # the result now has a participant number
    assert stored(course) == [*before, "moodle-7310.json"]
    moodle_download(course, "Jun Wei_7309", "Jun Wei_7310")
    assert stored(course) == [*before, "moodle-7310.json"]


def test_a_late_download_replaces_a_result_stored_by_name(course: Course) -> None:
    """The original download shows which participant the stored result belongs to."""
    store(course, "", "Jun Wei", "Ann Lee")
    for name in ("Jun Wei_7309", "Ann Lee_7300"):
        course.add_submission(f"{name}_assignsubmission_file")
    before, late = stored(course), course.root / "late"
    write_files(late, {"Jun Wei_7309_assignsubmission_file/ring.c": b"Ring.Finds fail"})
    assert call(course, "grade", str(late)) == 0
    assert stored(course) == before and course.result(safe_name("Jun Wei")).score == 60


@pytest.mark.parametrize(
    "name, path",
    [
        ("1-2 - Milo Arden - Oct 2, 2026 914 AM", "{}/ring.c"),
        ("Lab 1_marden_attempt_2026-09-30-10-00-00", "{}_ring.c"),
    ],
)
def test_results_from_a_platform_that_was_unknown(
    course: Course, name: str, path: str
) -> None:
    write_files(course.root / "names", {path.format(name): b""})
    (old,) = find_by_file_name(course.root / "names")
    store(course, "", old.student.name)
    write_files(course.submissions, {path.format(name): b""})
    change_the_tests(course)
    assert call(course, "regrade") == 0
    assert call(course, "grade", str(course.submissions)) == 0
    (row,) = class_results.rows([course.stored()])
    assert row.student.name in ("Milo Arden", "marden")


def test_a_partial_download_does_not_replace_a_possible_namesake(
    course: Course,
) -> None:
    store(course, "Ring.Finds fail", "Jun Wei", "Ann Lee")
    moodle_download(course, "Jun Wei_7310")
    assert course.result(safe_name("Jun Wei")).score == 60
    assert course.result("moodle-7310").score == 70
