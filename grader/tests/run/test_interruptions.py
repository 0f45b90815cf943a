"""Tests that a rerun completes a run that was killed or that filled a disk."""

import os
import shlex
import signal
import subprocess

import pytest

from grader.common import disk
from grader.common.errors import StoreError
from grader.run import follow_up
from grader.tests.support.course import Course, call, gradebook
from grader.tests.support.small_disk import with_mounts
from labs.course.lab import ROOT
from tests.support import PYTHON

SCORES = {"ada": "60", "bob": "70", "eve": "0"}
# Runs the command line, and sends a signal to itself before its Nth rename.
DIES = """
import itertools, os, sys
from grader.cli import main
from grader.tests.support.fake_backend import FakeBackend

signal, limit = int(sys.argv.pop(1)), int(sys.argv.pop(1))
count, replace = itertools.count(1), os.replace

def replace_or_die(*arguments, **options):
    if next(count) == limit:
        os.kill(os.getpid(), signal)
    replace(*arguments, **options)

os.replace = replace_or_die
sys.exit(main(backend=FakeBackend()))
"""


@pytest.fixture
def command(course: Course) -> list[str]:
    for name, script in (("ada", "Ring.Finds fail"), ("bob", ""), ("eve", "no build")):
        course.add_submission(name, script)
    flags = f"--out={course.out}", "--jobs=1", *course.flags()
    return course.cli("grade", str(course.submissions), *flags)


def check_complete(course: Course) -> None:
    assert SCORES.items() <= gradebook(course).items()
    assert all(course.result(name).history == [] for name in SCORES)
    assert not (course.out / "unfinished.json").exists()


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGINT])
@pytest.mark.parametrize("rename", [2, 7, 13])
def test_a_rerun_completes_a_killed_run(course, command, number, rename):
    process = subprocess.run(
        [PYTHON, "-c", DIES, str(int(number)), str(rename), *command[3:]],
        cwd=ROOT,
        capture_output=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    )
    assert process.returncode in (-signal.SIGKILL, 130), process.stderr
    assert call(course, "grade", str(course.submissions)) == 0
    check_complete(course)


def test_a_rerun_completes_the_report_of_a_stored_grade(course, monkeypatch):
    def die(*_):
        raise OSError("killed")

    course.add_submission("ada", "Ring.Finds shrinks")
    with monkeypatch.context() as patch, pytest.raises(Exception, match="killed"):
        patch.setattr(follow_up, "add_advice", die)
        course.grade()
    assert course.result("ada").score == 60
    course.grade()
    result = course.result("ada")
    assert (result.tests[1].message, result.history) == ("short", [])
    assert course.grade().skipped == 1


@pytest.mark.parametrize("size_kb", [8, 36, 72])
def test_a_rerun_completes_a_run_that_filled_the_disk(course, command, size_kb):
    course.out.mkdir()
    grade = shlex.join(command)
    script = f"""mount -t tmpfs -o size={size_kb}k none "$1"
        {grade} 2>&1 >/dev/null; echo "status $?"
        mount -o remount,size=9m "$1" && {grade} >/dev/null 2>&1
        cp -a "$1" "$1.copy" """
    *_, message, status = with_mounts(script, course.out).splitlines()
    assert "No space left on device. Stored data" in message and status == "status 2"
    os.replace(f"{course.out}.copy", course.out)
    check_complete(course)


@pytest.mark.parametrize("mount", ["size=64k", "size=200m,nr_inodes=1"])
def test_a_full_temporary_folder_is_not_blamed_on_the_sandbox(course, command, mount):
    course.out.mkdir()
    (course.root / "tmp").mkdir()
    grade = shlex.join([PYTHON, "-m", "grader", *command[3:]])
    script = f'mount -t tmpfs -o {mount} none "$1" && TMPDIR="$1" {grade}'
    (message,) = with_mounts(script, course.root / "tmp").splitlines()
    assert f"the disk that contains {course.root}/tmp is full" in message


@pytest.mark.parametrize("stays_full", [False, True])
def test_a_failure_on_a_full_disk_costs_no_points(course, monkeypatch, stays_full):
    """The test fails only the first time, and the disk is full from then on."""
    marker, seen = course.root / "full", list[object]()

    def is_almost_full(folder, size=0):
        is_full = marker.exists() and size > 1 and (stays_full or not seen)
        seen.extend([folder] * is_full)
        return is_full

    course.add_submission("ada", f"Ring.Finds lucky {marker}")
    with monkeypatch.context() as patch:
        patch.setattr(disk, "is_almost_full", is_almost_full)
        if stays_full:
            with pytest.raises(StoreError, match="is full"):
                course.grade()
            assert not course.result("ada").complete
        else:
            course.grade()
    course.grade()
    assert seen and course.result("ada").score == 70
