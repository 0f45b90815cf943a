"""Checks that the failure reports in the handouts match the judge's current output.

Each report comes from a mutant. After changing the judge's messages, run this test with
ANEW=1 to regenerate the reports. Then review the surrounding text in handouts/*.md,
which refers to events by number.
"""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import NAMES, edited, load

EXAMPLES = [name for name in NAMES if load(name).handout]
RERUN_COMMAND = re.compile(r"T=(\S+)(?: SEED=(\S+) CASE=(\d+))?\n")
SHRINK_TIMEOUT_S = 60  # long enough to finish shrinking on any machine


@pytest.mark.parametrize("name", EXAMPLES)
def test_example_matches_the_judge_output(name: str, tmp_path: Path) -> None:
    lab = load(name).lab
    example = ROOT / f"handouts/examples/{lab.id}-failure.txt"
    shown = example.read_text()
    command = RERUN_COMMAND.search(shown)
    assert command is not None, example
    test, seed, case = command.groups()

    for file, text in edited(load(name)).items():
        (tmp_path / file).write_text(text)
    assert workbench.build(lab, tmp_path, tmp_path) == (0, "")
    result = workbench.judge(
        lab, tmp_path, [test], seed=seed or "0x1", case=case, shrink_s=SHRINK_TIMEOUT_S
    )[test]
    assert result.verdict == "failed"
    # Replace the temporary paths with the paths that a student would see.
    folder = "build/hosts/starter/failures"
    message = result.message.replace(
        f"file://{tmp_path}/steps", f"file:///home/you/dynamo-{lab.id}/{folder}"
    ).replace(f"{tmp_path}/steps", folder)
    current = shown.split("\n\n", 1)[0] + "\n\n" + message.rstrip() + "\n"
    if os.environ.get("ANEW") == "1":
        example.write_text(current)
        return
    assert (
        current == shown
    ), f"{example.relative_to(ROOT)} is out of date; regenerate it with ANEW=1"
