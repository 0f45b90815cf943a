"""Tests that the autograder records no wrong score, and reveals no hidden verdict."""

import json
import os
import re
import shlex
import time
import zipfile
from dataclasses import dataclass, replace

import pytest

from grader.cli import gradescope_run, main
from grader.platforms.gradescope.results import PATH, results_json
from grader.results.result import Measure, Need
from grader.results.statuses import BuildStatus
from grader.run.build import Built
from grader.scores.class_results import row
from grader.tests.support.course import HIDDEN, call, grade
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.sample_results import graded
from labs.course.merged_source import whole
from tests.prerequisites import packages_for_gradescope
from tests.support import write_files


def autograde(course, script="", *words, backend=FakeBackend(), **metadata):
    """Returns the contents of results.json, or None if no score was recorded."""
    files = {
        "submission/ring.c": script,
        "submission_metadata.json": json.dumps(metadata),
    }
    folder = write_files(course.root / "box", {n: t.encode() for n, t in files.items()})
    flags = [f"--lab={course.lab.path}", f"--folder={folder}", *course.flags()]
    status = main(["gradescope-run", *flags, *words], backend)
    assert (status == 0) == (folder / PATH).exists()
    return json.loads((folder / PATH).read_text()) if status == 0 else None


def before_the_deadline(table):
    """Returns what students see. Gradescope hides the total if it hides any entry."""
    tests = [test for test in table["tests"] if test["visibility"] == "visible"]
    score = table["score"] if tests == table["tests"] else None
    return tests, score, table.get("output"), table.get("leaderboard")


def hidden_visibility(table):
    (found,) = {
        t["visibility"] for t in table["tests"] if "hidden" in t.get("tags", ())
    }
    return found


def test_a_score_is_recorded_unless_the_judge_fails(course, capsys):
    ada = {"email": "ada@example.edu", "id": 5, "name": "Ada L"}
    table = autograde(course, "Ring.Finds fail expected 3", users=[ada])
    assert table["score"] == 60 and len(table["tests"]) == 6  # with the summary
    assert "(full track, parts A, B)" in "".join(capsys.readouterr())
    assert autograde(course, "Ring.Finds die") is None
    assert "No score was recorded" in capsys.readouterr().out


# ---- Hidden tests ----


@pytest.mark.parametrize(
    "action", ["fail", "harm lost write", "cause quorum", "minor", "measure 7"]
)
def test_a_hidden_verdict_changes_nothing_before_the_deadline(course, action):
    public = "Ring.Finds fail\nRing.Opens measure 3\n"
    plain = autograde(course, public)
    other = autograde(course, f"{public}{HIDDEN[0]} {action}")
    assert hidden_visibility(other) == "after_published"
    assert before_the_deadline(other) == before_the_deadline(plain)
    assert [each["value"] for each in other["leaderboard"]] == [3]
    assert "Points lost" in other["tests"][-1]["output"]


def test_the_choice_of_earlier_files_is_hidden_too(course):
    result = graded(course.lab, {"Ring.Finds": "wrong"})
    result.tests[-1].measures = (Measure("Time", "ms", 7, "least"),)
    other = replace(result, needs=[Need("old.c", "own")])
    plain, table = (results_json(row(course.lab, each)) for each in (result, other))
    assert before_the_deadline(table) == before_the_deadline(plain)
    assert "Your own old.c" in table["tests"][-1]["output"]
    assert "leaderboard" in results_json(row(course.lab, result), "visible")


@pytest.mark.parametrize("when", ["visible", "after_due_date", "after_published"])
def test_the_instructor_chooses_when_hidden_tests_appear(course, when):
    table = autograde(course, f"{HIDDEN[0]} fail", f"--hidden-scores={when}")
    assert hidden_visibility(table) == when
    assert ("Points lost" in table.get("output", "")) == (when == "visible")


def march(day):
    return day and f"2026-03-{day:02}T23:00:00.000000-07:00"


@pytest.mark.parametrize(
    "late, own_due, own_late, submitted, expected",
    [
        (None, 10, None, 9, "after_due_date"),
        (12, 11, 12, 11, "after_due_date"),  # Gradescope waits for the late due date
        (None, 14, None, 9, "after_published"),
        (12, 10, 14, 9, "after_published"),
        (12, None, None, 13, "after_published"),
    ],
)
def test_an_extension_delays_the_hidden_tests(
    course, late, own_due, own_late, submitted, expected
):
    own = {"due_date": march(own_due), "late_due_date": march(own_late)}
    table = autograde(
        course,
        "",
        "--hidden-scores=after_due_date",
        created_at=march(submitted),
        assignment={"due_date": march(10), "late_due_date": march(late)},
        users=[{"name": "Ada"}, {"name": "Bob", "assignment": own}],
    )
    assert hidden_visibility(table) == expected


def test_unexpected_metadata_is_ignored(course):
    assignment = {"total_points": None, "due_date": 5}
    assert autograde(course, assignment=assignment, users=[None])["score"] == 70


# ---- Points ----


@pytest.mark.parametrize(
    "available, words, score",
    [
        ("70.0", [], 60),
        ("95.0", [], 60),  # the rest is graded manually
        ("69.5", [], None),
        ("0.0", [], None),
        ("50.0", [f"--drop-test={HIDDEN[0]}"], 40),
        ("20.0", ["--autograder-points=14"], 12),
        ("20.0", ["--autograder-points=21"], None),
    ],
)
def test_the_score_fits_the_assignment(course, available, words, score):
    assignment = {"total_points": available}
    table = autograde(course, "Ring.Finds fail", *words, assignment=assignment)
    assert (table and table["score"]) == score
    assert not table or sum(test["score"] for test in table["tests"]) == score


@packages_for_gradescope
def test_the_suggested_command_packages_for_the_assignment(
    tmp_path, capsys, monkeypatch
):
    metadata = b'{"assignment": {"total_points": "40.0"}}'
    files = {"submission/ring.c": whole("ring.c").encode()}
    box = write_files(tmp_path / "box", files | {"submission_metadata.json": metadata})
    assert main(["gradescope-run", "--lab=lab1", f"--folder={box}"]) == 2
    command = re.findall("dynamo-labs (.*)", capsys.readouterr().out)[0]
    assert main(["init", f"{tmp_path}/fall", "--course=six-weeks"]) == 0
    monkeypatch.chdir(tmp_path / "fall")
    umask = os.umask(0o022)
    try:
        assert main(shlex.split(command)) == 0
        # The points are stored, so later packages have them too.
        assert (
            main(["package-gradescope", "--lab=lab1", "--autograder-timeout=20"]) == 0
        )
    finally:
        os.umask(umask)
    assert "40 points, at least 20 minutes" in capsys.readouterr().out
    (package,) = (tmp_path / "fall").glob("*.zip")
    assert package.stat().st_mode & 0o777 == 0o600
    with zipfile.ZipFile(package) as archive:
        flags = re.findall(r"--autograder-\S+", archive.read("run_autograder").decode())
    assert len(flags) == 2
    assert main(["gradescope-run", "--lab=lab1", f"--folder={box}", *flags]) == 0
    assert json.loads((box / PATH).read_text())["score"] == 40


@pytest.mark.parametrize(
    "flag", "points=0 points=nan points=many timeout=0 timeout=600 timeout=1.5".split()
)
def test_impossible_settings_are_rejected(flag, capsys):
    with pytest.raises(SystemExit):
        main(["package-gradescope", f"--autograder-{flag}"])
    assert "the value must be" in capsys.readouterr().err


# ---- Time and memory ----


@pytest.mark.parametrize("words, minutes", [([], 10), (["--autograder-timeout=2"], 2)])
def test_grading_stops_before_the_timeout(course, capsys, monkeypatch, words, minutes):
    monkeypatch.setattr(gradescope_run, "MARGIN_S", 60 * minutes - 1)
    started = time.monotonic()
    assert autograde(course, "Ring.Finds slow 100", "--total-s=300", *words) is None
    assert time.monotonic() - started < 30
    output = capsys.readouterr().out
    assert f"timeout of {minutes} minutes" in output
    assert "package-gradescope --lab lab1 --autograder-timeout 24" in output


def test_a_score_that_was_cut_short_is_not_recorded(course, capsys):
    assert autograde(course)["score"] == 70  # these results must not remain
    assert autograde(course, "Ring.Finds time") is None
    assert "package-gradescope --lab lab1 --total-s 60" in capsys.readouterr().out


def test_a_score_that_was_cut_short_is_not_exported(course):
    course.add_submission("ada", "Ring.Finds time")
    course.add_submission("bob", f"{HIDDEN[0]} fail")
    grade(course)
    assert call(course, "export", "gradescope") == 0
    (path,) = course.out.glob("gradescope/*/results.json")
    assert path.parent.name == "bob"
    assert hidden_visibility(json.loads(path.read_text())) == "after_published"


@dataclass(frozen=True)
class Container(FakeBackend):
    memory_mb: int = 0

    def check_memory(self, slot, kit, heap_mb):
        return None if heap_mb < self.memory_mb else "out of memory"

    def build(self, slot, kit, target, names, files, out, incremental=False):
        if files[names[0]] == b"huge":
            return Built(BuildStatus.COMPILE_ERROR, "stopped", retryable=True)
        return super().build(slot, kit, target, names, files, out, incremental)


@pytest.mark.parametrize("script, score", [("Ring.Finds ended", 60), ("huge", 0)])
def test_a_killed_process_costs_points_only_with_enough_memory(
    course, capsys, script, score
):
    assert autograde(course, script, backend=Container(memory_mb=768)) is None
    assert "2 GB of memory" in capsys.readouterr().out
    assert (
        autograde(course, script, backend=Container(memory_mb=2048))["score"] == score
    )
    assert autograde(course, backend=Container(memory_mb=768))["score"] == 70
