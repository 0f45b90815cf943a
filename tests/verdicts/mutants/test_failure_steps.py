"""Tests that the scenario saved by a failing test reproduces the failure, and passes
once the bug is fixed."""

import json
import subprocess
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from tests.kit.step_session import events, launch, reference_hosts, session
from tests.verdicts import workbench
from tests.verdicts.mutants import mutant
from tests.verdicts.mutants.failure_traces import build, outline

FAILURES = {
    "lab2-register-no-write-back": "Register.GetPerformsWriteBack",
    "lab2-register-believes-itself": "Register.IsLinearizableUnderReordering",
    "lab2-register-begins-anew": "Register.IsLinearizableWhileNodesCrash",
    "lab2-masking-program-f-suffice": "Masking.ToleratesOneByzantineNode",
    "lab3-coordinator-believes-itself": "Store.NoLostWritesUnderCrashes",
    "lab3-coordinator-never-asks-again": "Store.RetransmitsLostMessages",
    "lab3-coordinator-no-read-repair": "ReadRepair.UpdatesStaleReplicas",
    "lab3-coordinator-put-acknowledged-before-it-is-stored": (
        "Store.SurvivesACrashAfterEachEffect"
    ),
    "lab4-monitor-versions-omit-hints": "SloppyStore.NoLostWritesUnderRandomFaults",
    "lab4-sloppy-knows-owners-only": "SloppyStore.StaysWritableWhileOwnersAreDown",
    "lab4-handoff-never-looks": "SloppyStore.NoLostWritesUnderRandomFaults",
    "lab4-monitor-ignores-the-actor-id": "NewDisk.UsesANewActorId",
}

MISSING_WRITE_BACK = """cluster program register nodes 3
lenient
hold
alice put x new at 1
deliver all version?
deliver all version
deliver store to 1
bob get x at 1
drop read? to 3
finish bob
carol get x at 3
drop read? from 3 to 1
finish carol
"""


@pytest.mark.parametrize("name, test", FAILURES.items())
def test_the_steps_fail_until_the_bug_is_fixed(
    name: str, test: str, tmp_path: Path
) -> None:
    bug = mutant.load(name)
    hosts = build(bug.lab, mutant.edited(bug), tmp_path)
    report = subprocess.run(
        [str(workbench.judge_of(bug.lab, "public")), f"--lab={bug.lab.path}"]
        + [f"--host={tmp_path}/host", f"--steps={tmp_path}", f"--gtest_filter={test}"]
        + [f"--seed={workbench.SEED}", "--shrink-s=0"],
        cwd=ROOT,
        capture_output=True,
        text=True,
    ).stdout
    assert f"make step T={test}" in report

    lines = (tmp_path / f"{test}.scenario").read_text().splitlines()
    replies = session("".join(f"-{line}\n" for line in lines), hosts=hosts)
    failed = [bool(reply["violation"]) for reply in replies].index(True)
    assert 0 < failed - lines.index("breakpoint") <= 10
    assert not any(reply["error"] or reply["skipped"] for reply in replies[:failed])
    trace = (tmp_path / f"{test}.jsonl").read_text().splitlines()[1:]
    original = outline([json.loads(line) for line in trace])
    replayed = outline(events(replies[:failed]))
    assert replayed == original[: len(replayed)]

    saved = "test-scenarios", f"--scenario={tmp_path}"
    assert launch(*saved, hosts=hosts).returncode == 1
    fixed = launch(*saved, hosts=reference_hosts(bug.lab.id))
    assert fixed.returncode == 0 and test in fixed.stdout, fixed.stdout


def test_the_history_alone_exposes_a_missing_write_back(tmp_path: Path) -> None:
    bug = mutant.load("lab2-register-no-write-back")
    hosts = build(bug.lab, mutant.edited(bug), tmp_path)
    monitored = session(MISSING_WRITE_BACK, hosts=hosts)[-1]
    assert monitored["stopped"] and monitored["history"]["verdict"] == "holds"
    unmonitored = session(MISSING_WRITE_BACK, "--monitors=0", hosts=hosts)[-1]
    assert unmonitored["history"]["verdict"] == "broken"
    assert session(MISSING_WRITE_BACK)[-1]["violation"] is None


@pytest.mark.parametrize(
    "code, kind", [("*(volatile int *)0 = 1;", "sanitizer"), ("for (;;) {}", "hang")]
)
def test_a_session_outlives_the_students_code(
    code: str, kind: str, tmp_path: Path
) -> None:
    statement = "reply.kind = MESSAGE_STORED;"
    text = workbench.reference_text("register.c")
    assert statement in text
    broken = text.replace(statement, statement + code)
    hosts = build(lab_of("lab2"), {"register.c": broken}, tmp_path)
    start = "cluster nodes 3\nhold\nput x a\n"
    replies = session(start + "finish\nheal\n" + start, hosts=hosts)
    assert replies[3]["violation"]["kind"] == kind and len(replies[3]["nodes"]) == 3
    assert replies[4]["error"]
    assert replies[5:] == replies[:3]
