"""Tests how check-off marks reach the gradebook: in their own column or from a file."""

import re
from datetime import timedelta
from pathlib import Path

import pytest

from grader import __version__
from grader.platforms.registry import PLATFORMS
from grader.report.pages.marks_file import prepare_marks
from grader.rosters import columns
from grader.scores import class_results
from grader.tests.support import term
from grader.tests.support.course_folder import GOOD, OUT, decide, edit, grade, roster
from grader.tests.support.imports import after_import
from grader.tests.support.moodle_site import Moodle
from labs.course import course_file
from labs.course.lab_loader import lab_of

SETTINGS, IMPORT = Path("course.toml"), Path("../import.csv")
MARKS = OUT / "marks/checkoff-lab1.toml"
HEADER = "Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (77)"
STUDENTS = "Ávila,501,,avila,A,\nBob,502,,bob,A,\n"
ONE_COLUMN = f"{HEADER}\nPoints Possible,,,,,140\n{STUDENTS}"
TWO_COLUMNS = f"{HEADER},Lab 1 check-off (78)\nPoints Possible,,,,,100,40\n{STUDENTS}"
UNPUBLISHED = ONE_COLUMN.replace("140", "100")
WARNING = re.compile("Warning: (the |')")
KEY = "column_includes_checkoff"


def state(value):
    edit(SETTINGS, "[lab1]", f"[lab1]\n{KEY} = {value}")


def question(points, number=1):
    return f"[written.{number}]\npoints = {points}\neverybody_else = {points}\n"


@pytest.fixture
def collect(run, fall):
    """Grades two perfect submissions. Returns a function that exports their cells, and
    checks that the output contains `says`."""

    def cells(export, *words, says="", column=5):
        output = run("collect", roster(export), f"--to={IMPORT}", *words)
        assert says in output and (says or not WARNING.search(output)), output
        return [row[column] for row in after_import(export, IMPORT)[2:]]

    edit(SETTINGS, "[lab1]", "[lab1]\ncheckoff = 40")
    grade(run, {"avila/ring.c": GOOD, "bob/ring.c": GOOD})
    return cells


def prepare():
    course = course_file.load(SETTINGS.resolve())
    found = class_results.read_leniently(
        course, course.chosen_labs()[0], OUT, PLATFORMS
    )
    return prepare_marks(found[0], found.everybody)


@pytest.mark.parametrize(
    "kind", [term.Canvas, Moodle, term.Brightspace, term.Blackboard]
)
def test_a_checkoff_with_a_late_penalty_and_an_extension(run, fall, kind):
    def submit(person, days):
        time = term.DUE + timedelta(days=days)
        attempt = term.Attempt(person, person.number, time, "ring.c", "int good;")
        platform.attempts[1].append(attempt)

    def pass_on(*words):
        run("grade", platform.download(1), "--lab=lab1", "--no-report")
        output = run("collect", "--roster", platform.export(1), "--to", IMPORT, *words)
        assert "exclude the check-off. Enter its marks in" in output
        assert "Raised" not in output and "Lowered" not in output
        platform.upload(1, IMPORT)

    edit(SETTINGS, "[lab1]", "[lab1]\ncheckoff = 40")
    platform = kind(fall.parent)
    platform.names[1], platform.maximum = "Lab 1: Check-off", 100
    punctual, late, extended = platform.enrolled = term.PEOPLE[:3]
    submit(punctual, -1)
    submit(late, 1)
    pass_on()
    assert prepare().startswith("the check-off's own column")
    platform.cells |= {(1, late.number): "86.00", (1, extended.number): "0.00"}
    platform.cells |= {(2, punctual.number): "31.00", (2, late.number): "40.00"}
    decide(f'["{extended.login}"]\ndue = 2026-10-07')
    submit(extended, 5)
    pass_on("--lab=lab1", "--overwrite", extended.login)
    cells = list(map(platform.grades, platform.enrolled))
    assert cells == [["100.00", "31.00"], ["86.00", "40.00"], ["100.00", ""]]


@pytest.mark.parametrize(
    "own, other, matches",
    [
        ("Lab 2 (1)", "lab02_checkoff (2)", True),
        ("Lab 2 (1)", "Check Off (Lab 2) (2)", True),
        ("Lab 2 (1)", "Check-off 2 (3)", True),
        ("Lab 2 (1)", "Lab 20 check-off (2)", False),
        ("Lab 2 (1)", "Check-off (2)", False),
        ("Lab 2 (1)", "Homework 2 check-off (2)", False),
        ("Lab 2 (1)", "Lab 2 quiz Points Grade <Category:Check-offs>", False),
        ("Lab 3: Quorums (1)", "Lab 3 check-off (2)", True),
        ("Lab 3: Quorums (1)", "Lab 2 check-off (2)", False),
        ("Lab 2: Quorums (without check-off) (1)", "Quorums check-off (2)", True),
        ("Voting (1)", "Voting check-off (2)", True),
    ],
)
def test_titles_of_the_column(own, other, matches):
    found = columns.find_checkoff([own, other], lab_of("lab2"), own)
    assert found == (other if matches else "")
    assert not columns.is_checkoff(own)


def test_the_two_columns_are_never_confused(run, collect):
    only = ONE_COLUMN.replace("Lab 1 (77)", "Lab 1: The ring check-off (77)")
    assert collect(only, says="so one was added", column=6) == ["100", "100"]
    assert collect(TWO_COLUMNS, says="in the column 'Lab 1 check-off") == ["100", "100"]
    assert "check-off" not in IMPORT.read_text()
    assert "own column" in prepare() and not MARKS.exists()
    larger = TWO_COLUMNS.replace("100", "140")
    assert collect(larger, says=f"{KEY} = true") == ["140", "140"]
    run("report", "--lab=lab1")
    assert "checkoffs --lab lab1" in (OUT / "overview.html").read_text()
    page = (OUT / "students/bob.html").read_text()
    assert "100 of 100</b>points, without the check-off" in page
    decide("[checkoff]\nbob = 30")
    assert collect(UNPUBLISHED, says=f"To count them, set {KEY} = true")[1] == "100"
    state("true")
    assert collect(UNPUBLISHED, says="now includes the check-off")[1] == "92.86"


def test_a_missing_column_decides_nothing(collect):
    assert collect(UNPUBLISHED) == collect(TWO_COLUMNS) == ["100", "100"]


def test_marks_in_the_kit_make_a_new_lab_a_sum(collect):
    decide("[checkoff]\neverybody_else = 26")
    assert collect(UNPUBLISHED)[0] == "90"
    decide("")
    assert collect(UNPUBLISHED, says="was first exported that way")[0] == "71.43"


def test_a_failed_export_decides_nothing(run, collect):
    run("collect", roster(ONE_COLUMN), "--overwrite=nobody", status=2)
    assert collect(UNPUBLISHED) == ["100", "100"]


@pytest.mark.parametrize(
    "marks, value, cell",
    [
        (question(30) + question(10, 2), "false", "140"),
        (question(20), "true", "105"),  # the second question is not marked yet
        (question(40) + "[checkoff]\neverybody_else = 22", "true", "126"),
    ],
)
def test_an_ambiguous_maximum_needs_the_key(run, collect, marks, value, cell):
    decide(marks)
    assert KEY in run("collect", roster(ONE_COLUMN), f"--to={IMPORT}", status=2)
    assert not IMPORT.exists() and not (OUT / ".checkoff-column").exists()
    state(value)
    assert collect(ONE_COLUMN)[0] == cell


def test_the_key_overrides_the_maximum_and_is_remembered(run, collect):
    state("false")
    assert collect(ONE_COLUMN, says="seems to include") == ["140", "140"]
    run("init", "../spring", "--course=.")
    assert f"{KEY} = false" in Path("../spring/course.toml").read_text()
    edit(SETTINGS, f"\n{KEY} = false", "")
    assert collect(ONE_COLUMN, says="seems to include") == ["140", "140"]
    state('"no"')
    assert "to be true or false" in run("collect", status=2)


@pytest.mark.parametrize("is_older_folder", [False, True])
def test_an_exported_lab_switches_only_on_request(collect, is_older_folder):
    assert collect(ONE_COLUMN)[0] == "100"
    if is_older_folder:
        (OUT / ".checkoff-column").unlink()
    assert collect(TWO_COLUMNS, says=f"{KEY} = false")[0] == "71.43"
    decide("[checkoff]\neverybody_else = 26")
    assert collect(TWO_COLUMNS, "--overwrite=all", says="may count twice")[0] == "90"
    decide("")
    state("false")
    assert collect(TWO_COLUMNS, "--overwrite=all", says="now excludes")[0] == "100"
    assert collect(TWO_COLUMNS)[0] == "100"


@pytest.mark.parametrize("later", [question(5), question(40), ""])
def test_a_question_is_not_mistaken_for_an_exported_checkoff(collect, later):
    export = ONE_COLUMN if later == question(40) else UNPUBLISHED
    edit(SETTINGS, "\ncheckoff = 40", "")
    decide(question(40))
    before = collect(export)
    edit(SETTINGS, "[lab1]", "[lab1]\ncheckoff = 40")
    decide(later)
    assert collect(export) == before


def test_an_older_export_keeps_its_meaning_without_its_marks(collect):
    decide("[checkoff]\neverybody_else = 26")
    collect(UNPUBLISHED)
    (OUT / ".checkoff-column").unlink()
    for path in OUT.glob("results/*.json"):
        edit(path, f'"{__version__}+', '"2.4.0+')
    decide("")
    assert collect(UNPUBLISHED, says="was first exported that way")[0] == "71.43"


def test_a_checkoff_column_with_another_maximum_is_reported(collect):
    export = TWO_COLUMNS.replace(",40", ",100")
    collect(export, says="is worth 100 points, but the check-off sheets are worth 40")


@pytest.mark.parametrize("other", ["Lab 1: Oral", "Lab 1: The ring", "The ring"])
def test_two_possible_columns_need_a_choice(run, collect, other):
    export = TWO_COLUMNS.replace("Lab 1 check-off", other)
    assert "--column" in run("collect", roster(export), status=2)
    collect(TWO_COLUMNS)
    assert collect(export) == ["100", "100"]  # the check-off's column was renamed


def test_column_wins_over_a_misleading_title(collect):
    export = UNPUBLISHED.replace("Lab 1", "Lab 1 (check-off required)")
    column = "--column=Lab 1 (check-off required)"
    assert collect(export, "--lab=lab1", column) == collect(export) == ["100", "100"]


def test_a_kept_cell_is_listed_until_it_gets_a_later_change(run, collect):
    def output(cell, *words):
        export = UNPUBLISHED.replace("bob,A,", f"bob,A,{cell}")
        return run("collect", roster(export), *words)

    collect(UNPUBLISHED)
    assert "1 kept: Bob" in output(90)
    decide("[bob]\nbonus = -3.5")
    notice = "kept 90, but the grade changed from 100 to 96.50, by -3.50"
    for who in ("bob", "all"):
        assert "2 graded" in output(90, "--overwrite", who)  # this is never imported
        assert notice in output(90) and notice in output(90)
    assert "1 kept: Bob" in output(86.5)
    decide("[bob]\nbonus = 1")
    assert "from 96.50 to 101, by +4.50" in output(80)


def test_a_checkoff_can_be_removed_and_added_before_it_is_held(collect):
    decide('[checkoff]\npoints = 40\nbob = ""', "marks/checkoff.toml")
    assert prepare().endswith("marks/checkoff.toml")
    edit(SETTINGS, "\ncheckoff = 40", "")
    assert collect(TWO_COLUMNS) == ["100", "100"]
    edit(SETTINGS, "[lab1]", "[lab1]\ncheckoff = 40")
    assert collect(TWO_COLUMNS, says="exclude the") == ["100", "100"]


def test_marks_from_the_prepared_file(run, collect):
    assert collect(ONE_COLUMN) == ["100", "100"]
    assert "not held yet" in run("collect", "--to=-")
    assert prepare() == str(MARKS)
    assert MARKS.read_text().index("Ávila") < MARKS.read_text().index("Bob")
    assert collect(ONE_COLUMN) == ["100", "100"]
    edit(MARKS, '"501" = ""', '"501" = "2,5"')
    assert prepare() == str(MARKS)
    assert collect(ONE_COLUMN, says="another scale") == ["102.50", ""]
    edit(MARKS, '"2,5"', '"40"')
    edit(MARKS, '"502" = ""', '"502" = 0')
    assert "Lowered" not in run("collect")
    assert collect(ONE_COLUMN) == ["140", "100"]
    edit(SETTINGS, "\ncheckoff = 40", "\ncheckoff = 60")
    assert collect(ONE_COLUMN, says="the points for marks changed") == ["140", "87.50"]
    edit(SETTINGS, "\ncheckoff = 60", "")
    assert collect(ONE_COLUMN, says="do not count") == ["140", "140"]
    decide(MARKS.read_text().replace('"lab1"', '"lab2"'), "marks/download.toml")
    assert "has the marks for lab2, not lab1" in run("collect", status=2)
