"""Tests the mutation tool and checks that a small sample of mutants is caught.

`make test-more` runs `python3 tests/verdicts/mechanical`, which tests hundreds of
mutants.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.verdicts.mechanical.changes import KINDS, Change, changes
from tests.verdicts.mechanical.mutation_run import ROOT, MutationRun, lab_of, workbench
from tests.verdicts.mechanical.outcome import (
    BREAKS,
    CAUGHT,
    REJECTED,
    SAME,
    SURVIVES,
    Outcome,
)
from tests.verdicts.mechanical.reviewed import (
    FOLDER,
    Reviewed,
    edit_of,
    reviewed,
    stale,
)
from tests.verdicts.mechanical.sampling import sampling_order
from tests.verdicts.mechanical.score import Score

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

TEXT = """
#include <stdbool.h>
#define TWICE(x) ((x) + (x))
#define LIMIT 10
enum colour { RED, GREEN, BLUE };
int add(int a, int b, char *text);

/* é: character offsets differ from byte offsets. */
static int first(int a, int b)
{
    bool far = false;

    if (a < b && far)
        return TWICE(a) + LIMIT;
    return a == 0x0f ? a : b;
}

int second(int a, unsigned b)
{
    enum colour colour = RED;
    int room[4] = {0};

    for (int i = 0; i < LIMIT; i++) {
        if (!a)
            continue;
        add(a, room[0], "1");
        b <<= 2u;
    }
    return colour == BLUE ? (int)b : first(a, 7);
}
"""


def edits(path: Path) -> dict[str, str]:
    text = path.read_text()
    return {
        each.name: " ".join(text[each.start : each.end].split())
        + f" => {each.replacement}"
        for each in changes(path, INCLUDE)
    }


@pytest.fixture
def small(tmp_path: Path) -> Path:
    path = tmp_path / "small.c"
    path.write_text(TEXT)
    return path


def test_every_kind_of_change_is_found(small: Path) -> None:
    found = edits(small)
    assert {name.split(":")[2] for name in found} == set(KINDS)
    assert {name: edit for name, edit in found.items() if ":first:" in name} == {
        "small.c:first:constant:1": "false => true",
        "small.c:first:branch:1": "if (a < b && far) return TWICE(a) + LIMIT; => {}",
        "small.c:first:operand:1": "a < b && far => a < b",
        "small.c:first:operand:2": "a < b && far => far",
        "small.c:first:condition:1": "a < b && far => !(a < b && far)",
        "small.c:first:relation:1": "< => <=",
        "small.c:first:logic:1": "&& => ||",
        "small.c:first:arithmetic:1": "+ => -",
        "small.c:first:relation:2": "== => !=",
        "small.c:first:constant:2": "0x0f => 0x10",
        "small.c:first:constant:3": "0x0f => 0xe",
    }
    second = {edit for name, edit in found.items() if ":second:" in name}
    assert second >= {
        "++ => --",
        "!a => a",
        "continue; => {}",
        'add(a, room[0], "1"); => {}',
        "a, room[0] => room[0], a",
        "b <<= 2u; => {}",
        "<<= => >>=",
        "2u => 3u",
        "RED => GREEN",
        "BLUE => RED",
        "a, 7 => 7, a",
    }
    # Arrays are shrunk but never enlarged, which would have no observable effect.
    assert "4 => 5" not in second
    assert "4 => 3" in second


def test_names_are_stable_when_other_functions_change(small: Path) -> None:
    before = edits(small)
    small.write_text(TEXT.replace("bool far = false;", "bool far = a > 5;"))
    after = edits(small)
    assert before != after
    for found in (before, after):
        for name in [name for name in found if ":first:" in name]:
            del found[name]
    assert before == after


def test_sampling_covers_all_functions_and_kinds() -> None:
    files = [workbench.reference(file) for file in lab_of("lab3").files]
    found = [change for file in files for change in changes(file, INCLUDE)]
    some = [change for _, change in zip(range(300), sampling_order(found, 1))]
    functions = {(change.file, change.function) for change in found}
    assert {(change.file, change.function) for change in some} == functions
    assert {change.kind for change in some} == {change.kind for change in found}
    assert some != [change for _, change in zip(range(300), sampling_order(found, 2))]
    few = found[:50]
    assert sorted(sampling_order(few, 1)) == sorted(few)


def test_the_score_excludes_reviewed_mutants() -> None:
    caught, survives = Outcome("", CAUGHT, "A.Test"), Outcome("", SURVIVES)
    outcomes = {f"f.c:f:name:{number}": caught for number in range(95)}
    outcomes |= {f"f.c:g:name:{number}": survives for number in range(5)}
    assert Score(outcomes, {}).is_enough
    outcomes["f.c:g:name:6"] = survives
    score = Score(outcomes, {})
    assert not score.is_enough
    assert len(score.missed) == 6
    entry = Reviewed("f.c:g:name:6", "", "legal", "allowed by the contract")
    assert Score(outcomes, {entry.name: entry}).is_enough
    assert Score(outcomes, {entry.name: entry}).contradictions == []
    # If a mutant that is listed as legal is caught, either the test is too strict or
    # the entry is wrong.
    outcomes[entry.name] = caught
    assert "A.Test catches it" in Score(outcomes, {entry.name: entry}).contradictions[0]
    assert not Score({**outcomes, "f.c:h:name:1": Outcome("", BREAKS)}, {}).is_enough
    assert not Score({}, {}).is_enough


def test_stale_entries_are_reported(small: Path) -> None:
    text = small.read_text()
    found = {change.name: change for change in changes(small, INCLUDE)}
    name = "small.c:first:relation:2"
    edit = "return a == 0x0f ? a : b; => return a != 0x0f ? a : b;"
    assert edit_of(found[name], text) == edit
    right = Reviewed(name, edit, "legal", "")
    assert stale({name: right}, found, text_of := {"small.c": text}) == []
    moved = Reviewed("small.c:first:relation:1", edit, "legal", "")
    assert f"rename it to {name}" in stale({moved.name: moved}, found, text_of)[0]
    gone = Reviewed("small.c:third:relation:1", edit, "legal", "")
    assert "delete it" in stale({gone.name: gone}, found, text_of)[0]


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
    assert (
        test in run.lab.suites
    ), f"{test} no longer exists; name another test in SAMPLE."
    run.outcomes = {name: Outcome("", CAUGHT, test)}  # run this test first
    outcome = run.judge(run.changes[name], tmp_path)
    assert (outcome.status, outcome.caught_by) == (CAUGHT, test)


def test_identical_and_invalid_code_is_not_a_mutant(tmp_path: Path) -> None:
    run = MutationRun("lab5", 1, print)
    text = run.texts["fanout.c"]
    end = text.rindex("}")
    same = Change("fanout.c:f:name:1", end, end, "/* the same */\n")
    assert run.judge(same, tmp_path).status == SAME
    invalid = Change("fanout.c:f:name:2", end, end, "no C")
    assert run.judge(invalid, tmp_path).status == REJECTED
