"""Tests that regrading, testing and extracting use the files that were graded."""

import json
import re
import shlex
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from grader.cli.parser import main
from grader.common.students import Source
from grader.intake.find_submissions import find_submissions
from grader.intake.read_submission import read_submission
from grader.platforms.registry import PLATFORMS
from grader.results import file_store
from grader.results.result import next_path
from grader.tests.support import classes
from grader.results.report_fields import Field
from grader.tests.support.course import (
    HIDDEN,
    Course,
    as_earlier_release,
    call,
    change_the_tests,
    grade,
)
from grader.tests.support.fake_backend import FakeBackend
from labs.course.lab_loader import lab_of
from tests.support import write_files


@pytest.mark.parametrize("download", ["replaced", "deleted"])
def test_a_regrade_uses_the_stored_files(course: Course, download: str) -> None:
    name = "okoroada_LATE_501_9001_ring (1).c"
    write_files(course.submissions, {name: b"Ring.Finds fail"})
    grade(course)
    before = course.result("canvas-501")
    (course.submissions / name).write_text("")
    if download == "deleted":
        shutil.rmtree(course.submissions)
    change_the_tests(course)
    assert call(course, "regrade") == 0
    after = course.result("canvas-501")
    assert (after.score, len(after.history)) == (60, 1)
    assert after.lab_version != before.lab_version
    assert after.receipt.late and after.remarks
    for name in ("submission", "seed", "receipt", "remarks", "stored", "folder"):
        assert getattr(after, name) == getattr(before, name)


def test_stored_files_are_read_back_unchanged(tmp_path: Path) -> None:
    lab = lab_of("lab1")
    students = classes.forty_students()[: len(classes.PACKAGINGS)]
    download = classes.write_canvas(tmp_path / "download", students)
    for source in find_submissions(download, PLATFORMS).sources:
        first = read_submission(source, lab)
        stored = file_store.save(tmp_path, first.all_files)
        again = read_submission(Source(source.student, tmp_path, stored=stored), lab)
        assert first.files and again.hash == first.hash


def test_a_file_replaced_by_the_reference_is_stored_too(course: Course) -> None:
    lab = replace(course.lab, needs=("quorum.c",))
    (course.add_submission("ada") / "quorum.c").write_text("int mine;")
    (source,) = find_submissions(course.submissions, PLATFORMS).sources
    first = read_submission(source, lab, {"quorum.c": "requested"})
    stored = file_store.save(course.out, first.all_files)
    again = read_submission(Source(source.student, course.out, stored=stored), lab)
    assert (first.earlier, again.earlier) == ({}, {"quorum.c": b"int mine;"})


@pytest.mark.parametrize("damage", ["earlier release", "damaged store"])
def test_without_stored_files_the_download_is_verified(
    course: Course, capsys: Any, damage: str
) -> None:
    for name in ("ada", "bob", "eve"):
        course.add_submission(name, "Ring.Finds fail")
    grade(course)
    if damage == "earlier release":
        as_earlier_release(course)
    else:
        next((course.out / "files").iterdir()).write_text("")
    course.add_submission("bob", "")
    shutil.rmtree(course.submissions / "eve")
    change_the_tests(course)
    capsys.readouterr()
    assert call(course, "regrade", "--update=rules", "--confirm-rules") == 1
    output = capsys.readouterr().out
    assert "no longer contains the files that were graded: bob." in output
    assert "their files cannot be found: eve." in output
    results = [course.result(name) for name in ("ada", "bob", "eve")]
    assert [(r.score, len(r.history)) for r in results] == [(60, 1), (60, 0), (60, 0)]
    assert file_store.has_files(course.out, results[0])


def test_a_regrade_finishes_an_interrupted_resubmission(course: Course) -> None:
    course.add_submission("ada", "Ring.Finds fail")
    grade(course)
    course.add_submission("ada", "")
    course.grade(pytest_args=("-k", "Opens"))
    change_the_tests(course)
    assert call(course, "regrade") == 0
    assert course.result("ada").score == 70
    assert not next_path(course.out / "results/ada.json").exists()


def test_an_old_download_does_not_replace_a_later_attempt(course: Course) -> None:
    def download(day: int, script: bytes, *words: str) -> float:
        shutil.rmtree(course.submissions, ignore_errors=True)
        name = f"Lab 1_ada_attempt_2026-09-{day}-10-00-00_ring.c"
        write_files(course.submissions, {name: script})
        grade(course, *words)
        return course.result("ada").score

    assert download(30, b"Ring.Finds fail") == 60
    assert download(29, b"") == 60
    assert download(29, b"", "--again") == 70


def test_the_test_command_repeats_failures_and_keeps_the_grade(
    course: Course, capsys: Any
) -> None:
    course.add_submission("ada", f"{HIDDEN[1]} fail saw 3\nRing.Opens race")
    grade(course)
    shutil.rmtree(course.submissions)
    before = {path: path.read_bytes() for path in course.out.rglob("*.json")}
    capsys.readouterr()
    assert call(course, "test", "ada") == 1
    output = capsys.readouterr().out
    assert f"FAILED {HIDDEN[1]}, Hidden test 2 (part B)\nsaw 3" in output
    assert course.result("ada").tests[0].message.strip() in output  # the same seed
    assert "3 tests passed, 2 failed" in output
    assert {path: path.read_bytes() for path in course.out.rglob("*.json")} == before


def test_staff_get_a_sandboxed_command_to_repeat_a_failure(
    course: Course, workers: None, capsys: Any
) -> None:
    report = (
        Field("seen", "  Seen ", "make sure that\nit is 3"),
        Field("fault_replay", "       ", "(make test-lab1 NEMESIS=a)"),
        Field("again", "  Redo ", "make test-lab1 T=A"),
        Field("step", "  Step ", "make step T=A"),
        Field("debug", "  Debug ", "make debug-lab1\n(add EVENT=NUMBER)"),
    )
    course.add_submission(
        "ada", f"Ring.Finds report {json.dumps(report)}\nRing.Opens fail"
    )
    grade(course)
    log = (course.out / "logs/ada.log").read_text()
    (again,) = re.findall("Redo python3 -m grader (.*)", log)
    words = shlex.split(again)
    capsys.readouterr()
    assert main([words[0], *course.flags(), *words[1:]], FakeBackend()) == 1
    output = capsys.readouterr().out
    assert again in output and "0 tests passed, 1 failed" in output
    for text in log, output:
        assert "  Seen make sure that\n       it is 3\n" in text
        assert text.count("make ") == 1 and "EVENT" not in text
    stored = course.result("ada").tests[1]
    assert (stored.fields, stored.message) == (report, "")  # for the student


def test_extract_never_overwrites_other_files(course: Course, capsys: Any) -> None:
    (course.add_submission("ada", "int a;") / "ring_walk.c").write_text("int b;")
    grade(course)
    target = course.root / "copy"
    for _ in range(2):
        assert call(course, "extract", "ada", f"--to={target}") == 0
    files = {path.name: path.read_text() for path in target.iterdir()}
    assert files == {"ring.c": "int a;", "ring_walk.c": "int b;"}
    (target / "ring.c").write_text("edited")
    assert call(course, "extract", "ada", f"--to={target}") == 2
    assert (target / "ring.c").read_text() == "edited"
    assert call(course, "extract", "adda") == 2
    assert "similar names: ada" in capsys.readouterr().err
    as_earlier_release(course)
    assert call(course, "extract", "ada") == 2
    assert "grade the download again" in capsys.readouterr().err


@pytest.mark.parametrize("packed", [False, True])
def test_the_commit_is_recorded_without_running_the_repositorys_commands(
    course: Course, packed: bool
) -> None:
    folder, marker = course.add_submission("lab1-ada"), course.root / "ran"

    def git(*words: str) -> str:
        identity = ["-c", "user.name=Ada", "-c", "user.email=ada@example.edu"]
        environment = {"GIT_COMMITTER_DATE": "2026-10-01T08:00:00+02:00"}
        return subprocess.check_output(
            ["git", *identity, *words], cwd=folder, env=environment, text=True
        ).strip()

    git("init", "-q")
    for _ in range(2):
        git("commit", "--allow-empty", "-m", "Work")
    if packed:
        git("gc", "-q")
    commit = git("rev-parse", "HEAD")
    for key in ("core.fsmonitor", "core.pager", "gpg.program"):
        git("config", key, f"touch {marker}")
    course.out.mkdir()
    (course.out / "adjustments.toml").write_text("due = 2026-10-01 05:59:00Z")
    grade(course)
    receipt = course.result("ada").receipt
    assert (receipt.commit, receipt.time) == (commit, "2026-10-01T08:00:00+02:00")
    page = (course.out / "overview.html").read_text()
    assert commit[:12] in page and "Submitted late" in page
    assert not marker.exists()
