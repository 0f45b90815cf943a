"""Tests that stored results are read correctly regardless of their JSON layout."""

import json
from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.grades.class_results import row
from grader.grades.pages.class_statistics import collect_statistics, table_context
from grader.grades.visibility import view
from grader.results.reader import everything, with_tests
from grader.results.result import Measure, Result, TestResult, load
from grader.results.statuses import Kind, Status, Verdict
from grader.tests.conftest import Course
from labs.course.lab import Lab

MESSAGES = ("", "wrong", "é\n   \U0001f600", "x" * 3000, ',\n   "ms": 1\n  }')
VERDICTS = (*[Verdict.PASSED] * 3, Verdict.FAILED, Verdict.INFRA_ERROR)


def result(lab: Lab, chance: Random, name: str) -> Result:
    """Returns a result in which about half of the tests have random outcomes."""
    made = Result(lab.id, Student(name, name), "a", "1", "2", "3", lab.points)
    for test in lab.tests:
        got = TestResult(
            test.name, test.part, test.suite, test.points, test.points, Verdict.PASSED
        )
        if chance.random() < 0.5:
            got.verdict, got.message = chance.choice(VERDICTS), chance.choice(MESSAGES)
            got.kind = chance.choice((Kind.NONE, Kind.HANG, Kind.BUILD))
            got.points = chance.choice((0, test.points))
        if chance.random() < 0.2:
            got.measures = (Measure("time", "ms", 2.5, "least"),) * chance.randint(1, 2)
        got.ms = chance.randrange(20000)
        made.tests.append(got)
    made.settle(lab)
    return made


def store(course: Course, results: list[Result], indent: int | None = 1) -> None:
    folder = course.out / "results"
    folder.mkdir(parents=True)
    for one in results:
        data = json.dumps(one.json(), indent=indent) + "\n"
        (folder / f"{one.student.file}.json").write_text(data)


@pytest.mark.parametrize("indent", [1, 2, None])
def test_results_say_the_same_however_they_were_written(
    course: Course, indent: int | None
) -> None:
    chance, lab = Random(1), course.lab
    several = [result(lab, chance, f"s{i}") for i in range(200)]
    for one in several[:40]:  # simulate results from another version of the lab
        change = chance.choice(("fewer", "more", "renamed", "order", "points"))
        if change == "fewer":
            del one.tests[chance.randrange(5)]
        elif change == "more":
            one.tests.append(replace(one.tests[0], name="Toy.WasRemoved"))
        elif change == "renamed":
            one.tests[chance.randrange(5)].name = "Toy.HadThisName"
        elif change == "order":
            chance.shuffle(one.tests)
        else:
            one.tests[chance.randrange(5)].max += 1
    store(course, several, indent)
    for late, _ in everything(course.out):
        whole = load(course.out / f"results/{late.student.file}.json")
        assert whole is not None
        assert (late.score, late.tests) == (whole.score, whole.tests)
        assert view(late, lab) == view(whole, lab)


def test_a_loaded_copy_leaves_the_original_without_tests(course: Course) -> None:
    made = result(course.lab, Random(2), "ada")
    store(course, [made])
    ((lazy, _),) = everything(course.out)
    assert with_tests(lazy).tests == made.tests
    assert "tests" not in vars(lazy)


def test_a_result_with_the_line_ends_of_windows_is_read(course: Course) -> None:
    made = result(course.lab, Random(5), "ada")
    store(course, [made])
    path = course.out / "results/ada.json"
    # Git converts line endings like this on Windows.
    path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
    ((late, _),) = everything(course.out)
    assert late.tests == made.tests


def test_a_student_without_a_name_is_told(course: Course) -> None:
    store(course, [result(course.lab, Random(3), "ada")])
    path = course.out / "results/ada.json"
    path.write_text(path.read_text().replace('"name": "ada"', '"name": null'))
    with pytest.raises(GraderError, match="student's name is no text.*move it away"):
        everything(course.out)


def test_a_damaged_test_is_told(course: Course) -> None:
    store(course, [result(course.lab, Random(3), "ada")])
    path = course.out / "results/ada.json"
    path.write_text(path.read_text().replace('"verdict": ', '"verdict" '))
    with pytest.raises(GraderError, match="is not JSON; move it away"):
        everything(course.out)


@pytest.mark.parametrize("text", ["null", "[]", "{}", '{"score": 1}'])
def test_other_json_is_rejected(course: Course, text: str) -> None:
    store(course, [])
    (course.out / "results/ada.json").write_text(text)
    with pytest.raises(GraderError, match="is not a result.*move it away"):
        everything(course.out)


def test_the_class_is_counted_test_by_test(course: Course) -> None:
    chance, lab = Random(4), course.lab
    several = [result(lab, chance, f"s{i}") for i in range(60)]
    for one in several[:5]:
        del one.tests[chance.randrange(5)]
    for one in several:
        one.status = Status.GRADED
    students = [row(lab, one) for one in several]
    found = collect_statistics(students, table_context(students, [], None)).counts[
        lab.id
    ]
    for test in lab.tests:
        went = [got for one in several if (got := one.test(test.name))]
        judged = [got for got in went if got.verdict != "infra-error"]
        count = found[test.name]
        assert count.judged == len(judged)
        assert count.passed == sum(got.passed for got in judged)
        assert count.kinds == Counter(g.kind for g in went if g.kind and not g.passed)
        ran = [got.ms for got in judged if got.kind not in ("build", "time")]
        assert sorted(count.ms) == sorted(ran)
