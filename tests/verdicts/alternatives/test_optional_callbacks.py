"""A register without the optional callbacks of register.h must build with a masking.c
that uses them, because the course may omit part C or the student may skip it."""

from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from tests.builds import build_host
from tests.verdicts import workbench

pytestmark = pytest.mark.thorough


@pytest.mark.parametrize("provided", [True, False])
def test_register_works_without_part_c(tmp_path: Path, provided: bool) -> None:
    lab = lab_of("lab2")
    objects = workbench.reference_objects(lab.id)
    files = [
        workbench.SOLUTIONS / "alternatives/lab2-list/register.c",
        objects / "masking.o" if provided else ROOT / "starter/masking.c",
        *(objects / name for name in ("quorum.o", "staleness.o", "ring.o")),
    ]
    built = build_host(lab.id, files, tmp_path)
    assert (built.returncode, built.stderr) == (0, "")
    (result,) = workbench.judge(
        lab, tmp_path, ["Register.GetReturnsLatestPut"]
    ).values()
    assert result.verdict == "passed", result.message
