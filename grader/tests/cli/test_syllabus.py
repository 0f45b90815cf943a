"""Tests that the chosen parts of a lab are stored and apply to all later commands."""

import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from grader.tests.support.course import Course, call
from labs.course.lab_loader import load_lab

SOLUTION = """\
/* @solution A */
int find(void)
{
    return 1;
}
/* @provided */
int open(void)
{
    return 1;
}
/* @starter
// yours
@end */
int walk(void)
{
    /* @solution B */
    return 2;
    /* @starter
    return 0;
    @end */
}
"""


@pytest.fixture
def project(course: Course) -> Course:
    """The test lab with a solution, in the directory layout of the real project."""
    folder = course.root / "labs/lab1-ring"
    folder.mkdir(parents=True)
    shutil.move(course.lab.path, folder / "lab.toml")
    (course.root / "solution").mkdir()
    (course.root / "solution/ring.c").write_text(SOLUTION)
    return replace(course, lab=load_lab(folder / "lab.toml"))


def points(out: Path) -> str:
    return (out / "gradebook.csv").read_text("utf-8-sig").splitlines()[1].split(",")[-1]


def test_parts_are_stored_with_the_results(
    project: Course, capsys: pytest.CaptureFixture[str]
) -> None:
    project.add_submission("ada")
    folder = str(project.submissions)
    call(project, "grade", folder, "--parts=a")
    message = capsys.readouterr().out
    assert "Lab 1: The ring (full track, part A): 1 submission" in message
    assert {test.name for test in project.result("ada").tests} == {
        "Ring.Opens",
        "Ring.Finds",
        "Ring.SecretlyMinimal",
    }
    assert (project.result("ada").max, points(project.out)) == (40, "40")
    for args in (
        ["collect"],
        ["grade", folder],
        ["report", "--track=full"],
        ["regrade"],
    ):
        call(project, *args)
        assert "stored" in capsys.readouterr().out or args != ["grade", folder]
        assert (project.result("ada").max, points(project.out)) == (40, "40")
    call(project, "grade", folder, "--parts=all")
    assert "part A to the full track, parts A, B" in capsys.readouterr().err
    assert (project.result("ada").max, points(project.out)) == (70, "70")


def test_merging_keeps_the_selection(
    project: Course, capsys: pytest.CaptureFixture[str]
) -> None:
    project.add_submission("ada")
    call(project, "grade", str(project.submissions), "--track=core", "--parts=A")
    theirs = project.out.rename(project.root / "theirs")
    assert call(project, "collect", f"--add={theirs}") == 0
    assert call(project, "regrade") == 0
    assert "All grades are up to date" in capsys.readouterr().out
    assert points(project.out) == "40"
    call(project, "regrade", "--parts=all")
    assert call(project, "collect", f"--add={theirs}") == 2
    assert "was graded with the core track, part A" in capsys.readouterr().err


@pytest.mark.parametrize(
    "args, message",
    [
        (["--parts=C"], "lab1 has no part 'C'; its parts are A, B"),
        (["--track=short"], "there is no track 'short'; use core or full"),
    ],
)
def test_unknown_parts_and_tracks_are_rejected(
    project: Course, args: list[str], message: str, capsys: pytest.CaptureFixture[str]
) -> None:
    project.add_submission("ada")
    assert call(project, "grade", str(project.submissions), *args) == 2
    assert message in capsys.readouterr().err
    assert not project.out.exists()


@pytest.mark.parametrize("args", [[], ["--track=full"]])
def test_a_hand_written_lab_toml_is_not_modified(
    project: Course, args: list[str]
) -> None:
    """The results folder may contain a lab.toml that the grader did not write."""
    project.add_submission("ada")
    project.out.mkdir()
    own = project.lab.path.read_bytes()
    (project.out / "lab.toml").write_bytes(own)
    call(project, "grade", str(project.submissions), *args)
    assert project.result("ada").max == 70
    assert (project.out / "lab.toml").read_bytes() == own


def test_edited_points_are_kept_without_a_course(project: Course) -> None:
    project.add_submission("ada")
    call(project, "grade", str(project.submissions))
    path = project.out / "frozen.toml"
    path.write_text(path.read_text().replace('" = 10', '" = 15', 1))
    assert call(project, "report", "--parts=A") == 2
    assert call(project, "regrade") == 0
    assert (project.result("ada").max, points(project.out)) == (75, "75")
