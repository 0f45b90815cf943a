"""Tests grading a class in shards on several machines."""

import re
import subprocess
from pathlib import Path
from typing import Any

import pytest

from grader.common.errors import GraderError
from grader.grading import sharding
from grader.results.folders import out_folder
from grader.results.result import load, next_path
from grader.tests.conftest import Course, call
from labs.course.lab import ROOT

STUDENTS = ("ada", "bob", "carl", "dora", "eve")


def submit_all(course: Course) -> None:
    for student in STUDENTS:
        course.add_submission(student, "" if student != "carl" else "Ring.Finds fail")


def start_shard(course: Course, part: str, *more: str) -> subprocess.Popen[str]:
    words = course.cli("grade", str(course.submissions), "--share", part, *more)
    words += [f"--out={course.out}", *course.flags()]
    return subprocess.Popen(words, cwd=ROOT, stdout=subprocess.PIPE, text=True)


def table(course: Course, *words: str) -> str:
    assert call(course, "collect", *words) == 0
    return (course.out / "gradebook.csv").read_text()


def test_shards_cover_the_whole_class() -> None:
    for number in range(12):
        for of in range(1, 14):
            parts = [sharding.Share(i + 1, of).select(range(number)) for i in range(of)]
            assert sorted(sum(parts, [])) == list(range(number))


@pytest.mark.parametrize("text", ["", "3", "0/4", "5/4", "1/0", "-1/4", "1/4/2", "a/b"])
def test_an_invalid_shard_is_rejected(text: str) -> None:
    with pytest.raises(GraderError, match="from 1/40 to 40/40"):
        sharding.parse(text)


def test_sharded_grading_matches_a_single_run(course: Course) -> None:
    submit_all(course)
    assert call(course, "grade", str(course.submissions)) == 0
    expected = (course.out / "gradebook.csv").read_text()
    for path in (course.out / "results").glob("*.json"):
        path.unlink()
    running = [start_shard(course, f"{part}/3") for part in (1, 2, 3)]
    assert [process.wait() for process in running] == [0, 0, 0]
    assert table(course) == expected


def test_concurrent_runs_of_a_shard_grade_each_student_once(course: Course) -> None:
    submit_all(course)
    running = [start_shard(course, "1/1", "--jobs=1") for _ in range(2)]
    output = "".join(process.communicate()[0] for process in running)
    assert output.count(" stored") == len(STUDENTS)
    assert (
        output.count("When all shards have finished, run: python3 -m grader collect")
        == 2
    )


def test_a_running_shard_blocks_an_unsharded_run(course: Course, capsys: Any) -> None:
    submit_all(course)
    with out_folder(course.out, shared=True):
        assert call(course, "grade", str(course.submissions)) == 2
        assert "another grading run is using" in capsys.readouterr().err
        assert start_shard(course, "1/5").wait() == 0


def test_results_from_another_machine_are_merged(
    course: Course, tmp_path: Path, capsys: Any
) -> None:
    submit_all(course)
    other = tmp_path / "other"
    assert call(course, "grade", str(course.submissions)) == 0
    expected = (course.out / "gradebook.csv").read_text()
    course.out.rename(other)
    course.grade("ada", "bob")
    ours, theirs = (out / "results/ada.json" for out in (course.out, other))
    newest = course.result("ada")
    old = re.sub('"graded_at": "[^"]*"', '"graded_at": "2020"', theirs.read_text())
    theirs.write_text(old)
    capsys.readouterr()
    assert table(course, "--add", str(other)) == expected
    assert course.result("ada") == newest
    assert table(course, "--add", str(other)) == expected  # merging is idempotent
    assert f"{other}: 0 newer results imported" in capsys.readouterr().out
    assert call(course, "collect", "--add", str(tmp_path / "no")) == 2
    assert "contains no results" in capsys.readouterr().err


def test_a_merged_refusal_does_not_replace_a_grade(
    course: Course, tmp_path: Path
) -> None:
    course.add_submission("ada", "")
    course.grade()
    ours, graded = course.out / "results/ada.json", course.result("ada")
    other = tmp_path / "other/results/ada.json"
    other.parent.mkdir(parents=True)
    text = ours.read_text().replace('"status": "graded"', '"status": "refused"')
    other.write_text(text.replace(graded.graded_at, "2999"))
    table(course, "--add", str(other.parent.parent))
    assert load(ours) == graded
    newer = load(next_path(ours))
    assert newer is not None and newer.status == "refused"
