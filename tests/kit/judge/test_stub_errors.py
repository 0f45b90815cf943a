"""Tests that provided code reports a stub as a stub, and not as another error."""

import json
import subprocess
from pathlib import Path

import pytest

from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.builds import build_host
from tests.support import ROOT
from tests.thorough import sampled

# For each function: its file, what its stub returns, a lab, and tests that reach it.
STUBS = {
    "sloppy_targets": (
        "sloppy.c",
        "DYN_ETODO",
        "lab4",
        "SloppyStore.StaysAvailableDuringAPartition:"
        "ActorId.ChangesBeforeACounterIsLost",
    ),
    "view_members": ("view.c", "0", "lab4", "Membership.MovesKeysToNewOwners"),
    "ring_join": ("ring.c", "DYN_ETODO", "lab2", "Register.GetReturnsLatestPut"),
    "ring_preference_list": (
        "ring.c",
        "DYN_ETODO",
        "lab2",
        "Register.GetReturnsLatestPut",
    ),
    "siblings_at": ("siblings.c", "DYN_ETODO", "lab3", "Store.GetReturnsLatestPut"),
    "siblings_count": ("siblings.c", "0", "lab3", "Store.GetReturnsLatestPut"),
    "vclock_encode": (
        "vclock.c",
        "DYN_ETODO",
        "lab3",
        "DottedEncoding.ReportsRequiredBufferSize",
    ),
}


@pytest.mark.parametrize(
    "function", sampled(STUBS, "sloppy_targets", "ring_preference_list")
)
def test_a_stub_is_reported_as_a_stub(
    judge_built: None, tmp_path: Path, function: str
) -> None:
    file, result, lab_id, tests = STUBS[function]
    lab, results = lab_of(lab_id), tmp_path / "results.jsonl"
    (tmp_path / file).write_text(
        f"#define {function} finished\n{whole(file)}\n#undef {function}\n"
        f"[[nodiscard]] long {function}() {{ return {result}; }}\n"
    )
    others = (f"build/reference/{name[:-2]}.o" for name in lab.sources if name != file)
    built = build_host(lab_id, [tmp_path / file, *others], tmp_path / "out")
    assert built.returncode == 0, built.stderr
    command = [f"build/judge/{lab_id}-public", f"--host={tmp_path}/out/host"]
    command += [f"--lab=labs/{lab.slug}/lab.toml", f"--results={results}", "--seed=1"]
    command += [f"--gtest_filter={tests}", f"--steps={tmp_path}/failures"]
    output = subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout
    lines = [json.loads(line) for line in results.read_text().splitlines()]
    assert ["unimplemented" in line for line in lines] == [True] * len(
        tests.split(":")
    ), output
