"""Checks that the reference solution reproducibly passes the bundled fault scripts."""

import subprocess
from pathlib import Path

import pytest

from tests.support import ROOT
from tests.thorough import is_thorough

pytestmark = pytest.mark.thorough

SCRIPTS = sorted((ROOT / "tests/nemesis").glob("*.nemesis"))
HOSTS = ROOT / "build/hosts/solution"
SLUGS = {"lab3": "lab3-vclock", "lab4": "lab4-failure"}
# These tests enable all network and node faults, so they can run any script that has no
# disk faults.
TESTS = [
    ("lab3", "Store.NoLostWritesUnderCrashes"),
    ("lab4", "SloppyStore.NoLostWritesUnderRandomFaults"),
    ("lab4", "Replicas.ConvergeAfterRandomFaults"),
]
MEMBERSHIP = ("lab4", "Membership.NoLostWritesUnderRandomFaults")
# This script adds nodes to the cluster, so only the MEMBERSHIP test can run it.
JOINS = "grow-and-shrink"
RUNS = [
    (*test, script)
    for script in SCRIPTS
    for test in [*TESTS, MEMBERSHIP]
    if script.stem != JOINS or test == MEMBERSHIP
]
# A lab 4 run takes ten seconds with isolated nodes, so only a subset runs by default.
COMPARED_RUNS = [
    (lab, test, script)
    for lab, test, script in RUNS
    if (lab, test) != TESTS[2]
    and (is_thorough() or (lab, test) == TESTS[0] or script.stem == JOINS)
]
CASES = 300 if is_thorough() else 60


def run(lab: str, program: list[str], test: str, script: Path, *flags: str) -> str:
    """Runs a test with a fault script and returns the report from descriptor 3."""
    done = subprocess.run(
        ["sh", "-c", 'exec "$@" 3>&1 >&2', "sh", *program]
        + [f"--lab={ROOT / 'labs' / SLUGS[lab] / 'lab.toml'}", "--steps="]
        + [f"--gtest_filter={test}", "--seed=1", f"--nemesis={script}", *flags],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def direct_of(lab: str) -> list[str]:
    return [str(HOSTS / f"{lab}-direct"), "--explore", "--host=none"]


def name_of(value: str | Path) -> str:
    return value.stem if isinstance(value, Path) else value


def test_the_expected_scripts_are_bundled() -> None:
    assert [script.stem for script in SCRIPTS] == [
        "flapping-link",
        JOINS,
        "long-partition",
        "rolling-restarts",
    ]


@pytest.mark.parametrize(("lab", "test", "script"), RUNS, ids=name_of)
def test_the_reference_passes(lab: str, test: str, script: Path) -> None:
    report = run(lab, direct_of(lab), test, script, f"--cases={CASES}")
    assert report.splitlines()[-1].startswith("none "), report


@pytest.mark.parametrize(("lab", "test", "script"), COMPARED_RUNS, ids=name_of)
def test_direct_and_isolated_traces_match(
    lab: str, test: str, script: Path, tmp_path: Path
) -> None:
    programs = {
        "direct": direct_of(lab),
        "isolated": [
            str(ROOT / f"build/judge/{lab}-public"),
            f"--host={HOSTS / lab / 'host'}",
            "--quiet",
        ],
    }
    traces = {}
    for world, program in programs.items():
        trace = tmp_path / world
        run(lab, program, test, script, "--case=0", f"--trace={trace}")
        traces[world] = trace.read_text().replace(f'"world":"{world}",', "")
    assert traces["direct"] == traces["isolated"]
    kinds = ('"e":"crash"', '"e":"cut"')
    assert any(kind in traces["direct"] for kind in kinds), (
        "the script injected no faults"
    )


def run_judge(test: str, script: Path) -> subprocess.CompletedProcess[str]:
    """Runs a public test of lab 3, as `make test-lab3 NEMESIS=...` does."""
    return subprocess.run(
        [ROOT / "build/judge/lab3-public", f"--host={HOSTS / 'lab3' / 'host'}"]
        + [f"--lab={ROOT / 'labs' / SLUGS['lab3'] / 'lab.toml'}", "--steps="]
        + [f"--gtest_filter={test}", "--seed=1", f"--nemesis={script}"],
        capture_output=True,
        text=True,
        check=False,
    )


def test_an_invalid_script_stops_the_judge(tmp_path: Path) -> None:
    script = tmp_path / "wrong.nemesis"
    script.write_text("at 120 crash 3\nat 130 crsh 3\n")
    done = run_judge("Store.NoLostWritesUnderCrashes", script)
    assert done.returncode == 3
    assert done.stderr.startswith(f"judge: {script}:2: expected a command"), done.stderr
    missing = run_judge("Store.NoLostWritesUnderCrashes", tmp_path / "none")
    assert missing.returncode == 3
    assert "cannot be read" in missing.stderr


def test_an_unknown_node_is_reported(tmp_path: Path) -> None:
    script = tmp_path / "six.nemesis"
    script.write_text("at 10 crash 6 for 5\n")
    done = run_judge("Store.NoLostWritesUnderCrashes", script)
    assert done.returncode == 2
    message = f"Cannot run the fault script: {script}:1: node 6 does not exist"
    assert message in done.stdout, done.stdout


# A test that silently ignored the script would make the script look harmless.
@pytest.mark.parametrize(
    ("test", "why"),
    [
        ("Store.KeepsEveryKeyWhenAllNodesCrash", "does not inject faults"),
        (
            "Store.NoLostWritesUnderMessageLoss",
            "does not support cuts, which {}:1 requires",
        ),
    ],
)
def test_an_ignored_script_is_reported(test: str, why: str, tmp_path: Path) -> None:
    script = tmp_path / "cut.nemesis"
    script.write_text("at 10 cut 1 from others for 5\n")
    done = run_judge(test, script)
    message = (
        f"{test} {why.format(script)}. The test ran normally and ignored {script}."
    )
    assert done.returncode == 0, done.stdout
    assert message in done.stdout, done.stdout
