"""Checks how each lab's points are divided, and what a mistake costs."""

import re
import subprocess
from dataclasses import replace
from itertools import combinations
from pathlib import Path

import pytest

from grader.results.score import Outcome, Scheme, breakdown
from handouts.tools.package import public_lab_toml
from labs.course.lab import MAX_ROBUSTNESS_SHARE, ROOT, Lab
from labs.course.lab_loader import all_labs, lab_of
from labs.course.puzzles import with_points
from labs.course.starter import effort
from labs.course.syllabus import TRACKS, Syllabus, chosen
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import build_mutant, load

each_lab = pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)

# Trial::FailAllocation, and the helpers that call it.
FAILS_ALLOCATIONS = r"\b\w*(?:Fail\w*Allocation|AllocationFailure)\w*\s*\("
# Trial::Guards, and the simulator's helpers that call it.
DECLARES_HARM = r"\b(?:Guards|ExpectLatest|GetLatestValues|Expect\w+PowerFailure)\s*\("


def in_hidden_tests(pattern: str, folder: Path) -> list[str]:
    """Returns the location of each match in the code of a lab's hidden tests."""
    return [
        f"{path.name}:{number}"
        for path in sorted(folder.glob("*_test.cc"))
        for number, line in enumerate(path.read_text("utf-8").splitlines(), 1)
        if re.search(pattern, line.partition("//")[0])
    ]


@each_lab
@pytest.mark.parametrize("track", TRACKS)
def test_every_selection_totals_100_in_whole_points(lab: Lab, track: str) -> None:
    ids = [part for part, lines in effort(lab).items() if lines and len(part) == 1]
    for parts in [(), *combinations(ids, 1), *combinations(ids, 3)]:
        selected = chosen(lab, Syllabus(track, parts))
        assert selected.points == 100
        assert all(selected.points_of(part=p.id) % 1 == 0 for p in selected.parts)
        robustness = sum(test.points for test in selected.tests if test.robustness)
        assert robustness <= (100 * MAX_ROBUSTNESS_SHARE if track == "full" else 0)


@each_lab
@pytest.mark.parametrize("track", TRACKS)
def test_points_reflect_effort(lab: Lab, track: str) -> None:
    """A part's share of the points is close to its share of the lines. The full
    track has the same weights, although it adds codecs to only some of the parts.
    The shop is worth more than its lines, and test_balance.py checks its points."""
    margin = 10 if track == "core" else 15
    lab = chosen(lab, Syllabus(track))
    lines = effort(lab)
    points = {p.id: lab.points_of(part=p.id) for p in lab.parts if p.name != "shop"}
    for part, worth in points.items():
        share = 100 * lines[part] / sum(lines[each] for each in points)
        assert 100 * worth / sum(points.values()) == pytest.approx(share, abs=margin), (
            part
        )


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
def test_tests_on_real_processes_are_marked_as_real(lab: Lab) -> None:
    sources = (ROOT / "tests" / lab.slug).rglob("*.cc")
    text = "".join(path.read_text("utf-8") for path in sources)
    defined = re.findall(r"GRADED_REAL\(\s*(\w+),\s*(\w+)", text)
    assert {t.name for t in lab.tests if t.is_real} == set(map(".".join, defined))


@each_lab
def test_allocation_failure_tests_are_public(lab: Lab) -> None:
    assert (
        in_hidden_tests(FAILS_ALLOCATIONS, ROOT / "tests" / lab.slug / "hidden") == []
    )


@each_lab
def test_only_public_tests_declare_harm(lab: Lab) -> None:
    """Students must be able to find every mistake that causes a deduction."""
    assert in_hidden_tests(DECLARES_HARM, ROOT / "tests" / lab.slug / "hidden") == []


def summary(lab: Lab, host: Path, *flags: str) -> str:
    judge = str(workbench.judge_of(lab, "public"))
    command = [judge, f"--host={host}", "--shrink-s=0", "--steps=", *flags]
    process = subprocess.run(command, capture_output=True, text=True)
    return " ".join(process.stdout.split())


@pytest.mark.parametrize("factor", [None, 1, 0.375])
def test_the_judge_and_the_handout_show_the_same_whole_points(
    factor: float | None, tmp_path: Path
) -> None:
    lab = lab_of("lab1")
    path = lab.path
    if factor:  # a package, whose instructor may have edited the points
        lab = lab.with_tests(replace(t, points=t.points * factor) for t in lab.tests)
        lab = with_points(lab, [("puzzle", 2.5)])
        path = tmp_path / "lab.toml"
        path.write_bytes(public_lab_toml(lab))
    printed = summary(lab, workbench.HOSTS / "lab1/host", f"--lab={path}")
    shown = {n: int(p) for n, p in re.findall(r"Part (\w+) .*?worth (\d+) p", printed)}
    assert shown == {part.name: lab.whole_points[part.id] for part in lab.parts}
    assert abs(sum(shown.values()) - lab.points) <= 0.5


@pytest.mark.parametrize(
    "name", ["lab2-operation-numbers-from-the-clock", "lab2-register-no-write-back"]
)
def test_one_safety_mistake_costs_10_to_25(name: str, tmp_path: Path) -> None:
    whole = build_mutant(name, tmp_path).lab
    results = workbench.judge(whole, tmp_path, None, shrink_s=0)
    for track in TRACKS:
        lab = chosen(whole, Syllabus(track))
        outcomes = [
            Outcome(
                t.name, t.part, t.points, r.verdict == "passed", r.harm, r.cause, r.rule
            )
            for t in lab.tests
            if (r := results[t.name])
        ]
        assert 75 <= (breakdown(outcomes, Scheme(lab)).score or 0) <= 90


@pytest.mark.parametrize("share", [0, 0.25])
def test_students_see_the_minimum_cost_at_home(share: float, tmp_path: Path) -> None:
    name = "lab2-register-no-write-back"
    lab = replace(build_mutant(name, tmp_path).lab, harm_share=share)
    (tmp_path / "lab.toml").write_bytes(public_lab_toml(lab))
    flags = f"--lab={tmp_path}/lab.toml", f"--gtest_filter={load(name).caught_by[0]}"
    printed = summary(lab, tmp_path / "host", *flags)
    assert "0 passed, 1 failed" in printed
    assert re.findall(r"cost at least (\d+)%", printed) == (["25"] if share else [])
