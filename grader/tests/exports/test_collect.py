"""Tests import files, the delivery of reports, and the checks on rosters."""

import json
import os
import re
import shutil
import subprocess
from dataclasses import replace

import libarchive
import pytest

from grader.common.students import Receipt
from grader.platforms.registry import PLATFORMS
from grader.results.statuses import Status
from grader.rosters import stored_roster
from grader.scores import delivery_log
from grader.tests.support.stored_class import (
    NAMES,
    PRIVATE,
    Class,
    canvas,
    moodle,
    worksheet,
)
from tests.support import write_files


# ---- Reports ----


def test_moodle_group_reports_use_group_ids(class_: Class) -> None:
    class_.store(*moodle("Ramp;D_3", "Default group", "Renamed_4", "Dissolved_9"))
    class_.adjust(PRIVATE + '["Di Lund"]\nscore = 0')
    groups = ["R&D", "R&D", "Default group", "Wren"]
    output = class_.run("collect", worksheet(groups=groups))
    ((number, page),) = class_.reports().items()
    assert number == 3 and b"Ada Okoro and Bo Berg" in page and b"Private" not in page
    assert "yourself: Cy Chen, Di Lund" in output
    assert "shared reports: Ada Okoro\n" in output
    assert "Not on the roster: Dissolved (score 70), Renamed (score 70)" in output


def test_groups_whose_folders_have_one_name_are_not_guessed(class_: Class) -> None:
    class_.store(*moodle("AB_7", "AB_8"))
    class_.run("collect", worksheet(groups=["A/B", "A/B", "AB", "AB"]))
    assert not class_.imported() and not (class_.out / "lab1/feedback.zip").exists()


def test_an_old_group_result_without_an_id_gets_no_report(class_: Class) -> None:
    class_.store("Heron/ring.c")
    output = class_.run("collect", worksheet(groups=["Heron"] * 4))
    assert len(class_.imported()) == 4 and "cannot deliver" in output
    assert not (class_.out / "lab1/feedback.zip").exists()


@pytest.mark.parametrize(
    "file, claim, shown",
    [
        ("okoroada_1_900_ring.c", "", True),
        ("teamokoro_1_900_ring.c", "", False),
        ("okoroada_9_900_ring.c", 'submission = "canvas-9"', False),
        (*moodle("Ed Gone_9"), 'submission = "moodle-9"', False),
    ],
)
def test_only_its_owner_receives_a_comment(class_: Class, file, claim, shown) -> None:
    class_.store(file)
    class_.adjust(PRIVATE + claim)
    class_.run("collect", canvas())
    assert [b"Private" in page for page in class_.reports().values()] == [shown]


def test_a_canvas_report_suits_the_uploaded_file(class_: Class) -> None:
    starts = {"ZIP": b"PK", "tar.gz": b"\x1f\x8b", "7z": b"7z", "tar": b"feedback"}
    starts |= {"tar.xz": b"\xfd7z", "tar.bz2": b"BZ"}
    class_.store(*(f"x_{n}_90{n}_lab1.{end}" for n, end in enumerate(starts, 3)))
    class_.store("okoroada_1_900_ring.c", "okoroada_1_901_answers.pdf")
    old = Receipt(upload="902", feedback="bergbo_2_902_feedback.html")
    class_.store("bergbo_2_902_ring.c", receipt=old)
    class_.adjust('[okoroada]\ncomment = "<pre> & more"')
    assert "to end in .txt: bergbo\n" in class_.run("report")
    reports = class_.reports()
    assert re.findall(b"<.*", reports[1] + reports[2]) == [b"<pre> & more"]
    assert b"\npassed Ring.Finds: 10 of 10\n" in reports[1]
    for number, start in enumerate(starts.values(), 3):
        assert reports[number].startswith(start)
        with libarchive.memory_reader(reports[number]) as archive:
            (page,) = (b"".join(member.get_blocks()) for member in archive)
        assert page == (class_.out / f"lab1/students/canvas-{number}.html").read_bytes()


# ---- Import files ----


def test_moodle_gets_a_decimal_point_and_only_changed_grades(class_: Class) -> None:
    class_.store(*moodle("Ada Okoro_1"))
    for score, sheet, grades in (
        (50.75, worksheet(maximum="20,00"), ["14.50"]),
        (50.75, worksheet(grade="15"), []),  # Moodle displays no decimals
        (52.5, worksheet(grade="15"), ["15"]),
        (52.5, worksheet(grade="12"), []),  # set by hand
    ):
        class_.adjust(f'["Ada Okoro"]\nscore = {score}')
        assert ("1 kept" in class_.run("collect", sheet)) == (",12," in sheet)
        assert [row["Grade"] for row in class_.imported()] == grades


def test_locked_grades_and_drafts_are_listed(class_: Class) -> None:
    class_.store(*moodle("Ada Okoro_1", "Bo Berg_2"))
    sheet = worksheet().replace("Yes", "No", 1).replace("Berg,", "Berg,Draft")
    output = class_.run("collect", sheet.replace("Chen,", "Chen,Submitted for grading"))
    assert [row["Identifier"] for row in class_.imported()] == ["Participant 2"]
    assert "1 locked: Ada" in output and "unknown status in Moodle: Bo" in output
    assert "1 no matching submission: Cy" in output


@pytest.mark.parametrize("cell, graded_count", [("", 1), ("5", 0)])
def test_every_student_is_accounted_for(class_: Class, cell, graded_count) -> None:
    class_.store("okoroada_1_901_ring.c", "lunddi_4_904_ring.c")
    class_.store("bergbo_2_902_ring.c", status=Status.REFUSED)
    class_.store("chency_3_903_ring.c", status=Status.PENDING)
    class_.adjust('[checkoff]\npoints = 5\n"Ada Okoro" = 5')
    output = class_.run("collect", canvas([*NAMES, *range(10, 30)], cell=cell))
    counts = {why: int(n) for n, why in re.findall(r"(?m)^ +(\d+) ([a-z ]+)", output)}
    assert counts.pop("kept", 0) == output.count("Ada Okoro") == 1 - graded_count
    once = dict.fromkeys(["refused", "unfinished", "not marked"], 1)
    assert counts == {"graded": graded_count, "no submission": 20, **once}
    for name in [
        "Bo Berg",
        "Cy Chen",
        "Di Lund",
        *(f"User {n}" for n in range(10, 30)),
    ]:
        assert output.count(name) == 1


def test_cells_written_by_an_earlier_release_are_updated(class_: Class) -> None:
    class_.store("okoroada_1_901_ring.c")
    old = {"canvas 1": {"export": "ab 1", "before": "", "written": ["40"]}}
    (class_.out / "lab1/written.json").write_text(json.dumps(old))
    for _ in range(2):
        assert "Ada Okoro (40 to 70)" in class_.run("collect", canvas(cell="40.00"))


def test_generated_files_are_current_or_flagged(class_: Class) -> None:
    def flagged(output: str) -> list[str]:
        return re.findall(r"/out/(\S+) \((?:collect|report)", output)

    for lab in ("lab1", "lab2"):
        class_.store("okoroada_1_901_ring.c", lab=lab)
    class_.run("report")
    class_.adjust(PRIVATE + '["Bo Berg"]\nscore = 1')
    assert not flagged(class_.run("collect", canvas(), lab=""))
    assert b"Private" in class_.reports()[1]
    for name in ("students/canvas-1.html", "gradebook.csv"):
        assert "Private" in (class_.out / "lab1" / name).read_text()
    assert not flagged(class_.run("report"))
    reports = class_.reports()
    (class_.out / "lab1/feedback.zip").unlink()
    class_.run("collect", canvas(), lab="")
    assert class_.reports() == reports
    imported = class_.imported()
    class_.adjust("")
    assert "lab1/students" in flagged(class_.run("collect"))
    assert b"Private" not in class_.reports()[1]
    assert flagged(class_.run("report")) == ["lab1/import.csv"]
    assert flagged(class_.run("report", lab="")) == ["lab1/import.csv"]
    assert class_.imported() == imported
    assert os.listdir(class_.out / "lab1/students") == ["canvas-1.html"]


# ---- Rosters ----

GERMAN = "ID,Bewertung,Zuletzt geändert (Bewertung)\nTeilnehmer/in1,,-\n"
UPLOADS = [f"x_{n}_90{n}_ring.c" for n in NAMES]
WRONG_ROSTERS = {
    "assignment": (UPLOADS, canvas(), canvas(assignment=81)),
    "students": (UPLOADS, canvas(), canvas([1, 7, 8, 9])),
    "first roster": (UPLOADS, "", canvas([1, 7, 8, 9])),
    "participants": (moodle("Ada Okoro_1"), "", worksheet(10)),
    "overlapping numbers": (moodle("Bo Berg_2"), "", worksheet(1)),
    "blind": (moodle("Participant_1"), "", worksheet(10)),
    "no groups": (moodle("Heron_1"), "", worksheet()),
    "groups": (moodle("A_1"), worksheet(0, "AABB"), worksheet(10, "AABB")),
}


@pytest.mark.parametrize("case", WRONG_ROSTERS)
def test_a_roster_of_another_class_changes_nothing(class_: Class, case: str) -> None:
    files, first, wrong = WRONG_ROSTERS[case]
    class_.store(*files)
    class_.run("collect", first)
    before = class_.files()
    assert "init FOLDER" in class_.run("collect", wrong, status=2)
    assert class_.files() == before
    class_.run("collect --same-class", wrong)


def test_a_class_may_grow_and_shrink(class_: Class) -> None:
    class_.store(*UPLOADS)
    for users in (NAMES, range(2, 30), [1, 2]):
        assert f"{len(users)} students on" in class_.run("collect", canvas(users))


def test_translated_worksheets_and_scales_are_refused(class_: Class) -> None:
    class_.store(*moodle("Ada Okoro_1"))
    before = class_.files()
    for sheet in (GERMAN, worksheet().replace("Maximum grade", "Scale")):
        assert "language to English" in class_.run("collect", sheet, status=2)
    assert class_.files() == before


def test_a_worksheet_selects_its_lab(class_: Class) -> None:
    class_.store(*moodle("Ada Okoro_1"))
    class_.store(*moodle("Bo Berg_12"), lab="lab2")
    class_.run("collect", worksheet(10), lab="")
    assert [row["Full name"] for row in class_.imported("lab2")] == ["Bo Berg"]
    assert "match no lab" in class_.run("collect", worksheet(20), lab="", status=2)


def test_the_newest_roster_is_independent_of_file_times(class_: Class) -> None:
    third = replace(class_.course.lab, id="lab3")
    for size, lab in enumerate(["lab1", "lab2", "lab1", "lab2"], 4):
        class_.store(*UPLOADS, lab=lab)
        class_.run("collect", canvas(range(1, size + 1)), lab)
        os.utime(class_.out / lab / stored_roster.NAME, (0, 100 - size))
        newest = stored_roster.load(third, class_.out / "lab3", PLATFORMS)
        assert newest and len(newest.students) == size


def test_stored_state_survives_a_union_merge(class_: Class) -> None:
    class_.store(*UPLOADS)
    class_.run("collect", canvas([*NAMES, 8]).replace("(72)", "(72),Quiz (73)"))
    theirs = class_.files()
    shutil.rmtree(class_.out)
    class_.store(*UPLOADS)
    class_.adjust('["Ada Okoro"]\nscore = 5')
    class_.run("collect", canvas([*NAMES, 9]))
    for name in (stored_roster.NAME, stored_roster.SEEN, delivery_log.NAME):
        path = class_.out / "lab1" / name
        folder = write_files(class_.course.root, {"theirs": theirs[path], "base": b""})
        merge = ["git", "merge-file", "--union", str(path), "base", "theirs"]
        subprocess.run(merge, cwd=folder, check=True)
    assert "4 graded\n    2 no submission: User 8, User 9." in class_.run("collect")
    assert "Ada Okoro (70 to 5)" in class_.run("collect", canvas(cell="70"))
