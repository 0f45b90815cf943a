"""Seeded property tests of scores. Each test's ID contains its seed."""

import csv
import json
import random
import re
import xml.etree.ElementTree as xml
from dataclasses import replace
from decimal import Decimal

import pytest

from grader.common.students import Student
from grader.decisions.adjustments import Adjustment
from grader.decisions.marks import Mark
from grader.migrations.old_scoring import alternatives
from grader.platforms.gradescope.results import results_json
from grader.report.pages.report_formats import converted
from grader.report.pages.student_page import student_page
from grader.results.result import Build
from grader.results.score import Decisions, Outcome, Rerun, Scheme, breakdown, scaled
from grader.results.statuses import BuildStatus, Status, Waiver
from grader.scores.entries import Entry, Row
from grader.tests.support.course import HIDDEN, PUBLIC, call
from grader.tests.support.sample_results import graded
from labs.course import course_file
from labs.course.syllabus import Syllabus
from tests.thorough import sampled

LABS = [lab for c in course_file.recommended().values() for lab in c.chosen_labs()]
STUDENTS = ["ada", "bob", "cyd", "dan"]


def random_details(rng):
    """Returns a failure's harm, cause, rule and whether it is minor."""
    if rng.random() < 0.1:
        return "", "", "", True
    cause, rule = rng.sample(["", rng.choice(["", "durable", "unique"])], 2)
    return "stale read" * (rng.random() < 0.1), cause, rule, False


def random_rerun(rng, lab):
    if rng.random() < 0.5:
        return None
    files = tuple(sorted(set(rng.choices(lab.files[:2], k=2))))
    if rng.random() < 0.7:
        return Rerun(files, True)
    return Rerun(files, False, *random_details(rng))


def random_failure(rng, lab, test):
    failure = Outcome(test.name, test.part, test.points, False, *random_details(rng))
    return failure._replace(rerun=random_rerun(rng, lab))


@pytest.mark.parametrize("seed", sampled(range(5), 0, 1))
def test_passing_one_more_test_never_lowers_a_score(seed):
    rng = random.Random(seed)
    for lab in LABS:
        lenient, share = rng.random() < 0.5, rng.choice([0, 0.1, 0.333])
        waivers = {t.name: rng.choice([*Waiver]) for t in rng.sample(lab.tests, 2)}
        scheme = Scheme(replace(lab, harm_share=share), waivers)
        decisions = Decisions(bonus=rng.choice([0, -7.5, 3]), marks=[(1.5, 2)])
        outcomes = [random_failure(rng, lab, test) for test in lab.tests]
        others, scores = alternatives(lab, Syllabus()) if lenient else [], []
        for i in rng.sample(range(len(outcomes)), len(outcomes)):
            outcomes[i] = outcomes[i]._replace(passed=True, harm="")
            scores.append(breakdown(outcomes, scheme, decisions, others).score or 0)
        assert scores == sorted(scores) and scores[0] >= 1.5, lab.id
        assert scores[-1] == scheme.max + decisions.bonus + 1.5


def random_entry(rng, lab):
    """Returns a graded entry with a random mix of failures and score adjustments."""
    if rng.random() < 0.3:
        lab = lab.with_tests(replace(t, points=rng.uniform(0.1, 3)) for t in lab.tests)
    lenient, share = rng.random() < 0.3, rng.choice([0, 0.1, 0.333])
    lab = replace(lab, harm_share=share)
    built, rate = rng.random() < 0.9, rng.choice([0.02, 0.1, 0.5])
    failed = [t for t in lab.tests if rng.random() < rate or not (built or t.puzzle)]
    result = graded(lab, {test.name: rng.choice("xyz") for test in failed})
    result.alternatives = alternatives(lab, Syllabus()) if lenient else []
    if not built:
        result.build = Build(BuildStatus.COMPILE_ERROR, "error")
    for test in result.tests:
        if built and not test.passed:
            test.harm = "lost write" * (rng.random() < 0.2)
            rule = rng.choice(["", "durable", "unique"])
            test.cause, test.rule = rng.choice([(rule, ""), (rule, ""), ("", rule)])
            test.minor = not (test.harm or rule) and rng.random() < 0.3
            test.rerun = random_rerun(rng, lab)
    if rng.random() < 0.1:
        result = replace(result, status=Status.REFUSED, zero=True, tests=[], build=None)
    if rng.random() < 0.2:  # the class's tests have changed since the grading
        lab = lab.with_tests(rng.sample(lab.tests, len(lab.tests) - 5))
    waivers = {t.name: rng.choice([*Waiver]) for t in rng.sample(lab.tests, 2)}
    adjustment = Adjustment(
        rng.choice([None, None, None, 33.33]), rng.choice([0, 0, -7.5, -500, 1.005, 50])
    )
    marks = [Mark("checkoff", 4, rng.randint(0, 400) / 100)] * rng.randint(0, 1)
    submitted = adjustment.score is None or rng.random() < 0.7
    return Entry(
        Scheme(lab, waivers),
        result if submitted else None,
        adjustment=adjustment,
        marks=tuple(marks),
    )


def costs(pattern, text):
    found = re.findall(pattern.format(r"([\d.]+) points?( added)?"), text, re.MULTILINE)
    return [Decimal(points) * (-1 if added else 1) for points, added in found]


@pytest.mark.parametrize("seed", range(10))
def test_the_displayed_costs_add_up_to_the_points_lost(seed):
    rng = random.Random(seed)
    for lab in LABS:
        row = Row(Student("ada", "ada"), (random_entry(rng, lab),))
        page, exported = student_page(row), results_json(row, "visible")
        shown = re.search(r"(?:<b>|score is )([\d.]+) of ([\d.]+)\b", page)
        assert shown, page
        lost = Decimal(shown[2]) - Decimal(shown[1])
        listed = costs("<i>{}</i></h3>", page)
        assert sum(listed) == lost and listed == sorted(listed, reverse=True), lab.id
        assert not listed or f"lost</span><span>{abs(lost)}".removesuffix(".00") in page
        assert costs(": {}$", converted(page.encode(), "a.txt").decode()) == listed
        assert not re.search(r"-[\d.]+ of ", page)
        if stated := re.search(r"parts add up to ([\d.]+)", page):
            parts = map(float, re.findall(r"([\d.]+) of [\d.]+</b>part", page))
            assert sum(parts) == pytest.approx(float(stated[1]), abs=0.03)
        if row.results:
            assert costs("^  {}: ", exported["output"]) == listed
        points = sum(test["score"] for test in exported["tests"])
        assert points == pytest.approx(float(shown[1]), abs=0.0051)


def test_halves_are_rounded_up():
    assert [scaled(1, 8, 1), scaled(1.005), scaled(2, 3, 20)] == [0.13, 1.01, 13.33]


def submit_random_work(course, rng, student):
    actions = ["pass", "pass", "fail", "harm lost write"]
    lines = [f"{test} {rng.choice(actions)}" for test in (*PUBLIC, *HIDDEN)]
    course.add_submission(student, "\n".join([*lines, str(rng.random())]))


def grade_random_class(course, rng):
    """Grades a class with random points, work, waivers, adjustments and marks."""
    text = course.lab.path.read_text()
    text = re.sub(r"points = \d+", lambda _: f"points = {rng.randint(1, 60) / 4}", text)
    course.lab.path.write_text(f"harm_share = {rng.choice([0.333, 0.5])}\n{text}")
    typed, marks = "", "[checkoff]\npoints = 4\n"
    for student in STUDENTS:
        submit_random_work(course, rng, student)
        decision = rng.choice(["", "bonus = -50", "bonus = 1.005", "score = 3.33"])
        typed += f"[{student}]\n{decision}\n"
        marks += f"{student} = {rng.randint(0, 4000) / 1000}\n"
    course.out.mkdir()
    (course.out / "adjustments.toml").write_text(typed + marks)
    waivers = f"--drop-test={rng.choice(PUBLIC)}", f"--pass-test={rng.choice(HIDDEN)}"
    assert call(course, "grade", str(course.submissions), *waivers) == 0


def gradebook(course):
    """Returns the total, the code's points and the mark in each row."""
    rows = list(csv.reader((course.out / "gradebook.csv").read_text().splitlines()))
    return {row[0].strip(): row[5:8] for row in rows[1:]}


@pytest.mark.parametrize("seed", range(4))
def test_columns_add_up_and_all_outputs_agree(course, capsys, seed):
    rng = random.Random(seed)
    grade_random_class(course, rng)
    before = gradebook(course)
    for student in STUDENTS:
        submit_random_work(course, rng, student)
    capsys.readouterr()
    call(course, "grade", str(course.submissions))
    progress, book = capsys.readouterr().out, gradebook(course)
    for total, code, mark in book.values():
        assert Decimal(total) == Decimal(code) + Decimal(mark)
    maximum = book.pop("Points Possible")[0]
    call(course, "diff")
    changes = re.findall(r"(?m)^(\w+): (\S+) -> (\S+)", capsys.readouterr().out)
    assert {each for each in changes if each[1] != each[2]} == {
        (who, before[who][0], book[who][0]) for who in book if before[who] != book[who]
    }
    for kind in ("gradescope", "junit"):
        call(course, "export", kind)
    roster, imported = course.root / "roster.csv", course.root / "import.csv"
    roster.write_text("Login,Lab 1\n" + "".join(f"{who},\n" for who in STUDENTS))
    call(course, "collect", f"--roster={roster}", f"--to={imported}")
    cells = dict(csv.reader(imported.read_text().splitlines()))
    junit = xml.parse(course.out / "junit.xml")
    table = (course.out / "overview.html").read_text().partition('id="submissions"')[2]
    for who, (total, _, _) in book.items():
        assert re.search(rf"{who} +{total}/{maximum} ", progress)
        assert cells[who] == total
        page = (course.out / f"students/{who}.html").read_text()
        assert re.search(rf"<b>{total} of {maximum}\s*</b>points", page)
        assert re.findall(rf'(?s)>{who}<.*?class="right">(.*?)<', table)[0] == total
        score = junit.findall(f"*[@name='{who}']//*[@name='score']")[0].attrib["value"]
        results = json.loads(
            (course.out / f"gradescope/{who}/results.json").read_text()
        )
        items = round(sum(test["score"] for test in results["tests"]), 6)
        assert float(score) == results["score"] == items == float(total)


@pytest.mark.parametrize("seed", range(4))
def test_one_students_work_never_changes_another_grade(course, seed):
    rng = random.Random(seed)
    grade_random_class(course, rng)
    before = gradebook(course)
    # Not even if the kit's points have changed since the others were graded.
    text = course.lab.path.read_text()
    course.lab.path.write_text(text.replace("points = ", "points = 1"))
    course.submissions.rename(course.root / "first download")
    for student in ("aaron", rng.choice(STUDENTS)):
        submit_random_work(course, rng, student)
        assert call(course, "grade", str(course.submissions)) == 0
        before.pop(student, None)
        assert before.items() < gradebook(course).items()
