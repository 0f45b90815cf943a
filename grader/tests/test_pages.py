"""Tests the order and the contents of the overview and of a student's page."""

import html
import re
import shutil
import zipfile
from pathlib import Path
from typing import Any

from grader.report.class_results import row
from grader.report.pages.student_page import student_page
from grader.tests.conftest import HIDDEN, PUBLIC, Course, call
from grader.tests.test_outputs import graded
from grader.tests.test_stored_files import grade
from labs.course.lab import load_lab
from tests.support import write_files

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


def test_failures_come_first_and_are_grouped_by_cause(course: Course) -> None:
    messages = [REPORT.format(function) for function in ("find", "walk", "walk")]
    result = graded(course.lab, dict(zip(PUBLIC + HIDDEN, [*messages, "x", "y"])))
    page = student_page(row(course.lab, result))
    titles = [text_of(title) for title in re.findall(r"(?s)<h3>.*?</h3>", page)]
    rule = "Broken rule: Your code makes no invalid memory accesses."
    assert titles == [
        f"{rule} (in walk at ring.c:7) 20 points",
        f"{rule} (in find at ring.c:7) 10 points",
        "Hint: Try other orders. 40 points",
    ]
    in_view = text_of(page[: page.index("<details>")])
    assert "Expected [2, 0] Seen an overflow" in in_view and "Part A" not in in_view
    assert "Failures" not in student_page(row(course.lab, graded(course.lab)))


def test_unimplemented_functions_are_one_cause(course: Course) -> None:
    result = graded(course.lab, {name: name for name in PUBLIC + HIDDEN})
    for test in result.tests:
        test.unimplemented = True
    text = text_of(student_page(row(course.lab, result)))
    assert text.count("not implemented yet. 30 points") == 1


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
