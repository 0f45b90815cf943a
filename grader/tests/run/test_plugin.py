"""Tests the grader's plugin when pytest is invoked directly."""

import json
import xml.etree.ElementTree as xml

from grader.tests.support.course import Course


def test_pytest_grades_a_submission(course: Course) -> None:
    folder = course.add_submission("ada", "Ring.Finds fail expected 3\nLists.Walk die")
    process = course.pytest(
        f"--submission={folder}", "-rA", f"--junitxml={course.root / 'j.xml'}"
    )
    assert process.returncode == 1
    assert "1 failed, 4 passed, 1 error" in process.stdout
    assert "expected 3" in process.stdout and "Traceback" not in process.stdout
    assert "seed: 0x" in process.stdout
    root = xml.parse(course.root / "j.xml")
    cases = {c.get("name"): c for c in root.iter("testcase")}
    assert set(cases) == {"build", *course.lab.by_name}
    assert cases["Ring.Finds"].find("failure") is not None
    assert cases["Lists.Walk"].find("error") is not None


def test_selection(course: Course) -> None:
    folder = course.add_submission("ada", "Ring.Opens fail")
    submission = f"--submission={folder}"
    assert "1 failed, 1 passed" in course.pytest(submission, "-x").stdout
    assert "2 passed, 4 deselected" in course.pytest(submission, "-m", "hidden").stdout
    assert "2 passed, 4 deselected" in course.pytest(submission, "-k", "part_B").stdout
    listed = course.pytest(submission, "--collect-only", "-q").stdout
    assert "::build\n" in listed and "::Lists.Walk\n" in listed


def test_a_node_id_selects_one_test(course: Course) -> None:
    folder = course.add_submission("ada")
    process = course.pytest(
        f"--submission={folder}", target=f"{course.lab.path}::Ring.Opens"
    )
    assert "1 passed in" in process.stdout


def test_xdist_stores_on_the_controller(course: Course) -> None:
    folder = course.add_submission("ada", "Ring.Finds fail")
    store = course.root / "r.json"
    process = course.pytest(
        "-p", "xdist", "-n", "2", f"--submission={folder}", f"--result={store}"
    )
    assert "1 failed, 5 passed" in process.stdout
    table = json.loads(store.read_text())
    assert table["complete"] and table["score"] == 60
    again = course.pytest(f"--submission={folder}", f"--result={store}")
    assert "1 failed, 5 passed" in again.stdout  # read from the stored result


def test_missing_inputs_are_reported(course: Course) -> None:
    for extra in ((), ("-p", "xdist", "-n", "1")):
        assert "--submission=PATH" in course.pytest(*extra).stdout
    (course.root / "judge/lab1-hidden").unlink()
    process = course.pytest(f"--submission={course.add_submission('ada')}")
    assert "make kit judges" in process.stderr + process.stdout
    assert "Traceback" not in process.stderr + process.stdout


def test_a_refused_submission_fails_its_build(course: Course) -> None:
    folder = course.submissions / "ada"
    folder.mkdir(parents=True)
    process = course.pytest(f"--submission={folder}")
    assert "6 failed" in process.stdout and "ring.c is missing" in process.stdout
