"""Checks that the reports of cluster tests show the evidence, and show it once."""

import re
import subprocess
from pathlib import Path

import pytest

from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import edited, load

pytestmark = pytest.mark.thorough

LAB = lab_of("lab3")
SIMULATED = "Store.GetReturnsLatestPut"
SIMILAR = "Store.KeepsConcurrentVersionsUntilReconciled"
SINGLE_NODE = "Forward.RelaysResultToClient"
DIRECT_CALLS = "Store.HandlesAllocationFailure"
REAL = "RealStore.KeepsSiblingsUntilAClientReconcilesThem"
EVERY_KIND = [SIMULATED, SINGLE_NODE, DIRECT_CALLS, REAL]

REPLY = "env_reply(env, id, reply);"
ERROR = "env_reply(env, id, &(struct reply){.code = DYN_EIO});"


def build(coordinator: str, out: Path) -> None:
    (out / "coordinator.c").write_text(coordinator)
    assert workbench.build(LAB, out, out) == (0, "")


def build_replying_with(code: str, out: Path) -> None:
    """Builds a coordinator that runs `code` in place of every call of env_reply."""
    wrapper = f"""#include "dynamo/coordinator.h"
static void respond(struct env *env, request_id id, const struct reply *reply)
{{ (void)env, (void)id; {code} }}
"""
    build(wrapper + whole("coordinator.c").replace("env_reply(", "respond("), out)


def reports(out: Path, tests: list[str]) -> list[str]:
    """Returns the report of each test on one line, or "" if the test passed."""
    results = workbench.judge(LAB, out, tests)
    return [" ".join(results[test].message.split()) for test in tests]


def test_a_reply_to_an_unknown_request_is_shown(tmp_path: Path) -> None:
    build_replying_with("env_reply(env, 987654, reply);", tmp_path)
    for report in reports(tmp_path, EVERY_KIND):
        assert "request 987654 was never sent to this node" in report, report


def test_a_second_reply_is_shown(tmp_path: Path) -> None:
    build_replying_with(ERROR + REPLY, tmp_path)
    for report in reports(tmp_path, EVERY_KIND):
        assert re.search(r"no effect: request \d+ has already ended", report), report


def test_a_second_reply_does_not_fail_a_test(tmp_path: Path) -> None:
    build_replying_with(REPLY + ERROR, tmp_path)
    assert not any(reports(tmp_path, EVERY_KIND))


def test_a_rule_is_reported_once(tmp_path: Path) -> None:
    build_replying_with("(void)reply;", tmp_path)
    command = [str(workbench.judge_of(LAB, "public")), f"--lab={LAB.path}", "--seed=1"]
    command += [f"--host={tmp_path}/host", f"--steps={tmp_path}", "--shrink-s=0"]
    command += [f"--gtest_filter={SIMULATED}:{SIMILAR}", "--jobs=1"]
    output = subprocess.run(command, capture_output=True, text=True).stdout
    assert output.count("  Seen  ") == output.count(f"(fails like {SIMULATED})") == 1
    assert f"{SIMULATED}\n\n  Expected  " in output


def test_repairs_after_the_reply_are_in_the_story(tmp_path: Path) -> None:
    mutant = load("lab3-monitor-repairs-each-replica-once")
    build(edited(mutant)["coordinator.c"], tmp_path)
    (report,) = reports(tmp_path, [mutant.caught_by[0]])
    assert "by read repair" in report.rpartition(" returns ")[2], report
