"""Tests the classes of versions 2.7.0 and 3.0.0 with the real compiler and sandbox.

golden/course-fb369724.tar.xz contains two folders: fall/ is a course, and plain/ holds
the results of a class that was graded without a course. Each has three submissions of
ring.c: one is correct, one has a leak, and one is incomplete.

golden/course-62fb66c2.tar.xz is a course of version 3.0.0, with labs 1 and 2 graded.
Bob's ring.c in both labs and Cyd's quorum.c define nullptr, which only C11 allows.
Cyd's file for lab 1 has never built.
"""

from dataclasses import replace
from pathlib import Path

import pytest

from grader import migrations
from grader.cli.parser import main
from grader.results.reader import results_in
from grader.tests.support.course_folder import OUT, contents
from grader.tests.support.golden import unpack
from labs.course.lab_loader import lab_of
from tests.thorough import sampled


def grades(out):
    return [(r.score, r.seed, list(r.outcomes)) for r in results_in(out)]


@pytest.mark.parametrize("folder", sampled(["plain", "fall/grades/lab1"], "plain"))
def test_a_regrade_ignores_a_new_test(tmp_path, monkeypatch, capsys, folder):
    unpack("course-fb369724", tmp_path)
    kit, out = lab_of("lab1"), tmp_path / folder
    new = replace(kit.of("hidden", "A")[-1], name="Ring.IsNew", core=None)
    kit = kit.with_tests([*kit.tests, new]).with_divided_points()
    monkeypatch.setattr(migrations, "load_lab", lambda _: kit)
    before = grades(out)
    regrade = ["regrade", "--lab=lab1", f"--out={out}", "--no-report"]
    assert main([*regrade, "--update=rules"]) == 0
    assert "frozen without Ring.IsNew." in capsys.readouterr().err
    assert all(result.history for result in results_in(out))
    assert grades(out) == before


@pytest.fixture
def fall(tmp_path, monkeypatch):
    unpack("course-62fb66c2", tmp_path)
    monkeypatch.chdir(tmp_path / "fall")
    return Path.cwd()


def test_a_class_of_version_3_keeps_its_grades_and_rules(fall, capsys):
    before, gradebook = contents(fall), (OUT / "gradebook.csv").read_bytes()
    gradebook = b"Name,User ID,Student ID,Login," + gradebook.split(b",", 4)[4]
    for command in (["regrade"], ["handout", "--lab=lab1"], ["package-gradescope"]):
        assert main(command) == 2 and contents(fall) == before
        assert "use version 3.0.0" in capsys.readouterr().err
    for command in (["collect"], ["report"], ["export", "csv"]):
        (OUT / "gradebook.csv").unlink()
        assert main([*command, "--lab=lab1"]) == 0
        assert (OUT / "gradebook.csv").read_bytes() == gradebook
    for name in ("frozen.toml", "settings.json", "results/bob.json"):
        assert (OUT / name).read_bytes() == before[fall / OUT / name]


def test_the_gradebook_of_version_3_is_no_roster_and_is_replaced(fall, capsys):
    old = (OUT / "gradebook.csv").read_bytes()
    Path("../renamed.csv").write_bytes(old)
    assert main(["collect", "--lab=lab1", "--roster=../renamed.csv"]) == 2
    assert "written by the grader" in capsys.readouterr().err
    (OUT / ".generated.json").unlink(missing_ok=True)
    assert main(["report", "--lab=lab1"]) == 0
    assert (OUT / "gradebook.csv").read_text().startswith("Name,")


def test_the_switch_names_the_files_that_are_not_c23(fall, capsys):
    before = contents(fall)
    assert main(["regrade", "--update=rules"]) == 2 and contents(fall) == before
    lines = [line for line in capsys.readouterr().err.splitlines() if "error:" in line]
    assert [line.split(": ")[:2] for line in lines] == [
        ["  bob", "ring.c no longer builds"],
        ["  bob", "ring.c no longer builds, so the reference replaces it"],
        ["  cyd", "quorum.c no longer builds"],
    ]
    assert main(["regrade", "--lab=lab1", "--update=rules", "--confirm-rules"]) == 0
    assert "Lowered in lab1: bob, from 100/100 to 0/100" in capsys.readouterr().err
