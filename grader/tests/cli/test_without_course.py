"""Tests that the first handout or grade freezes a lab outside a course folder."""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from grader import migrations
from grader.common import paths
from grader.tests.support.course_folder import (
    OUT,
    download,
    edit,
    frozen_in,
    result,
    work,
)
from labs.course import course_file, frozen
from labs.course.lab_loader import lab_of

KIT = lab_of("lab1")
NEW_TEST = KIT.of("hidden")[0].name


@pytest.fixture(autouse=True)
def in_current_folder(run, monkeypatch):
    """Stores everything in the current folder, as the installed command does."""
    course = replace(paths.IMPLICIT_COURSE, path=Path.cwd() / course_file.NAME)
    monkeypatch.setattr(paths, "IMPLICIT_COURSE", course)


def graded_tests():
    return {test["name"] for test in result("ada")["tests"]}


@pytest.mark.parametrize("first", ["handout", "grade"])
def test_a_later_test_counts_only_on_request(run, first):
    files = download("in", work("lab1", "full"))
    earlier = KIT.with_tests(test for test in KIT.tests if test.name != NEW_TEST)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(migrations, "load_lab", lambda _: earlier.with_divided_points())
        run(first, "--lab=lab1", *[files] * (first == "grade"))
    record = frozen_in(OUT)
    for command in (["handout"], ["grade", files, "--again"], ["regrade"]):
        output = run(*command, "--lab=lab1")
        assert f"frozen without {NEW_TEST}" in output and frozen_in(OUT) == record
    assert NEW_TEST not in graded_tests()
    run(*re.findall(r"regrade --lab .*", output)[0].split())
    assert NEW_TEST in graded_tests() and list(OUT.glob("frozen-*.toml.bak"))


def test_a_handout_also_freezes_the_lab_for_another_results_folder(run):
    earlier = KIT.with_tests(test for test in KIT.tests if test.name != NEW_TEST)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(migrations, "load_lab", lambda _: earlier.with_divided_points())
        run("handout", "--lab=lab1")
    output = run("grade", download("in", work("lab1", "full")), "--lab=lab1", "--out=a")
    assert f"frozen without {NEW_TEST}" in output
    assert frozen_in(Path("a")) == frozen_in(OUT)


def test_the_selection_may_change_until_the_lab_is_graded(run):
    run("handout", "--lab=lab1")
    assert "changed from the full" in run("handout", "--lab=lab1", "--track=core")
    run("handout", "--lab=lab1", "--out=site")
    assert "(core track" in run("grade", download("in", work("lab1")), "--lab=lab1")
    assert "has grades" in run("handout", "--lab=lab1", "--track=full", status=2)
    assert frozen_in(OUT).syllabus.track == "core"


def test_points_that_were_edited_after_the_handout_are_graded(run):
    run("handout", "--lab=lab1")
    edit(OUT / frozen.NAME, '" = ', '" = 1')
    assert "edited points" in run("handout", "--lab=lab1", "--track=core", status=2)
    run("grade", download("in", work("lab1", "full")), "--lab=lab1")
    assert result("ada")["max"] == frozen_in(OUT).points > KIT.points


def test_a_failed_handout_freezes_nothing(run):
    run("handout", "--lab=lab1", "--parts=Z", status=2)
    assert not OUT.exists()
