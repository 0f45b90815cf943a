"""Tests that an anomaly which correct code can produce is reported as a limitation of
the protocol, and fails neither a scenario nor the lab's tests."""

from pathlib import Path

import pytest

from tests.kit.step_session import launch, reference_hosts, session

HOSTS = reference_hosts("lab2", "lab3", "lab4")
STALE_READ = "cut 1 from 2 3; put x a at 1; finish; get x at 2; finish"
WIPE = "cut 1 from 2 3; put x a at 1; finish; wipe 1; verify"
RACE = "alice put x a at {}; finish; bob put x b at {}; finish; verify"
# Each node adds an entry to the clock. Eventually truncation removes the entry of the
# first node, so that node's old version becomes concurrent with the latest version.
TRUNCATION = "put x v1 at 1; finish; get x; finish; crash 1; " + "".join(
    f"put x v{node} at {node}; finish; get x; finish; wait 5; " for node in range(2, 13)
)
MASKING = "masking nodes 5 n 5 r 4 w 4 f 1 retry_ms 1000"
# Four replicas each store a different value.
INTERRUPTED_PUTS = "".join(
    f"put x v{node} at {node}; deliver all version?; deliver all version; "
    f"deliver store to {node}; drop all store; crash {node}; restart {node}; "
    for node in range(1, 5)
)
# Each case consists of the expected cause, the cluster settings and the steps.
LIMITATIONS = [
    ("coordinator", "vclock nodes 3", RACE.format(1, 1)),
    ("coordinator", "vclock nodes 3", "put x a; finish; put x b; finish; verify"),
    ("coordinator", "vclock nodes 3 n 1", RACE.format(1, 2)),  # a put is forwarded
    ("coordinator", "vclock nodes 3", "a put x a; b put x b; c put x c; verify"),
    (
        "truncation",
        "vclock nodes 12 n 12",
        f"{TRUNCATION}restart 1; get x at 1; finish",
    ),
    ("quorums", "register nodes 3 r 1 w 1", STALE_READ),
    ("quorums", "vclock nodes 3 r 2 w 1", STALE_READ),
    ("quorums", "dvv nodes 3 r 1 w 1", STALE_READ),
    ("quorums", "dynamo nodes 3 r 1 w 1 sloppy 0", STALE_READ),
    (
        "sloppy",
        "dynamo nodes 5",
        "cut 1 2 from 3 4 5; put x a at 5; finish; get x at 1; finish; verify",
    ),
    ("wipe", "register nodes 3", "put x a; finish; wipe all; get x; finish"),
    ("wipe", "dvv nodes 3 r 3 w 1", WIPE),
    ("wipe", "dynamo nodes 3 r 3 w 1", WIPE),
    ("byzantine", "register nodes 3", "lie 1 2 forge; get x at 3; finish"),
    ("byzantine", "register nodes 3", "get x; lie 1 2; deliver all; heal; finish"),
    ("byzantine", MASKING, "lie 1 2 3; get x at 4; finish"),
    ("masking", MASKING, f"{INTERRUPTED_PUTS}verify"),
    ("masking", f"{MASKING} give_up_ms 4294967295", f"{INTERRUPTED_PUTS}get x; verify"),
    ("timeout", "register nodes 3 give_up_ms 1", "get x; verify"),
    ("timeout", "dynamo nodes 3 give_up_ms 1", "put x a; verify"),
    (
        "interval",
        "dynamo nodes 3 sloppy 0 sync_ms 600000",
        "crash 3; put x a at 1; finish; run 500; verify",
    ),
]


def scenario(settings: str, steps: str) -> str:
    lines = [f"cluster program {settings}", "hold", "lenient", *steps.split("; ")]
    return "\n".join(lines) + "\n"


@pytest.mark.parametrize("cause, settings, steps", LIMITATIONS)
def test_a_limitation_is_explained_and_passes(
    cause: str, settings: str, steps: str, tmp_path: Path
) -> None:
    replies = session(scenario(settings, steps))
    limitation = replies[-1]["limitation"]
    assert not any(r["error"] or r["skipped"] or r["violation"] for r in replies)
    assert limitation["cause"] == cause and limitation["anomaly"]["text"]
    assert sum(limitation["reason"] in reply["output"] for reply in replies) == 1

    (tmp_path / "run.scenario").write_text(scenario(settings, steps))
    done = launch("test-scenarios", f"--scenario={tmp_path}", hosts=HOSTS)
    assert done.returncode == 0 and "shows a limitation" in done.stdout, done.stdout


@pytest.mark.parametrize(
    "settings, steps",
    [
        ("vclock nodes 3", RACE.format(1, 2)),
        ("dvv nodes 3", RACE.format(1, 1)),
        ("register nodes 3 r 1 w 1", "put x a; run 50; get x; finish"),
        ("dynamo nodes 5", "put x a; run 50; wipe 1; verify"),
        (MASKING, "lie 1; put x a at 2; finish; verify"),
    ],
)
def test_a_violated_assumption_alone_is_not_reported(settings: str, steps: str) -> None:
    state = session(scenario(settings, steps))[-1]
    assert state["limitation"] is None and state["history"]["verdict"] == "holds"


def test_nodes_may_reject_invalid_masking_quorums(tmp_path: Path) -> None:
    text = scenario("masking nodes 3 r 1 w 1", "get x")
    reply = session(text)[0]
    assert "masking quorums need" in reply["error"] and not reply["violation"]
    (tmp_path / "run.scenario").write_text(text)
    done = launch("test-scenarios", f"--scenario={tmp_path}", hosts=HOSTS)
    assert done.returncode == 0, done.stdout


def test_an_expectation_can_rule_out_a_limitation(tmp_path: Path) -> None:
    steps = "alice put x a; finish; bob put x b; finish; get x; finish; expect a b"
    (tmp_path / "run.scenario").write_text(scenario("vclock nodes 3", steps))
    done = launch("test-scenarios", f"--scenario={tmp_path}", hosts=HOSTS)
    assert done.returncode == 1 and "expected a b, but got b" in done.stdout
