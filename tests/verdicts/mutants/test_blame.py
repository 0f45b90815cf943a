"""Checks that a report blames a step only if the trace shows that it is wrong.

`violations` states the invariant, and is applied to what the judge prints for mutants,
on simulated and real clusters. CASES also lists the expected wrong step of each mutant.
"""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pytest

from tests.thorough import sampled
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import build_mutant

KILLED = "NoLostWritesWhenProcessesAreKilled"
PARTITION = "RealRegister.OnlyTheMajorityPartitionIsAvailable"
SIBLINGS = "RealStore.KeepsSiblingsUntilAClientReconcilesThem"
# Each case has a mutant, a test, and a pattern for the wrong step, or None if the run
# does not identify one.
CASES = [
    ("lab3-dvv-put-drops-all", f"RealDottedStore.{KILLED}", r"put.* supersedes \"v"),
    ("lab3-keeps-sets-in-memory", f"RealStore.{KILLED}", r"restarts.*drops .*\"b"),
    ("lab3-keeps-sets-in-memory", "Store.NoLostWritesUnderCrashes", "restarts.*delete"),
    ("lab3-coordinator-put-waits-for-one", f"RealStore.{KILLED}", "1 of the W=2"),
    (
        "lab4-handoff-forgets-hints-on-restart",
        "RealHandoff.DeliversHintsAfterARestart",
        "restarts. It deletes the hint",
    ),
    (
        "lab2-register-timeout-releases-version",
        "Register.IsLinearizableAfterInterruptedPuts",
        'sends "store" with "b"',
    ),
    ("lab2-register-tells-only-w", "Register.PutReachesAllReplicas", None),
]
MORE_CASES = [
    ("lab2-register-gives-up-by-halves", "Register.TimesOutWithoutAQuorum", "later"),
    ("lab2-register-cuts-values", "Register.SupportsBinaryKeysAndValues", "different"),
    ("lab3-coordinator-forwards-never-again", "Store.RetransmitsLostMessages", None),
    ("lab2-register-put-waits-for-one", PARTITION, "1 of the W=2"),
    ("lab3-siblings-last-write-wins", SIBLINGS, r"This drops .*\"tea, "),
    ("lab3-coordinator-first-sibling-only", SIBLINGS, "The result ignores"),
    ("lab2-register-never-gives-up", "Register.TimesOutWithoutAQuorum", "deadline"),
    (
        "lab2-register-keeps-large-values-in-memory",
        "Register.KeepsEveryKeyWhenAllNodesCrash",
        "restarts. It deletes",
    ),
    ("lab4-sync-tree-is-never-built", "RealReplicas.ConvergeWithoutReads", None),
]


@dataclass(frozen=True)
class Report:
    summary: str  # the last screen of the run
    steps: list[dict[str, Any]]  # the whole story, as the page shows it
    events: list[dict[str, Any]]
    keys: set[str]  # the keys that the page's filter offers


def report_of(name: str, test: str, out: Path) -> Report:
    lab = build_mutant(name, out).lab
    command = [str(workbench.judge_of(lab, lab.suites[test])), f"--lab={lab.path}"]
    command += [f"--host={out}/host", f"--steps={out}", f"--gtest_filter={test}"]
    output = subprocess.run(
        [*command, f"--seed={workbench.SEED}", "--shrink-s=0"],
        env=os.environ | {"JUDGE_BRIEF": "yes"},
        capture_output=True,
        text=True,
    ).stdout
    trace = out / f"{test}.jsonl"
    tool = workbench.JUDGES / "trace-tool"
    links = json.loads(subprocess.check_output([tool, "links", trace, "-"]))
    return Report(
        output[output.rindex("  Seen  ") :],
        links["story"]["steps"],
        [json.loads(line) for line in trace.read_text().splitlines()[1:]],
        {event[5] for event in links["events"]} - {None},
    )


def adopts_a_received_set(step: dict[str, Any], events: list[dict[str, Any]]) -> bool:
    """Returns whether a step only stores a dotted set that another node has sent."""
    own = [events[index] for index in step["events"]]
    sent = {e["versions"] for e in own if "versions" in e and e["n"] != step["node"]}
    return any(" of <" in e.get("holds", "") and e["holds"] in sent for e in own)


def violations(report: Report) -> Iterator[str]:
    steps, events = report.steps, report.events
    violation = next(event for event in events if event["e"] == "violation")
    fields, _, story = report.summary.partition("What happened")
    shown = {int(number) for number in re.findall(r"^ +(\d+)\. ", story, re.M)}
    wrong = [number for number, step in enumerate(steps, 1) if step["wrong"]]
    fields = " ".join(fields.split())

    if len(wrong) > 1 or bool(wrong) != ("wrong step" in story):
        yield "the terminal and the page disagree about the wrong step"
    if (" Where " in fields or "where" in violation) and not wrong:
        yield "source lines are blamed without a wrong step"
    for number in wrong:
        if adopts_a_received_set(steps[number - 1], events):
            yield "a correct merge is blamed"
        if " Where " in fields and f" Where In step {number}," not in fields:
            yield "the source lines belong to another step"
    mentioned = set(map(int, re.findall(r"\bstep (\d+)", fields)))
    if not {*wrong, *mentioned, len(steps)} <= shown:
        yield "the summary omits the wrong step, the last step or one that it mentions"
    if violation.get("symptom"):
        last = max(events[index]["i"] for step in steps for index in step["events"])
        if last != violation["at"]:
            yield "the story does not end at the violation"
    if not report.keys <= {
        e.get("key") for e in events if e["e"] in ("invoke", "send")
    }:
        yield "a store's own record appears as a key"
    if any("storage format" in step["text"] for step in steps):
        yield "the story mentions the store's format"


@pytest.mark.parametrize(
    "case", sampled(CASES + MORE_CASES, *CASES), ids=lambda c: c[0]
)
def test_a_report_blames_only_the_mutants_edit(
    case: tuple[str, str, str | None], tmp_path: Path
) -> None:
    name, test, wrong_step = case
    report = report_of(name, test, tmp_path)
    marked = [step["text"] for step in report.steps if step["wrong"]]
    summary = " ".join(report.summary.split())

    assert not list(violations(report)), report.summary
    assert len(marked) == (wrong_step is not None), report.summary
    if wrong_step is None:
        return
    assert re.search(wrong_step, marked[0]), report.summary
    if "restarts" in wrong_step:
        assert "crash" in summary.partition("What happened")[2], report.summary
        assert "serve_read" not in summary
    if name == "lab3-keeps-sets-in-memory" and test.startswith("Real"):
        assert "first wrong step" not in summary  # other nodes deleted copies earlier
    if "already used" in summary:
        assert 'sends "store" with "a"' in summary
    # The checker must reject a report in which no step is marked as wrong.
    unmarked = [step | {"wrong": False} for step in report.steps]
    assert list(violations(replace(report, steps=unmarked)))
