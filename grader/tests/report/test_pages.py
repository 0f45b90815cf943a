"""Tests the order and the contents of the overview and of a student's page."""

import re
import shutil
import zipfile
from dataclasses import replace
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from grader.common.students import Student
from grader.report import attention
from grader.report.pages import overview
from grader.report.pages.report_formats import converted
from grader.report.pages.student_page import student_page
from grader.results.report_fields import Field
from grader.results.score import Rerun
from grader.scores.class_results import row
from grader.scores.entries import LabResults
from grader.tests.support.course import HIDDEN, PUBLIC, Course, call, grade
from grader.tests.support.html_text import text_of, titles
from grader.tests.support.sample_results import (
    REPORT,
    graded,
    lab_results,
    student_outputs,
)
from labs.course.course_file import Course as CourseFile
from labs.course.lab_loader import lab_of, load_lab
from tests.support import ROOT, write_files

CANVAS = """Student,ID,SIS Login ID,Section,Lab 1
"Okoro, Ada",501,ada,S,
"Berg, Bo",502,bo,S,
"Chen, Cy",503,cy,S,
"""


def test_failures_come_first_and_are_grouped_by_cause(course: Course) -> None:
    result = graded(course.lab, dict(zip(PUBLIC + HIDDEN, [*[REPORT] * 3, "x", "y"])))
    for test, function in zip(result.tests, ("find", "walk", "walk")):
        test.violated, test.site = "Stay in bounds.", f"{function} at ring.c:7"
    page = student_page(row(course.lab, result))
    rule = "Broken rule: Stay in bounds."
    assert titles(page) == [
        "Hint: Try other orders. 40 points",
        f"{rule} (in walk at ring.c:7) 20 points",
        f"{rule} (in find at ring.c:7) 10 points",
    ]
    in_view = text_of(page[: page.index("<details>")])
    assert "Wanted: [2, 0] Got: an overflow" in in_view and "Part A" not in in_view
    text = converted(page.encode(), "report.txt").decode()
    assert text.index("ring.c:7): 10 points") < text.index("Wanted")
    assert text.count("ring.c:7): 10 points") == 1 and "ring.c:7)10" not in text
    assert "\n Wanted:  [2, 0]\n" in text  # a full report keeps its line breaks
    assert "Points lost" not in student_page(row(course.lab, graded(course.lab)))


def main_fields(course: Course, report: tuple[Field, ...]) -> dict[str, str]:
    page = student_page(row(course.lab, graded(course.lab, {PUBLIC[0]: report})))
    return dict(re.findall(r"(?s)<dt>(.*?)</dt><dd>(.*?)</dd>", page))


def test_a_page_shows_the_main_fields_of_a_report(course: Course) -> None:
    assert main_fields(course, REPORT) == {
        "Wanted:": "[2, 0]",
        "Got:": "an overflow\n  in find at ring.c:7",
        "Story:": "1. A client puts a value. [#51]\n"
        "2. A get misses it. [#58] &lt;- first wrong step\n(4 nodes, N=3)",
        "Repeat:": "<code>make test-lab2 T=Ring.Opens SEED=0x5ec2e7</code>",
    }
    long_story = (*REPORT, *[Field("story_step", "3. ", "A node crashes.")] * 11)
    assert "Story:" not in main_fields(course, long_story)


def test_lines_that_the_judge_wrapped_are_joined(course: Course) -> None:
    full, rest = "word " * 16 + "until", "later.\nA new sentence.\n  #0 in find"
    seen = Field("seen", "Seen ", f"{full}\n{rest}")
    assert main_fields(course, (seen,)) == {"Seen": f"{full} {rest}"}


def test_fields_reveal_neither_hidden_tests_nor_local_paths(course: Course) -> None:
    seen = Field("seen", "Seen ", f"\x1b[31m<b> like {HIDDEN[0]} in {ROOT}/ring.c")
    assert main_fields(course, (seen,)) == {"Seen": "&lt;b&gt; like [hidden] in ring.c"}
    result = graded(course.lab, {PUBLIC[0]: "x", **dict.fromkeys(HIDDEN, REPORT)})
    public, same_cause, _ = (test for test in result.tests if not test.passed)
    public.violated = same_cause.violated = "Stay in bounds."
    for output in student_outputs(result, course.lab):
        assert "Failed for the same reason" in output
        assert not re.search("an overflow|5ec2e7|wrong step", output)


def test_a_broken_rule_is_one_cause_with_its_real_cost(course: Course) -> None:
    result = graded(course.lab, {name: name for name in PUBLIC})
    opens, finds, walk = (t for t in result.tests if t.name in PUBLIC)
    opens.rule = finds.cause = walk.cause = "a get writes back"
    page = student_page(row(course.lab, result))
    assert titles(page) == ["Broken rule: a get writes back 10 points"]


def test_a_hidden_test_is_listed_under_the_cause_that_a_public_test_shows(course):
    result = graded(course.lab, {PUBLIC[0]: "x", HIDDEN[1]: "x"})
    public, hidden = (test for test in result.tests if not test.passed)
    public.rule = hidden.cause = "a get writes back"
    outputs = student_outputs(result, course.lab)
    assert titles(outputs[0]) == ["Broken rule: a get writes back 10 points"]
    assert f"2 (part B) Failed for the same reason as {PUBLIC[0]}." in text_of(
        outputs[0]
    )
    assert not any("Try other orders" in each for each in outputs)


def test_each_rule_and_source_line_has_its_own_cost(course: Course) -> None:
    result = graded(course.lab, dict.fromkeys(PUBLIC + HIDDEN, "x"))
    recorded = ("A.", ""), ("B.", ""), ("C.", "f at a.c:1"), ("C.", "f at a.c:1")
    for test, (rule, site) in zip(result.tests, [*recorded, ("C.", "g at a.c:2")]):
        test.violated, test.site = rule, site
    assert titles(student_page(row(course.lab, result))) == [
        "Broken rule: C. (in f at a.c:1) 30 points",
        "Hint: Try other orders. 20 points",
        "Broken rule: A. 10 points",
        "Broken rule: B. 10 points",
    ]
    assert "a.c:2" not in "".join(student_outputs(result, course.lab))
    text = text_of(overview.overview_page([lab_results(course.lab, result)]))
    assert "one error, in f at a.c:1, costs 30 points" in text
    assert re.search("corrected file, run python3 -m grader grade .* FILE --only", text)
    assert "one error, in g at a.c:2, costs 20 points" in text


def test_a_report_does_not_reveal_a_rule_that_only_hidden_tests_broke(course) -> None:
    def outputs(stopped: str, other: str) -> list[str]:
        result = graded(course.lab, {name: "x" for name in (PUBLIC[0], *HIDDEN)})
        tests = {test.name: test for test in result.tests}
        tests[stopped].cause = "a get writes back"
        tests[stopped].message, tests[other].rule = "y", f"the rule of {other}"
        return student_outputs(result, course.lab)

    assert outputs(*HIDDEN) == outputs(*reversed(HIDDEN))
    assert titles(outputs(*HIDDEN)[0])[0] == "2 hidden tests failed. 27 points"


FAILURES = st.sampled_from(
    [
        {},
        {"harm": "lost write"},
        {"cause": "x"},
        {"rule": "x"},
        {"cause": "y", "harm": "safety violation"},
        {"minor": True},
        {"rerun": Rerun(("quorum.c",), passed=True)},
        {"rerun": Rerun(("quorum.c",), passed=False), "harm": "lost write"},
    ]
)


@settings(max_examples=40)
@given(st.dictionaries(st.sampled_from(sorted(lab_of("lab2").by_name)), FAILURES))
def test_the_causes_and_the_parts_add_up_to_the_score(failures) -> None:
    lab = lab_of("lab2")
    result = graded(lab, dict.fromkeys(failures, "x"))
    result.tests = [replace(t, **failures.get(t.name, {})) for t in result.tests]
    page = student_page(row(lab, result))
    text = text_of(page)
    score = Decimal(re.findall(r"([\d.]+) of 100 points", text)[0])
    parts = re.findall(r"<b>(-?[\d.]+) of [\d.]+</b>part", page)
    costs = re.findall(r"<i>([\d.]+) points?</i></h3>", page)
    assert sum(map(Decimal, parts)) == score == 100 - sum(map(Decimal, costs))
    assert not re.search(r" 0 points|raised by", text)


def test_a_student_who_ran_out_of_time_is_named_with_a_command(course, capsys) -> None:
    course.add_submission("ada", "Ring.Finds time")
    course.add_submission("bob", "Ring.Finds fail")
    grade(course, "--total-s=45")
    capsys.readouterr()
    assert call(course, "collect") == 0
    for text in (capsys.readouterr().err, text_of(course.out / "overview.html")):
        assert re.search(r"Ran out of time.*ada \(score 60\)[^;]*regrade.*-s 90", text)


@pytest.mark.parametrize("rest", ["", "\nTry again.", " Try again." * 30])
def test_a_plain_message_is_shown_once(course: Course, rest: str) -> None:
    result = graded(course.lab, {PUBLIC[0]: f"No client saw a violation.{rest}"})
    text = text_of(student_page(row(course.lab, result)))
    assert text.count("No client saw") == 1 and rest.strip() in text


def test_unimplemented_functions_are_one_cause_in_each_part(course: Course) -> None:
    result = graded(course.lab, {name: name for name in PUBLIC + HIDDEN})
    for test in result.tests:
        test.unimplemented = True
    assert titles(student_page(row(course.lab, result))) == [
        "Part A calls functions that are not implemented yet. 40 points",
        "Part B calls functions that are not implemented yet. 30 points",
    ]


def test_the_overview_says_what_happened(course: Course) -> None:
    files = {
        "okoroada_501_9001_ring.c": b"Ring.Finds fail",
        "bergbo_502_9002_ring.c": b"",
        "goneida_599_9003_ring.c": b"no build",
    }
    write_files(course.submissions, files)
    (course.root / "canvas.csv").write_text(CANVAS)
    grade(course, f"--roster={course.root / 'canvas.csv'}")
    late = {"bergbo_LATE_502_9004_ring-1.c": b"Ring.Finds fail\nLists.Walk fail"}
    write_files(course.submissions, late)
    grade(course)
    text = text_of(course.out / "overview.html")
    positions = [
        text.index(part)
        for part in (
            "What to do next",
            "Check the submissions to review (1). To import the grades into Canvas",
            "Ring.Finds 2 Berg, Bo ; Okoro, Ada Lists.Walk 1 Berg, Bo",
            "Mean of each part 20.0 of 40 A: Tokens 16.7 of 30 B: Strategies",
            "Berg, Bo 70 50 late resubmission",
            "Not on the roster (1) goneida (score 0)",
            "No submission (1) Chen, Cy",
            "Submitted late (1) Berg, Bo",
        )
    ]
    assert positions == sorted(positions)


@pytest.mark.parametrize("name", ["fall", "fall 2030"])
def test_the_next_steps_have_paths_relative_to_the_course(
    tmp_path: Path, name: str
) -> None:
    lab, course = lab_of("lab1"), CourseFile(tmp_path / name / "course.toml", labs={})
    out, result = course.results(lab.id), graded(lab)
    result.student = Student("ada", "ada", canvas="501")
    write_files(out, {"feedback.zip": b""})
    results = [LabResults(lab, [(result, None)], folder=out, course=course)]
    steps = attention.instructions(results, out)
    page = overview.overview_page(results, [f"{out} is full"], steps)
    assert ">grades/lab1 is full" in page
    assert ">dynamo-labs collect --lab lab1 --roster canvas.csv</code>" in page
    assert "upload grades/lab1/feedback.zip" in page and str(tmp_path) not in page
    assert "Run commands in the course folder." in text_of(page)


def test_a_groups_report_hides_one_members_adjustment(
    course: Course, capsys: Any
) -> None:
    write_files(course.submissions, {"teamheron_501_9001_ring.c": b""})
    (course.root / "canvas.csv").write_text(CANVAS)
    grade(course, f"--roster={course.root / 'canvas.csv'}")
    assert 'Okoro, Ada (submission = "canvas-501"' in capsys.readouterr().out
    (course.out / "adjustments.toml").write_text('[ada]\ncomment = "Private"\n')
    assert call(course, "report") == 0
    with zipfile.ZipFile(course.out / "feedback.zip") as archive:
        assert b"Private" not in archive.read(archive.namelist()[0])
    text = '[bo]\nsubmission = "canvas-501"\ncomment = "Private"\n'
    (course.out / "adjustments.toml").write_text(text)
    grade(course)
    assert "group submissions" not in capsys.readouterr().out
    with zipfile.ZipFile(course.out / "feedback.zip") as archive:
        (name,) = archive.namelist()
        page = archive.read(name).decode()
    assert name == "teamheron_501_9001_feedback.txt"
    assert "Berg, Bo and Okoro, Ada" in page and "Private" not in page
    assert "Private" in (course.out / "students/bo.html").read_text()


def test_anonymous_results_are_replaced_once_names_are_known(
    course: Course, capsys: Any
) -> None:
    write_files(course.submissions, {"LATE_anon_k7Rp2_9001_ring.c": b""})
    grade(course)
    assert "anonymous k7Rp2. Canvas cannot import" in capsys.readouterr().out
    shutil.rmtree(course.submissions)
    write_files(course.submissions, {"okoroada_LATE_501_9001_ring.c": b""})
    grade(course)
    assert "k7Rp2" not in (course.out / "overview.html").read_text()


def test_blind_marking_keeps_the_numbers(course: Course) -> None:
    for name in ("Participant_7101", "Teilnehmer_7102", "Teilnehmer_7103"):
        course.add_submission(f"{name}_assignsubmission_file")
    grade(course)
    assert call(course, "collect") == 0
    lines = (course.out / "gradebook.csv").read_text().splitlines()[2:]
    assert [line.partition(",")[0] for line in lines] == [
        "Participant 7101",
        "Teilnehmer (7102)",
        "Teilnehmer (7103)",
    ]


def test_a_hint_may_contain_the_name_of_a_hidden_suite(course: Course) -> None:
    hint = "Concealed nodes keep their tokens."
    text = course.lab.path.read_text().replace("Try other orders.", hint)
    course.lab.path.write_text(text)
    lab = load_lab(course.lab.path)
    assert hint in student_page(row(lab, graded(lab, {HIDDEN[1]: "x"})))
