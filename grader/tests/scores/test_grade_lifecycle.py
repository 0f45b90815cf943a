"""Tests how refused, late and outdated submissions affect grades and reports."""

import json
import os
import re
import shutil
from pathlib import Path
from typing import Any

import pytest

from grader.cli.parser import main
from grader.common.students import Student
from grader.platforms.gradescope import results as gradescope_results
from grader.report import diff
from grader.report.pages import overview
from grader.report.pages.student_page import student_page
from grader.results import result as results
from grader.results.result import STARTER, load, next_path
from grader.results.seeds import explicit_seed, implied_seed
from grader.scores import class_results
from grader.tests.support.course import Course, call, gradebook, refuse
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.sample_results import graded
from labs.course.lab import ROOT


def test_a_refused_submission_has_no_grade(course: Course, capsys: Any) -> None:
    course.add_submission("ada", "Ring.Finds fail")
    refuse(course, "bob")
    assert call(course, "grade", str(course.submissions)) == 0
    output = capsys.readouterr().out
    assert (
        "2 submitted, 1 graded, 1 needs attention." in output
        and "--zero-refused" in output
    )
    why = course.result("bob").note
    assert "bob  no grade" in output and f"refused: {why[:60]}" in output
    assert gradebook(course)["bob"] == "" and gradebook(course)["ada"] == "60"
    page = (course.out / "overview.html").read_text()
    first, rest = page.index("Without a grade"), page.index("Histogram")
    assert first < page.index(why) < rest
    # After reviewing the refusal, the instructor counts it as zero.
    assert call(course, "collect", "--zero-refused") == 0
    assert gradebook(course) | {"bob": "0", "ada": "60"} == gradebook(course)
    assert call(course, "report", "--zero-refused") == 0
    page = (course.out / "overview.html").read_text()
    assert "Without a grade" not in page and "refused and counted as 0" in page
    assert "0 of 70" in (course.out / "students/bob.html").read_text()


@pytest.mark.parametrize("more", [{}, {"again": True}, {"skip_absent": True}])
def test_a_refusal_does_not_replace_a_grade(
    course: Course, more: dict[str, bool]
) -> None:
    course.add_submission("ada", "Ring.Finds fail")
    course.grade()
    stored = (course.out / "results/ada.json").read_bytes()
    refuse(course, "ada")
    tally = course.grade(**more)
    assert [r.status for r in tally.results.values()] == ["refused"]
    assert (course.out / "results/ada.json").read_bytes() == stored
    course_results = [course.stored(zero_refused=True)]
    assert class_results.rows(course_results)[0].score == 60
    newer = load(next_path(course.out / "results/ada.json"))
    assert newer and newer.note
    for page in (
        overview.overview_page(course_results),
        student_page(class_results.rows(course_results)[0]),
    ):
        assert newer.note in page
    # Restore the submission that was graded.
    (course.submissions / "ada.zip").unlink()
    course.add_submission("ada", "Ring.Finds fail")
    assert course.grade().skipped == 1
    assert not next_path(course.out / "results/ada.json").exists()


def test_refusals_stored_by_earlier_releases_are_not_grades(course: Course) -> None:
    refuse(course, "ada")
    course.grade()
    path = course.out / "results/ada.json"
    table = json.loads(path.read_text())
    assert "remarks" not in table and "canvas" not in table["student"]
    del table["folder"]
    path.write_text(json.dumps(table | {"complete": True, "score": 0}))
    (row,) = class_results.rows([course.stored()])
    assert not row.counts
    (course.submissions / "ada.zip").unlink()
    course.add_submission("ada")
    course.grade()
    assert (course.result("ada").score, course.result("ada").history) == (70, [])


def test_the_starter_is_graded_with_a_remark(course: Course) -> None:
    starter = ROOT / "starter/ring.c"
    course.add_submission("ada", starter.read_text())
    course.grade()
    assert course.result("ada").remarks == [STARTER]
    course_results = [course.stored()]
    assert "submitted the unmodified starter" in overview.overview_page(course_results)
    (row,) = class_results.rows(course_results)
    assert STARTER in student_page(row)
    assert gradescope_results.results_json(row)["output"] == STARTER


def test_grading_late_submissions_keeps_other_grades(course: Course) -> None:
    course.add_submission("ada", "Ring.Finds fail")
    course.add_submission("bob")
    call(course, "grade", str(course.submissions))
    late = course.root / "late"
    (late / "ada").mkdir(parents=True)
    (late / "ada/ring.c").write_text("")
    (late / "eve").mkdir()
    (late / "eve/ring.c").write_text("no build")
    call(course, "grade", str(late))
    want = {"ada": "70", "bob": "70", "eve": "0"}
    assert gradebook(course) | want == gradebook(course)
    assert len(gradebook(course)) == 2 + len(want)


def test_outdated_grades_are_reported_and_regraded(course: Course, capsys: Any) -> None:
    """A late submission is not replaced by the student's earlier submission."""
    for name in ("ada", "bob"):
        course.add_submission(name, "Ring.Finds fail")
    call(course, "grade", str(course.submissions))
    late = course.root / "late one"
    (late / "ada").mkdir(parents=True)
    (late / "ada/ring.c").write_text("Lists.Walk fail")
    call(course, "grade", str(late))
    assert "Warning" not in capsys.readouterr().out
    (course.root / "kit/allowed-symbols.txt").write_text("memcpy\nmemcmp\n")
    assert call(course, "collect") == 0
    output = capsys.readouterr().err
    command = f"python3 -m grader regrade --lab {course.lab.path} --out {course.out}"
    assert (
        "2 of 2 grades for Lab 1: The ring are out of date: they were computed"
        in output
    )
    assert output.strip().endswith(f"run: {command}")
    call(course, "report")
    assert command in (course.out / "overview.html").read_text()
    # Bob's new submission is refused, so his old grade is kept and regraded later.
    refuse(course, "bob")
    call(course, "grade", str(course.submissions), "--only=bob")
    (course.submissions / "bob.zip").unlink()
    course.add_submission("bob", "Ring.Finds fail")
    call(course, "grade", str(late), "--again")  # only part of the class
    assert "1 of 2 grades" in capsys.readouterr().out
    assert call(course, "regrade") == 0
    output = capsys.readouterr().out
    assert "1 submitted, 1 graded." in output and "Warning" not in output
    ada = course.result("ada")
    assert [test.name for test in ada.tests if not test.passed] == ["Lists.Walk"]
    refused = load(next_path(course.out / "results/bob.json"))
    assert refused and refused.status == "refused" and len(course.result("bob").history)
    # Simulate results from a release that did not store the submissions folder.
    for path in (course.out / "results").glob("*.json"):
        table = json.loads(path.read_text())
        del table["folder"]
        table.pop("stored", None)
        del table["provenance"]
        del table["grading_seed"]
        old = {"grader": "1.0+old", "seed": implied_seed("lab1", table["lab_version"])}
        path.write_text(json.dumps(table | old))
    lab_results = course.stored()
    assert not any(map(explicit_seed, lab_results.results))
    call(course, "collect")
    output = capsys.readouterr().err
    assert "needs no regrade" in output and "are out of date" not in output
    assert call(course, "regrade") == 1  # nothing could be regraded
    output = capsys.readouterr().out
    assert "a different version of the grader" in output
    command = f"grader grade --lab {course.lab.path} --out {course.out} FOLDER"
    assert f"run: python3 -m {command}, where FOLDER contains" in output
    assert "are out of date" in output


def test_a_different_seed_is_reported(course: Course, capsys: Any) -> None:
    for name in ("ada", "bob", "eve"):
        course.add_submission(name)
    call(course, "grade", str(course.submissions))
    assert "Warning" not in capsys.readouterr().out
    call(course, "grade", str(course.submissions), "--only=ada", "--seed=7")
    assert "computed with a different seed" in capsys.readouterr().out
    assert call(course, "collect") == 2
    call(course, "regrade")
    assert course.result("eve").seed == "0x0000000000000007"
    capsys.readouterr()
    assert call(course, "regrade") == 0
    assert "All grades are up to date." in capsys.readouterr().out


def test_gradescope_shows_the_reason_for_a_refusal(course: Course) -> None:
    folder = course.root / "autograder"
    (folder / "submission").mkdir(parents=True)
    (folder / "submission/notes.txt").write_text("ring.c follows")
    words = [f"--lab={course.lab.path}", f"--folder={folder}", *course.flags()]
    assert main(["gradescope-run", *words], FakeBackend()) == 0
    table = json.loads(Path(folder, "results/results.json").read_text())
    assert table["score"] == 0 and "was refused. " in table["output"]
    assert "no grade" not in table["output"]


def test_a_hand_made_list_can_be_filled_in_place(course: Course, capsys: Any) -> None:
    course.add_submission("iferro", "Ring.Finds fail")
    refuse(course, "wtan")
    call(course, "grade", str(course.submissions))
    roster = course.root / "canvas.csv"
    roster.write_text(
        "Name,ID,Login,Section,Lab 1 (7)\n"
        '"Ferro, Iva",1,iferro,S1,\n"Tan, Wei",2,wtan,S1,EX\n'
    )
    capsys.readouterr()
    for _ in range(2):
        assert call(course, "collect", f"--roster={roster}", f"--to={roster}") == 0
        output = capsys.readouterr()
        assert output.out.startswith(f"{roster}: 1 grade for 2 students\n")
        assert "1 refused: Tan, Wei." in output.err
        warnings = re.findall("Warning.*", output.err)
        assert all(re.search("sim_c|cannot import", each) for each in warnings)
    assert roster.read_text("utf-8").splitlines()[1:] == [
        '"Ferro, Iva",1,iferro,S1,60',
        '"Tan, Wei",2,wtan,S1,EX',
    ]


def test_a_pipe_is_written_to_and_not_replaced(course: Course) -> None:
    course.add_submission("ada")
    course.grade()
    pipe = course.root / "pipe"
    os.mkfifo(pipe)
    reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
    assert call(course, "collect", f"--to={pipe}") == 0
    assert b"ada,,,ada,,70" in os.read(reader, 10_000)
    os.close(reader)
    assert pipe.is_fifo()


def test_diff_matches_students_across_runs(course: Course, capsys: Any) -> None:
    """A student is matched even if the submission has a different name in each run."""
    for place, name, score in (("old", "iferro", 10), ("new", "Iva Ferro", 0)):
        found = graded(course.lab, None if score else {"Ring.Finds": "no"})
        found.student = Student(name, name, "7")
        results.write_atomically(
            _folder(course.root / place / "results") / f"{name}.json",
            json.dumps(found.json()).encode(),
        )
    places = [str(course.root / place) for place in ("old", "new")]
    assert main(["diff", f"--lab={course.lab.path}", *places]) == 0
    output = capsys.readouterr().out
    assert "Iva Ferro: 70 -> 60  (-10)" in output and "absent" not in output


def _folder(path: Path) -> Path:
    path.mkdir(parents=True)
    return path


def test_submissions_without_any_lab_files_are_reported(
    course: Course, capsys: Any
) -> None:
    (course.submissions / "bob").mkdir(parents=True)
    (course.submissions / "ANN").mkdir()
    course.add_submission("ann", "no build")
    other = course.root / "other"
    other.mkdir()
    text = course.lab.path.read_text()
    (other / "lab.toml").write_text(
        text.replace('id = "lab1"', 'id = "lab2"').replace('"ring.c"', '"quorum.c"')
    )
    for suite in ("public", "hidden"):
        for end in ("", ".tests"):
            judge = course.root / "judge" / f"lab1-{suite}{end}"
            shutil.copy(judge, judge.with_name(f"lab2-{suite}{end}"))
    words = ["grade", f"--lab={other / 'lab.toml'}", str(course.submissions)]
    assert call(course, *words) == 0
    warning = "No grade for ANN, bob: no files were submitted for any lab"
    assert warning in capsys.readouterr().out
    assert warning in (course.out / "overview.html").read_text()


def test_identical_submissions_are_reported(course: Course) -> None:
    for name in ("ada", "bob o'neil", "cyd"):
        course.add_submission(name, f"# {name[-1] == 'd'}")
    call(course, "grade", str(course.submissions))
    page = (course.out / "overview.html").read_text()
    assert "submitted the same files as bob o&#39;neil" in page
    assert page.count("submitted the same files as") == 2


def test_only_option_suggests_names(course: Course, capsys: Any) -> None:
    for name in ("baker", "bakerbea"):
        course.add_submission(name)
    for only, expected in (
        ("bea", "similar names: bakerbea"),
        ("zoe", "baker, bakerbea"),
    ):
        assert call(course, "grade", str(course.submissions), f"--only={only}") != 0
        assert expected in capsys.readouterr().err


def test_diff_shows_the_maximum_if_it_changed() -> None:
    old, new = diff.Grade(100, {"A.One": 60}, 100), diff.Grade(99, {"A.One": 59}, 99)
    assert next(diff.lines({("a", "Ada"): (old, new)})) == "Ada: 100 of 100 -> 99 of 99"
