"""Checks that a seed always produces the same trace, on direct and isolated nodes."""

import subprocess
from pathlib import Path

import pytest

from labs.course.lab_loader import lab_of
from tests.support import ROOT
from tests.thorough import is_thorough
from tests.verdicts.workbench import world_tests

pytestmark = pytest.mark.thorough

SEEDS = {"lab2": (1, 2, 3), "lab3": (1, 2)}
HOSTS = ROOT / "build/hosts/solution"


def judge_of(lab: str) -> Path:
    return ROOT / f"build/judge/{lab}-public"


def host_of(lab: str) -> Path:
    return HOSTS / lab / "host"


def direct_of(lab: str) -> Path:
    return HOSTS / f"{lab}-direct"


# The helpers of these tests call student code through a host or drive a single node,
# which the source text of the tests does not show.
NOT_ONLY_A_CLUSTER = {
    "DottedStore.ReplicatesFullVersionSets",
    "DottedStore.EnforcesLimits",
    "Forward.DeduplicatesRetransmissions",
    "Forward.RelaysResultToClient",
    "Store.NoLostWritesUnderClockSkew",
    "StoreLimits.RejectsOversizedSets",
}


# Direct nodes can be used only in tests that consist of a simulation (explore.h).
def cluster_tests(lab: str) -> list[str]:
    """Returns the lab's public tests that consist solely of a cluster simulation."""
    return [
        test
        for test, text in world_tests(lab_of(lab), "public").items()
        if text.startswith("GRADED_WORLD")
        and "SingleNode" not in text  # a single node is not a cluster
        and not test.startswith("CartStore.")
        and test not in NOT_ONLY_A_CLUSTER
    ]


ALL = [
    (lab, test, seed)
    for lab, seeds in SEEDS.items()
    for test in cluster_tests(lab)[:: 1 if is_thorough() else 2]
    for seed in (seeds if is_thorough() else seeds[:1])
]


@pytest.fixture(scope="session", autouse=True)
def built() -> None:
    for lab in SEEDS:
        for path in (judge_of(lab), host_of(lab), direct_of(lab)):
            if not path.exists():
                pytest.fail(f"{path} is missing: run 'make ready' first")


def run(lab: str, program: list[str], test: str, seed: int, trace: Path) -> list[str]:
    """Runs one case and returns the lines of its trace, without the "world" field."""
    done = subprocess.run(
        program
        + [f"--gtest_filter={test}", f"--lab={lab_of(lab).path}", f"--seed={seed}"]
        + ["--case=0", "--quiet", "--steps=", f"--trace={trace}"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    header, *events = trace.read_bytes().decode().splitlines(keepends=True)
    kind = "direct" if program[0] == str(direct_of(lab)) else "isolated"
    world = f'"world":"{kind}",'
    assert header.count(world) == 1, header
    return [header.replace(world, "")] + events


def isolated(lab: str, test: str, seed: int, folder: Path) -> list[str]:
    program = [str(judge_of(lab)), f"--host={host_of(lab)}"]
    return run(lab, program, test, seed, folder / "isolated.jsonl")


def direct(lab: str, test: str, seed: int, folder: Path) -> list[str]:
    program = [str(direct_of(lab)), "--explore", "--host=none"]
    return run(lab, program, test, seed, folder / "direct.jsonl")


def check_same(one: list[str], other: list[str], what: str) -> None:
    """Fails if the traces differ, and shows only the first difference."""
    for number, (before, after) in enumerate(zip(one, other), start=1):
        if before != after:
            pytest.fail(f"{what}, line {number}:\n  {before}  {after}", pytrace=False)
    assert len(one) == len(other), f"{what}: one trace is longer"


def test_there_are_cluster_tests() -> None:
    assert len(cluster_tests("lab2")) >= 16
    assert len(cluster_tests("lab3")) >= 12


@pytest.mark.parametrize("lab,test,seed", ALL)
def test_the_seed_determines_the_trace(
    lab: str, test: str, seed: int, tmp_path: Path
) -> None:
    isolated_trace = isolated(lab, test, seed, tmp_path)
    direct_trace = direct(lab, test, seed, tmp_path)
    assert len(isolated_trace) > 5, f"{test} produced an almost empty trace"
    check_same(isolated_trace, direct_trace, "isolated and direct")
    again = isolated(lab, test, seed, tmp_path)
    check_same(isolated_trace, again, "two isolated runs")
    check_same(direct_trace, direct(lab, test, seed, tmp_path), "two direct runs")


# The test above would pass trivially if the seed were ignored.
def test_different_seeds_give_different_traces(tmp_path: Path) -> None:
    test = "Register.IsLinearizableWhileNodesCrash"
    seeds = SEEDS["lab2"]
    traces = {"".join(direct("lab2", test, seed, tmp_path)[1:]) for seed in seeds}
    assert len(traces) == len(seeds)
