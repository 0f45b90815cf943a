"""Tests that regrading a class from version 2.7.0 gives the same scores.

golden/course-fb369724.tar.xz contains two folders: fall/ is a course, and plain/ holds
the results of a class that was graded without a course. Each has three submissions of
ring.c: one is correct, one has a leak, and one is incomplete.
"""

from dataclasses import replace

import pytest

from grader import migrations
from grader.cli.parser import main
from grader.results.reader import results_in
from grader.tests.support.golden import unpack
from labs.course.lab_loader import lab_of
from tests.thorough import sampled


def grades(out):
    return [(r.score, r.seed, list(r.outcomes)) for r in results_in(out)]


@pytest.mark.parametrize("folder", sampled(["plain", "fall/grades/lab1"], "plain"))
def test_a_regrade_ignores_a_new_test(tmp_path, monkeypatch, capsys, folder):
    unpack("course-fb369724", tmp_path)
    kit, out = lab_of("lab1"), tmp_path / folder
    new = replace(kit.of("hidden", "A")[-1], name="Ring.IsNew", core=None)
    kit = kit.with_tests([*kit.tests, new]).with_divided_points()
    monkeypatch.setattr(migrations, "load_lab", lambda _: kit)
    before = grades(out)
    regrade = ["regrade", "--lab=lab1", f"--out={out}", "--no-report"]
    assert main([*regrade, "--update=rules"]) == 0
    assert "frozen without Ring.IsNew." in capsys.readouterr().err
    assert all(result.history for result in results_in(out))
    assert grades(out) == before
