"""Checks that each handout step's tests pass before the later steps are implemented. A
required step must also have a test that fails until the step is implemented. Otherwise
the `Next:` line would skip that step."""

from __future__ import annotations

from pathlib import Path

import pytest

from labs.course.lab import TRACKS, lab_of
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import LABS, NO_ASSERTIONS
from tests.verdicts.mutants.partial_solution import path, tables, without

Step = tuple[str, tuple[str, ...]]  # a lab, and the tasks that are not done yet
PATHS = {lab: path(lab_of(lab), "core") for lab in LABS}


def all_steps() -> dict[Step, set[str]]:
    """Maps each step to its tests. A table's last step is the reference solution."""
    steps: dict[Step, set[str]] = {}
    for lab in LABS:
        others = [each for track in TRACKS for each in tables(lab_of(lab), track)]
        for table in (PATHS[lab], path(lab_of(lab), "full"), *others):
            for done, row in enumerate(table[:-1], 1):
                left = tuple(later.task for later in table[done:])
                steps.setdefault((lab, left), set()).update(row.tests)
    return {step: tests for step, tests in steps.items() if tests}


STEPS = all_steps()
# The register and coordinator tests run under monitors, so a new monitor rule can
# easily make them fail on a partial solution. The quick run therefore covers these
# steps.
MONITORED = (
    "#get",
    "#put",
    "#retries",
    "#by-hand",
    "#recovery",
    "#repair",
    "#forwarding",
)
QUICK = [step for step in STEPS if step[1][0] in MONITORED]


def test_every_step_has_a_partial_solution() -> None:
    assert {lab for lab, _ in STEPS} == set(LABS)
    assert {lab for lab, _ in QUICK} == {"lab2", "lab3"}
    for lab, tasks in STEPS:
        assert without(lab_of(lab), tasks)


@pytest.mark.parametrize(
    "step",
    [step for step in STEPS if workbench.THOROUGH or step in QUICK],
    ids=lambda step: f"{step[0]} before {step[1][0][:30]}",
)
def test_a_step_passes_without_the_later_ones(step: Step, tmp_path: Path) -> None:
    lab = lab_of(step[0])
    for name, text in without(lab, step[1]).items():
        (tmp_path / name).write_text(NO_ASSERTIONS + text)
    status, output = workbench.build(lab, tmp_path, tmp_path)
    assert status == 0, output
    results = workbench.judge(lab, tmp_path, STEPS[step], shrink_s=0)
    assert set(results) == STEPS[step]
    failed = [result for result in results.values() if result.verdict != "passed"]
    assert not failed, "\n".join(f"{each.test}\n{each.message}" for each in failed)
    for row in PATHS[lab.id]:
        if row.task == step[1][0] and row.tests:
            early = (
                workbench.judge(lab, tmp_path, [t], shrink_s=0)[t] for t in row.tests
            )
            assert any(each.verdict != "passed" for each in early), row.task
