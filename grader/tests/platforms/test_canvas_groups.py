"""Tests that no member of a Canvas group gets another member's grade or comment."""

import re
import zipfile

import pytest

from grader.tests.support.course_folder import (
    BROKEN,
    GOOD,
    OUT,
    ROSTER,
    cells,
    grade,
    roster,
)
from grader.tests.support.stored_class import NAMES, PRIVATE, canvas

TEAM = "teamred_1_900_ring.c", "chency_3_903_ring.c", "lunddi_4_904_ring.c"
REPEATED = "okoroada_1_900_ring.c", "bergbo_2_900_ring.c", *TEAM[1:]
PARTNER = '["Bo Berg"]\nsubmission = "canvas-1"\n'
HELD = "Canvas would give one grade to their whole group"


def exported(class_):
    return {int(r["ID"]): r["Lab 1 (71)"] for r in class_.imported() if r["ID"]}


def with_cells(*values):
    rows = zip(NAMES.items(), values)
    return canvas([]) + "".join(f"{name},{n},S,{cell},\n" for (n, name), cell in rows)


@pytest.mark.parametrize(
    "files, decisions",
    [
        (TEAM, PARTNER + "score = 0"),
        (TEAM, PARTNER + "bonus = 1"),
        (TEAM, PARTNER + "excused = true"),
        (TEAM, PARTNER + '[checkoff]\npoints = 5\neverybody_else = 5\n"Bo Berg" = 1'),
        (TEAM, PARTNER + '[checkoff]\npoints = 5\neverybody_else = 5\n"Bo Berg" = ""'),
        (TEAM, '["Ada Okoro"]\nscore = 0'),  # her teammates are unknown
        (REPEATED, '["Bo Berg"]\nscore = 0'),
    ],
)
def test_different_grades_wait_for_the_confirmation(class_, files, decisions):
    class_.store(*files)
    class_.adjust(decisions)
    output = class_.run("collect", canvas())
    assert exported(class_).keys() == {3, 4} and f"{HELD}: Ada Okoro" in output
    assert "--individual-grades" in re.findall("Then run: .*", output)[0]
    for command in ("collect --individual-grades", "collect"):
        assert HELD not in class_.run(command, canvas())
        assert 1 in exported(class_)


@pytest.mark.parametrize(
    "files, decisions",
    [
        (TEAM, PARTNER),
        (TEAM, PARTNER + 'bonus = 1\n["Ada Okoro"]\nbonus = 1'),
        (REPEATED, PRIVATE),
        (("okoroada_1_900_ring.c", *TEAM[1:]), PARTNER + "score = 0"),  # no group
    ],
)
def test_other_grades_need_no_confirmation(class_, files, decisions):
    class_.store(*files)
    class_.adjust(decisions)
    assert HELD not in class_.run("collect", canvas())
    assert exported(class_).keys() == set(NAMES)


def test_an_edited_export_is_treated_alike(class_):
    class_.store(*TEAM[:2])
    class_.adjust(PARTNER + "score = 0")
    assert HELD in class_.run("collect", canvas().replace("Student,", "Student Name,"))
    assert exported(class_) == {3: "70"}


def test_a_teammates_late_penalty_is_not_overwritten(class_):
    class_.store(*TEAM)
    class_.adjust(PARTNER)
    class_.run("collect", canvas())
    class_.adjust(PARTNER + 'bonus = -1\n["Ada Okoro"]\nbonus = -1')
    assert f"{HELD}: Ada Okoro (69)." in class_.run(
        "collect", with_cells(70, 50, 70, 70)
    )
    assert not exported(class_)


def test_a_group_with_its_final_grades_is_not_named(class_):
    class_.store(*TEAM)
    class_.adjust(PARTNER + "score = 0")
    assert HELD not in class_.run("collect", with_cells(70, 0, "", ""))


def test_the_confirmation_applies_to_one_lab(class_):
    for lab in ("lab1", "lab2"):
        class_.store(*TEAM, lab=lab)
    output = class_.run("collect --individual-grades", canvas(), lab="", status=2)
    assert "requires a single lab" in output


def test_a_changed_team_gets_neither_grade_nor_report(run, fall):
    grade(run, {"red_11_500_ring.c": GOOD, "blue_13_501_ring.c": BROKEN}, roster())
    later = ROSTER.replace("tbello,A,Red", "tbello,A,Blue")
    assert cells(run, later) == ["20", "", ""]
    with zipfile.ZipFile(OUT / "feedback.zip") as archive:
        assert archive.namelist() == ["red_11_500_feedback.txt"]


@pytest.mark.parametrize("with_roster", [True, False])
@pytest.mark.parametrize("who", ["okoroada", "bergbo"])
def test_a_shared_file_gets_one_report_without_personal_details(
    class_, who, with_roster
):
    class_.store(*REPEATED)
    class_.adjust(f'[{who}]\nscore = 3\ncomment = "Private"\n[chency]\ncomment = "Hi"')
    class_.run("report", canvas() * with_roster)
    reports = class_.reports()
    (shared,) = (reports[n] for n in (1, 2) if n in reports)
    assert b"70 of 70" in shared and b"Private" not in shared and b"Hi" in reports[3]


def test_a_shared_file_shows_no_members_own_correction(class_):
    class_.store(*REPEATED)
    class_.store(REPEATED[1], submission="corrected")
    output = class_.run("collect", canvas())
    assert class_.reports().keys() == {3, 4} and "Ada Okoro, Bo Berg\n" in output


def test_one_members_withheld_report_is_withheld_from_all(class_):
    class_.store(*REPEATED)
    class_.run("collect", canvas())
    class_.adjust('["Bo Berg"]\nwithhold = true')
    assert "delete those on your platform" in class_.run("collect", canvas())
    assert class_.reports().keys() == {3, 4}


def test_a_group_is_recognized_behind_a_name_in_another_script(class_):
    class_.store("teamred_1_900_ring.c")
    class_.adjust('["1"]\ncomment = "Private"')
    class_.run("collect", canvas().replace("Ada Okoro", "Ольга Ветрова"))
    assert b"Private" not in class_.reports()[1]
