"""Tests adjustments, waived tests, and cells that the instructor changed by hand."""

import json
import re
from typing import Any

import pytest

from grader.cli.parser import main
from grader.common.errors import GraderError
from grader.common.paths import IMPLICIT_COURSE
from grader.decisions import adjustments
from grader.tests.support.course import (
    HIDDEN,
    PUBLIC,
    Course,
    as_earlier_release,
    call,
    change_the_tests,
    grade,
    gradebook,
    page,
    refuse,
)
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.imports import after_import
from tests.support import write_files


def test_adjustments_survive_a_regrade_and_are_shown(course: Course) -> None:
    for name in ("ada", "bob", "cyd"):
        course.add_submission(name, "Ring.Finds fail")
    refuse(course, "dan")
    grade(course)
    text = (
        '[ada]\nscore = 0\ncomment = "<b>Copied</b>"\n[bob]\nbonus = 12.5\n'
        "[cyd]\nexcused = true\n[dan]\nscore = 35\nbonus = -1\n"
    )
    (course.out / "adjustments.toml").write_text(text)
    change_the_tests(course)
    assert call(course, "regrade") == 0
    grade(course, "--again")
    assert (course.out / "adjustments.toml").read_text() == text
    want = {"ada": "0", "bob": "72.50", "cyd": "EX", "dan": "34"}
    assert gradebook(course) | want == gradebook(course)
    assert "set the score to 0. The tests gave 60." in page(course, "ada")
    assert "&lt;b&gt;Copied" in page(course, "ada") and "0 of 70" in page(course, "ada")
    assert "added 12.50 points" in page(course, "bob")
    assert "excused you" in page(course, "cyd")
    assert "subtracted 1 point." in page(course, "dan")
    assert "has no grade" not in page(course, "dan")
    assert call(course, "export", "gradescope") == 0
    table = json.loads((course.out / "gradescope/bob/results.json").read_text())
    assert table["score"] == 72.5 and "added 12.50" in table["tests"][-1]["output"]


def test_the_examples_in_the_template_are_valid(course: Course) -> None:
    adjustments.create(IMPLICIT_COURSE, course.out)
    assert adjustments.load(IMPLICIT_COURSE, course.out).students == {}
    text = re.sub(r"(?m)^# (?=\w+ = |\[)", "", adjustments.TEMPLATE)
    for encoding in ("utf-8", "utf-8-sig", "utf-16"):
        (course.out / "adjustments.toml").write_text(text, encoding, newline="\r\n")
        loaded = adjustments.load(IMPLICIT_COURSE, course.out)
        assert loaded.students["jdoe"].bonus == 5
        own = loaded.students["jdoe"]
        assert loaded.is_late(own, "2030-10-08T00:00:00", flagged=False)
        assert not loaded.is_late(own, "2030-10-07T23:59:59", flagged=True)


@pytest.mark.parametrize(
    "text, words",
    [
        ("score = 0", "outside a student's section"),
        ("[j.doe]\nscore = 0", r'needs quotes, as in \["j.doe"\]'),
        ("[ada]\nbonsu = 1", "'bonsu' is unknown; use bonus"),
        ('[ada]\nscore = "5"', "score must be a number"),
        ("[ada]\nscore = nan", "score must be a number"),
        ("[ada]\nscore = true", "score must be a number"),
        ("[ada]\nscore = -5", "use bonus to subtract"),
        ("[ada]\nscore = 1\n[ada]\nscore = 2", "is 1 in .* and 2 in .*delete one"),
        ("[bo]\n[ada]\nscore = 1\nscore = 2", "line 4: .*appears twice"),
        ("[ada]\nbonus = 1,5\n[bo]", "line 2: 'bonus = 1,5' .*decimal point"),
        ("[ada]\nbonus = .5", "decimal point"),
        ("[ada]\nbonus =", "add a value"),
        ("[ada]\nexcused = True", "lower case"),
        ("[ada]\n<<<<<<< HEAD\nbonus = 1", "merge conflict"),
        ("[ada]\ncomment = “Nice”", "straight double quotes"),
        ('due = "Monday"', "without quotes"),
        ("due = 2026-09-30 23:59", "with seconds"),
        ("{\\rtf1 ", "save it as plain text"),
    ],
)
def test_an_invalid_adjustment_is_explained(
    course: Course, text: str, words: str
) -> None:
    (course.root / "adjustments.toml").write_text(text)
    with pytest.raises(GraderError, match=words):
        adjustments.load(IMPLICIT_COURSE, course.root)


# ---- Cells ----


def collect(course: Course, cell: str | None, *words: str) -> str:
    """Exports a gradebook with this cell for Ada, or reuses the last export if `cell`
    is None. Returns her cell after the import."""
    export, target = course.root / "canvas.csv", course.root / "import.csv"
    if cell is not None:
        export.write_text(
            f"Student,ID,SIS Login ID,Section,Lab 1\nAda,1,ada,S,{cell}\n"
            "Points Possible,,,,70\n"
        )
    assert call(course, "collect", f"--roster={export}", f"--to={target}", *words) == 0
    return after_import(export.read_text(), target)[1][4]


def submit(course: Course, failures: int) -> None:
    course.add_submission("ada", "".join(f"{n} fail\n" for n in PUBLIC[:failures]))
    grade(course)


def test_only_cells_that_the_grader_wrote_are_overwritten(
    course: Course, capsys: Any
) -> None:
    submit(course, 3)
    assert collect(course, "") == "40"
    submit(course, 2)
    assert collect(course, "40.00", "--keep-scores") == "40.00"
    assert collect(course, None) == collect(course, None) == "50"
    assert collect(course, "40") == "50"  # the correction has not been imported yet
    assert collect(course, "50") == "50"
    # The instructor restores an older grade by hand, although the grader once wrote it.
    capsys.readouterr()
    assert collect(course, "40") == "40"
    assert "Ada (kept 40, graded 50)" in capsys.readouterr().err
    assert collect(course, "EX") == "EX"
    assert collect(course, "EX", "--overwrite=ada") == "50"


def test_a_cell_typed_by_hand_is_kept_even_if_it_equals_the_grade(
    course: Course,
) -> None:
    submit(course, 1)
    assert collect(course, "60.00") == "60.00"
    submit(course, 0)
    assert collect(course, "60.00") == "60.00"


def test_an_imported_grade_that_no_longer_exists_is_listed(
    course: Course, capsys: Any
) -> None:
    course.add_submission("bob")
    grade(course)
    (course.out / "adjustments.toml").write_text('[ada]\nsubmission = "bob"')
    assert collect(course, "") == "70"
    (course.out / "adjustments.toml").write_text("")
    assert collect(course, "70") == "70"
    assert "Ada (clear the 70 that you imported earlier)" in capsys.readouterr().err


def test_a_teammate_keeps_a_claimed_submission_without_a_roster(course: Course) -> None:
    course.add_submission("ada")
    course.add_submission("bob", "Ring.Finds fail")
    grade(course)
    (course.out / "adjustments.toml").write_text('[bob]\nsubmission = "ada"')
    assert call(course, "report") == 0
    rows = (course.out / "gradebook.csv").read_text().splitlines()[2:]
    assert [row.split(",")[::5][:2] for row in rows] == [["ada", "70"], ["bob", "70"]]


# ---- Replacing the roster ----

CANVAS = "Student,ID,SIS Login ID,Section,Lab 1\nAda,1,ada,S,\nBob,2,bob,S,\n"


def cells(course: Course, roster: str) -> list[str]:
    path, target = course.root / "roster.csv", course.root / "import.csv"
    path.write_text(roster)
    assert (
        call(course, "collect", f"--roster={path}", f"--to={target}", "--no-scale") == 0
    )
    return [row[-1] for row in after_import(roster, target)[1:]]


def test_github_logins_survive_a_new_roster(course: Course) -> None:
    course.add_submission("lab1-ringmaster", "Ring.Finds fail")
    course.add_submission("lab1-octo")
    path = course.root / "classroom.csv"
    path.write_text(
        "identifier,github_username,name\nada,ringmaster,\nb@x.example,octo,"
    )
    grade(course, f"--roster={path}")
    roster = CANVAS.replace(",bob,", ",b@x.example,")
    assert cells(course, roster) == cells(course, roster) == ["60", "70"]


def test_groups_survive_a_new_roster_and_their_latest_upload_counts(
    course: Course,
) -> None:
    files = {"pair1_1_5001_ring.c": b"", "pair1_2_5009_ring.c": b"Ring.Finds fail"}
    write_files(course.submissions, files)
    path = course.root / "groups.csv"
    path.write_text("Login,Group\nada,Pair 1\nbob,Pair 1\n")
    grade(course, f"--roster={path}")
    assert cells(course, CANVAS) == ["60", "60"]


def test_adjustments_may_name_a_student_who_has_left(course: Course) -> None:
    write_files(course.submissions, {"bob_2_5001_ring.c": b""})
    grade(course)
    assert cells(course, CANVAS + "Cy,3,cy,S,\n") == ["", "70", ""]
    text = '[bob]\nbonus = 1\n[cy]\nexcused = true\n[ada]\nsubmission = "bob"\n'
    (course.out / "adjustments.toml").write_text(text)
    assert cells(course, CANVAS.replace("Bob,2,bob,S,\n", "")) == ["70"]


def test_a_worksheet_is_not_stored_for_the_wrong_lab(course: Course) -> None:
    for lab in ("lab1", "lab2"):
        (course.out / lab / "results").mkdir(parents=True)
    path = course.root / "worksheet.csv"
    path.write_text("Identifier,Grade,Maximum Grade\nParticipant 1,,20\n")
    assert main(["collect", f"--out={course.out}", f"--roster={path}"]) == 2
    assert not list(course.out.rglob(".roster.csv"))


# ---- Unfair tests ----


def test_a_test_is_dropped_passed_and_restored(course: Course, capsys: Any) -> None:
    course.add_submission("ada", f"{HIDDEN[0]} fail\nRing.Finds fail")
    course.add_submission("bob")
    grade(course)
    stored = (course.out / "results/ada.json").read_bytes()

    def scores(*words: str) -> list[str]:
        assert call(course, "report", *words) == 0
        return [gradebook(course)[n] for n in ("    Points Possible", "ada", "bob")]

    assert scores(f"--drop-test={HIDDEN[0]}") == ["50", "40", "50"]
    assert "40 of 50" in page(course, "ada") and "dropped this" in page(course, "ada")
    assert "Hidden test 2 (part B)" in page(course, "ada")
    assert HIDDEN[0] not in page(course, "ada")
    assert f"{HIDDEN[0]} is now dropped" in capsys.readouterr().err
    assert scores(f"--pass-test={HIDDEN[0]}") == ["70", "60", "70"]
    assert (course.out / "results/ada.json").read_bytes() == stored
    change_the_tests(course)
    assert call(course, "regrade") == 0
    assert scores() == ["70", "60", "70"]
    assert scores(f"--restore-test={HIDDEN[0]}") == ["70", "40", "70"]
    assert call(course, "report", "--drop-test=Ring.Find") == 2
    assert "did you mean Ring.Finds?" in capsys.readouterr().err
    assert call(course, "report", *(f"--drop-test={n}" for n in PUBLIC + HIDDEN)) == 2
    assert scores() == ["70", "40", "70"]


def test_an_override_keeps_its_percentage_when_a_test_is_dropped(
    course: Course,
) -> None:
    submit(course, 0)
    (course.out / "adjustments.toml").write_text("[ada]\nscore = 35")
    assert (
        collect(course, "", f"--drop-test={HIDDEN[0]}", "--no-scale") == "25"
    )  # of 50


def test_a_waived_test_causes_no_deduction(course: Course) -> None:
    text = course.lab.path.read_text()
    course.lab.path.write_text("harm_share = 0.5\n" + text)
    course.add_submission("ada", "Ring.Finds harm lost write")
    grade(course)
    assert gradebook(course)["ada"] == "35"
    grade(course, "--pass-test=Ring.Finds")
    assert gradebook(course)["ada"] == "70"


def test_a_test_can_be_dropped_on_gradescope(course: Course) -> None:
    folder = course.root / "autograder"
    (folder / "submission").mkdir(parents=True)
    (folder / "submission/ring.c").write_text("Ring.Finds fail")
    words = [f"--lab={course.lab.path}", f"--folder={folder}", *course.flags()]
    assert (
        main(["gradescope-run", *words, "--drop-test=Ring.Finds"], FakeBackend()) == 0
    )
    table = json.loads((folder / "results/results.json").read_text())
    assert table["score"] == sum(test["max_score"] for test in table["tests"]) == 60


@pytest.mark.parametrize("earlier_release", [False, True])
def test_deleting_a_test_from_lab_toml_keeps_the_numbers(
    course: Course, capsys: Any, earlier_release: bool
) -> None:
    course.add_submission("ada")
    grade(course)
    if earlier_release:
        as_earlier_release(course)
    table = rf'\[\[test\]\]\nname = "{HIDDEN[0]}"\n(.+\n)+'
    course.lab.path.write_text(re.sub(table, "", course.lab.path.read_text()))
    assert call(course, "regrade", "--update=points", "--confirm-rules") == 0
    assert call(course, "report") == 0
    assert re.findall(r"Hidden test \d", page(course, "ada")) == ["Hidden test 2"]
    assert call(course, "diff") == 0
    assert f"{HIDDEN[0]}: 20 -> -" in capsys.readouterr().out
    assert "Grades that fell" not in (course.out / "overview.html").read_text()
    check = ["check", f"--lab={course.lab.path}", f"--judges={course.root / 'judge'}"]
    assert (main(check), main([*check, "--strict"])) == (0, 1)


def test_fractional_points_add_up_exactly(course: Course) -> None:
    text = course.lab.path.read_text().replace("points = 10", "points = 0.1")
    course.lab.path.write_text(text.replace("points = 20", "points = 0.2"))
    course.add_submission("ada")
    grade(course)
    assert (course.result("ada").score, course.result("ada").max) == (0.7, 0.7)


def test_the_gradebook_is_never_replaced_by_an_import_file(course: Course) -> None:
    submit(course, 0)
    collect(course, "70")
    before = (course.out / "gradebook.csv").read_bytes()
    assert call(course, "collect", f"--roster={course.root / 'canvas.csv'}") == 0
    assert (course.out / "gradebook.csv").read_bytes() == before
