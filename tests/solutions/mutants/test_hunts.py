"""Checks that each of lab 3's searches finds its anomaly only in code that has it.

A search (see the lab's hunts_test.cc) succeeds when it finds a run that violates its
rule.
"""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest

from labs.course.lab import ROOT, lab_of
from tests.solutions.mutants import workbench
from tests.solutions.mutants.mutant import edited, load
from tests.solutions.mutants.workbench import THOROUGH, judge_of

HUNTS = [
    "Race.LosesAWrite",
    "TruncatedStore.MakesAFalseConflict",
    "TruncatedStore.LosesAWrite",
]
# Searches on twelve nodes take half a minute.
LARGE = HUNTS[1:2] if THOROUGH else []
RACE_EVENTS = 12  # maximum length of the race after shrinking


def hunted(hunt: str, out: Path, *flags: str) -> workbench.Result:
    workbench.clear_results(out)
    workbench.run_judge(lab_of("lab3"), "hunts", out, f"--gtest_filter={hunt}", *flags)
    return workbench.read_results(out)[hunt]


def link(folder: Path) -> Path:
    """Symlinks the reference host into the test's own results folder."""
    (folder / "host").symlink_to(ROOT / "build/hosts/solution/lab3/host")
    return folder


@pytest.mark.parametrize(
    ("hunt", "seed"),
    [(HUNTS[0], seed) for seed in ("0x1", "0x2", "0x3")]
    + [(hunt, "0x1") for hunt in LARGE],
)
def test_is_found_on_the_reference(hunt: str, seed: str, tmp_path: Path) -> None:
    explorer = ROOT / "build/hosts/solution/lab3-direct"
    found = hunted(hunt, link(tmp_path), f"--seed={seed}", f"--direct={explorer}")
    assert found.verdict == "found", found.message
    assert f"make search-lab3 T={hunt} SEED={seed} CASE=" in found.message
    if hunt == HUNTS[0]:
        assert found.events is not None
        assert found.events <= RACE_EVENTS, found.message


def test_a_terminal_is_told_how_far_it_is(tmp_path: Path) -> None:
    lab = lab_of("lab3")
    ours, theirs = os.openpty()
    hunt = subprocess.Popen(
        [
            judge_of(lab, "hunts"),
            f"--gtest_filter={HUNTS[2]}",
            f"--host={link(tmp_path) / 'host'}",
            f"--direct={ROOT / 'build/hosts/solution/lab3-direct'}",
            f"--lab={lab.path}",
            f"--steps={tmp_path}",
            "--seed=0xa0dd4f83b8a4",  # case 267
        ],
        stdout=subprocess.DEVNULL,
        stderr=theirs,
    )
    os.close(theirs)
    try:
        said = os.read(ours, 100).decode()
    finally:
        hunt.kill()
        hunt.wait()
        os.close(ours)
    assert said.startswith("\r  run "), said
    assert "of at most 600" in said


def test_a_program_that_is_not_written_yet_is_no_find(tmp_path: Path) -> None:
    folder = ROOT / "starter"
    code, said = workbench.build(lab_of("lab3"), folder, tmp_path)
    assert code == 0, said
    seen = hunted(HUNTS[0], tmp_path, "--seed=0x1")
    assert seen.verdict == "failed", seen.message
    assert "DYN_ETODO" in seen.message


@pytest.mark.skipif(not THOROUGH, reason="takes a minute; make test-more runs it")
def test_truncation_loses_a_write_only_with_its_own_pair(tmp_path: Path) -> None:
    seen = hunted(HUNTS[2], link(tmp_path), "--seed=0x1", "--cases=40")
    assert (seen.verdict, seen.kind) == ("failed", "not found"), seen.message
    # This solution's truncation can drop even the clock entry of the new version.
    out, lab = tmp_path / "lists", lab_of("lab3")
    out.mkdir()
    folder = ROOT / "tests/solutions/alternatives/lab3-lists"
    code, said = workbench.build(lab, folder, out)
    assert code == 0, said
    explorer = workbench.link_explorer(lab, out)
    seen = hunted(HUNTS[2], out, "--seed=0x1", f"--direct={explorer}")
    assert seen.verdict == "found", seen.message


@pytest.mark.parametrize("hunt", LARGE)
def test_is_not_found_where_nothing_is_truncated(hunt: str, tmp_path: Path) -> None:
    for file, text in edited(load("lab3-siblings-put-never-truncates")).items():
        (tmp_path / file).write_text(text)
    code, said = workbench.build(lab_of("lab3"), tmp_path, tmp_path)
    assert code == 0, said
    seen = hunted(hunt, tmp_path, "--seed=0x1", "--cases=40")
    assert (seen.verdict, seen.kind) == ("failed", "not found"), seen.message
    assert "none of the 40 runs broke it" in seen.message
