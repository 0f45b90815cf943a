"""Tests the commands of scenario files, both in the simulator and on real nodes."""

import re
import subprocess

import pytest

from tests.kit.runtime.scenario_runs import BOTH, REGISTER, events, run
from tests.support import ROOT


@BOTH
def test_clients_remember_their_own_contexts(tmp_path, real):
    status, output = run(
        tmp_path,
        """cluster nodes 3
        alice put cart milk at 1
        alice get cart
        bob put cart "two eggs" at 2
        alice put cart tea
        carol get cart at 3
        expect "two eggs" tea
        show cart
        """,
        real,
    )
    assert status == 0, output
    assert '\n2 siblings: tea | "two eggs"\n' in output
    assert "node 3   (1, 2) tea | (2, 1) two eggs of <1:2 2:1>\n" in output
    names = [event["name"] for event in events(tmp_path, "invoke")]
    assert names == ["alice", "alice", "bob", "alice", "carol"]
    assert "carol" in (tmp_path / "s.html").read_text()


@BOTH
def test_a_failed_expectation_fails_the_run(tmp_path, real):
    status, output = run(tmp_path, REGISTER + "put x a\nget x\nexpect b\nget y\n", real)
    assert status == 1
    assert "FAILED: expected b, but got a\n> get y\nnothing\n" in output
    assert "1 expectation failed." in output


@BOTH
def test_faults_start_and_end(tmp_path, real):
    status, output = run(
        tmp_path,
        REGISTER
        + """put x a at 1
        cut 1 from others for 1000
        get x at 1
        expect unavailable
        wait 1000
        get x at 1
        expect a
        slow 1 by 300
        get x at 1
        expect unavailable
        heal
        pause 2
        get x at 2
        expect unanswered
        resume 2
        crash all
        restart 1 3
        get x
        expect a
        wipe 1 3
        get x
        expect nothing
        """,
        real,
    )
    assert status == 0, output


@BOTH
def test_scheduled_lines_run_concurrently(tmp_path, real):
    status, output = run(
        tmp_path,
        REGISTER
        + """at 0 crash 2 3 for 100
        at 20 alice put x a at 1
        at 150 expect ok
        every 100 from 200 to 500 pause each for 50
        """,
        real,
    )
    assert status == 0, output
    assert "at 20 alice put x a at 1 -> OK" in output
    assert events(tmp_path, "return")[0]["t"] >= 100_000
    assert [event["n"] for event in events(tmp_path, "pause")] == [1, 2, 3]


@BOTH
def test_hints_suspicions_and_members(tmp_path, real):
    status, output = run(
        tmp_path,
        """cluster program dynamo first 4 gossip_ms 100 handoff_ms 100
        crash 1 4
        put cart milk at 3
        show node 3
        heal
        settle
        leave 4
        join 5
        settle
        show node 5
        get cart at 5
        expect milk
        """,
        real,
    )
    assert status == 0, output
    assert "node 2 holds a hint for node " in output
    assert "members: 1 2 3 4\nsuspects: 1 4\n" in output
    assert "members: 1 2 3 5\nsuspects: nobody\n" in output


@BOTH
def test_a_node_is_selected_by_a_peer_that_it_suspects(tmp_path, real):
    status, output = run(
        tmp_path,
        """cluster program dynamo gossip_ms 0 sync_ms 0
        crash 1 4
        put cart milk at 3
        show node suspects=4
        crash suspects=1
        """,
        real,
    )
    assert status == 0, output
    assert "node 3 is up\n" in output
    assert [event["n"] for event in events(tmp_path, "crash")] == [1, 4, 3]


@BOTH
def test_faults_affect_the_background_load(tmp_path, real):
    text = "load 100\nwait 300\nload\ncrash 2 3\nwait 500\nload off\n"
    status, output = run(tmp_path, REGISTER + text, real)
    healthy, broken = [line for line in output.splitlines() if line.startswith("load:")]
    assert status == 0
    assert " 0 failed" in healthy and "load: 0 " not in healthy
    assert " 0 failed" not in broken


@pytest.mark.parametrize("path", sorted(ROOT.glob("tests/nemesis/*.nemesis")), ids=str)
def test_a_fault_script_is_a_scenario(tmp_path, path):
    flags = ["--program=dynamo", "--nodes=7", "--first=4"]
    status, output = run(tmp_path, path.read_text(), False, *flags)
    assert status == 0, output
    assert (
        events(tmp_path, "crash") + events(tmp_path, "cut") + events(tmp_path, "note")
    )


def test_the_simulator_has_more_faults(tmp_path):
    text = (
        REGISTER + "from 0 to 900 lose 1000\nskew 2 by 50\nget x\nexpect unavailable\n"
    )
    assert run(tmp_path, text)[0] == 0
    assert events(tmp_path, "skew")
    status, output = run(tmp_path, text, True)
    assert status == 1
    assert output.startswith(
        f"scenario: {tmp_path}/s.scenario:2: this fault exists only"
    )


def test_the_command_line_overrides_the_cluster_line(tmp_path):
    text = REGISTER + "crash 2 3\nput x a\nexpect ok\n"
    assert run(tmp_path, text)[0] == 1
    assert run(tmp_path, text, False, "-r1", "-w1")[0] == 0


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (
            "put x a\ncrash 6\n",
            "s.scenario:2: there is no node 6; the nodes are 1 to 5",
        ),
        ("cluster colour red\n", "'colour' is not a setting"),
        ("cluster nodes many\n", "NODES must be between 1 and 99, not 'many'"),
        ("settle\n", "'settle' is for lab 4"),
        ("cluster program dynamo\njoin 5\n", "FIRST=4"),
        ("get x\n".encode("utf-16"), "save it as UTF-8"),
    ],
)
def test_a_bad_file_is_refused_before_anything_runs(tmp_path, text, words):
    status, output = run(tmp_path, text)
    assert status == 1
    assert output.count("\n") == 1 and words in output, output


@pytest.mark.parametrize("end", ["\r\n", "\r"])
def test_other_line_ends_and_a_byte_order_mark_are_read(tmp_path, end):
    status, output = run(tmp_path, end.join(["\ufeff# note", "put x a", "get x", ""]))
    assert status == 0 and "> get x\na\n" in output


def test_a_graded_test_points_to_make_scenario(tmp_path):
    path = tmp_path / "s.scenario"
    path.write_text("at 5 crash 1\nput x a\n")
    done = subprocess.run(
        [ROOT / "build/judge/lab2-public", "--host=unused", f"--nemesis={path}"],
        capture_output=True,
        text=True,
    )
    assert done.returncode == 3
    assert ":2: a test accepts only faults with a time" in done.stderr
    assert f"make scenario SCENARIO={path}" in done.stderr


@BOTH
def test_the_end_of_a_fault_does_not_affect_others(tmp_path, real):
    text = """crash 1 for 300
        restart 1
        crash 1
        pause 2 for 300
        pause 2
        cut 3 to 1
        cut 3 to 1 2 for 300
        slow 3 by 7
        slow 3 by 9 for 300
        wait 500
        show
        """
    output = run(tmp_path, REGISTER + text, real)[1]
    assert (
        "node 1   down\nnode 2   paused\n"
        "node 3   up, slow (messages take 7 ms), cannot send to 1\n"
    ) in output


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("lose message 52\nget x", "line 2 had no effect"),
        ("pause 1\nrestart 1", "node 1 is paused"),
        ("crash 1\nat 5 pause 1", "node 1 is down"),
        ("crash 1\nat 5 get x at 1", "node 1 is down"),
        ("cut all from others", "nothing to cut"),
        ("crash 1 after 500\nput x a", "never occurred"),
        ("fail 1\nheal", "never occurred"),
        ("put x OK\nput x b\nget x\nexpect OK", "expected OK, but got b"),
        ("put x a\nat 5 get x\nget y\nexpect a", "but got nothing"),
    ],
)
def test_a_line_that_does_not_do_what_it_says_fails(tmp_path, text, words):
    status, output = run(tmp_path, REGISTER + text)
    assert status == 1 and words in output, output


def test_a_redundant_fault_passes_with_a_notice(tmp_path):
    status, output = run(tmp_path, REGISTER + "crash 2 for 100\nwait 200\nrestart 2")
    assert status == 0 and "node 2 is running" in output, output


def test_faults_that_are_triggered_pass(tmp_path):
    text = "lose message 2\nget x\ncrash 1 after 1\nfail 2\nget x\nput x a at 2"
    status, output = run(tmp_path, REGISTER + text)
    assert status == 0, output


@pytest.mark.parametrize("program", ["register", "vclock", "dvv", "dynamo"])
def test_a_wipe_does_not_accuse_correct_code(tmp_path, program):
    puts = "".join(f"put x a at {n}\nput y b at {n}\n" for n in range(1, 6))
    text = f"put x a at 1\nwipe all\n{puts}wipe 1 2\n{puts}expect ok"
    status, output = run(tmp_path, text, False, f"--program={program}")
    assert status == 0, output


@pytest.mark.parametrize("fault", ["crash 1", "pause 1"])
def test_settle_ignores_a_failed_node_that_has_left(tmp_path, fault):
    start = f"cluster program dynamo first 5 gossip_ms 200\n{fault}\nput tea a\n"
    assert "'leave 1'" in run(tmp_path, start + "settle")[1]
    status, output = run(tmp_path, start + "leave 1\nsettle\nshow")
    assert status == 0 and output.count("not a member") == 1, output


@BOTH
def test_show_prints_text_and_contexts(tmp_path, real):
    text = f"cluster nodes 3\nput x a{'é' * 30} at 2\nget x\nshow N2\nshow client you"
    output = run(tmp_path, text, real)[1]
    assert f" a{'é' * 19}... (61 bytes) of <2:1>\n" in output
    assert "x        context <2:1>\n" in output


MASKING = "cluster program masking nodes 5 n 5 r 4 w 4 f 1\n"


@pytest.mark.parametrize("lie", ["", "forge", "equivocate", "replay", "silent"])
def test_masking_quorums_tolerate_a_lying_node(tmp_path, lie):
    text = (
        f"put x a\nlie 2 {lie}\nput x b\nput x c\nget x at 2\nexpect c\nshow\nshow x\n"
    )
    status, output = run(tmp_path, MASKING + text + "verify\n")
    assert status == 0 and "node 2   up, lying\n" in output, output
    assert "node 2   a (version" in output  # it has discarded the later writes
    sent = [each for each in events(tmp_path, "send") if each["n"] == 2]
    forged = any("forged" in each.get("value", "") for each in sent)
    assert forged == (lie not in ("replay", "silent"))


def test_a_lying_node_fools_the_plain_register(tmp_path):
    text = "put x a\nlie 1 forge for 100\nget x\nexpect forged\nwait 100\nget y\n"
    status, output = run(tmp_path, REGISTER + text + "expect nothing\n")
    assert status == 0, output
    status, output = run(tmp_path, REGISTER + text + "verify\n")
    assert status == 0 and "does not tolerate a Byzantine node" in output, output
    assert 'returned "forged"' in output and "guarantees hold" not in output


def test_heal_ends_a_lie(tmp_path):
    text = "lie all silent\nput x a\nexpect unavailable\nheal\nput x b\nexpect ok\n"
    assert run(tmp_path, REGISTER + text)[0] == 0


def test_lie_is_refused_where_it_cannot_work(tmp_path):
    status, output = run(tmp_path, REGISTER + "lie 1\n", True)
    assert status == 1 and "SIMULATED=1" in output, output
    status, output = run(tmp_path, "cluster program dvv\nlie 1\n")
    assert status == 1 and "'lie' is for lab 2" in output, output


@pytest.mark.parametrize(
    ("fault", "latencies"),
    [
        ("", "median [24] ms, p99 4 ms, slowest 4 ms"),
        (
            "cut 3 from others",
            "median [24] ms, p99 missed, slowest missed",
        ),
        ("crash all", "median missed, p99 missed, slowest missed"),
        ("pause 3", r"median [24] ms, p99 over 9\d\d ms, slowest over \d+ ms"),
        ("at 500 pause 3 for 60", r"median [24] ms, p99 4 ms, p99.9 [1-6]\d ms, .*"),
    ],
)
def test_load_counts_failed_and_stuck_requests(tmp_path, fault, latencies):
    wait = 11000 if fault.startswith("at") else 1000
    output = run(tmp_path, f"{REGISTER}{fault}\nload 100\nwait {wait}\nload off\n")[1]
    assert re.search(rf"in flight; {latencies}\n", output), output


def test_only_a_failing_run_gets_an_unlimited_page(tmp_path):
    text = REGISTER + "put x a\n" * 9 + "put x finale\n"
    status, output = run(tmp_path, text, False, "--events=100")
    total = len((tmp_path / "s.jsonl").read_text().splitlines()) - 1
    assert status == 0 and f"add EVENTS={total} to" in output, output
    assert "finale" not in (tmp_path / "s.html").read_text()
    for ending, limit in (("", total), ("expect refused\n", 100)):
        assert (
            "EVENTS" not in run(tmp_path, text + ending, False, f"--events={limit}")[1]
        )
        assert "finale" in (tmp_path / "s.html").read_text()


@BOTH
def test_the_page_keeps_text_outside_ascii(tmp_path, real):
    text = REGISTER.encode() + "get x\nexpect 日本語の長い単語です...(\n".encode()
    status, output = run(tmp_path, text, real)
    assert status == 1 and "1 expectation failed" in output, output
    page = (tmp_path / "s.html").read_text("utf-8")
    assert "日本語の長い単語...(" in page and "\ufffd" not in page


@pytest.mark.parametrize("faults", ["pause 1", "crash 2\ncrash 3"])
def test_a_client_stops_waiting_if_the_nodes_never_time_out(tmp_path, faults):
    text = REGISTER.replace("200", "4294967295") + f"{faults}\nput k v at 1\n"
    status, output = run(tmp_path, text)
    assert status == 0 and "\nno answer" in output, output
