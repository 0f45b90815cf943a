"""Tests corrected options, mixed-up uploads, special students and the secret."""

import json
import shutil
from pathlib import Path

import pytest

from grader.results import seeds, settings
from grader.tests.support.course_folder import (
    BROKEN,
    GOOD,
    LAB2,
    MIA,
    OUT,
    ROSTER,
    TOM,
    archive,
    cells,
    decide,
    edit,
    grade,
    grade_lab,
    result,
    roster,
    work,
)

SECRET = Path("grades/.checkoff-secret")


def stored_options(out=OUT):
    return json.loads(Path(out, settings.NAME).read_text())["options"]


def test_an_inexact_column_is_neither_added_nor_stored(run, fall):
    grade(run, {MIA: GOOD})
    export = roster(ROSTER.replace("Lab 1", "Lab 1: The ring"))
    for title in ("Lab 1", "lab01", "ring", "Lab 1: The rnig", "701"):
        output = run("collect", export, f"--column={title}", status=2)
        assert "'Lab 1: The ring (701)'" in output and not stored_options()
    assert "no column 'Lab 11', so one" in run("collect", export, "--column=Lab 11")
    run("collect", export, "--column=Lab 1: The ring")
    assert stored_options() == {"column": ["Lab 1: The ring"]}


def test_a_corrected_reference_file_replaces_the_old_one(run, fall):
    files = {"ada.zip": archive(work("lab3"))}
    for name in ("ring.c", "quorum.c"):
        grade_lab(run, "lab3", files, f"--with-reference={name}")
        assert stored_options("grades/lab3") == {"with_reference": [name]}


@pytest.mark.parametrize(
    "lab, names, other",
    [
        ("lab2", ["lab1/ring.c"], "lab1"),
        ("lab3", LAB2, "lab2"),
        ("lab1", ["shop.c"], "lab5"),
    ],
)
def test_a_refusal_names_the_lab_that_was_submitted(run, fall, lab, names, other):
    output = grade_lab(run, lab, {"ada.zip": archive(names)}, "--force", status=1)
    assert f"for {other}, not {lab}" in output and f"make handin LAB={lab}" in output


def test_two_downloads_in_one_folder(run, fall):
    first = {"ardenmia_11_500_handin-lab1.zip": archive(["ring.c"], BROKEN)}
    second = {"ardenmia_LATE_11_900_handin-lab2.zip": archive(LAB2)}
    loose = {f"ardenmia_11_90{i}_{name}": GOOD for i, name in enumerate(LAB2)}
    for later in (second, loose, {"ardenmia_11_900_mine.zip": archive(LAB2)}):
        assert "both lab1 and lab2" in grade(run, first | later, status=2)
    others = {TOM: GOOD, "coleivy_13_502_ring.c": GOOD}
    assert "Submitted late" not in grade(run, first | second | others)
    assert cells(run) == ["0", "20", "20"]


def test_a_group_member_without_a_grade_is_explained(run, fall):
    hint = 'Bello, Tom (Red: submission = "canvas-11" from Arden, Mia).'
    assert hint in grade(run, {MIA: GOOD}, roster())
    assert hint in run("collect", roster()) and hint in run("collect")
    decide('[tbello]\nsubmission = "canvas-11"')
    assert cells(run) == ["20", "20", ""] and "their group" not in run("collect")


def test_refusals_that_count_as_zero_are_named(run, fall):
    grade(run, {MIA: GOOD}, "--zero-refused")
    grade(run, {TOM.replace("ring.c", "notes.txt"): b"no code"})
    assert "Refused and scored as 0: bellotom" in run("collect")
    output = run("collect", roster())
    assert "1 graded" in output and output.count("scored as 0: Bello") == 1
    decide("[tbello]\nscore = 50")
    assert "scored as 0" not in run("collect", roster())


def test_the_test_student_is_not_ranked(run, fall):
    names = MIA, "studenttest_99_502_ring.c"
    grade(run, dict.fromkeys(names, b"RingLookup.FailsOnEmptyRing measure 5"))
    for name in ("", '"Student, Test"', "Test Student"):
        if name:
            run("collect", roster(f"{ROSTER}{name},99,,0123abcd,A,,"))
        output = run("leaderboard")
        assert "lab1: test student" in output and output.count("   1  ") == 1


def test_the_settings_of_a_newer_kit_are_kept(run, fall):
    grade(run, {MIA: GOOD})
    for text in ('{"curve": 1}', '{"options": {"curve": 1}}'):
        decide(text, settings.NAME)
        output = run("report", status=2)
        assert "update your kit" in output and "delete" not in output
        assert (OUT / settings.NAME).read_text() == text


@pytest.mark.parametrize("favoured", [["ada"], ["ada", "cyd"]])
def test_an_old_exception_neither_spreads_nor_disappears(run, fall, favoured):
    out = Path("grades/lab2")
    grade_lab(run, "lab2", {"bob.zip": archive(LAB2)})
    files = {f"{name}.zip": archive(LAB2) for name in favoured}
    grade_lab(run, "lab2", files, "--with-reference=ring.c")
    (out / settings.NAME).write_text("{}")
    for path in out.glob("results/*"):
        edit(path, '"grader": "', '"grader": "2.1.0+')
    for update in ("first", "second"):
        Path("../tools/kit", update).touch()
        assert "still applies to: ada" in run("regrade", "--no-report")
        found = [result(name, out)["needs"][0] for name in ("ada", "bob")]
        assert [need.get("usable", False) for need in found] == [False, True]


@pytest.mark.parametrize(
    "term, deleted", [("Spring", OUT), ("Fall", OUT), ("Spring", OUT / "logs")]
)
def test_a_copied_course_warns_about_its_secret(run, fall, term, deleted):
    edit(fall / "course.toml", 'term = ""', 'term = "Fall"')
    assert "secret" not in grade(run, {MIA: GOOD}) + run("collect")
    shutil.rmtree(deleted)
    edit(fall / "course.toml", 'term = "Fall"', f'term = "{term}"')
    assert "secret was already used" in run("handout", "--lab=lab1")
    SECRET.unlink()
    assert "already used" not in grade(run, {MIA: GOOD}) + run("collect")


def test_the_secret_is_private_and_can_be_replaced(run, fall):
    assert not SECRET.stat().st_mode & 0o077
    SECRET.chmod(0o644)  # as in a new clone
    grade(run, {MIA: GOOD})
    assert not any(path.stat().st_mode & 0o077 for path in (SECRET, OUT / seeds.NAME))
    leaked, before = SECRET.read_bytes(), result()
    SECRET.unlink()
    assert seeds.NAME in run("regrade", "--no-report")
    assert SECRET.read_bytes() != leaked and result() == before
    (OUT / seeds.NAME).unlink()
    run("regrade", "--no-report")
    assert result()["seed"] != before["seed"]
