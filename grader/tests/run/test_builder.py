"""Tests the time limit that all builds of a submission share, on a simulated clock."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from grader.common.submission import Submission
from grader.results.statuses import BuildStatus
from grader.run import builder
from grader.run.build import TOO_SLOW, Built
from grader.run.fallbacks import Gradings
from grader.run.host_tests import InfraError
from grader.run.selection import Selection
from labs.course.lab_loader import lab_of

LAB = lab_of("lab4")


def first_grading(monkeypatch, broken, build_s):
    """Builds the first grading, and returns the files that starters have replaced."""
    clock = SimpleNamespace(now=0)
    monkeypatch.setattr(builder, "time", SimpleNamespace(monotonic=lambda: clock.now))

    def link(files):
        clock.now += build_s
        for name in (name for name in broken if not files.texts.get(name, b"fine")):
            return Built(BuildStatus.COMPILE_ERROR, name, culprits=(name,))
        return Built(BuildStatus.OK, "")

    bench = Mock(job=Mock(lab=LAB, total_s=LAB.limits.total_s))
    bench.known_good.check_build.return_value = None
    builds = builder.Builder(bench)
    monkeypatch.setattr(builds, "link", link)
    own, earlier = (dict.fromkeys(names, b"") for names in (LAB.files, LAB.needs))
    submitted = Selection.of(LAB, Submission(own, earlier=earlier))
    files = Gradings(submitted, builds.build).first()
    assert builds.build(files).ok
    return {need.file for need in files.needs if need.whose == "starter"}


@pytest.mark.parametrize("build_s", [10, 35, 45, 59])
def test_a_broken_earlier_file_costs_no_build_time(monkeypatch, build_s):
    assert not first_grading(monkeypatch, ["ring.c"], build_s)


def test_running_out_of_build_time_leaves_no_grade(monkeypatch):
    broken = LAB.files[:3]
    assert first_grading(monkeypatch, broken, 10) == set(broken)
    with pytest.raises(InfraError, match=TOO_SLOW[:20]):
        first_grading(monkeypatch, broken, 59)
