"""Tests which of a student's attempts counts, and that changed cells are explained."""

import re
import shutil
import zipfile
from pathlib import Path

import pytest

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
    check_released_import,
    decide,
    grade,
    grade_lab,
    interrupted,
    result,
    roster,
)
from grader.tests.support.golden import unpack
from grader.tests.support.imports import after_import, as_text
from tests.support import write_files

LATE, NEWEST = "ardenmia_LATE_11_600_ring.c", "ardenmia_LATE_11_700_ring.c"
CHOOSE = "--only=marden", "--again"


def email(run, name, data, *words, status=0):
    path = write_files(Path("../mail"), {name: data}) / name.partition("/")[0]
    return run("grade", path, "--only=marden", "--no-report", *words, status=status)


def listed(run):
    """Returns the text of the overview's table of attempts."""
    run("report", "--lab=lab1")
    table = (OUT / "overview.html").read_text().split('id="attempts-')[1]
    return " ".join(re.sub("<.*?>", " ", table.split("</table>")[0]).split())


def feedback():
    with zipfile.ZipFile(OUT / "feedback.zip") as packed:
        return " ".join(packed.namelist())


def imported():
    """Returns a new export, after the import of the last file."""
    return as_text(after_import(Path("../export.csv").read_text(), "../import.csv"))


def test_a_choice_lasts_until_a_new_upload(run, fall):
    grade(run, {LATE: GOOD}, roster())
    grade(run, {MIA: BROKEN}, *CHOOSE)
    Path("../tools/kit/update").touch()
    run("regrade", "--no-report")
    for option in ("--jobs=1", "--again", "--only=marden", "--share=1/1"):
        assert "that you chose still counts" in grade(run, {LATE: GOOD}, option)
    grade(run, {MIA: BROKEN})
    assert cells(run)[0] == "0" and "_11_600_" in feedback()
    assert "600 (late) 100 Canvas upload 500 0 Yes , because you chose" in listed(run)
    grade(run, {"ardenmia_11_650_notes.txt": b"no code"}, status=1)
    assert "still counts" in grade(run, {LATE: GOOD})
    output = grade(run, {NEWEST: GOOD + b"int more;"})
    assert "replaced the attempt that you chose: Arden" in output and "Raised" in output
    assert "graded): Arden, Mia (0 to 20)" in run("collect", roster())
    assert "you chose" not in grade(run, {NEWEST: GOOD + b"int more;"}, *CHOOSE)


def test_a_choice_for_the_class_can_be_undone(run, fall):
    grade(run, {LATE: GOOD}, roster())
    grade(run, {MIA: BROKEN}, "--again")
    assert "still counts" in grade(run, {LATE: GOOD})
    assert "you chose" not in grade(run, {LATE: GOOD}, "--again")
    assert cells(run)[0] == "20"


@pytest.mark.parametrize(
    "name", ["ring (1).c", "fix/ring.c", "fix/lab1/ring.c", "a.zip"]
)
def test_a_correction_counts_even_if_it_scores_less(run, fall, name):
    grade(run, {MIA: GOOD}, roster())
    email(run, name, archive(["ring.c"], BROKEN) if "zip" in name else BROKEN)
    grade(run, {MIA: GOOD})
    assert cells(run)[0] == "0" and "_11_500_" in feedback()
    grade(run, {MIA: GOOD}, *CHOOSE)
    assert cells(run)[0] == "20"


def test_a_correction_keeps_the_other_files(run, fall):
    files = {"red_11_500_a.zip": archive([*LAB2, "quorum_votes.c"])}
    grade_lab(run, "lab2", files, roster())
    for name in ("register.c", "ring.c", "quorum_votes.c", "fix/quorum.c"):
        before = result(out="grades/lab2")["stored"]
        assert "team: Arden, Mia; Bello" in email(run, name, b"int b;", "--lab=lab2")
        after = result(out="grades/lab2")["stored"]
        assert [each for each in before if before[each] != after[each]] == [
            Path(name).name
        ]


def test_an_unusable_correction_changes_nothing(run, fall):
    grade(run, {MIA: GOOD}, roster())
    before = result()
    for name, data, advice in (
        ("fix.c", GOOD, "rename it to ring.c"),
        ("ring.c", b"", "is empty"),
        ("quorum.c", GOOD, "check --lab"),
        ("ring.c", b"\x7fELF\0\0\0", "nothing has changed"),
        ("ring.pdf", GOOD, "an archive, a folder or a C file"),
    ):
        assert advice in email(run, name, data, "--lab=lab1", status=2)
    assert "--only LOGIN" in run("grade", "../mail/ring.c", status=2)
    assert result() == before and cells(run)[0] == "20"


@pytest.mark.parametrize("has_download, expected", [(True, "0"), (False, "20")])
def test_an_email_may_arrive_before_the_upload(run, fall, has_download, expected):
    if has_download:
        grade(run, {TOM: GOOD})
    email(run, "ring.c", GOOD, roster())
    grade(run, {MIA: BROKEN})
    assert cells(run)[0] == expected and "_11_500_" in feedback()
    assert ("arrived after" if has_download else "highest score") in listed(run)
    grade(run, {MIA: BROKEN}, *CHOOSE)
    assert cells(run)[0] == "0"
    decide('[marden]\nsubmission = "marden"')
    assert "100 Yes , because a submission line" in listed(run)


@pytest.mark.parametrize("upload, expected", [(LATE, "0"), (NEWEST, "20")])
def test_a_merge_keeps_a_choice_unless_the_upload_is_new(run, fall, upload, expected):
    grade(run, {LATE: GOOD}, roster())
    grade(run, {MIA: BROKEN}, *CHOOSE)
    grade(run, {upload: GOOD}, "--out=../theirs")
    assert cells(run, ROSTER, "--add=../theirs")[0] == expected


def test_an_interrupted_run_stops_the_export(run, fall):
    grade(run, {MIA: BROKEN, TOM: BROKEN}, roster())
    newer = {LATE: GOOD, TOM.replace("501", "601"): GOOD}
    with interrupted(after=1):
        grade(run, newer, "--jobs=1", status=2)
    grade(run, {TOM: BROKEN})  # the old download does not finish that run
    for command in (["collect"], ["collect", roster()], ["export", "csv"]):
        assert "did not finish for bellotom." in run(*command, status=2)
    assert cells(run, ROSTER, "--mixed-versions") == ["20", "0", ""]
    grade(run, newer)
    assert cells(run) == ["20", "20", ""]


@pytest.mark.parametrize(
    "text",
    [
        "[checkoff]\npoints = 25\nmarden = 5",
        "[checkoff]\npoints = 25\neverybody_else = 5",
        "[marden]\nexcused = true",
        '[tbello]\nsubmission = "marden"',
    ],
)
def test_collect_stops_if_a_cell_came_from_a_missing_file(run, fall, text):
    grade(run, {MIA: GOOD}, roster())
    decide(text, "marks/ana.toml")
    before = cells(run)
    shutil.move(OUT / "marks/ana.toml", OUT / "marks/ben.toml")
    export = imported()
    assert cells(run, export) == before
    (OUT / "marks/ben.toml").unlink()
    assert "lacks: lab1/marks/ben.toml" in run("collect", roster(export), status=2)
    assert cells(run, export, "--overwrite=all")[0] == "20"
    assert cells(run, imported())[0] == "20"


def test_two_copies_may_grade_the_same_attempt(run, fall):
    shutil.copytree(".", "../copy")
    grade(run, {MIA: GOOD})
    grade(run, {MIA: GOOD}, "--course=../copy")
    cells(run, ROSTER, "--course=../copy")
    shutil.copy("../copy" / OUT / "deliveries.jsonl", OUT)
    decide("[marden]\nbonus = -50")
    assert cells(run, imported())[0] == "10"


def test_changes_of_the_export_options_are_explained(run, fall):
    grade(run, {MIA: GOOD})
    cells(run)
    export = roster(imported())
    output = run("collect", export, "--no-scale")
    assert "--no-scale changed): Arden, Mia (20 to 100)" in output
    output = run("collect", export, "--column=Project")
    assert "clear the grades for lab1 from 'Lab 1 (701)': Arden" in output


def test_a_course_of_version_2_2_keeps_its_grades_and_attempts(run, monkeypatch):
    """Release ea7847a8 wrote this folder and expected.csv. Mia has two uploads, and Tom
    has an upload and an emailed archive with a lower score."""
    unpack("course-ea7847a8")
    monkeypatch.chdir("fall")
    for command in (["report"], ["regrade", "--update=rules"]):
        output = run(*command) + run("collect", roster(), "--to=../import.csv")
        check_released_import("../import.csv")
        assert not re.search("Lowered|Raised|were updated|secret", output)
    assert re.search("earlier upload 0 .* latest .* 0 .* highest score", listed(run))
    grade(run, {MIA: BROKEN}, *CHOOSE)
    assert "still counts" in grade(run, {LATE: GOOD})


def test_a_change_since_an_export_of_version_2_2_is_explained(run, monkeypatch):
    unpack("course-ea7847a8")
    monkeypatch.chdir("fall")
    decide("[marden]\nbonus = -25")
    output = run("collect", "--roster=../expected.csv")
    assert "(the score or bonus was edited): Arden, Mia (16.80 to 12.80)" in output
