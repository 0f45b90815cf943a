"""Checks that the report of a failed repair names one key and a node that lacks it."""

import re
from pathlib import Path

import pytest

from tests.kit.step_session import Reply
from tests.verdicts.mutants import mutant
from tests.verdicts.mutants.failure_traces import build, trace_of


def failure(name: str, test: str, out: Path) -> list[Reply]:
    bug = mutant.load(name)
    build(bug.lab, mutant.edited(bug), out)
    return trace_of(bug.lab, test, out)


def test_the_key_the_nodes_and_the_wipe_match_the_trace(tmp_path: Path) -> None:
    test = "NewDisk.RecoversKeysFromPeers"
    trace = failure("lab4-sync-silent-about-nothing", test, tmp_path)
    pattern = r"n(\d) still lacks key (\w+), which n(\d) has\. .* its disk at #(\d+)"
    found = re.search(pattern, trace[-1]["text"])
    assert found, trace[-1]
    stale, holder, wipe = int(found[1]), int(found[3]), trace[int(found[4])]
    assert (wipe["e"], wipe["n"], trace[-1]["n"]) == ("wipe", stale, stale)
    writes = {
        e["n"]: e["i"] for e in trace if e["e"] == "put" and e["key"].endswith(found[2])
    }
    assert holder in writes and writes[stale] < wipe["i"]


@pytest.mark.parametrize(
    "name, test, pattern",
    [
        (
            "lab4-sync-key-fetch-never-abandoned",
            "AntiEntropy.RefillsAnEmptyDisk",
            r"n(\d) still lacks key x, .* after wipe \d of .*none after round",
        ),
        (
            "lab4-handoff-never-looks",
            "SloppyStore.NoLostWritesUnderRandomFaults",
            r"n\d still holds a hint with key \w+ for n(\d)",
        ),
    ],
)
def test_the_violation_names_the_stale_node(
    name: str, test: str, pattern: str, tmp_path: Path
) -> None:
    violation = failure(name, test, tmp_path)[-1]
    found = re.search(pattern, violation["text"])
    assert found and int(found[1]) == violation["n"], violation
    assert len(violation["text"]) <= 3 * 88


@pytest.mark.parametrize(
    "name, test, roots_match",
    [
        ("hashes-the-start-of-a-set", "FindsSmallDifferencesInLargeSets", True),
        ("paths-of-four-digits", "KeepsManyKeysApart", False),
    ],
)
def test_equal_root_hashes_are_reported_only_if_they_were_seen(
    name: str, test: str, roots_match: bool, tmp_path: Path
) -> None:
    text = failure(f"lab4-sync-{name}", f"AntiEntropy.{test}", tmp_path)[-1]["text"]
    assert ("root hashes" in text) == roots_match, text
    assert ("are equal although the sets differ" in text) == roots_match, text
