"""Checks that the fault script saved by a failing test reproduces the failure.

The failing case is replayed with a different seed, using only the client operations and
faults in its .nemesis file. The replay must violate the same rule.
"""

import shutil
from pathlib import Path

import pytest

from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import build_mutant

pytestmark = pytest.mark.thorough

# Each entry is a mutant, a test that catches it, and a word that the saved script must
# contain. The mutant must not fail without faults, or no script is saved.
FAILURES = [
    (
        "lab2-register-deletes-values-on-restart",
        "Register.IsLinearizableWhileNodesCrash",
        "crash",
    ),
    (
        "lab2-register-never-asks-again",
        "RegisterSizes.IsLinearizableWithOverlappingQuorums",
        "",
    ),
    (
        "lab3-monitor-gets-are-numbered-in-memory",
        "Store.NoLostWritesUnderCrashes",
        "",
    ),
    (
        "lab4-monitor-versions-omit-hints",
        "SloppyStore.NoLostWritesUnderRandomFaults",
        "",
    ),
    ("lab4-handoff-never-looks", "SloppyStore.NoLostWritesUnderRandomFaults", ""),
    ("lab4-sync-tree-is-never-kept-up", "Replicas.ConvergeAfterRandomFaults", ""),
]


@pytest.mark.parametrize(("name", "test", "word"), FAILURES)
def test_saved_script_reproduces_the_failure(
    name: str, test: str, word: str, tmp_path: Path
) -> None:
    mutant = build_mutant(name, tmp_path)
    lab = mutant.lab
    explorer = workbench.link_explorer(lab, tmp_path) if mutant.explored else None
    first = workbench.judge(lab, tmp_path, [test], explorer=explorer)[test]
    assert first.verdict == "failed"
    saved = tmp_path / "steps" / f"{test}.nemesis"
    assert saved.exists(), first.message
    assert f"T={test} NEMESIS={saved}" in first.message
    script = Path(shutil.copy(saved, tmp_path / "again.nemesis"))
    assert word in script.read_text(), script.read_text()
    # A script from an earlier release has the test's former name.
    former = next((old for old, new in lab.renamed.items() if new == test), test)
    script.write_text(script.read_text().replace(test, former))

    replayed = workbench.judge(lab, tmp_path, [test], seed="0x7777", nemesis=script)[
        test
    ]
    assert replayed.verdict == "failed", script.read_text() + first.message
    assert replayed.kind == first.kind
    for field in "rule", "expected", "event":
        assert replayed.field(field) == first.field(field)
