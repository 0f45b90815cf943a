"""Tests a course folder that is shared by people whose kits differ."""

import json
import re
import shlex
import shutil
from pathlib import Path

import pytest

from grader.common import toolchain
from grader.common.errors import GraderError
from grader.report import outdated
from grader.results import version
from grader.tests.support.course_folder import GOOD, MIA, OUT, TOM, edit, grade, result
from labs.course.lab_loader import lab_of

UNFAIR = lab_of("lab1").of("hidden")[0].name
DEVIATES = b"unfair"  # fails that test, unless it has been corrected
RULE = f"""if "unfair" in open(flags["host"]).read():
        script["{UNFAIR}"] = ["fail"]
    failed = 0"""


@pytest.fixture
def use_kit(fall, monkeypatch):
    """Returns a function that switches kits. By default, it selects the release."""
    judge = Path("../tools/judges/lab1-hidden").resolve()
    corrected, hashes = judge.read_text(), version.source_hashes

    def use(tests="released", support="released", release="2.8.0", compiler="gcc 12"):
        is_unfair = tests == "released"
        text = corrected.replace("failed = 0", RULE) if is_unfair else corrected
        judge.write_text(f"{text}# built by {compiler}\n")
        released = {"lab1": dict.fromkeys(hashes(lab_of("lab1")), "released")}
        sources = {"tests": tests, "support": support}
        monkeypatch.setattr(version, "_released", lambda: released)
        monkeypatch.setattr(version, "source_hashes", lambda _: sources)
        monkeypatch.setattr(version, "kit_version", lambda: f"{release}+{tests}")
        monkeypatch.setattr(version, "grader_version", lambda: f"{release}+{support}")
        monkeypatch.setattr(outdated, "__version__", release)
        monkeypatch.setattr(toolchain, "compiler_version", lambda: compiler)

    use()
    return use


def follow(run, output):
    """Runs the last command that `output` suggests."""
    return run(*shlex.split(re.findall(r"run: python3 -m grader (.*)", output)[-1]))


def stored_files():
    return {path: path.read_bytes() for path in OUT.rglob("*.json")}


@pytest.mark.parametrize("was_graded_before", [True, False])
def test_an_unedited_kit_cannot_undo_a_correction(run, use_kit, was_graded_before):
    if was_graded_before:
        grade(run, {MIA: DEVIATES})
        assert result()["score"] < 100
    use_kit(tests="corrected")
    if was_graded_before:
        output = follow(run, grade(run, {MIA: DEVIATES}, status=2))
        assert "(regraded with changed tests)" in output
    grade(run, {MIA: DEVIATES})
    use_kit()
    for command in ("report", "collect"):
        output = run(command, "--lab=lab1")
        assert "prints 2.8.0+corrected" in output and "regrade" not in output
    before = stored_files()
    for output in (
        grade(run, {MIA: DEVIATES, TOM: GOOD}, status=2),
        grade(run, {MIA: DEVIATES}, "--again", status=2),
        run("test", "canvas-11", "--lab=lab1", status=2),
        run("regrade", "--total-s=99", status=2),
        run("handout", "--lab=lab1", status=2),
        run("package-gradescope", "--lab=lab1", status=2),
    ):
        assert "prints 2.8.0+corrected, and yours 2.8.0+released" in output
    assert stored_files() == before and result()["score"] == 100
    assert "--update tests" in output and "Lowered" in run("regrade", "--update=tests")


def test_an_earlier_correction_cannot_replace_a_later_one(run, use_kit):
    use_kit(tests="first")
    grade(run, {MIA: GOOD})
    use_kit(tests="second")
    run("regrade")
    use_kit(tests="first")
    assert "prints 2.8.0+second" in run("regrade", status=2)


@pytest.mark.parametrize(
    "theirs, ours",
    [
        ({"release": "2.10.0"}, {"release": "2.9.0"}),
        ({"tests": "corrected"}, {"release": "2.9.0"}),
        ({"support": "corrected"}, {}),
    ],
)
def test_other_corrections_stop_only_regrades(run, use_kit, theirs, ours):
    use_kit(**theirs)
    grade(run, {MIA: GOOD})
    use_kit(**ours)
    assert "2 graded (1 previously)" in grade(run, {MIA: GOOD, TOM: GOOD})
    run("regrade", status=2)
    grade(run, {MIA: GOOD}, "--again", status=2)
    refusal = run("collect", status=2)
    assert "pull or copy the kit" in refusal
    use_kit(**theirs)
    if theirs != {"tests": "corrected"}:  # that kit must first merge the new release
        follow(run, refusal)
        run("collect")


@pytest.mark.parametrize(
    "kit", [{"release": "2.9.0", "tests": "new"}, {"support": "edited"}, None]
)
def test_grades_from_another_kit_are_kept(run, use_kit, kit):
    grade(run, {MIA: DEVIATES})
    if kit is None:  # the grade is from 2.7.0
        table = result() | {"grader": "2.7.0+0123", "lab_version": "4567"}
        del table["provenance"]
        (OUT / "results/canvas-11.json").write_text(json.dumps(table))
    use_kit(**kit or {})
    before = result()
    assert "regrade --lab lab1" in grade(run, {MIA: DEVIATES})
    assert "regrade --lab lab1" in grade(run, {MIA: DEVIATES, TOM: GOOD})
    assert result() == before and result("canvas-12")["score"] == 100
    assert "1 submitted, 1 graded." in follow(run, run("collect", status=2))
    assert "out of date" not in run("collect")


def test_another_compiler_needs_no_regrade(run, use_kit):
    grade(run, {MIA: GOOD})
    use_kit(compiler="gcc 14")
    output = grade(run, {MIA: GOOD, TOM: GOOD})
    assert "2 graded (1 previously)" in output and "regrade --lab lab1" in output
    assert "regrade" not in run("collect")


@pytest.mark.parametrize("option", ["--seed=7", "--total-s=99", "--again"])
def test_an_option_still_regrades(run, use_kit, option):
    grade(run, {MIA: GOOD})
    use_kit(compiler="gcc 14")
    assert "previously" not in grade(run, {MIA: GOOD}, option)


def test_an_option_does_not_undo_a_correction(run, use_kit):
    use_kit(tests="corrected")
    grade(run, {MIA: DEVIATES})
    use_kit(release="2.9.0")
    assert "pull or copy the kit" in grade(run, {MIA: DEVIATES}, "--total-s=99")
    assert result()["score"] == 100


def test_a_merge_keeps_the_corrected_grade(run, use_kit, fall, monkeypatch):
    theirs = shutil.copytree(fall, fall.with_name("theirs"))
    use_kit(tests="corrected")
    grade(run, {MIA: DEVIATES})
    edit(OUT / "results/canvas-11.json", '"graded_at": "2', '"graded_at": "1')
    use_kit()
    monkeypatch.chdir(theirs)
    grade(run, {MIA: DEVIATES})
    for target, source in ((fall, theirs), (theirs, fall)):
        monkeypatch.chdir(target)
        run("collect", f"--add={source}")
        assert result()["score"] == 100


def test_a_kit_that_is_rebuilt_during_grading_stores_nothing(course):
    """The scripted judge creates the file that a line with `lucky` names, which empties
    a file of the kit."""
    course.add_submission(
        "ada", f"Ring.Finds lucky {course.root}/kit/allowed-symbols.txt"
    )
    with pytest.raises(GraderError, match="the kit changed during grading"):
        course.grade()
    assert not course.result("ada").complete
    course.grade()
    assert course.result("ada").score == 70


def test_a_git_conflict_in_a_result_is_explained(run, fall):
    grade(run, {MIA: GOOD})
    conflict = '<<<<<<< HEAD\n "lab": "lab1",\n=======\n>>>>>>> theirs\n "lab"'
    edit(OUT / "results/canvas-11.json", ' "lab"', conflict)
    assert "git checkout --theirs" in run("collect", status=2)
