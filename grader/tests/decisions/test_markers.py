"""Tests marks that come from several markers, or that were given for older work."""

import csv
import shutil

import pytest

from grader.tests.support.course import call
from tests.support import write_files

STALE = "Changed since you marked or scored it"


@pytest.fixture
def graded(course):
    for student in ("ada", "bob"):
        course.add_submission(student, student)
    assert call(course, "grade", str(course.submissions)) == 0
    return course


def totals(course, *words):
    assert call(course, "collect", *words) == 0
    rows = list(csv.reader((course.out / "gradebook.csv").read_text().splitlines()))
    return [row[5] for row in rows[2:]]


@pytest.mark.parametrize("second", ["adjustments.toml", "marks/ben.toml"])
def test_two_markers_fill_in_the_same_block(graded, second):
    files = {"adjustments.toml": b'[written.1]\npoints = 2\nada = 1\nbob = ""\n'}
    block = '[written.1]\r\npoints = 2\r\nada = ""\r\nbob =\xa02\r\n'.encode()
    write_files(graded.out, files | {second: files.get(second, b"") + block})
    assert totals(graded) == ["71", "72"]


@pytest.mark.parametrize(
    "name, text, words",
    [
        ("ben.toml", "[checkoff]\nada = 2", ["adjustments.toml", "ben.toml", "delete"]),
        ("ben.toml", "[checkoff]\nbo = 2", ['ben.toml: in [checkoff], "bo"']),
        ("ben.toml.txt", "", ["does not end in .toml"]),
    ],
)
def test_errors_name_the_markers_file(graded, capsys, name, text, words):
    ours = {"adjustments.toml": b"[checkoff]\npoints = 4\nada = 1"}
    write_files(graded.out, ours | {f"marks/{name}": text.encode()})
    assert call(graded, "collect") == 2
    message = capsys.readouterr().err
    assert all(word in message for word in words), message


def test_add_merges_marks_and_reports_conflicts(graded, capsys):
    theirs = shutil.copytree(graded.out, graded.root / "theirs")
    (graded.out / "adjustments.toml").write_text("[checkoff]\npoints = 4\nada = 1")
    (theirs / "adjustments.toml").write_text(
        '[bob]\nbonus = 10\ndue = 2030-01-01\ncomment = """a\n[b] \U0001f44d"""\n'
        "[checkoff]\npoints = 4\nada = 2\nbob = 3"
    )
    for _ in range(2):
        assert totals(graded, f"--add={theirs}") == ["71", "83"]
        assert '"ada" in [checkoff] (1, theirs 2)' in "".join(capsys.readouterr())
    assert len(list((graded.out / "marks").iterdir())) == 1


def test_a_default_mark_covers_students_without_a_check_off(graded):
    text = "[checkoff]\npoints = 4\neverybody_else = 4\nada = 1"
    (graded.out / "adjustments.toml").write_text(text)
    assert totals(graded) == ["71", "74"]


@pytest.mark.parametrize(
    "typed, file, flagged",
    [
        ("[written.1]\npoints = 2\nada = 0\nbob = 0", "answers.md", True),
        ("[written.1]\npoints = 2\nada = 0\nbob = 0", "answers.pdf", True),
        ("[written.1]\npoints = 2\nada = 0\nbob = 0", "ring.c", False),
        ("[checkoff]\npoints = 2\nada = 0\nbob = 0", "ring.c", True),
        ("[ada]\nscore = 0", "ring.c", True),
        ("[ada]\nscore = 0", "answers.md", False),
    ],
)
def test_a_resubmission_flags_the_decisions_that_it_affects(
    graded, capsys, typed, file, flagged
):
    # The new student is unknown until the download is graded.
    (graded.out / "adjustments.toml").write_text(typed + "\n[cyd]\nbonus = 1")
    graded.add_submission("cyd")
    (graded.submissions / "ada" / file).write_text("New work")
    assert call(graded, "grade", str(graded.submissions)) == 0
    totals(graded)
    output = capsys.readouterr().err
    assert (STALE in output, f"{STALE}: ada (" in output) == (flagged, flagged)
    totals(graded, "--confirm-marks=ada")
    totals(graded)
    assert STALE not in capsys.readouterr().err


def test_a_score_above_the_maximum_is_pointed_out(graded, capsys):
    (graded.out / "adjustments.toml").write_text("[ada]\nscore = 85")
    assert totals(graded) == ["85", "70"]
    assert "Above the maximum: ada (85 of 70)" in capsys.readouterr().err
