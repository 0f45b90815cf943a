"""Tests the order and the contents of the overview and of a student's page."""

import html
import re
import shutil
import zipfile
from pathlib import Path
from typing import Any

import pytest

from grader.common.students import Student
from grader.report import attention
from grader.report.class_results import LabResults, row
from grader.report.pages import overview
from grader.report.pages.report_formats import converted
from grader.report.pages.student_page import student_page
from grader.tests.conftest import HIDDEN, PUBLIC, Course, call
from grader.tests.test_outputs import graded, student_outputs
from grader.tests.test_stored_files import grade
from labs.course.course_file import Course as CourseFile
from labs.course.lab import lab_of, load_lab
from tests.support import ROOT, write_files

REPORT = """\
  Rule      Your code makes no invalid memory accesses.
            (handouts/lab1.html#rules)
  Steps
        1  ring_open(ring 0)  -> DYN_OK
  Expected  [2, 0]
  Seen      an overflow
              in {0} at ring.c:7
  Again     make test-lab1 T=Ring.Opens
"""
CANVAS = """Student,ID,SIS Login ID,Section,Lab 1
"Okoro, Ada",501,ada,S,
"Berg, Bo",502,bo,S,
"Chen, Cy",503,cy,S,
"""


def text_of(page: str | Path) -> str:
    page = page.read_text() if isinstance(page, Path) else page
    page = re.sub(r"(?s)<style.*?</style>|<wbr>", "", page)
    return " ".join(html.unescape(re.sub(r"<[^>]+>", " ", page)).split())


def titles(page: str) -> list[str]:
    return [text_of(title) for title in re.findall(r"(?s)<h3>.*?</h3>", page)]


def test_failures_come_first_and_are_grouped_by_cause(course: Course) -> None:
    messages = [REPORT.format(function) for function in ("find", "walk", "walk")]
    result = graded(course.lab, dict(zip(PUBLIC + HIDDEN, [*messages, "x", "y"])))
    page = student_page(row(course.lab, result))
    rule = "Broken rule: Your code makes no invalid memory accesses."
    assert titles(page) == [
        "Hint: Try other orders. 40 points",
        f"{rule} (in walk at ring.c:7) 20 points",
        f"{rule} (in find at ring.c:7) 10 points",
    ]
    in_view = text_of(page[: page.index("<details>")])
    assert "Expected [2, 0] Seen an overflow" in in_view and "Part A" not in in_view
    text = converted(page.encode(), "report.txt").decode()
    assert text.index("ring.c:7): 10 points") < text.index("Expected")
    assert "Points lost" not in student_page(row(course.lab, graded(course.lab)))


def test_the_story_of_a_public_test_is_shown_with_its_cause(course: Course) -> None:
    report = (ROOT / "handouts/examples/lab2-failure.txt").read_text("utf-8")

    def page(test: str) -> str:
        return student_page(row(course.lab, graded(course.lab, {test: report})))

    (story,) = re.findall(r"(?s)<dt>What happened</dt><dd>(.*?)</dd>", page(PUBLIC[0]))
    *steps, setting = story.splitlines()
    assert all(step.startswith(f"{i}. ") for i, step in enumerate(steps, 1))
    assert "first wrong step" in steps[-1] and "N=3" in setting
    assert "first wrong step" not in page(HIDDEN[0])


def test_a_broken_rule_is_one_cause_with_its_real_cost(course: Course) -> None:
    result = graded(course.lab, {name: f"  Rule      {name}" for name in PUBLIC})
    opens, finds, walk = (t for t in result.tests if t.name in PUBLIC)
    opens.rule = finds.cause = walk.cause = "a get writes back"
    page = student_page(row(course.lab, result))
    assert titles(page) == ["Broken rule: a get writes back 10 points"]


def test_a_single_cause_includes_the_hidden_tests_of_its_part(course: Course) -> None:
    result = graded(course.lab, {PUBLIC[0]: "x", HIDDEN[0]: "x"})
    public, hidden = (test for test in result.tests if not test.passed)
    public.rule = hidden.cause = "a get writes back"
    page = student_page(row(course.lab, result))
    assert titles(page) == ["Broken rule: a get writes back 10 points"]
    assert "Hint: Try other orders." in page


def test_other_failures_in_the_part_of_a_broken_rule_are_merged() -> None:
    lab = lab_of("lab2")
    same, other = lab.of("public", "B")[:4], lab.of("public", "A")[0]
    report = "  Rule      {0}\n  Expected  {0}"
    result = graded(lab, {t.name: report.format(t.name) for t in (*same, other)})
    tests = {test.name: test for test in result.tests}
    tests[same[0].name].rule = "a get writes back"
    tests[same[1].name].message = REPORT.format("find")
    found = titles(student_page(row(lab, result)))
    merged = "Wrong results in part register. Broken rule: a get writes back"
    expected = merged, other.name, "ring.c:7"
    assert len(found) == 3 and all(each in " ".join(found) for each in expected)


def test_a_report_does_not_reveal_which_rule_a_hidden_test_broke(
    course: Course,
) -> None:
    def outputs(stopped: str, other: str) -> list[str]:
        result = graded(course.lab, {name: "x" for name in (PUBLIC[0], *HIDDEN)})
        tests = {test.name: test for test in result.tests}
        tests[PUBLIC[0]].rule = tests[stopped].cause = "a get writes back"
        tests[stopped].message, tests[other].rule = "y", f"the rule of {other}"
        return student_outputs(result, course.lab)

    assert outputs(*HIDDEN) == outputs(*reversed(HIDDEN))
    assert titles(outputs(*HIDDEN)[0])[0] == "2 hidden tests failed. 20 points"


@pytest.mark.parametrize("rest", ["", "\nTry again.", " Try again." * 30])
def test_a_plain_message_is_shown_once(course: Course, rest: str) -> None:
    result = graded(course.lab, {PUBLIC[0]: f"No client saw a violation.{rest}"})
    text = text_of(student_page(row(course.lab, result)))
    assert text.count("No client saw") == 1 and rest.strip() in text


def test_unimplemented_functions_are_one_cause(course: Course) -> None:
    result = graded(course.lab, {name: name for name in PUBLIC + HIDDEN})
    for test in result.tests:
        test.unimplemented = True
    text = text_of(student_page(row(course.lab, result)))
    assert text.count("not implemented yet. 70 points") == 1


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
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, name: str
) -> None:
    monkeypatch.setattr(overview, "INSTALLED", True)
    lab, course = lab_of("lab1"), CourseFile(tmp_path / name / "course.toml", labs={})
    out, result = course.results(lab.id), graded(lab)
    result.student = Student("ada", "ada", canvas="501")
    write_files(out, {"feedback.zip": b""})
    results = [LabResults(lab, [(result, None)], folder=out, course=course)]
    steps = attention.instructions(results, out)
    page = overview.overview_page(results, [f"{out} is full"], steps)
    assert ">grades/lab1 is full" in page
    assert "collect --lab lab1 --roster canvas.csv</code>" in page
    assert "upload grades/lab1/feedback.zip" in page and str(tmp_path) not in page
    assert f"Run commands in the course folder '{name}'" in text_of(page)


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
