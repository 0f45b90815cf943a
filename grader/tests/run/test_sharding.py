"""Tests grading a class in shards on several machines."""

import errno
import fcntl
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest

from grader.common.errors import GraderError
from grader.results.folders import out_folder
from grader.results.result import load, next_path
from grader.run import sharding
from grader.tests.support.course import FAKE_BACKEND, Course, call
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
    only = "--only=ada", "--only=bob"
    assert call(course, "grade", str(course.submissions), *only) == 0
    ours, theirs = (out / "results/ada.json" for out in (course.out, other))
    newest = course.result("ada")
    old = re.sub('"graded_at": "[^"]*"', '"graded_at": "2020"', theirs.read_text())
    theirs.write_text(old)
    capsys.readouterr()
    assert table(course, "--add", str(other)) == expected
    assert course.result("ada") == newest
    assert call(course, "extract", "carl") == 0  # the stored files are merged too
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


def test_a_shard_follows_the_locking_rules_of_nfs(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    """On NFS, a shared lock needs read access and an exclusive lock write access."""
    real = fcntl.flock

    def flock(file: Any, operation: int) -> None:
        mode = fcntl.fcntl(file, fcntl.F_GETFL) & os.O_ACCMODE
        refused = os.O_WRONLY if operation & fcntl.LOCK_SH else os.O_RDONLY
        if mode == refused:
            raise OSError(errno.EBADF, "Bad file descriptor")
        real(file, operation)

    monkeypatch.setattr(fcntl, "flock", flock)
    course.add_submission("ada")
    assert call(course, "grade", str(course.submissions), "--share=1/1") == 0
    assert call(course, "grade", str(course.submissions)) == 0


def missing_shards(course: Course, capsys: Any) -> list[str]:
    capsys.readouterr()
    status = call(course, "collect")
    found = re.findall(r"have not finished .*: ([\d,]+)\.", capsys.readouterr().err)
    assert status == (2 if found else 0)
    return found


def slurm_task(course: Course, task: int, highest: int, count: int) -> None:
    """Runs slurm.sh with the variables that Slurm sets for one task of an array."""
    script = (ROOT / "grader/slurm.sh").read_text()
    words = [f"--lab={course.lab.path}", f"--out={course.out}", *course.flags()]
    variables = {"ID": task, "MAX": highest, "COUNT": count}
    subprocess.run(
        ["sh", "-s", "--", *words, course.submissions],
        input=script.replace("-m grader grade", f"-m {FAKE_BACKEND} grade").encode(),
        env={"SLURM_SUBMIT_DIR": str(ROOT)}
        | {f"SLURM_ARRAY_TASK_{name}": str(n) for name, n in variables.items()},
        check=True,
    )


def test_a_missing_shard_is_reported_and_can_be_resubmitted(
    course: Course, capsys: Any
) -> None:
    submit_all(course)
    for task in (1, 3):
        slurm_task(course, task, highest=3, count=3)
    assert missing_shards(course, capsys) == ["2"]
    slurm_task(course, 2, highest=2, count=1)
    assert missing_shards(course, capsys) == []
    assert len(list((course.out / "results").glob("*.json"))) == len(STUDENTS)
    # After a resubmission, the shards of the earlier run no longer count.
    course.add_submission("eve", "Ring.Finds fail")
    assert call(course, "grade", str(course.submissions), "--share=1/3") == 0
    assert missing_shards(course, capsys) == ["2,3"]
    assert call(course, "grade", str(course.submissions)) == 0
    assert missing_shards(course, capsys) == []


@pytest.mark.skipif(not shutil.which("parallel"), reason="requires GNU parallel")
def test_the_manuals_command_for_gnu_parallel_works_twice(course: Course) -> None:
    manual = (ROOT / "grader/docs/clusters.md").read_text()
    (line,) = re.findall(r"(?m)^parallel .*", manual)
    words = [*course.cli("grade"), f"--out={course.out}", *course.flags()]
    for old, new in {
        "-S host1,host2 --wd .": "--will-cite",  # run on this machine only
        "python3 -m grader grade": shlex.join(words),
        "--lab lab3 submissions": str(course.submissions),
        "40": "2",
    }.items():
        assert old in line
        line = re.sub(rf"(?<![\w-]){re.escape(old)}(?!\w)", new, line)
    for student in ("ada", "bob"):
        course.add_submission(student)
        environment = {**os.environ, "PARALLEL_HOME": str(course.root)}
        subprocess.run(["bash", "-c", line], cwd=ROOT, env=environment, check=True)
        assert course.result(student).score == 70


def test_an_unsharded_run_keeps_the_users_files(course: Course) -> None:
    own = course.out / "shards/notes.json"
    own.parent.mkdir(parents=True)
    own.write_text("[]")
    course.add_submission("ada")
    assert call(course, "grade", str(course.submissions)) == 0
    assert own.read_text() == "[]"
