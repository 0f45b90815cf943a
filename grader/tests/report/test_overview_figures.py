"""The overview's figures agree with the gradebook and with the students' pages."""

import csv
import re
from dataclasses import replace
from statistics import mean

import pytest

from grader.common.students import Student
from grader.exports import gradebook
from grader.report.pages.overview import overview_page
from grader.report.pages.student_page import student_page
from grader.results.result import Need
from grader.results.score import Rerun
from grader.scores.class_results import rows
from grader.tests.support.course import Course, call, grade
from grader.tests.support.html_text import text_of
from grader.tests.support.sample_results import graded, lab_results
from labs.course.lab_loader import lab_of

LAB = lab_of("lab2")
REGISTER = [test.name for test in LAB.tests if test.part == "B"]


def result(name, failed=(), **details):
    found = graded(LAB, dict.fromkeys(failed, "x"))
    found.tests = [t if t.passed else replace(t, **details) for t in found.tests]
    return replace(found, student=Student(name, name))


def part_means(page):
    section = page.partition("Mean of each part")[2].partition("<h2")[0]
    return [float(each) for each in re.findall(r"<b>([-+\d.]+)", section)]


def mean_score(page):
    return float(re.findall(r"mean ([\d.]+) of", text_of(page))[0])


@pytest.mark.parametrize(
    "failed, details",
    [
        (REGISTER, {"cause": "Write back."}),
        (REGISTER, {"minor": True}),
        (REGISTER, {"rerun": Rerun(("quorum.c",), passed=True)}),
        (REGISTER[:1], {"harm": "lost write"}),
    ],
    ids=["broken rule", "leak", "faulty file", "safety failure"],
)
def test_the_means_include_caps_and_deductions(failed, details):
    class_ = [lab_results(LAB, result("ada", failed, **details), result("bob"))]
    reported = [
        map(float, re.findall(r"<b>([\d.]+) of [\d.]+</b>part", student_page(row)))
        for row in rows(class_)
    ]
    page = overview_page(class_)
    expected = [mean(scores) for scores in zip(*reported)]
    assert part_means(page) == pytest.approx(expected, abs=0.051)
    table = list(csv.reader(gradebook.to_csv(class_).splitlines()))[2:]
    in_gradebook = mean(float(line[5]) for line in table)
    assert mean_score(page) == pytest.approx(in_gradebook, abs=0.051)
    assert sum(expected) == pytest.approx(in_gradebook)


@pytest.mark.parametrize(
    "adjustment, figures",
    [
        ("bonus = 6", [30, 30, 3]),
        ("score = 10", [30, 30, -20]),
        ("excused = true", [40, 30]),
    ],
)
def test_the_means_add_up_after_an_adjustment(course: Course, adjustment, figures):
    course.add_submission("ada", "Ring.Finds fail\nRing.Opens fail")
    course.add_submission("bob", "")
    grade(course)
    (course.out / "adjustments.toml").write_text(f"[ada]\n{adjustment}\n")
    assert call(course, "report") == 0
    page = (course.out / "overview.html").read_text()
    assert part_means(page) == figures
    assert mean_score(page) == sum(figures)


def test_a_score_that_the_gradebook_holds_back_is_in_no_figure(course: Course):
    course.add_submission("ada", "Ring.Finds time")
    course.add_submission("bob", "")
    grade(course, "--total-s=45")
    page = (course.out / "overview.html").read_text()
    assert part_means(page) == [40, 30] and mean_score(page) == 70
    assert "1 held back" in text_of(page) and "ada held back graded" in text_of(page)


def test_most_failed_tests_omit_the_tests_of_a_file_that_does_not_build():
    quorum = next(test.name for test in LAB.tests if test.part == "A")
    broken = result("ada", [quorum, *REGISTER])
    broken.needs = [Need("register.c", "starter", "it does not build", "error: x")]
    page = overview_page([lab_results(LAB, broken, result("bob", REGISTER[:1]))])
    listed = text_of(page.partition("Most-failed tests")[2].partition("</table>")[0])
    assert listed.split()[3:] == [quorum, "1", "ada", REGISTER[0], "1", "bob"]


def test_grade_prints_the_overviews_mean(course: Course, capsys):
    course.add_submission("ada", "Ring.Finds fail")
    course.add_submission("bob", "")
    course.add_submission("cy", "")
    course.out.mkdir()
    (course.out / "adjustments.toml").write_text('[bob]\nsubmission = "ada"\n')
    grade(course)
    assert mean_score((course.out / "overview.html").read_text()) == 63.3
    assert "Mean score in lab1: 63.3 of 70." in capsys.readouterr().out


def test_a_bonus_extends_the_histogram_and_its_note_is_a_quotation(course: Course):
    course.add_submission("ada", "")
    grade(course)
    (course.out / "adjustments.toml").write_text("[ada]\nbonus = 6\n")
    assert call(course, "report") == 0
    page = (course.out / "overview.html").read_text()
    assert "<title>70-80: 1</title>" in page
    assert "report says: <q>The instructor added 6 points.</q>" in page
