"""Checks that the reference solution's clocks do not grow with the number of puts.

This is not graded, because handoff.h lets a node change its actor ID more often.
"""

import re

import pytest

from tests.kit.runtime.scenario_runs import run

CLUSTER = "cluster program dynamo nodes 5"
# The preference list of the key "milk" is 1, 2, 4, 3, 5.
OWNERS, FALLBACK = (1, 2, 4), 3


def updates(node, count):
    return [f"get milk at {node}", "put milk {}", "expect ok", "wait 1200"] * count


def clock_after(folder, lines):
    """Runs a scenario, and returns the final clock as counters by actor ID."""
    numbered = [line.format(f"v{i}") for i, line in enumerate(lines)]
    status, output = run(folder, "\n".join([*numbered, "heal", "settle", "show milk"]))
    assert status == 0, output
    clock = re.findall(r" of <(.*)>", output)[-1]
    return {actor: int(count) for actor, count in re.findall(r"(\S+):(\d+)", clock)}


def test_a_slow_replica_adds_no_entries(tmp_path):
    lines = [CLUSTER, "slow 4 by 60", *updates(1, 12)]
    assert clock_after(tmp_path, lines) == {"1": 12}


def test_owners_keep_their_actor_ids_through_many_outages(tmp_path):
    lines = [CLUSTER]
    for fault in ["slow {} by 60", "slow {} by 300", "crash {}", "pause {}"] * 5:
        for i, owner in enumerate(OWNERS):
            lines += [fault.format(OWNERS[i - 1]), *updates(owner, 3), "heal"]
    assert clock_after(tmp_path, lines) == {str(owner): 60 for owner in OWNERS}


@pytest.mark.parametrize("outages", [1, 3])
def test_a_fallback_node_adds_one_entry_per_outage(tmp_path, outages):
    outage = ["crash 1", "slow 4 by 60", *updates(FALLBACK, 12), "heal", "settle"]
    clock = clock_after(tmp_path, [CLUSTER, *outage * outages])
    assert sum(clock.values()) == 12 * outages
    assert len(clock.keys() - set(map(str, OWNERS))) == outages


def test_an_owner_that_gives_up_a_key_changes_its_actor_id_once(tmp_path):
    slow = ["slow 4 by 60", *updates(1, 6), "heal"]
    moves = ["leave 1", "settle", "join 1", "settle"]
    clock = clock_after(tmp_path, [f"{CLUSTER} first 5", *slow, *moves, *slow])
    assert list(clock.values()) == [6, 6]
