"""Tests that a busy machine does not cost students points."""

import os
import subprocess
import sys

import pytest

from grader.grading.time_budget import Budget, processor_s
from grader.tests.conftest import Course
from grader.tests.fake_backend import FakeBackend

# Uses one second of CPU time in a child that exits, then waits for stdin to close.
SPENDS = """
import os, sys, time
if os.fork() == 0:
    while time.process_time() < 1:
        pass
    os._exit(0)
os.wait()
print("spent", flush=True)
sys.stdin.read()
"""


class Spent:
    def __init__(self, seconds: float) -> None:
        self.seconds = seconds

    def used_s(self) -> float:
        return self.seconds


def test_the_time_of_children_that_ended_counts() -> None:
    with subprocess.Popen(
        [sys.executable, "-c", SPENDS],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        preexec_fn=os.setsid,
    ) as process:
        assert process.stdout is not None
        assert process.stdout.readline() == b"spent\n"
        assert 0.9 < processor_s(process.pid) < 5
        process.communicate()


def test_who_got_too_little_has_more_once(monkeypatch: pytest.MonkeyPatch) -> None:
    now = 1000.0
    monkeypatch.setattr("grader.grading.time_budget.time.monotonic", lambda: now)
    purse = Budget(60, 40)
    assert not purse.is_over()
    now += 40
    assert purse.is_over()
    assert purse.was_starved([Spent(9), Spent(10)])
    assert not purse.was_starved([Spent(9), Spent(12)])
    assert purse.extend() and not purse.is_over()
    now += 60
    assert purse.is_over() and not purse.extend() and purse.is_over()


def test_what_a_busy_machine_did_not_finish_has_no_grade(course: Course) -> None:
    course.hand_in("ada", "Lists.Walk slow 60")
    ada = course.grade(total_s=1, backend=FakeBackend(busy=True)).results["ada"]
    assert (ada.complete, ada.status) == (False, "infra-error")
    assert ada.note.startswith("This machine was busy with other programs.")
