"""Tests the minimum and maximum cost of a mistake, and that all outputs agree."""

import csv
import html
import json
import xml.etree.ElementTree as xml
from dataclasses import replace

import pytest

from grader.results.reader import results_in
from grader.results.score import Deduction, Outcome, Scheme, breakdown
from grader.tests.support.course import HIDDEN, Course, call, grade
from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import lab_of, load_lab
from labs.course.syllabus import lab_toml

LOST = "Ring.Finds harm lost write\n"  # the test is worth 10 of 70 points
STALE = f"{HIDDEN[0]} harm stale read\n"  # the test is worth 20 points
REASON = (
    "Failures that show a lost write or a stale read together cost at least 50% of the "
    "lab's points; these and related failures cost only 30, so the score is reduced "
    "by another 5."
)


def with_share(course: Course, share: object) -> Course:
    path = course.lab.path
    path.write_text(f"harm_share = {share}\n{path.read_text()}")
    return replace(course, lab=load_lab(path))


def test_harmful_failures_together_cost_the_share(course: Course) -> None:
    course = with_share(course, 0.5)
    others = "".join(f"{name} fail\n" for name in ("Lists.Walk", *HIDDEN))
    expected = {
        "harmless": ("Ring.Finds fail", 60),
        "one": (LOST, 35),
        "two": (LOST + STALE, 35),
        "enough": (STALE + f"{HIDDEN[1]} harm stale read", 30),
        "mixed": (LOST + "Lists.Walk fail", 25),
        "all": (LOST + others, 5),
    }
    for student, (script, _) in expected.items():
        course.add_submission(student, script)
    course.grade()
    scores = {student: score for student, (_, score) in expected.items()}
    assert {student: course.result(student).score for student in expected} == scores
    assert {r.student.name: r.score for r in results_in(course.out)} == scores
    assert course.result("enough").deduction is None
    assert "another 5." in str(course.result("all").deduction)
    assert "harm" not in json.dumps(course.result("harmless").json()["tests"])


def test_one_mistake_is_charged_once(course: Course) -> None:
    one = f"Ring.Finds cause unique\n{HIDDEN[0]} cause unique\n"
    course.add_submission("one", one)
    course.add_submission("two", one + "Lists.Walk cause durable")
    course.add_submission("unrelated", one + "Lists.Walk fail")
    course.add_submission("visible", one + "Lists.Walk rule unique")
    assert call(course, "grade", str(course.submissions)) == 0
    rows = list(csv.reader((course.out / "gradebook.csv").read_text().splitlines()))
    assert [row[5] for row in rows[1:]] == ["70", "63", "56", "53", "60"]
    assert "the failed tests cost 7 instead of 30." in rows[2][6]
    assert call(course, "export", "gradescope", tools=False) == 0
    table = json.loads((course.out / "gradescope/one/results.json").read_text())
    assert table["score"] == sum(test["score"] for test in table["tests"]) == 63


@pytest.mark.parametrize(
    "points, harm, cause, rule, cost",
    [
        (15, "lost write", "durable", "", 10),
        (4, "lost write", "", "durable", 10),
        (15, "", "", "durable", 15),
        (4, "lost write", "", "", 14),
        (4, "", "", "unique", 14),
    ],
)
def test_a_rule_is_not_charged_again_for_the_harm_that_it_causes(
    points: float, harm: str, cause: str, rule: str, cost: float
) -> None:
    outcomes = [
        Outcome("A.Passes", "A", 70 - points, True),
        Outcome("A.IsUnrelated", "A", 30, False, cause="durable"),
        Outcome("A.Fails", "A", points, False, harm, cause, rule),
    ]
    assert breakdown(outcomes, Scheme(lab_of("lab2"))).score == 100 - cost


def deduction_for(lab: Lab, lost: float) -> Deduction | None:
    passed = Outcome("Ring.Opens", "A", lab.points - lost, True)
    failed = Outcome("Ring.Finds", "A", lost, False, "lost write")
    return breakdown([passed, failed], Scheme(lab)).deduction


def test_the_share_applies_to_the_selected_parts() -> None:
    lab = lab_of("lab3").with_tests(lab_of("lab3").of(part="A"))
    deduction = deduction_for(lab, 1)
    assert lab.points < lab_of("lab3").points
    assert deduction is not None
    assert 0 <= round(deduction.points + 1 - lab.points / 10, 6) < 0.01


@pytest.mark.parametrize("share", [0, 0.25])
def test_the_share_survives_customization(course: Course, share: float) -> None:
    assert course.lab.harm_share == 0.1
    lab = with_share(course, share).lab
    lab.path.write_text(lab_toml(lab))
    assert load_lab(lab.path).harm_share == share
    assert (deduction_for(lab, 10) is None) == (share == 0)


@pytest.mark.parametrize("share", [10, -0.1, '"10%"', "true", "nan"])
def test_an_invalid_share_is_rejected(course: Course, share: object) -> None:
    with pytest.raises(UserError, match="harm_share to be a number from 0 to 1"):
        with_share(course, share)


def test_all_outputs_agree_and_explain(
    course: Course, capsys: pytest.CaptureFixture[str]
) -> None:
    course = with_share(course, 0.5)
    course.add_submission("ada", LOST + STALE)
    course.add_submission("bob")
    assert call(course, "grade", str(course.submissions)) == 0
    progress = capsys.readouterr().out
    assert "35/70" in progress and REASON in progress
    for form in ("gradescope", "junit"):
        assert call(course, "export", form, tools=False) == 0
    out = course.out

    stored = json.loads((out / "results/ada.json").read_text())
    assert (stored["schema"], stored["score"]) == (1, 35)
    assert stored["deduction"] == {"points": 5, "reason": REASON}

    page = html.unescape((out / "students/ada.html").read_text())
    assert "35 of 70" in page and REASON in page
    assert "This failure shows a stale read." in page
    assert REASON in html.unescape((out / "overview.html").read_text())

    rows = list(csv.reader((out / "gradebook.csv").read_text().splitlines()))
    assert [row[5:] for row in rows[1:]] == [["70", ""], ["35", REASON], ["70", ""]]

    exported = (out / "gradescope/ada/results.json").read_text()
    table = json.loads(exported)
    assert table["score"] == sum(test["score"] for test in table["tests"]) == 35
    assert sum(test["max_score"] for test in table["tests"]) == 70
    assert REASON in table["tests"][-1]["output"]

    suite = xml.parse(out / "junit.xml").getroot()[0]
    properties = {each.get("name"): each.get("value") for each in suite[0]}
    assert (float(properties["score"] or 0), properties["deduction"]) == (35, REASON)

    assert HIDDEN[0].split(".")[1] not in page + exported


def test_a_regrade_applies_a_new_share(
    course: Course, capsys: pytest.CaptureFixture[str]
) -> None:
    course.add_submission("ada", LOST + STALE)
    grade(course)
    assert course.result("ada").score == 40
    course = with_share(course, 0.5)
    assert call(course, "regrade") == 0
    assert "--update points" in capsys.readouterr().err
    assert call(course, "regrade", "--update=points") == 0
    capsys.readouterr()
    assert call(course, "diff", tools=False) == 0
    assert capsys.readouterr().out.splitlines()[:2] == [
        "ada: 40 -> 35  (-5)",
        f"    deduction: 0 -> 5. {REASON}",
    ]


def test_a_resumed_run_remembers_the_harm(course: Course) -> None:
    course = with_share(course, 0.5)
    course.add_submission("ada", LOST)
    course.grade(pytest_args=("-k", "Finds"))
    assert not course.result("ada").complete
    course.grade()
    assert course.result("ada").score == 35


@pytest.mark.parametrize("by_part, score", [(False, 12), (True, 21)])
def test_a_half_written_unsafe_part_keeps_its_points(by_part: bool, score: int) -> None:
    outcomes = [
        Outcome("voting", "A", 20, True),
        Outcome("replica", "B", 1, True),
        Outcome("get", "B", 1, False, "stale read"),
        Outcome("unwritten", "B", 78, False),
    ]
    lab = replace(lab_of("lab2"), harm_by_part=by_part)
    assert breakdown(outcomes, Scheme(lab)).score == score


def test_the_deduction_never_makes_a_score_negative() -> None:
    outcomes = [
        Outcome("passed", "A", 2, True),
        Outcome("unsafe", "A", 1, False, "stale read"),
        Outcome("unwritten", "B", 97, False),
    ]
    assert breakdown(outcomes, Scheme(lab_of("lab2"))).score == 0
