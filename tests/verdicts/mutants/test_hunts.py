"""Checks that each of lab 3's searches finds its anomaly only in implementations that
exhibit the anomaly.

A search (see the lab's hunts_test.cc) succeeds when it finds a run that violates the
search's rule.
"""

import os
import subprocess
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import build_mutant
from tests.verdicts.workbench import judge_of

pytestmark = pytest.mark.thorough

SEARCHES = [
    "Race.LosesAWrite",
    "TruncatedStore.MakesAFalseConflict",
    "TruncatedStore.LosesAWrite",
]
# Searches on twelve nodes take half a minute.
LARGE = SEARCHES[1:2] if is_thorough() else []
MAX_RACE_EVENTS = 12  # maximum length of the race after shrinking


def run_search(search: str, out: Path, *flags: str) -> workbench.Result:
    workbench.clear_results(out)
    workbench.run_judge(
        lab_of("lab3"), "hunts", out, f"--gtest_filter={search}", *flags
    )
    return workbench.read_results(out)[search]


def with_reference_host(folder: Path) -> Path:
    """Symlinks the reference host into the test's own results folder."""
    (folder / "host").symlink_to(ROOT / "build/hosts/solution/lab3/host")
    return folder


@pytest.mark.parametrize(
    ("search", "seed"),
    [(SEARCHES[0], seed) for seed in ("0x1", "0x2", "0x3")]
    + [(search, "0x1") for search in LARGE],
)
def test_is_found_on_the_reference(search: str, seed: str, tmp_path: Path) -> None:
    explorer = ROOT / "build/hosts/solution/lab3-direct"
    found = run_search(
        search, with_reference_host(tmp_path), f"--seed={seed}", f"--direct={explorer}"
    )
    assert found.verdict == "found", found.message
    assert f"make search-lab3 T={search} SEED={seed} CASE=" in found.message
    if search == SEARCHES[0]:
        assert found.events is not None
        assert found.events <= MAX_RACE_EVENTS, found.message


def test_progress_is_shown_on_a_terminal(tmp_path: Path) -> None:
    lab = lab_of("lab3")
    master, slave = os.openpty()
    search = subprocess.Popen(
        [
            judge_of(lab, "hunts"),
            f"--gtest_filter={SEARCHES[2]}",
            f"--host={with_reference_host(tmp_path) / 'host'}",
            f"--direct={ROOT / 'build/hosts/solution/lab3-direct'}",
            f"--lab={lab.path}",
            f"--steps={tmp_path}",
            "--seed=0xa0dd4f83b8a4",  # case 267
        ],
        stdout=subprocess.DEVNULL,
        stderr=slave,
    )
    os.close(slave)
    try:
        output = os.read(master, 100).decode()
    finally:
        search.kill()
        search.wait()
        os.close(master)
    assert output.startswith("\r  run "), output
    assert "of at most 600" in output


def test_unimplemented_code_is_not_reported_as_found(tmp_path: Path) -> None:
    folder = ROOT / "starter"
    code, output = workbench.build(lab_of("lab3"), folder, tmp_path)
    assert code == 0, output
    result = run_search(SEARCHES[0], tmp_path, "--seed=0x1")
    assert result.verdict == "failed", result.message
    assert "DYN_ETODO" in result.message


@pytest.mark.thorough(only=True)
def test_write_is_lost_only_if_its_own_entry_is_truncated(tmp_path: Path) -> None:
    result = run_search(
        SEARCHES[2], with_reference_host(tmp_path), "--seed=0x1", "--cases=40"
    )
    assert (result.verdict, result.kind) == ("failed", "not found"), result.message
    # This solution's truncation can drop even the clock entry of the new version.
    out, lab = tmp_path / "mutant", lab_of("lab3")
    build_mutant("lab3-siblings-put-keeps-quiet", out)
    explorer = workbench.link_explorer(lab, out)
    result = run_search(SEARCHES[2], out, "--seed=0x1", f"--direct={explorer}")
    assert result.verdict == "found", result.message


@pytest.mark.thorough(only=True)
def test_is_not_found_without_truncation(tmp_path: Path) -> None:
    build_mutant("lab3-siblings-put-never-truncates", tmp_path)
    result = run_search(SEARCHES[1], tmp_path, "--seed=0x1", "--cases=40")
    assert (result.verdict, result.kind) == ("failed", "not found"), result.message
    assert "none of the 40 runs violated this rule" in result.message
