"""Checks that reports lead to the cause of a failure."""

import re
import subprocess
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from tests.verdicts import workbench
from tests.verdicts.mutants.partial_solution import prototypes, with_stub

RETRY = "pending_set_retry(op, env, node->config.retry_ms);"
SAVE = "counter_save(env, COUNTER, counter)"
LOAD = "counter_load(env, COUNTER, &node->state->counter)"
CRASHES = "Register.IsLinearizableWhileNodesCrash"


def output(
    lab_id: str, file: str, source: str, test: str, out: Path, seed: int = 1
) -> str:
    """Returns what the judge prints for one test if `file` contains `source`."""
    lab = lab_of(lab_id)
    (out / file).write_text(source)
    status, errors = workbench.build(lab, out, out)
    assert status == 0, errors
    command = [str(workbench.judge_of(lab, "public")), f"--lab={lab.path}"]
    command += [f"--host={out}/host", f"--steps={out}", f"--gtest_filter={test}"]
    command += [f"--seed={seed}", f"--shrink-s={0 if lab_id == 'lab2' else 600}"]
    return subprocess.run(command, capture_output=True, text=True).stdout


def edit(file: str, old: str, new: str) -> tuple[str, str]:
    source = workbench.reference_text(file)
    assert old in source
    return file, source.replace(old, new)


@pytest.mark.parametrize(
    "old, new, test, advice",
    [
        (SAVE, "0", CRASHES, "It saved no counter"),
        (SAVE, SAVE.replace(")", " - 1)"), CRASHES, "which is too low"),
        (LOAD, "0", "Register.GetReturnsLatestPut", "check that on_open loads"),
        (
            RETRY,
            "env_timer(env, 50, 0, op->number);",
            "Register.RetriesLostMessages",
            "was set with env_timer",
        ),
    ],
)
def test_each_cause_gets_its_own_advice(
    old: str, new: str, test: str, advice: str, tmp_path: Path
) -> None:
    report = output("lab2", *edit("register.c", old, new), test, tmp_path)
    assert advice in " ".join(report.split()), report


def test_a_random_case_shrinks_to_a_few_steps(tmp_path: Path) -> None:
    bug = edit("client.c", "found->replies++ == 0", "++found->replies")
    report = output("lab5", *bug, "Client.RandomOperations", tmp_path)
    calls = re.findall(r"^ +\d+  client_(\w+)", report, re.M)
    assert calls.count("answered") >= 2 and "get" in calls and len(calls) <= 10, report


def test_omitted_calls_are_saved_to_a_file(tmp_path: Path) -> None:
    test = "MerkleHash.SplitsAndCollapsesLeaves"
    bug = edit("merkle.c", "tree->count += *added;", "")
    report = output("lab4", *bug, test, tmp_path)
    calls = re.findall(r"^ +\d+  merkle_", report, re.M)
    everything = (tmp_path / f"{test}.txt").read_text()
    assert 0 < len(calls) < len(everything.splitlines()), report


def test_a_long_case_shrinks_to_small_values(tmp_path: Path) -> None:
    """The test makes so many choices that deletions alone use up the attempts."""
    preferred = "replicas[i] == client->fastest[partition].node &&"
    file, source = edit("client.c", preferred, "")
    source = source.replace(
        "*node = replicas[i];", "*node = client->fastest[partition].node;"
    )
    report = output("lab5", file, source, "Client.RandomOperations", tmp_path, seed=4)
    assert "poll interval 50 us, poll timeout 1 us" in report, report


def test_only_read_only_calls_are_omitted() -> None:
    source = (ROOT / "labs/framework/runner/output/relevant_steps.cc").read_text()
    functions = re.findall(r'"([a-z]+_\w+)"', source)
    assert functions
    for function in functions:
        assert f"{function}(const " in prototypes()[function][1]


def test_a_replayed_acknowledgement_is_labelled(tmp_path: Path) -> None:
    bug = edit("handoff.c", "handoff_hint_id(set) != message->operation", "false")
    report = output("lab4", *bug, "Handoff.DeletesOnlyAcknowledgedHints", tmp_path)
    assert "(the reply to step 2)" in " ".join(report.split()), report


def test_a_rule_that_needs_a_later_part_is_todo(tmp_path: Path) -> None:
    source = with_stub(workbench.reference_text("vclock.c"), "vclock_truncate")
    test = "SiblingsPut.NeverTruncatesTheNewEntry"
    report = output("lab3", "vclock.c", source, test, tmp_path)
    assert re.search(rf"todo .*{test}", report) and "1 passed" in report, report
