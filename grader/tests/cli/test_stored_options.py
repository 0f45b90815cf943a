"""Tests that a grade depends only on the work and on the course folder."""

import shutil
from pathlib import Path

import pytest

from grader.cli import stored_options
from grader.cli.parser import parser
from grader.results import seeds
from grader.tests.support.course_folder import (
    GOOD,
    MIA,
    OUT,
    ROSTER,
    TOM,
    cells,
    check_released_import,
    decide,
    grade,
    result,
    roster,
)
from grader.tests.support.golden import unpack
from tests.support import write_files

# The remaining options, grouped by the reason why they need no field in StoredOptions.
OTHER_OPTIONS = {
    "stored in another file or field": """track parts update roster same-class new-teams
        confirm-marks drop-test pass-test restore-test earlier
        no-earlier add overwrite adopt forget confirm-score left start accept
        login publish""",
    "selects what the command works on": """lab course out submissions only share
        resume-shards again keep-scores folder""",
    "overrides a check": "force mixed-versions confirm-rules",
    "describes the machine": "jobs park-after sandbox confine",
    "part of each result's version": "kit judges reference",
    "affects only the output": """help to no-report preview codes strict mutants attacks
        every-attack""",
}


def test_every_option_is_stored_or_known_not_to_need_it():
    commands = vars(parser()._actions[-1])["choices"].values()
    flags = {f for each in commands for a in each._actions for f in a.option_strings}
    names = {flag[2:] for flag in flags if flag.startswith("--")}
    assert names == {*stored_options.FIELDS, *" ".join(OTHER_OPTIONS.values()).split()}


def test_the_options_that_are_not_stored_change_no_result(run, fall):
    def graded(*words):
        grade(run, {MIA: b"RingLookup.FailsOnEmptyRing race"}, "--again", *words)
        return [result()[key] for key in ("seed", "lab_version", "score", "tests")]

    machine = "--jobs=1", "--park-after=99", "--sandbox=reduced"
    assert graded() == graded(*machine, "--force", "--share=1/1", "--only=11")


@pytest.mark.parametrize("option", ["with-reference=ring.c", "seed=7", "total-s=99"])
def test_a_grading_option_applies_to_the_whole_class(run, fall, option):
    def submit(name, *words):
        files = {f"{name}/{n}.c": GOOD for n in ("quorum", "register", "ring")}
        folder = write_files(Path(f"../{name}"), files)
        return run("grade", folder, "--lab=lab2", "--no-report", *words)

    def basis(name):
        return [
            result(name, "grades/lab2")[k] for k in ("seed", "lab_version", "needs")
        ]

    name = option.partition("=")[0]
    submit("ada")
    original = basis("ada")
    assert f"--forget {name}" in submit("bob", f"--{option}")
    assert f"stored options --{name}=" in submit("cyd")
    assert "regrade" in run("collect", status=2)
    run("regrade", "--no-report")
    assert basis("ada") == basis("bob") == basis("cyd") != original
    assert "Warning" not in run("collect")
    run("regrade", "--no-report", "--forget", name)
    assert basis("cyd") == original


def test_the_options_of_collect_are_remembered(run, fall):
    grade(run, {MIA: GOOD, TOM.replace("ring.c", "essay.txt"): b"no code"})
    export = ROSTER.replace("Lab 1", "Homework 3")
    words = "--column=Homework 3", "--no-scale", "--zero-refused"
    assert cells(run, export, *words) == cells(run, export) == ["100", "0", ""]
    assert "fills the column 'Homework 3 (701)'" in run("collect", roster(export))
    assert "choose one" in run("collect", roster(), status=2)
    undo = "--forget=no-scale", "--forget=zero-refused"
    assert cells(run, export, *undo) == cells(run, export) == ["20", "", ""]


@pytest.mark.parametrize(
    "option", ["--with-reference=rng.c", "--total-s=0", "--seed=x"]
)
def test_an_invalid_option_is_not_stored(run, fall, option):
    grade(run, {MIA: GOOD}, option, status=2)
    assert "stored options" not in grade(run, {MIA: GOOD})
    assert result()["status"] == "graded"


def test_shards_and_clones_share_the_seeds_but_other_classes_do_not(run, fall):
    def race(out, *words):
        grade(run, {MIA: b"RingLookup.FailsOnEmptyRing race"}, "--seed=7", *words)
        (message,) = {test["message"] for test in result(out=out)["tests"]} - {""}
        return message

    shutil.copytree(fall, "../clone")
    run("init", "../spring", "--course=.")
    first = race("../shard", "--out=../shard", "--share=1/1")
    with open("../tools/judges/lab1-hidden", "a") as judge:
        judge.write("# a reworded message\n")
    assert first == race(OUT) == race("../clone" / OUT, "--course=../clone")
    assert first != race("../spring" / OUT, "--course=../spring")


def test_a_final_ranking_follows_the_roster_and_the_adjustments(run, fall):
    names = MIA, TOM, "coleivy_13_502_ring.c", "gonesam_14_503_ring.c"
    files = dict.fromkeys(names, b"RingLookup.FailsOnEmptyRing measure 5")
    grade(run, files, roster())
    grade(run, files, "--seed=7", "--out=race")
    assert "Not ranked: gonesam" in run("leaderboard")
    decide("[tbello]\nscore = 0\n[icole]\nexcused = true")
    output = run("collect")
    assert "leaderboard.html (leaderboard" in output and "--seed" not in output
    for out in (OUT, Path("race")):
        run("leaderboard", "--lab=lab1", f"--out={out}")
        page = Path(out, "leaderboard.html").read_text()
        assert [n for n in ("Arden, M", "Bello", "Cole", "gone") if n in page] == [
            "Arden, M"
        ]


def test_a_ranking_follows_later_rosters_and_waivers(run, fall):
    test = "RingLookup.FailsOnEmptyRing"
    files = dict.fromkeys((MIA, TOM), f"{test} measure 5".encode())
    grade(run, files, roster())
    grade(run, files, roster(), "--seed=7", "--out=race")
    without_tom = "".join(s for s in ROSTER.splitlines(True) if "Bello" not in s)
    lab2 = {"ardenmia_11_600_quorum.c": GOOD, "ardenmia_11_601_register.c": GOOD}
    run("grade", write_files(Path("../two"), lab2), "--lab=lab2", roster(without_tom))
    for out in (OUT, "race"):
        output = run("leaderboard", "--lab=lab1", f"--out={out}")
        assert "Not ranked: Bello" in output and "Arden" in output
    run("report", "--lab=lab1", f"--drop-test={test}")
    assert "Arden" not in run("leaderboard", "--lab=lab1", "--out=race")


def test_every_gradebook_uses_the_stored_column(run, fall):
    grade(run, {MIA: GOOD})
    run("collect", "--lab=lab1", "--column=Project one")
    assert "Project one" in run("export", "csv", "--lab=lab1", "--to=-")


def test_a_course_of_version_2_1_keeps_its_grades_options_and_seeds(run, monkeypatch):
    unpack("course-9ca8e84b")
    monkeypatch.chdir("fall")
    run("collect", "--roster=../export.csv", "--lab=lab1", "--individual-grades")
    for _ in range(2):
        output = run("collect", "--roster=../export.csv")
        assert "--with-reference=ring.c" in output and "Lowered" not in output
        check_released_import(*Path("grades").glob("lab*/import.csv"))
    before = result()
    run("regrade", "--lab=lab1", "--update=rules", "--no-report")
    assert result()["grader"] != before["grader"] and result()["seed"] == before["seed"]
    assert seeds.load(OUT)
