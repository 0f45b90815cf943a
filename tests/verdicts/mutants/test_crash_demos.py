"""Checks that reports of crash recovery bugs show the crash and its consequences."""

import subprocess
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from tests.kit.step_session import events, reference_hosts, session
from tests.verdicts import workbench
from tests.verdicts.mutants import mutant
from tests.verdicts.mutants.failure_traces import build, outline, trace_of

# For each mutant: the kind of the faulty message, whether it is sent after the crash,
# and the kind of the restarted node's message that exposes the bug.
DEMOS = {
    "lab2-register-answers-before-storing": ("stored", False, "value"),
    "lab2-register-operations-forgotten": ("version?", False, "version?"),
    "lab2-register-counter-from-replicas": ("store", True, "store"),
    "lab3-monitor-sends-before-storing": ("merge", False, "versions"),
    "lab3-monitor-numbers-stored-after-forwarding": ("forward", True, "forward"),
    "lab3-monitor-stores-only-the-first-forward-number": ("merge", True, "merge"),
}


@pytest.mark.parametrize("name", DEMOS)
def test_the_crash_is_in_the_trace_and_the_steps(name: str, tmp_path: Path) -> None:
    faulty_kind, follows_crash, damage = DEMOS[name]
    bug = mutant.load(name)
    test = next(test for test in bug.caught_by if bug.lab.suites[test] == "public")
    hosts = build(bug.lab, mutant.edited(bug), tmp_path)
    trace = trace_of(bug.lab, test, tmp_path)
    violation = trace[-1]
    node, faulty = violation["n"], trace[violation["at"]]
    (crash,) = (event["i"] for event in trace if event["e"] == "crash")
    own = [event for event in trace[crash:] if event.get("n") == node]
    assert [event["e"] for event in own[:2]] == ["crash", "open"]
    assert damage in [event["kind"] for event in own if event["e"] == "send"]
    assert (faulty["n"], faulty["kind"]) == (node, faulty_kind)
    assert (faulty["i"] > crash) == follows_crash
    assert "crash" in violation["text"] and len(violation["text"]) <= 3 * 88

    lines = (tmp_path / f"{test}.scenario").read_text().splitlines()
    assert f"crash {node}" in lines[lines.index("breakpoint") :]
    steps = "".join(f"-{line}\n" for line in lines)
    assert outline(events(session(steps, hosts=hosts))) == outline(trace)
    fixed = session(steps, hosts=reference_hosts(bug.lab.id))
    assert events(fixed, "crash")
    assert not any(reply["error"] or reply["violation"] for reply in fixed)


def test_the_explorer_runs_the_same_crash(tmp_path: Path) -> None:
    bug = mutant.load("lab3-monitor-sends-before-storing")
    build(bug.lab, mutant.edited(bug), tmp_path)
    path = tmp_path / "run.jsonl"
    flags = [f"--lab={bug.lab.path}", f"--trace={path}", "--seed=1", "--case=0"]
    flags += ["--gtest_filter=Store.NoLostWritesUnderCrashes", "--shrink-s=0"]
    traces = []
    for command in (
        [str(workbench.judge_of(bug.lab, "public")), f"--host={tmp_path}/host"],
        [str(workbench.link_explorer(bug.lab, tmp_path)), "--explore", "--host=none"],
    ):
        subprocess.run(command + flags, cwd=ROOT, capture_output=True)
        traces.append(path.read_text().splitlines()[1:])
        path.unlink()
    assert traces[0] == traces[1] and "The test then crashed" in traces[0][-1]


def test_a_second_bug_does_not_change_the_verdict(tmp_path: Path) -> None:
    """The test fails before its first get, so only the demonstration sends "read?"."""
    bug = mutant.load("lab2-register-answers-before-storing")
    text = mutant.edited(bug)["register.c"]
    branch = "if (request->kind == MESSAGE_READ) {"
    assert branch in text
    text = text.replace(branch, branch + "*(volatile int *)0 = 1;")
    build(bug.lab, {"register.c": text}, tmp_path)
    trace = trace_of(bug.lab, "Register.PutReachesAllReplicas", tmp_path)
    (violation,) = (event for event in trace if event["e"] == "violation")
    assert trace[-2]["e"] == "recv" and trace[violation["at"]]["kind"] == "stored"
    assert "but its disk still held the lower version" in violation["text"]
