"""Tests that unusual but legitimate submissions and rosters are accepted."""

import shutil
import zipfile
from pathlib import Path

import pytest

from grader.tests.support.course_folder import (
    BROKEN,
    GOOD,
    MIA,
    OUT,
    ROSTER,
    cells,
    download,
    grade,
    roster,
    work,
)
from grader.tests.support.packing import zip_of
from labs.course.lab import ROOT
from tests.support import git, write_files

SECTION_B = """Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (801)
Points Possible,,,,,10
"Dunne, Al",21,S21,adunne,B,
"Eze, Bo",22,S22,beze,B,
"""


def test_two_sections_share_a_course(run, fall):
    grade(run, {MIA: GOOD}, roster())
    assert "--same-class" in run("collect", roster(SECTION_B), status=2)
    grade(run, {"hw1-adunne/ring.c": GOOD}, roster(SECTION_B), "--same-class")
    for _ in range(2):
        assert cells(run) == ["20", "", ""]
        assert cells(run, SECTION_B) == ["10", ""]
    output = run("collect", roster(ROSTER + '"Fox, Cy",14,S14,cfox,A,,\n'))
    assert "4 students on the roster" in output and "Not on the roster" not in output
    run("report", "--lab=lab1")
    assert "Dunne, Al" in (OUT / "gradebook.csv").read_text()
    run("collect", roster(SECTION_B.replace("801", "901")), status=2)
    run("grade", download("second", work("lab2", parts="A,B")))
    for export in (SECTION_B, ROSTER):
        run("collect", roster(export), "--lab=lab2")


def test_two_moodle_courses_are_confirmed_only_once(run, fall):
    def submit(lab, section, names, *words):
        sheet, files = "Identifier,Full name,Email address,Maximum Grade,Grade\n", {}
        for index, name in enumerate(names):
            number = f"{lab}{section}{index}"
            sheet += f"Participant {number},{name},{name[:2]}@example.edu,20,\n"
            for file in ["ring.c"] if lab == 1 else ["quorum.c", "register.c"]:
                files[f"{name}_{number}_assignsubmission_file/{file}"] = GOOD
        folder = write_files(Path(f"../in{lab}{section}"), files)
        run("grade", folder, roster(sheet), "--no-report", *words)
        assert "2 grades for 2 students" in run("collect", roster(sheet))

    for lab in (1, 2):
        submit(lab, 1, ["Mia Arden", "Tom Bello"])
        submit(lab, 2, ["Al Dunne", "Bo Eze"], *["--same-class"] * (lab == 1))


def test_a_resubmitted_repository_keeps_its_lab_and_author(run, fall):
    framework = "labs/framework/runtime/buffer.c"
    files = {"starter/ring.c": BROKEN, framework: (ROOT / framework).read_bytes()}
    for login in ("marden", "tbello"):
        git(write_files(Path(f"../all/dynamo-{login}"), files), "init")
    assert "Lab 1" in run("grade", "../all", "--no-report")
    late = shutil.copytree("../all/dynamo-tbello", Path("../late/dynamo-tbello"))
    (late / "starter/ring.c").write_bytes(GOOD)
    run("grade", "../late", "--no-report")
    assert cells(run) == ["0", "20", ""]


@pytest.mark.parametrize(
    "name, words", [("marden.zip", []), ("handin-lab1 (1).zip", ["--only=Mia Arden"])]
)
def test_an_emailed_archive_joins_the_class(run, fall, name, words):
    grade(run, {MIA: BROKEN}, roster())
    Path(name).write_bytes(zip_of({"lab1/ring.c": GOOD}))
    if words:
        assert "--only LOGIN" in run("grade", name, status=2)
        assert "on the roster" in run("grade", name, "--only=mardne", status=2)
    assert "Ambiguous" not in run("grade", name, "--no-report", *words)
    assert cells(run) == ["20", "", ""]


def test_an_archive_may_have_a_long_number_in_its_name(run, fall):
    archive = Path(f"lab1_{'1' * 40}_marden.zip")
    archive.write_bytes(zip_of({"ring.c": GOOD}))
    assert "1 graded" in run("grade", archive, "--no-report")


def test_a_tar_file_of_a_class_is_not_taken_for_a_student(run, fall):
    folder = write_files(Path("../in"), {"ada/ring.c": GOOD, "bob/ring.c": BROKEN})
    archive = shutil.make_archive("../class", "gztar", folder)
    assert "unpack it" in run("grade", archive, "--lab=lab1", status=2)


def test_a_moodle_student_returns_to_earlier_code(run, fall):
    for day, code in ((1, GOOD), (2, BROKEN), (3, GOOD), (2, BROKEN)):
        with zipfile.ZipFile("../moodle.zip", "w") as archive:
            name = "Mia Arden_101_assignsubmission_file/ring.c"
            archive.writestr(zipfile.ZipInfo(name, (2030, 9, day, 0, 0, 0)), code)
        run("grade", "../moodle.zip", "--lab=lab1", "--no-report")
    assert cells(run)[0] == "20"


def test_a_folder_returns_to_earlier_code(run, fall):
    for code in (GOOD, BROKEN, GOOD):
        run("grade", write_files(Path("../in"), {"marden/ring.c": code}), "--no-report")
    assert cells(run)[0] == "20"


@pytest.mark.parametrize("cell", ["Needs Grading(0.00)", "In Progress (0.00)"])
def test_a_resubmission_on_blackboard_replaces_the_grade(run, fall, cell):
    export = "Last Name,First Name,Username,Lab 1 [Total Pts: 20]\nArden,Mia,marden,"
    for code, exported in ((BROKEN, ""), (GOOD, cell)):
        grade(run, {"marden/ring.c": code})
        run("collect", roster(export + exported))
    assert Path("grades/import.csv").read_text().endswith('"marden","20"\n')


def test_a_decomposed_accent_matches_by_name(run, fall):
    grade(run, {"52100-61001 - Zo\xeb Ray - Sep 1, 2030 100 PM/ring.c": GOOD})
    export = (
        "Username,Last Name,First Name,Lab 1 Points Grade <Numeric MaxPoints:20>,"
        "End-of-Line Indicator\n#zray,Ray,Zoe\u0308,,#"
    )
    assert "1 grade for 1 student" in run("collect", roster(export))


def test_moodle_groups_are_not_mistaken_for_another_term(run, fall):
    grade(run, {"adunne/ring.c": GOOD}, roster(SECTION_B))  # a roster without groups
    names = (f"Team {n}_{n}_assignsubmission_file/ring.c" for n in (1, 2, 3))
    assert "3 graded" in grade(run, dict.fromkeys(names, GOOD))


def test_a_class_with_sections_still_refuses_a_list_of_strangers(run, fall):
    grade(run, {MIA: GOOD}, roster())
    run("collect", roster(SECTION_B), "--same-class")
    strangers = roster("Name,Login\nGil Hart,ghart\nIda Jung,ijung\n")
    assert "another term" in run("collect", strangers, status=2)


def test_a_name_from_another_lab_does_not_make_reports_outdated(run, fall):
    run("grade", write_files(Path("../one"), {"miaarden/ring.c": GOOD}))
    files = {f"Mia Arden/{name}.c": GOOD for name in ("quorum", "register")}
    run("grade", write_files(Path("../two"), files))
    output = run("collect")
    assert "gradebook.csv" in output and "out of date" not in output
