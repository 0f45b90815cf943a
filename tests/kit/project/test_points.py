"""Checks that each lab's points follow the harm that a mistake does."""

from __future__ import annotations

import re
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from grader.results.score import Outcome, Scheme, breakdown
from handouts.tools.package import public_lab_toml
from labs.course.lab import MAX_ROBUSTNESS_SHARE, ROOT, Lab, all_labs
from labs.course.syllabus import TRACKS, Syllabus, chosen
from tests.solutions.mutants import workbench
from tests.solutions.mutants.mutant import edited, load

each_lab = pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)

# Trial::FailAllocation, and the helpers that call it.
FAILS_ALLOCATIONS = r"\b\w*(?:Fail\w*Allocation|AllocationFailure)\w*\s*\("


def in_hidden_tests(pattern: str, folder: Path) -> list[str]:
    """Returns the location of each match in the code of a lab's hidden tests."""
    return [
        f"{path.name}:{number}"
        for path in sorted(folder.glob("*hidden_test.cc"))
        for number, line in enumerate(path.read_text("utf-8").splitlines(), 1)
        if re.search(pattern, line.partition("//")[0])
    ]


@each_lab
@pytest.mark.parametrize("track", TRACKS)
def test_robustness_is_a_small_share(lab: Lab, track: str) -> None:
    lab = chosen(lab, Syllabus(track))
    points = sum(test.points for test in lab.tests if test.robustness)
    assert round(points / lab.points, 9) <= MAX_ROBUSTNESS_SHARE


@each_lab
def test_tests_of_failing_allocations_are_marked_as_robustness(lab: Lab) -> None:
    """Otherwise the limit on robustness could be met by not marking any test."""
    unmarked = [
        test.name
        for test in lab.tests
        if re.search("Memory|Allocation", test.name) and not test.robustness
    ]
    assert unmarked == []


@each_lab
def test_allocation_failure_tests_are_public(lab: Lab) -> None:
    assert in_hidden_tests(FAILS_ALLOCATIONS, ROOT / "tests" / lab.slug) == []


@each_lab
def test_only_public_tests_declare_harm(lab: Lab) -> None:
    """Students must be able to find every mistake that causes a deduction."""
    assert in_hidden_tests(r"\bGuards\s*\(", ROOT / "tests" / lab.slug) == []


def test_the_search_finds_calls_but_not_comments(tmp_path: Path) -> None:
    (tmp_path / "a_hidden_test.cc").write_text(
        "// t.FailAllocation(1);\nt.FailAllocation(1);\n"
        "ExpectHandlesAllocationFailures(\nFailEachAllocationInWalks(t);\n"
    )
    found = in_hidden_tests(FAILS_ALLOCATIONS, tmp_path)
    assert found == [f"a_hidden_test.cc:{line}" for line in (2, 3, 4)]


def test_students_see_the_graders_deduction_at_home(tmp_path: Path) -> None:
    mutant = load("lab2-register-no-write-back")
    test = mutant.lab.by_name[mutant.caught_by[0]]
    for name, text in edited(mutant).items():
        (tmp_path / name).write_text(text)
    status, output = workbench.build(mutant.lab, tmp_path, tmp_path / "out")
    assert status == 0, output

    def summary(lab: Lab) -> str:
        (tmp_path / "lab.toml").write_bytes(public_lab_toml(lab))
        flags = [f"--lab={tmp_path}/lab.toml", f"--host={tmp_path}/out/host"]
        flags += [f"--gtest_filter={test.name}", "--shrink-s=0", f"--steps={tmp_path}"]
        judge = str(workbench.judge_of(lab, "public"))
        process = subprocess.run([judge, *flags], capture_output=True, text=True)
        assert process.returncode == 1, process.stderr
        return " ".join(process.stdout.split())

    lab = replace(mutant.lab, harm_share=0.3333)
    failed = Outcome(test.name, test.part, test.points, False, "stale read")
    passed = [Outcome(t.name, t.part, t.points, True) for t in lab.tests if t != test]
    deduction = breakdown([failed, *passed], Scheme(lab)).deduction
    assert deduction is not None
    at_home = summary(lab)
    assert deduction.reason.partition("; ")[0] in at_home
    assert f"another {deduction.points:g}. Start with {test.name}." in at_home
    assert "together cost" not in summary(replace(lab, harm_share=0))
