"""Tests that stored results are read correctly, with and without their tests."""

import json
from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.report.pages.class_statistics import collect_statistics, table_context
from grader.report.pages.student_page import StudentView
from grader.results.reader import everything, with_tests
from grader.results.result import Measure, Result, TestResult, load
from grader.results.statuses import Kind, Status, Verdict
from grader.scores.class_results import row
from grader.scores.visibility import view
from grader.tests.support.course import Course
from labs.course.lab import Lab

MESSAGES = ("", "wrong", "é\n   \U0001f600", "x" * 3000, ',\n   "ms": 1\n  }')
VERDICTS = (*[Verdict.PASSED] * 3, Verdict.FAILED, Verdict.INFRA_ERROR)


def result(lab: Lab, rng: Random, name: str) -> Result:
    """Returns a result in which about half of the tests have random outcomes."""
    generated = Result(lab.id, Student(name, name), "a", "1", "2", "3", lab.points)
    for test in lab.tests:
        got = TestResult(
            test.name, test.part, test.suite, test.points, test.points, Verdict.PASSED
        )
        if rng.random() < 0.5:
            got.verdict, got.message = rng.choice(VERDICTS), rng.choice(MESSAGES)
            got.kind = rng.choice((Kind.NONE, Kind.HANG, Kind.BUILD))
            got.points = rng.choice((0, test.points))
        if rng.random() < 0.2:
            got.measures = (Measure("time", "ms", 2.5, "least"),) * rng.randint(1, 2)
        got.ms = rng.randrange(20000)
        generated.tests.append(got)
    generated.settle(lab)
    return generated


def store(course: Course, results: list[Result]) -> None:
    folder = course.out / "results"
    folder.mkdir(parents=True)
    for each in results:
        data = json.dumps(each.json(), indent=1) + "\n"
        (folder / f"{each.student.file}.json").write_text(data)


def test_lazy_and_eager_loading_agree(course: Course) -> None:
    rng, lab = Random(1), course.lab
    results = [result(lab, rng, f"s{i}") for i in range(200)]
    for each in results[:40]:  # simulate results from another version of the lab
        change = rng.choice(("fewer", "more", "renamed", "order", "points"))
        if change == "fewer":
            del each.tests[rng.randrange(5)]
        elif change == "more":
            each.tests.append(replace(each.tests[0], name="Toy.WasRemoved"))
        elif change == "renamed":
            each.tests[rng.randrange(5)].name = "Toy.HadThisName"
        elif change == "order":
            rng.shuffle(each.tests)
        else:
            each.tests[rng.randrange(5)].max += 1
    store(course, results)
    for lazy, _ in everything(course.out):
        eager = load(course.out / f"results/{lazy.student.file}.json")
        assert eager is not None
        assert (lazy.score, lazy.tests) == (eager.score, eager.tests)
        assert view(*row(lab, lazy).entries) == view(*row(lab, eager).entries)


def test_a_loaded_copy_leaves_the_original_without_tests(course: Course) -> None:
    generated = result(course.lab, Random(2), "ada")
    store(course, [generated])
    ((lazy, _),) = everything(course.out)
    assert with_tests(lazy).tests == generated.tests
    assert "tests" not in vars(lazy)


def test_a_result_with_crlf_line_endings_is_read(course: Course) -> None:
    generated = result(course.lab, Random(5), "ada")
    store(course, [generated])
    path = course.out / "results/ada.json"
    # Git converts line endings like this on Windows.
    path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
    ((lazy, _),) = everything(course.out)
    assert lazy.tests == generated.tests


def test_a_null_student_name_is_reported(course: Course) -> None:
    store(course, [result(course.lab, Random(3), "ada")])
    path = course.out / "results/ada.json"
    path.write_text(path.read_text().replace('"name": "ada"', '"name": null'))
    with pytest.raises(
        GraderError, match="student's name is not a string.*move it away"
    ):
        everything(course.out)


def test_malformed_json_is_reported(course: Course) -> None:
    store(course, [result(course.lab, Random(3), "ada")])
    path = course.out / "results/ada.json"
    path.write_text(path.read_text().replace('"verdict": ', '"verdict" '))
    with pytest.raises(GraderError, match="is not valid JSON; move it away"):
        everything(course.out)


@pytest.mark.parametrize("text", ["null", "[]", "{}", '{"score": 1}'])
def test_other_json_is_rejected(course: Course, text: str) -> None:
    store(course, [])
    (course.out / "results/ada.json").write_text(text)
    with pytest.raises(GraderError, match="is not a result.*move it away"):
        everything(course.out)


def test_class_statistics_are_counted_per_test(course: Course) -> None:
    rng, lab = Random(4), course.lab
    results = [result(lab, rng, f"s{i}") for i in range(60)]
    for each in results[:5]:
        del each.tests[rng.randrange(5)]
    for each in results:
        each.status = Status.GRADED
    pages = [StudentView.of(row(lab, each)) for each in results]
    found = collect_statistics(pages, table_context([], [], None)).counts[lab.id]
    for test in lab.tests:
        outcomes = [got for each in results if (got := each.test(test.name))]
        judged = [got for got in outcomes if got.verdict != "infra-error"]
        count = found[test.name]
        assert count.judged == len(judged)
        assert count.passed == sum(got.passed for got in judged)
        assert count.kinds == Counter(
            g.kind for g in outcomes if g.kind and not g.passed
        )
        ran = [got.ms for got in judged if got.kind not in ("build", "time")]
        assert sorted(count.ms) == sorted(ran)
