"""Checks that the failure reports in the handouts match the judge's current output.

Each report comes from a mutant. After changing the judge's messages, run this test with
ANEW=1 to regenerate the reports. Then review the surrounding text in handouts/*.md,
which refers to events by number.
"""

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


def case_to_show(name: str, shown: str) -> tuple[str, str | None, str | None]:
    """Returns the test, seed and case of the existing report if that test still catches
    the mutant. Otherwise, selects the first public test that does."""
    mutant = load(name)
    public = [t for t in mutant.caught_by if mutant.lab.suites.get(t) == "public"]
    assert public, f"{mutant.origin}: add a public test from lab.toml to caught_by"
    command = RERUN_COMMAND.search(shown)
    if command and command[1] in public:
        return command[1], command[2], command[3]
    return public[0], None, None


@pytest.mark.parametrize("name", EXAMPLES)
def test_example_matches_the_judge_output(name: str, tmp_path: Path) -> None:
    lab = load(name).lab
    example = ROOT / f"handouts/examples/{lab.id}-failure.txt"
    shown = example.read_text() if example.exists() else ""
    test, seed, case = case_to_show(name, shown)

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
    part = lab.part_name(lab.by_name[test].part)
    width = max(len(each.name) for each in lab.parts)
    current = f"  FAIL  {part:{width}}  {test}\n\n{message.rstrip()}\n"
    if os.environ.get("ANEW") == "1":
        example.write_text(current)
        return
    assert current == shown, (
        f"{example.relative_to(ROOT)} is out of date; regenerate it with ANEW=1"
    )
