"""Checks that the seed does not decide whether a bug is found."""

from pathlib import Path

from labs.course.lab_loader import lab_of
from labs.course.mutant_edits import apply_edits
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import load

LAB = lab_of("lab1")
SHARES = "Shares.AreOneWhenEveryNodeIsAReplica"


def build(edits: list[dict[str, str]], folder: Path) -> Path:
    (folder / "ring.c").write_text(apply_edits("the test", edits, LAB)["ring.c"])
    code, output = workbench.build(LAB, folder, folder / "out")
    assert code == 0, output
    return folder / "out"


def run(out: Path, test: str, *flags: str) -> workbench.Result:
    workbench.clear_results(out)
    workbench.run_judge(LAB, "public", out, f"--gtest_filter={test}", *flags)
    return workbench.read_results(out)[test]


def test_a_bug_in_the_smallest_case_is_found_with_every_seed(tmp_path: Path) -> None:
    out = build(load("lab1-shares-lone-token").edits, tmp_path)

    def with_seeds(*flags: str) -> list[workbench.Result]:
        return [run(out, SHARES, f"--seed={seed}", *flags) for seed in range(1, 7)]

    # With --cases, the judge runs only random cases, and no boundary cases.
    assert "passed" in {each.verdict for each in with_seeds("--cases=15")}
    assert {each.verdict for each in with_seeds()} == {"failed"}
    assert run(out, SHARES, "--case=10000").verdict == "failed"
    at_home = run(out, SHARES)
    assert with_seeds("--standard-cases") == [at_home] * 6
