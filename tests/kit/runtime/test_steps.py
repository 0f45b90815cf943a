"""Tests single steps and the session protocol on the reference solution."""

import pytest

from tests.kit.step_session import events, launch, reference_hosts, session

REGISTER = "cluster program register nodes 3\nhold\n"
PUT = REGISTER + "alice put x a at 1\n"
TWO_PUTS = """hold
alice put cart milk at 1
finish alice
bob put cart eggs at 1
finish bob
carol get cart at 2
finish carol
"""


def state_after(text):
    replies = session(text)
    assert [reply["error"] for reply in replies if reply["error"]] == []
    return replies[-1]


def waiting(reply, node):
    return [message["select"] for message in reply["nodes"][node - 1]["messages"]]


def test_a_held_operation_stays_pending():
    state = state_after(PUT + "cut 2 from 3\nexpect unanswered\n")
    assert [operation["finish"] for operation in state["pending"]] == ["finish alice"]
    assert waiting(state, 2) == ["version? from 1 to 2"]
    assert state["cuts"] == [[2, 3], [3, 2]]
    assert state["now_us"] == 0 and state["violation"] is None


def test_every_description_selects_its_own_message():
    prefix = PUT + "bob put y b at 1\nduplicate version? to 2 key x\n"
    messages = state_after(prefix)["nodes"][1]["messages"]
    assert len(messages) == 3
    for message in messages:
        for verb, kind in ("deliver", "recv"), ("drop", "lose"):
            state = state_after(f"{prefix}{verb} {message['select']}\n")
            assert [event["m"] for event in events([state], kind)] == [message["m"]]


@pytest.mark.parametrize(
    "line, advice",
    [
        ("deliver stored", "version? from 1 to 3"),
        ("drop 2nd version? to 2", "version? from 1 to 2"),
        ("drop from 1 to 1", "deliver it"),
        ("deliver strore", "strore"),
        ("deliver 0th", "0th"),
        ("deliver to 4", "1 to 3"),
        ("fire 2", "no timer"),
        ("finish bob", "nothing to finish"),
        ("alice get x", "finish alice"),
        ("context 0", "not a successful get"),
        ("cluster nodes 3 ring 1,0", "ring"),
        ("lose message 9", "before all commands"),
        ("quit", "prompt"),
    ],
)
def test_a_refused_line_changes_nothing(line, advice):
    before, after = session(PUT + line + "\n")[-2:]
    assert advice in after["error"]
    assert after["events"] == [] and after["nodes"] == before["nodes"]


def test_lenient_skips_steps_but_not_mistakes_or_expectations():
    *_, step, typo, check = session(PUT + "lenient\ndrop store\nfire 9\nexpect ok\n")
    assert step["skipped"] and not step["error"]
    assert typo["error"]
    assert check["violation"]["kind"] == "expect"


@pytest.mark.parametrize("line", ["fire 1", "wait 100"])
def test_timers_fire_while_messages_wait(line):
    state = state_after(f"{PUT}{line}\n")
    assert state["now_us"] == 100_000
    assert waiting(state, 2) == ["version? from 1 to 2", "2nd version? from 1 to 2"]


@pytest.mark.parametrize("line", ["run 10", "release", "finish", "verify"])
def test_overdue_messages_can_still_be_delivered(line):
    state = state_after(f"{PUT}wait 50\n{line}\n")
    assert events([state], "return")[0]["t"] < 100_000  # before the first retry
    assert state["nodes"][0]["store"] == [{"key": "x", "text": "a (version 1.1)"}]


def test_finish_leaves_other_operations_alone():
    state = state_after(PUT + "bob get x at 2\nfinish bob\nexpect nothing\n")
    assert state["violation"] is None
    assert "version? from 1 to 3" in waiting(state, 3)


@pytest.mark.parametrize("fault, code", [("", "unavailable"), (" for 150", "ok")])
def test_finish_lets_time_pass(fault, code):
    state = state_after(f"{PUT}crash 2 3{fault}\nfinish\nexpect {code}\n")
    assert state["violation"] is None


def test_reconnect_restores_part_of_a_cut():
    state = state_after(REGISTER + "cut 1 from 2 3\nreconnect 1 from 2\n")
    assert state["cuts"] == [[1, 3], [3, 1]]


def test_a_node_crashes_between_two_effects():
    steps = "deliver all\ndeliver all\ncrash 2 after 1\ndeliver store to 2\n"
    state = state_after(PUT + steps)
    assert [event["e"] for event in state["events"]] == ["recv", "put", "crash"]
    assert state["nodes"][1]["store"] == []


@pytest.mark.parametrize("program, values", [("vclock", "eggs"), ("dvv", "eggs milk")])
def test_only_dots_keep_two_puts_through_one_coordinator(program, values):
    state = state_after(f"cluster program {program} nodes 3\n{TWO_PUTS}")
    assert [operation["outcome"] for operation in state["ended"]] == [values]
    assert ("by carol" in str(state["limitation"])) == (program == "vclock")
    assert state["violation"] is None


def test_the_owners_of_an_unused_key_can_be_requested():
    *_, unused, _, used, invalid = session('cluster program dvv\n?"é"\nget é\n\n?é\n')
    assert len(unused["owners"]["é"]) == 3 and unused["owners"] == used["owners"]
    assert unused["events"] == [] and "JSON" in invalid["error"]


def test_sloppy_quorums_may_be_stale_until_they_converge():
    replies = session(
        """cluster program dynamo nodes 5
        hold
        cut 1 2 from 3 4 5
        put x a at 5
        finish
        get x at 1
        finish
        expect nothing
        verify
        """
    )
    assert any("hint_for" in e for node in replies[4]["nodes"] for e in node["store"])
    assert events(replies, "return")[-1]["values"] == ["a"]
    assert replies[-1]["violation"] is None


def test_a_cluster_line_starts_over():
    first = PUT + "deliver all\nfinish\n"
    replies = session(first + "cluster program dvv\nput x b\n" + first)
    assert replies[6]["output"].startswith("OK")
    assert replies[:5] == replies[-5:]


def test_saved_scenarios_run_as_tests_of_their_lab(tmp_path):
    def run(lab):
        flag = f"--scenario={tmp_path}"
        return launch("test-scenarios", flag, hosts=reference_hosts(lab))

    (tmp_path / "good.scenario").write_text(PUT)
    lost = f"cluster program vclock\n{TWO_PUTS}expect eggs milk\n"
    (tmp_path / "lost.scenario").write_text(lost)
    lab2, lab3 = run("lab2"), run("lab3")
    assert lab2.returncode == 0 and "good.scenario" in lab2.stdout
    assert lab3.returncode == 1 and "good.scenario" not in lab3.stdout
    assert f"make step SCENARIO={tmp_path}/lost.scenario" in lab3.stdout

    (tmp_path / "bad.scenario").write_text("frobnicate\n")
    lab2 = run("lab2")
    assert lab2.returncode == 1
    assert "bad.scenario:1" in lab2.stdout and "good.scenario" in lab2.stdout
