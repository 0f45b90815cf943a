"""Checks that a sample of mechanical mutants is caught, and that the list of reviewed
mutants is current.

`make test-more` runs `python3 tests/verdicts/mechanical`, which tests hundreds of
mutants.
"""

from pathlib import Path

import pytest

from tests.support import ROOT
from tests.verdicts.mechanical.changes import Change, changes
from tests.verdicts.mechanical.mutation_run import MutationRun, lab_of, workbench
from tests.verdicts.mechanical.outcome import CAUGHT, Outcome
from tests.verdicts.mechanical.reviewed import FOLDER, reviewed, stale

INCLUDE = ROOT / "labs/include"
LABS = sorted(path.parent.name.split("-")[0] for path in ROOT.glob("labs/*/lab.toml"))

# Sample mutants from each lab, with a fast test that catches each one.
SAMPLE = {
    "ring.c:compare_positions:branch:2": (
        "lab1",
        "RingLookup.FindsFirstTokenAtOrAfterPosition",
    ),
    "ring.c:decode_table:logic:1": ("lab1", "Table.RejectsInconsistentTables"),
    "staleness.c:staleness_many:condition:5": (
        "lab2",
        "BadInput.StalenessRejectsInvalidArguments",
    ),
    "vclock.c:vclock_lost_write:bits:1": ("lab3", "Truncation.CanLoseAWrite"),
    "view.c:view_encode:name:8": ("lab4", "ViewEncoding.MatchesTheWireFormat"),
    "admission.c:admission_slices:name:2": (
        "lab5",
        "AdmissionTime.HandlesIdlePeriods",
    ),
}


@pytest.mark.parametrize("lab_id", LABS)
def test_the_reviewed_changes_are_still_there(lab_id: str) -> None:
    files = lab_of(lab_id).files
    texts = {file: workbench.reference(file).read_text() for file in files}
    found: dict[str, Change] = {}
    for file in files:
        each = changes(workbench.reference(file), INCLUDE)
        found |= {change.name: change for change in each}
    errors = stale(reviewed(lab_id), found, texts)
    assert not errors, f"{FOLDER.name}/{lab_id}.toml:\n" + "\n".join(errors)


@pytest.mark.parametrize("name", SAMPLE)
def test_a_sample_is_caught(name: str, tmp_path: Path) -> None:
    lab_id, test = SAMPLE[name]
    run = MutationRun(lab_id, 1, print)
    assert name in run.changes, f"{name} no longer exists; replace it in SAMPLE."
    assert test in run.lab.suites, (
        f"{test} no longer exists; name another test in SAMPLE."
    )
    run.outcomes = {name: Outcome("", CAUGHT, test)}  # run this test first
    outcome = run.judge(run.changes[name], tmp_path)
    assert (outcome.status, outcome.caught_by) == (CAUGHT, test)
