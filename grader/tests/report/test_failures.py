"""Tests the staff's pages of failures, the stored traces and their pictures.

tests/kit/journeys/test_addresses.py follows the same links with real submissions.
"""

import json
import re
import shutil
from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import pytest

from grader.common.students import person
from grader.report.pages.failures_page import FailurePages
from grader.results import traces
from grader.scores.class_results import row
from grader.tests.support.course import HIDDEN, Course, call, grade
from grader.tests.support.html_text import text_of
from grader.tests.support.sample_results import graded, lab_results
from tests.support import ROOT, git, write_files


@pytest.fixture
def trace_tool(course: Course) -> None:
    (course.root / "judge/trace-tool").symlink_to(ROOT / "build/judge/trace-tool")


def pictures(output: str) -> list[Path]:
    return [Path(unquote(url)) for url in re.findall(r"Picture +file://(.*)", output)]


def kept_traces(course: Course, student: str) -> dict[str, str]:
    tests = course.result(student).tests
    return {test.name: traces.unpacked(test.trace) for test in tests if test.trace}


def test_the_overview_links_to_each_students_failure(course: Course) -> None:
    course.add_submission("ada", f"{HIDDEN[1]} fail saw <3")
    course.add_submission("bob o'neil #2", f"{HIDDEN[1]} fail saw 5")
    course.add_submission("cyd")
    grade(course)
    overview = (course.out / "overview.html").read_text()
    links = re.findall(rf'href="([^"]*)#{HIDDEN[1]}"', overview)
    ada, bob = ((course.out / unquote(link)).read_text() for link in links)
    assert f'id="{HIDDEN[1]}"' in ada and "saw &lt;3" in ada and "saw 5" in bob
    assert "Hidden test 2 (part B)" in ada and "Failures of bob" in text_of(bob)
    assert "failures/cyd" not in overview and "logs/" not in overview

    course.add_submission("ada", "# fixed")
    grade(course)
    assert not (course.out / "failures/ada.html").exists()
    assert "failures/ada" not in (course.out / "overview.html").read_text()


def test_the_overview_links_to_the_log_of_a_failed_grading(course: Course) -> None:
    course.add_submission("bob o'neil", "Ring.Opens infra")
    grade(course, status=1)
    overview = (course.out / "overview.html").read_text()
    (link,) = re.findall('href="(logs/[^"]*)"', overview)
    assert (course.out / unquote(link)).is_file()


def test_grading_keeps_only_small_traces_of_real_processes(course: Course) -> None:
    script = f"Ring.Opens real 9\nRing.Finds real {traces.MAX_PACKED}\nLists.Walk run 9"
    course.add_submission("ada", script)
    grade(course)
    assert list(kept_traces(course, "ada")) == ["Ring.Opens"]
    page = text_of(course.out / "failures/ada.html")
    assert page.count("draws the graded run") == 1 and page.count("draws the run") == 2


def test_a_trace_moves_with_its_result(course: Course, tmp_path: Path) -> None:
    course.add_submission("ada", "Ring.Opens real 9")
    grade(course)
    kept = kept_traces(course, "ada")
    shutil.move(course.out, tmp_path / "other")
    assert call(course, "collect", f"--add={tmp_path / 'other'}") == 0
    assert kept_traces(course, "ada") == kept != {}


@pytest.mark.usefixtures("trace_tool")
def test_a_real_failure_is_drawn_even_if_it_does_not_recur(
    course: Course, capsys: Any
) -> None:
    course.add_submission("ada", f"Ring.Opens real-once {course.root / 'failed'}")
    grade(course)
    earlier = write_files(course.out, {"failures/ada/Ring.Opens.html": b""})
    capsys.readouterr()
    assert call(course, "test", "ada") == 0
    output = capsys.readouterr().out
    (picture,) = pictures(output)
    assert "FAILED in grading: Ring.Opens" in output
    assert list(earlier.glob("failures/ada/*")) == [picture]
    note = json.loads(kept_traces(course, "ada")["Ring.Opens"].splitlines()[1])["text"]
    assert note in picture.read_text() and "ada: the graded run" in picture.read_text()


@pytest.mark.usefixtures("trace_tool")
def test_pictures_are_drawn_on_request_and_ignored_by_git(
    course: Course, capsys: Any
) -> None:
    course.add_submission("ada", f"{HIDDEN[0]} run {traces.MAX_PACKED}")
    grade(course)
    assert not (course.out / "failures/ada").exists()
    capsys.readouterr()
    assert call(course, "test", "ada") == 1
    (picture,) = pictures(capsys.readouterr().out)
    assert "ada: a rerun" in picture.read_text()
    git(course.out, "init", "--quiet")
    status = git(course.out, "status", "--short")
    assert "results/" in status and "failures" not in status


@pytest.mark.usefixtures("trace_tool")
def test_a_damaged_trace_gets_no_address(course: Course, capsys: Any) -> None:
    course.add_submission("ada", f"Ring.Opens real-once {course.root / 'failed'}")
    grade(course)
    path = course.out / "results/ada.json"
    path.write_text(re.sub(r'("trace": ".{20})...', r"\1", path.read_text()))
    capsys.readouterr()
    assert call(course, "test", "ada") == 0
    output = capsys.readouterr().out
    assert "the stored trace is damaged" in output and not pictures(output)


def test_a_teams_page_names_every_member(course: Course) -> None:
    ada = row(course.lab, graded(course.lab, {HIDDEN[0]: "x"}, name="Ada"))
    team = [ada, replace(ada, student=person("Bo"))]
    (result,) = ada.results
    pages = FailurePages(lab_results(course.lab, result), team, 0, course.out)
    assert "Failures of Ada, Bo " in text_of(pages.page(result))
