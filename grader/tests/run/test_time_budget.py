"""Tests that a busy machine does not cost students points."""

import os
import subprocess
import sys

import pytest

from grader.run.time_budget import Budget, cpu_time_s
from grader.tests.support.course import Course
from grader.tests.support.fake_backend import FakeBackend

# Uses one second of CPU time in a child that exits, then waits for stdin to close.
BURNS_CPU = """
import os, sys, time
if os.fork() == 0:
    while time.process_time() < 1:
        pass
    os._exit(0)
os.wait()
print("spent", flush=True)
sys.stdin.read()
"""


class FakeJudge:
    def __init__(self, seconds: float) -> None:
        self.seconds = seconds

    def used_s(self) -> float:
        return self.seconds


def test_the_cpu_time_of_exited_children_counts() -> None:
    with subprocess.Popen(
        [sys.executable, "-c", BURNS_CPU],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        preexec_fn=os.setsid,
    ) as process:
        assert process.stdout is not None
        assert process.stdout.readline() == b"spent\n"
        assert 0.9 < cpu_time_s(process.pid) < 5
        process.communicate()


def test_a_starved_budget_is_extended_once(monkeypatch: pytest.MonkeyPatch) -> None:
    now = 1000.0
    monkeypatch.setattr("grader.run.time_budget.time.monotonic", lambda: now)
    budget = Budget(60, 40)
    assert not budget.is_over()
    now += 40
    assert budget.is_over()
    assert budget.was_starved([FakeJudge(9), FakeJudge(10)])
    assert not budget.was_starved([FakeJudge(9), FakeJudge(12)])
    assert budget.extend() and not budget.is_over()
    now += 60
    assert budget.is_over() and not budget.extend() and budget.is_over()


@pytest.mark.usefixtures("workers")
def test_a_timeout_on_a_busy_machine_records_no_grade(course: Course) -> None:
    course.add_submission("ada", "Lists.Walk slow 60")
    ada = course.grade(total_s=1, backend=FakeBackend(busy=True)).results["ada"]
    assert (ada.complete, ada.status) == (False, "infra-error")
    assert ada.note.startswith("This machine was busy with other programs.")
