"""Follows answers from the debugger through make handin to the grade."""

import json
import shutil
import zipfile

import pytest

from grader.common.students import Source, Student
from grader.intake.read_submission import read_submission
from handouts.tests.solved_package import make, unpacked
from labs.course import puzzles
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from tests.kit.browser import headless_chromium
from tests.kit.step.driver import Page, serving
from tests.prerequisites import CAN_PACKAGE_FOR_GRADESCOPE
from tests.support import PYTHON, run
from tests.thorough import sampled

ANSWERS = ROOT / "tests/solutions/puzzles"
COURSE = '[lab2]\ntrack = "full"\n'


def package_with_broken_code(lab_id, folder):
    home = unpacked(lab_id, folder)
    for name in lab_of(lab_id).files:
        (home / "starter" / name).write_text("int broken = ;\n")
    return home


def grader(*words, status=0, kit=ROOT):
    return run(PYTHON, "-m", "grader", *words, cwd=kit, status=status)


@pytest.mark.parametrize("lab_id", sampled(["lab2", "lab3", "lab4"], "lab4"))
def test_a_package_checks_answers_but_contains_none(lab_id, tmp_path):
    home = package_with_broken_code(lab_id, tmp_path)
    names = list(puzzles.paths(lab_of(lab_id)))
    assert not {path.stem for path in home.rglob("*.scenario")} & set(names)
    status, output = make(home, "puzzles")
    assert (status, output.count("to do  ")) == (0, len(names)), output
    shutil.copytree(ANSWERS, home / "starter/puzzles")
    status, output = make(home, "puzzles")
    assert (status, output.count("solved  ")) == (0, len(names)), output
    (home / f"starter/puzzles/{names[0]}.scenario").write_bytes(b"\xff")
    status, output = make(home, "puzzles")
    assert status != 0 and "UTF-8" in output
    assert f"{len(names) - 1} of {len(names)} solved" in make(home, "progress")[1]
    assert "no puzzle 'typo'" in make(home, "step", "PUZZLE=typo")[1]


def solve_in_the_browser(home):
    with headless_chromium() as browser:
        with serving(home, "step", "PUZZLE=no-write-back") as link:
            page = Page(browser, link)
            assert "write-back" in page.text("#puzzle")
            page.press(":")
            page.type("wipe 1\n")
            assert "does not allow" in page.text("dialog .error")
            page = Page(browser, link)
            page.press("p1" + " " * 7 + "s")
            assert "do not solve" in page.text("#notice")
        with serving(home, "step", "PUZZLE=no-write-back") as link:
            page = Page(browser, link)
            assert page.step == 8
            page.press("g1f2c1g2f")
            assert "Solved" in page.text(".solved #puzzle")
            assert "Broken" not in page.text("#verdict")
            assert page.rows_in_view(1366, 768) >= 10
            page.click("header", "Save answer")
            page.click("dialog", "Replace")
            assert "steps solve" in page.text("#notice")
            assert "is saved" in page.text("#puzzle")


def test_answers_earn_points_only_if_the_course_says_so(tmp_path):
    home = package_with_broken_code("lab2", tmp_path)
    solve_in_the_browser(home)
    cheat = "put x a\nwipe all\nget x\nexpect a\n"
    (home / "starter/puzzles/volatile-counter.scenario").write_text(cheat)
    assert "do not build" in make(home, "handin")[1]
    course, download = tmp_path / "fall", tmp_path / "download"
    course.mkdir()
    download.mkdir()
    shutil.copy(home / "build/handin-lab2.tar.gz", download / "ada.tar.gz")

    def grade():
        result = json.loads((course / "grades/lab2/results/ada.json").read_text())
        assert result["status"] == "graded" and not result.get("attachments")
        return result["score"], result["max"]

    (course / "course.toml").write_text(COURSE)
    grader("grade", download, "--course", course)
    assert grade() == (0, 100)

    (course / "course.toml").write_text(f"{COURSE}puzzles = 2\n")
    assert "--update points" in grader("regrade", "--course", course, status=2)
    grader("regrade", "--course", course, "--update=points")
    assert grade() == (2, 106)
    page = (course / "grades/lab2/students/ada.html").read_text()
    assert "does not allow" in page and "No tests were run" not in page

    # A resubmission that changes only an answer is graded again.
    shutil.copy(ANSWERS / "volatile-counter.scenario", home / "starter/puzzles")
    make(home, "handin")
    shutil.copy(home / "build/handin-lab2.tar.gz", download / "ada.tar.gz")
    grader("grade", download, "--course", course)
    assert grade() == (4, 106)
    if CAN_PACKAGE_FOR_GRADESCOPE:
        assert score_on_gradescope(course, home / "starter", tmp_path / "box") == 4


def score_on_gradescope(course, submission, folder):
    source = folder / "source"
    grader("package-gradescope", "--course", course, "--to", folder / "kit.zip")
    with zipfile.ZipFile(folder / "kit.zip") as archive:
        archive.extractall(source)
    # This replaces setup.sh, which installs packages.
    for name in ("kit", "reference"):
        shutil.copytree(ROOT / "build" / name, source / "build" / name)
    shutil.copy(ROOT / "build/confine", source / "build")
    for program in (source / "build/judge").iterdir():
        program.chmod(0o755)
    shutil.copytree(submission, folder / "submission")
    grader("gradescope-run", "--lab=lab2", "--folder", folder, kit=source)
    return json.loads((folder / "results/results.json").read_text())["score"]


@pytest.mark.parametrize(
    "path",
    [
        "puzzles/no-write-back.scenario",
        "no-write-back-2.scenario",
        "No_Write_Back (1).scenario.txt",
    ],
)
def test_intake_finds_a_renamed_answer_and_ignores_a_saved_test(path, tmp_path):
    lab = lab_of("lab2")
    for name in lab.files:
        shutil.copy(ROOT / "starter" / name, tmp_path)
    for name, text in {path: "hold\n", "scenarios/no-write-back.scenario": "#"}.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text, "utf-16")
    submission = read_submission(Source(Student("ada", "ada"), tmp_path), lab)
    assert submission.puzzles == {"no-write-back.scenario": b"hold\n"}
