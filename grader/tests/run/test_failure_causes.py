"""Tests failures that are caused by a faulty test."""

import shutil
from types import SimpleNamespace

import pytest

from grader.common.options import Options
from grader.intake.find_submissions import find_submissions
from grader.platforms.registry import PLATFORMS
from grader.results.statuses import Status
from grader.run import scheduler, time_budget
from grader.run.plan import Plan
from grader.run.reference_check import ReferenceCheck
from grader.tests.support.in_process_server import InProcessServer
from grader.tests.support.real_submissions import broken
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.support import write_files
from tests.verdicts import workbench


@pytest.mark.parametrize(("failed_by_reference", "score"), [(7, 70), (8, 60)])
def test_a_case_that_the_reference_fails_costs_no_points(
    course, failed_by_reference, score
):
    (course.root / "kit/build-host.sh").write_text('mkdir "$2" && cp "$4" "$2/host"')
    (course.root / "ring.o").write_text(f"Ring.Finds drawn {failed_by_reference}")
    course.add_submission("ada", "Ring.Finds drawn 7")
    course.grade(reference=course.root)
    assert course.result("ada").score == score


def test_checking_the_reference_uses_none_of_the_time_limit(monkeypatch):
    clock = SimpleNamespace(monotonic=lambda: 0)
    monkeypatch.setattr(time_budget, "time", clock)
    budget = time_budget.Budget(10, 10)
    with budget.paused():
        clock.monotonic = lambda: 60
    assert not budget.is_over() and budget.clock_s() == 0


def test_there_is_no_grade_if_the_reference_cannot_be_checked(course):
    course.add_submission("ada", "Ring.Finds drawn 7")
    result = course.grade().results["ada"]
    assert result.status == Status.INFRA_ERROR and "make reference" in result.note


@pytest.mark.parametrize("shared_bug", [False, True])
def test_real_judges_replay_a_failed_case_on_the_reference(
    tmp_path, monkeypatch, shared_bug
):
    """A wrong solution still fails if its test is rerun with the standard seed."""
    lab = lab_of("lab4")
    # A race draws all of its cases from the secret seed.
    lab = lab.with_tests([lab.by_name["Outage.Reaches85PercentAvailability"]])
    files = {name: whole(name).encode() for name in lab.files}
    files["outage.c"] = broken(
        "outage.c", "outage_open", "if (outage) return DYN_EINVAL;"
    )
    source = write_files(tmp_path / "in/ada", files)
    reference = shutil.copytree(Options.reference, tmp_path / "reference")
    if shared_bug:
        assert workbench.build(lab, source, tmp_path / "host")[0] == 0
        shutil.copy(tmp_path / "host/outage.o", reference)
    replays, fails_any = [], ReferenceCheck.fails_any

    def record(*arguments):
        replays.append(fails_any(*arguments))
        return replays[-1]

    monkeypatch.setattr(ReferenceCheck, "fails_any", record)
    monkeypatch.setattr(scheduler, "ForkServer", InProcessServer)
    options = Options(seed="0x0000000000000007", reference=reference)
    plan = Plan(lab, source.parent, tmp_path / "out", options)
    tally = scheduler.grade(plan, find_submissions(source.parent, PLATFORMS).sources)
    (test,) = tally.results["ada"].tests
    assert not test.passed and set(replays) == {shared_bug}
