"""Tests marks for written work and check-offs."""

import csv
import json
import zipfile
from pathlib import Path
from typing import Any

import pytest

from grader.report.pages.marks_table import table_to_paste
from grader.scores import class_results
from grader.tests.support.course import Course, call, grade, page, refuse
from tests.support import write_files

MARKS = """
[written.1]
points = 2
ada = 1.5
bob = 2
[checkoff]
points = 8
ada = 8
bob = ""
"""
CANVAS = (
    "Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (77)\n"
    "    Points Possible,,,,,20\n"
    '"Okoro, Ada",501,,ada,,\n"Lind, Bob",502,,bob,,\n'
)


def write(course: Course, text: str) -> None:
    (course.out / "adjustments.toml").write_text(text)


def table(path: Path) -> dict[str, list[str]]:
    rows = csv.reader(path.read_text().splitlines())
    return {row[0].strip(): row[5:] for row in rows}


def report(course: Course, text: str, *words: str) -> dict[str, list[str]]:
    write(course, text)
    assert call(course, "report", *words) == 0
    return table(course.out / "gradebook.csv")


@pytest.fixture
def graded(course: Course) -> Course:
    course.add_submission("ada", "Ring.Finds fail")
    course.add_submission("bob")
    grade(course)
    return course


def test_marks_are_in_the_gradebook_and_the_pages(graded: Course) -> None:
    titles = ["Code (lab1)", "Written question 1 (lab1)", "Check-off (lab1)"]
    assert report(graded, MARKS) == {
        "Name": ["Lab 1: The ring", *titles],
        "Points Possible": ["80", "70", "2", "8"],
        "ada": ["69.50", "60", "1.50", "8"],
        "bob": ["", "70", "2", "not marked"],
    }
    assert "69.50 of 80" in page(graded, "ada")
    assert "<b>1.50 of 2</b>Written question 1" in page(graded, "ada")
    assert "no total yet" in page(graded, "bob")
    assert "<b>not marked</b>Check-off" in page(graded, "bob")
    assert "Check-off not marked (1)" in (graded.out / "overview.html").read_text()
    assert call(graded, "export", "gradescope") == 0
    exported = json.loads((graded.out / "gradescope/ada/results.json").read_text())
    assert exported["score"] == sum(t["score"] for t in exported["tests"]) == 69.5
    assert not (graded.out / "gradescope/bob").exists()


def test_tables_without_points_change_nothing(graded: Course) -> None:
    def outputs() -> list[bytes]:
        names = ("gradebook.csv", "overview.html", "students/ada.html")
        return [(graded.out / name).read_bytes() for name in names]

    report(graded, "")
    before = outputs()
    report(graded, '[written.1]\nada = ""\n[checkoff]\nbob = ""\n')
    assert outputs() == before


def test_an_unmarked_student_is_not_exported(graded: Course, capsys: Any) -> None:
    roster, target = graded.root / "export.csv", graded.root / "import.csv"
    roster.write_text(CANVAS)
    for text, bob in ((MARKS, None), (MARKS.replace('""', "0"), ["18"])):
        write(graded, text)
        assert call(graded, "collect", f"--roster={roster}", f"--to={target}") == 0
        cells = table(target)
        assert (cells["Okoro, Ada"], cells.get("Lind, Bob")) == (["17.38"], bob)
        assert ("1 not marked: Lind, Bob" in capsys.readouterr().err) == (not bob)


@pytest.mark.parametrize(
    "more, words, cells",
    [
        ("[ada]\nscore = 35", [], ["44.50", "35"]),
        ("[ada]\nbonus = 3", [], ["72.50", "63"]),
        ("[ada]\nbonus = -65", [], ["9.50", "0"]),
        ("[ada]\nexcused = true", [], ["EX", "EX"]),
        ("", ["--drop-test=Ring.Opens"], ["59.50", "50"]),
    ],
)
def test_marks_combine_with_other_decisions(
    graded: Course, more: str, words: list[str], cells: list[str]
) -> None:
    assert report(graded, MARKS + more, *words)["ada"][:2] == cells


def test_marks_of_a_refused_submission_wait_for_a_score(course: Course) -> None:
    refuse(course, "ada")
    course.add_submission("bob")
    grade(course)
    assert report(course, MARKS)["ada"] == ["", "", "1.50", "8"]
    assert "Marks without a score (1)" in (course.out / "overview.html").read_text()
    assert report(course, MARKS, "--zero-refused")["ada"][0] == "9.50"


def test_a_team_shares_only_its_written_marks(course: Course) -> None:
    write_files(course.submissions, {"okoroada_501_9001_ring.c": b""})
    roster = write_files(course.root, {"export.csv": CANVAS.encode()}) / "export.csv"
    grade(course, f"--roster={roster}")
    text = MARKS.replace("bob = 2\n", "") + '[bob]\nsubmission = "ada"\n'
    assert report(course, text)["Lind, Bob"] == ["", "70", "1.50", "not marked"]
    with zipfile.ZipFile(course.out / "feedback.zip") as archive:
        (shared,) = (archive.read(name).decode() for name in archive.namelist())
    assert "Written question 1" in shared and "Check-off" not in shared
    rows = class_results.rows([course.stored()])
    lines = [table_to_paste(t, 1, rows).count("#") for t in ("written.2", "checkoff")]
    assert lines == [1, 2]


def test_students_may_be_named_like_the_tables(course: Course) -> None:
    for name in ("written", "checkoff"):
        course.add_submission(name)
    grade(course)
    text = "[written]\nscore = 1\n[checkoff]\nscore = 2\n"
    cells = report(course, text)
    assert (cells["written"][0], cells["checkoff"][0]) == ("1", "2")
    cells = report(course, text + "[written.2]\npoints = 3\nwritten = 3\ncheckoff = 0")
    assert (cells["written"][0], cells["checkoff"][0]) == ("4", "2")


@pytest.mark.parametrize(
    "text, message",
    [
        ("[written.1]\nada = 1", "points = 2 below [written.1]"),
        ("[checkoff]\nada = 1", "points = 2 below [checkoff]"),
        ("[checkoff]\npoints = 0\nada = 0", "need a positive maximum"),
        ("[checkoff]\npoints = 2\nada = 3", '"ada" is 3; it must be from 0 to points'),
        ("[checkoff]\npoints = 2\nada = -1", "it must be from 0 to points = 2"),
        ('[checkoff]\npoints = 2\nada = "1/2"', "must be a number"),
        ("[checkoff]\npoints = 2\nada = true", "must be a number"),
        ("[checkoff]\npoints = 2\nada = nan", "must be a number"),
        ("[checkoff]\npoints = 2\na.okoro = 1", 'needs quotes, as in "a.okoro" = 1'),
        ("[checkoff]\npoints = 2\nadda = 1", "remove that line (similar names: ada)"),
        ("[checkoff]\npoints = 2\nada = 1\nAda = 2", "has two lines for ada"),
        ("[checkoff]\npoints = 2\nada = 1\nada = 2", "appears twice"),
        ("[written.4]\npoints = 2", "[written.4] is unknown; use [written.1]"),
        ("[written]\npoints = 2", "[written] is unknown; use [written.1]"),
        ("[check-off]\npoints = 2", "'check-off' is not a table of marks"),
        ("written_points = 2", "'written_points' is not a table of marks"),
    ],
)
def test_mistakes_are_explained(
    graded: Course, text: str, message: str, capsys: Any
) -> None:
    write(graded, text)
    assert call(graded, "collect") == 2
    (line,) = capsys.readouterr().err.splitlines()
    assert message in line


def test_a_pasted_table_is_accepted(course: Course) -> None:
    for name in ("ada", "bob", "points", "j.doe", 'José "Pepe" \\ 😀'):
        course.add_submission(name)
    grade(course)
    write(course, '[written.3]\npoints = 4\n"j.doe" = 1.25')
    rows = class_results.rows([course.stored()])
    text = table_to_paste("written.3", 2, rows)
    cells = report(course, text.replace('= ""', "= 3"))
    marks = sorted(row[2] for row in list(cells.values())[1:])
    assert marks == ["1.25", "3", "3", "3", "3", "4"]
