"""Tests that affected students are listed before a lab's rules are switched."""

import json
import zipfile
from pathlib import Path

import pytest

from grader.cli import gradescope, installed
from grader.tests.support.course_folder import (
    BROKEN,
    GOOD,
    LAB2,
    MIA,
    OUT,
    TOM,
    archive,
    contents,
    frozen_in,
    grade,
    grade_lab,
    replace_stored_file,
    result,
    roster,
    set_edition,
)
from labs.course import course_file
from labs.course.lab import EDITION
from tests.support import write_files

IVY = "coleivy_13_502_ring.c"
SWITCH = "regrade", "--update=rules", "--no-report"


@pytest.fixture
def graded(run, fall):
    """Creates a class of edition 8. Ivy's file has never built."""
    files = write_files(Path("../in"), {MIA: GOOD, TOM: GOOD + b" ", IVY: BROKEN})
    run("grade", files, "--lab=lab1")
    set_edition(OUT, 8)


def affected(output):
    return [line.strip() for line in output.splitlines() if line.startswith("  ")]


@pytest.mark.parametrize(
    "command",
    [
        "regrade --update=rules",
        "regrade --lab=lab1 --update=points --total-s=99",
        "grade ../in --lab=lab1 --update=points",
        "handout --lab=lab1 --update=points",
    ],
)
def test_every_switch_waits_for_a_confirmation(run, fall, graded, monkeypatch, command):
    # The handout command has no options for the scripted tools.
    monkeypatch.setattr(installed, "update_kit", lambda *_: None)
    replace_stored_file(b"no build\nring.c:2:1: error: in C23")
    before = contents(fall)
    output = run(*command.split(), status=2)
    (line,) = affected(output)
    assert "mia: ring.c no longer builds: ring.c:2:1: error: in C23" in line
    assert "3 stored results" in output and "version 3.0.0" in output
    assert contents(fall) == before
    assert line in run(*command.split(), "--confirm-rules")
    assert frozen_in().edition == EDITION


def test_files_that_never_built_need_no_confirmation(run, graded):
    assert not affected(run(*SWITCH))
    assert frozen_in().edition == EDITION


def test_the_switch_makes_an_autograder_outdated(run, fall, graded):
    course = course_file.load(fall / course_file.NAME)
    with zipfile.ZipFile("gradescope-lab1-ring.zip", "w") as zip_file:
        built = {"lab1": gradescope._fingerprint(course, "lab1")}
        zip_file.comment = json.dumps(built).encode()
    assert not gradescope.warnings(course)
    assert "run package-gradescope --lab lab1 again," in run(*SWITCH)


def test_all_members_of_a_team_are_named(run, fall):
    grade(run, {"red_11_500_ring.c": GOOD}, roster())
    set_edition(OUT, 8)
    (path,) = OUT.glob("results/*.json")
    replace_stored_file(BROKEN, path.stem)
    (line,) = affected(run(*SWITCH, status=2))
    assert line.startswith("Arden, Mia and Bello, Tom: ring.c")


def test_one_affected_lab_keeps_the_others_from_switching(run, fall, graded):
    run("handout", "--lab=lab3")
    grade_lab(run, "lab2", {"bob.zip": archive(LAB2)})
    for lab in ("lab2", "lab3"):
        set_edition(Path("grades", lab), 8)
    replace_stored_file(BROKEN, "bob", "grades/lab2")
    before = contents(fall)
    output = run(*SWITCH, status=2)
    assert "version 3.0.0 (commit 62fb66c2) for lab2" in output
    assert "lab3: no submissions are stored" in output
    assert contents(fall) == before


def test_an_unfinished_attempt_is_checked_too(run, graded):
    newer = result() | {"status": "pending", "build": None, "tests": []}
    (OUT / "results/canvas-11.next.json").write_text(json.dumps(newer))
    replace_stored_file(BROKEN, "canvas-11.next")
    (line,) = affected(run(*SWITCH, status=2))
    assert "mia: ring.c has no grade yet, and does not build" in line


def test_a_download_that_was_never_graded_is_checked(run, fall):
    run("handout", "--lab=lab1")
    set_edition(OUT, 8)
    output = grade(run, {MIA: GOOD, TOM: BROKEN}, "--update=points", status=2)
    (line,) = affected(output)
    assert "tom: ring.c has no grade yet" in line and frozen_in().edition == 8


def test_a_new_results_folder_is_checked_with_the_files_of_the_course(run, graded):
    replace_stored_file(BROKEN)
    assert affected(run(*SWITCH, "--lab=lab1", "--out=../final", status=2))


def test_a_failed_check_is_not_taken_for_success(run, graded):
    replace_stored_file(b"broken kit")
    (OUT / "files" / result("canvas-12")["stored"]["ring.c"]).unlink()
    mia, tom = affected(run(*SWITCH, status=2))
    assert "not checked: the kit is broken" in mia and "not stored" in tom
