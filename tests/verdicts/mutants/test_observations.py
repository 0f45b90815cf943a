"""Checks that reports describe only the actual effects of a mistake."""

import re
from pathlib import Path

from tests.verdicts.mutants.edited_solution import EditedSolution


def test_a_missing_tie_break_is_shown_without_crashes(tmp_path: Path) -> None:
    tie = "(a.writer > b.writer) - (a.writer < b.writer)"
    bug = EditedSolution(tmp_path, "lab2", "register.c", tie, "0")
    report = bug.report("Register.IsLinearizableWithoutFaults")
    assert "still held the lower version" in report and "crashe" not in report
    for test in "Replica.FollowsTheWireProtocol", "Register.GetSelectsHighestVersion":
        story = " ".join(bug.result(test)["report"]["story"])
        assert not re.search(r"crash|\d{6}", story)


def test_a_get_that_chose_the_wrong_value_did_not_skip_a_write_back(
    tmp_path: Path,
) -> None:
    choice = "if (rv == DYN_OK)\n        rv = slice_assign(&op->value, replies"
    wrong = "chosen = 1 - chosen, needed = 0;" + choice
    bug = EditedSolution(tmp_path, "lab2", "register.c", choice, wrong)
    report = bug.report("Register.GetPerformsWriteBack")
    assert "first wrong step" in report
    assert "writing it back" not in report and "no write request" not in report


def test_a_get_that_only_reveals_a_lost_put_is_not_marked(tmp_path: Path) -> None:
    own = "if (counter < node->state->counter)"
    bug = EditedSolution(tmp_path, "lab2", "register.c", own, "")
    report = bug.report("RealRegister.KeepsAcknowledgedWritesWhenAllNodesAreKilled")
    (wrong,) = (step for step in re.split(r" \d+\. A ", report) if "wrong step" in step)
    assert 'puts "e"' in wrong and "reads version 3." in wrong


def test_an_early_reply_is_not_called_missing(tmp_path: Path) -> None:
    edit = "open_quorum(op, node->config.r)", "open_quorum(op, node->config.w)"
    bug = EditedSolution(tmp_path, "lab3", "coordinator.c", *edit)
    report = bug.report("Get.MergesReplies")
    assert "to the client after 1 reply" in report and "W=1" in report
    assert "the node replied in " in report


def test_a_deadline_and_a_partition_are_named(tmp_path: Path) -> None:
    end = "if (op->phase == REPAIRING)\n        pending_close(op, env);\n    else"
    reply = "if (op->phase == READING) reply_to_get(node, env, op);"
    bug = EditedSolution(tmp_path, "lab3", "coordinator.c", end, reply + end)
    report = bug.report("Store.TimesOutWithoutAQuorum")
    assert "A partition isolates every node." in report
    assert "when the deadline timer fires after" in report


def test_repeated_steps_are_merged(tmp_path: Path) -> None:
    edit = "env_delete(env, store_key)", "0"
    bug = EditedSolution(tmp_path, "lab4", "handoff.c", *edit)
    result = bug.result("Handoff.DeliversAHintToItsOwner")
    story = " ".join(result["report"]["story"])
    assert "This happens 10 times." in story and "#" not in story
    assert 'handled "merged" in handoff_take' in result["message"]


def test_a_stalled_exchange_is_shown_where_it_stopped(tmp_path: Path) -> None:
    differs = "!sync_equal(held, message->versions)"
    bug = EditedSolution(tmp_path, "lab4", "antientropy.c", differs, "false")
    report = bug.report("AntiEntropy.RepairsInBothDirections")
    assert "2 nodes, as seen by node 1" in report and "node 9 (the test)" in report
    assert 'Node 1 receives "versions" with nothing from node 2' in report
