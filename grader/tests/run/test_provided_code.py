"""Grades work that builds on provided code."""

import json

from grader.checkoffs.candidates import ranked
from grader.similarity.documents import Document, own_code
from grader.tests.support.real_commands import run
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.starter import PROVIDED, provided_files
from labs.course.syllabus import Syllabus, chosen
from tests.support import write_files

CORE = chosen(lab_of("lab3"), Syllabus("core"))
TESTS = "--", "-k", "GetReturnsLatestPut"


def submit(place):
    """Submits a whole package, in which the provided files have been damaged."""
    files = {f"starter/{n}": (ROOT / "solution" / n).read_text() for n in CORE.sources}
    files |= {f"{PROVIDED}/{name}": "#error edited\n" for name in provided_files(CORE)}
    write_files(place / "in/ada", {name: text.encode() for name, text in files.items()})


def test_a_finished_core_package_passes(tmp_path):
    submit(tmp_path)
    run("grade", "lab3", tmp_path, tmp_path / "in", "--track=core", *TESTS)
    result = json.loads((tmp_path / "out/results/ada.json").read_text())
    assert {test["verdict"] for test in result["tests"]} == {"passed"}
    assert all(need["usable"] for need in result["needs"])


def test_core_work_is_not_graded_as_the_full_track(tmp_path, capsys):
    submit(tmp_path)
    assert run("grade", "lab3", tmp_path, tmp_path / "in", "--track=full", *TESTS)
    assert "look more like the core track" in capsys.readouterr().err


def test_provided_code_is_not_the_students_own():
    files = provided_files(CORE)
    assert ranked(CORE, files, 1) == []
    (lines,) = own_code(CORE, [Document("ada", files)])
    assert len("".join(lines).split()) < 20
