"""Checks that the tests of a step pass before the later steps are implemented, for the
steps that have no checkpoint. kit/journeys/test_checkpoints.py covers the others."""

from pathlib import Path

import pytest

from labs.course.lab import TRACKS
from labs.course.lab_loader import lab_of
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import LABS, NO_ASSERTIONS
from tests.verdicts.mutants.partial_solution import full_track_path, tables, without

pytestmark = pytest.mark.thorough

Step = tuple[str, tuple[str, ...]]  # a lab, and the tasks that are not done yet


def all_steps() -> dict[Step, set[str]]:
    """Maps each step to its tests. A table's last step is the reference solution."""
    steps: dict[Step, set[str]] = {}
    for lab in LABS:
        others = [each for track in TRACKS for each in tables(lab_of(lab), track)]
        for table in (full_track_path(lab_of(lab)), *others):
            for done, row in enumerate(table[:-1], 1):
                left = tuple(later.task for later in table[done:])
                steps.setdefault((lab, left), set()).update(row.tests)
    return {step: tests for step, tests in steps.items() if tests}


STEPS = all_steps()


def test_every_step_has_a_partial_solution() -> None:
    assert {lab for lab, _ in STEPS} == set(LABS)
    for lab, tasks in STEPS:
        assert without(lab_of(lab), tasks)


@pytest.mark.parametrize(
    "step",
    list(STEPS)[: None if is_thorough() else 1],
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
