"""Tests that a class with unsupported rules can be read, but its code is not run.

In golden/course-4b852b8.tar.xz, lab 1 is graded, and lab 2 is only handed out.
"""

import json
import re
import shlex
from dataclasses import replace
from pathlib import Path

import pytest

from grader.checkoffs.records import Record, Records, submission_of
from grader.cli import installed
from grader.cli.parser import main
from grader.migrations import stored_lab
from grader.platforms.registry import PLATFORMS
from grader.scores import class_results
from grader.tests.support.course import call, grade
from grader.tests.support.course_folder import (
    OUT,
    contents,
    decide,
    download,
    edit,
    frozen_in,
    result,
    set_edition,
    work,
)
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.golden import unpack
from labs.course import course_file, frozen
from labs.course.lab import EDITION
from labs.course.lab_loader import lab_of
from tests.support import write_files

REFUSED = "rules that this kit does not have, so nothing was changed"
SKIPPED = "lab1 was handed out with .* so it is skipped"


@pytest.fixture
def fall(run, monkeypatch):
    unpack("course-4b852b8")
    monkeypatch.chdir("fall")
    return Path.cwd()


def offered(output):
    """Returns the arguments of the last regrade command in the output."""
    return shlex.split(re.findall(r"(regrade --lab .*--update rules)", output)[-1])


@pytest.mark.parametrize(
    "command",
    [
        "grade ../first",
        "grade ../first --lab=lab1 --roster=../export.csv --again --update=questions",
        "grade ../first --lab=lab1 --share=1/2",
        "grade ../first --lab=lab1 --out=../final",
        "grade ../first --lab=lab1,lab3 --force",
        "regrade",
        "regrade --lab=lab1 --update=tests --drop-test=RingLookup.*",
        "handout --lab=lab1",
        "handout --lab=lab2",
        "handout --lab=lab2,lab3",
        "package-gradescope --lab=lab1",
        "package-gradescope",
        "test red --lab=lab1",
        "checkoffs --lab=lab1",
    ],
)
def test_commands_that_run_code_write_nothing_and_offer_a_way_out(run, fall, command):
    before = contents(fall.parent)
    output = run(*command.split(), status=2)
    assert REFUSED in output and "version 2.7.0" in output
    assert contents(fall.parent) == before
    switch = offered(output)
    assert "now has the current build and scoring rules" in run(*switch)
    out = switch[4] if "--out" in switch else f"grades/{switch[2]}"
    assert frozen_in(out).edition == EDITION


def test_the_switch_keeps_the_points_and_questions(run, fall):
    before = frozen_in(OUT)
    run("regrade", "--lab=lab1", "--update=rules")
    assert frozen_in(OUT) == replace(before, edition=EDITION)
    (backup,) = OUT.glob("frozen-*.toml.bak")
    assert "edition = 3" in backup.read_text()
    run("grade", "../first")


def test_the_switch_lists_the_grades_that_it_lowers(course, capsys):
    course.add_submission("ada", "Ring.Finds fail")
    grade(course, "--no-report")
    # Pretend that the test passed under the rules of version 2.4.0.
    path = course.out / "results/ada.json"
    table = json.loads(path.read_text()) | {"grader": "2.4.0+0", "provenance": None}
    table["tests"] = [test | {"verdict": "passed"} for test in table["tests"]]
    path.write_text(json.dumps(table))
    set_edition(course.out, 7)
    assert call(course, "report") == 0
    assert call(course, "regrade", "--update=rules") == 0
    assert "Lowered in lab1: ada, from 70/70 to 60/70" in capsys.readouterr().err


def test_updating_the_points_switches_the_rules_too(run, fall):
    run("handout", "--lab=lab2", "--update=points")
    assert frozen_in(Path("grades/lab2")).edition == EDITION
    assert frozen_in(OUT).edition == 3


def test_stored_work_can_still_be_read_and_adjusted(run, fall):
    for command in ("report", "collect", "diff", "export junit"):
        assert "regrade --lab" not in run(*command.split())
    assert "To test" not in run("extract", "red", "--lab=lab1")
    decide("[icole]\nbonus = -5")
    assert "Lowered in lab1" in run("collect")
    assert frozen_in(OUT).edition == 3


def test_the_advice_after_a_change_of_points_works(run, fall):
    edit(OUT / frozen.NAME, '" = ', '" = 1')
    assert "version 2.7.0" in run("report")
    output = run("collect", status=2)
    assert "its points have changed" in output and "version 2.7.0" in output
    run(*offered(output))
    run("collect")


def test_the_advice_after_a_timeout_works(run, fall):
    path = OUT / "results/canvas-13.json"
    table = result("canvas-13") | {"out_of_time": True}
    table["tests"][0] |= {"verdict": "failed", "points": 0}
    path.write_text(json.dumps(table))
    run(*offered(run("collect")))
    assert "out_of_time" not in result("canvas-13")


def test_existing_checkoff_sheets_can_be_printed_again(run, fall, monkeypatch):
    monkeypatch.setattr(installed, "build", lambda *_: None)
    course = course_file.load(fall / course_file.NAME)
    lab = stored_lab(lab_of("lab1"), OUT)
    found = class_results.read_lab(course, lab, OUT, PLATFORMS)
    rows = class_results.everybody([found])
    records = Records(OUT, rows)
    for number, row in enumerate(rows):
        submission, page = submission_of(row.entries[0].result), f"<p>Sheet {number}"
        fields = row.student.file, str(number), 0, submission, str(number), page, page
        records.add(Record(0, *fields))
    assert "existing sheets" in run("checkoffs", "--lab=lab1")
    assert REFUSED in run("checkoffs", "--lab=lab1", "--seed=1", status=2)


def test_a_course_goes_on_with_its_other_labs(run, monkeypatch):
    run("init", "fall", "--course=six-weeks")
    monkeypatch.chdir("fall")
    run("handout", "--lab=lab1,lab2")
    run("grade", download("../first", work("lab1", parts="A,C")))
    run("grade", download("../second", work("lab2", parts="A,B")))
    set_edition(OUT, 7)
    edit(Path("course.toml"), 'name = "', 'name = "New ')
    package = write_files(Path("handout"), {"dynamo-lab1.tar.gz": b"as handed out"})
    kept = contents(OUT / "results"), (OUT / frozen.NAME).read_text()
    assert "handout --lab lab2" in run("report")
    for command in ("regrade", "handout", "handout --lab=lab3", "handout --lab=all"):
        assert re.search(SKIPPED, run(*command.split()))
    assert "website shows" not in run("report")
    assert (package / "dynamo-lab1.tar.gz").read_bytes() == b"as handed out"
    assert (contents(OUT / "results"), (OUT / frozen.NAME).read_text()) == kept
    assert "handout --lab lab1" in run("regrade", "--update=rules")
    assert "Built lab1" in run("handout", "--lab=lab1")


def test_grading_all_labs_without_a_course_skips_the_lab(run):
    files = download("in", work("lab1", "full") | work("lab2", "full"))
    run("grade", files, "--out=out")
    set_edition(Path("out/lab1"), 6)
    kept = contents(Path("out/lab1/results"))
    assert re.search(SKIPPED, run("grade", files, "--out=out", "--again"))
    assert contents(Path("out/lab1/results")) == kept
    assert "Lab 1" in Path("out/gradebook.csv").read_text()
    assert len(result("ada", Path("out/lab2"))["history"]) == 1


def test_a_skipped_lab_keeps_its_settings(run, fall):
    run("grade", download("../next", work("lab3", "full")), "--lab=lab3", "--force")
    names = frozen.NAME, "settings.json"
    before = [(OUT / name).read_bytes() for name in names]
    assert re.search(SKIPPED, run("regrade", "--update=questions", "--total-s=99"))
    assert [(OUT / name).read_bytes() for name in names] == before


@pytest.mark.parametrize(
    "line, offer",
    [("", "version 3.0.0"), (f"edition = {EDITION + 1}", "a later version")],
)
def test_an_unstated_or_later_edition_is_refused(course, capsys, line, offer):
    course.add_submission("ada")
    grade(course)
    edit(course.out / frozen.NAME, f"edition = {EDITION}", line)
    assert call(course, "regrade") == 2 and offer in capsys.readouterr().err
    assert call(course, "regrade", "--update=points") == (2 if line else 0)


@pytest.mark.parametrize("release", ["2.7.0", "3.0.0"])
def test_results_without_frozen_points_keep_their_edition(course, capsys, release):
    course.add_submission("ada")
    grade(course)
    (course.out / frozen.NAME).unlink()
    assert stored_lab(course.lab, course.out).has_current_rules
    edit(course.out / "results/ada.json", '"grader": "', f'"grader": "{release}+')
    assert call(course, "regrade") == 2 and "version 3.0.0" in capsys.readouterr().err


def test_results_with_different_rules_are_not_merged(run):
    files = download("in", work("lab1", "full"))
    for out in ("ours", "theirs"):
        run("grade", files, "--lab=lab1", f"--out={out}")
    set_edition(Path("theirs"), 8)
    merge = "collect", "--lab=lab1", "--out=ours", "--add=theirs"
    run(*offered(run(*merge, status=2)))
    run(*merge)


def test_another_selection_does_not_bypass_the_guard(course):
    course.add_submission("ada")
    grade(course)
    set_edition(course.out, 7)
    for command in ("report", "regrade"):
        assert call(course, command, "--parts=A") == 2
    assert frozen_in(course.out).edition == 7


def test_a_class_that_accepted_the_first_edition_has_other_rules(course):
    course.add_submission("ada")
    grade(course)
    edit(course.out / "settings.json", "{", '{"earlier_packages": true,')
    grade(course, status=2)
    assert call(course, "regrade", "--update=rules") == 0
    grade(course)


def test_the_pytest_plugin_refuses_too(course):
    submission = f"--submission={course.add_submission('ada')}"
    grade(course)
    set_edition(course.out, 7)
    before = contents(course.out)
    done = course.pytest(submission, f"--result={course.out}/results/ada.json")
    assert done.returncode == 2 and contents(course.out) == before
    switch = offered(done.stdout + done.stderr)
    assert main([*switch, *course.flags()], FakeBackend()) == 0
    course.lab.path.write_text("edition = 7\n" + course.lab.path.read_text())
    done = course.pytest(submission)
    assert done.returncode == 2 and "version 2.7.0" in done.stdout + done.stderr
