"""Checks that the targets of lab 4's part H separate good policies from simple ones on
every seed, since grading uses a seed that students do not know.

Run pytest with -s to see each policy's scores.
"""

import subprocess
from dataclasses import dataclass
from pathlib import Path
from statistics import mean

import pytest

from tests.support import ROOT
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import NAMES, edited, load

pytestmark = pytest.mark.thorough

ALTERNATIVES = workbench.SOLUTIONS / "alternatives"
SEEDS = 200 if is_thorough() else 20
MARGIN = 2  # percentage points by which a good policy must exceed the full target
LOWER, FULL = (
    "Outage.Reaches85PercentAvailability",
    "Outage.Reaches94PercentAvailability",
)
COST = "Outage.MeetsTheCostTarget"
GOOD = [ROOT / "solution/outage.c", *sorted(ALTERNATIVES.glob("lab4-*/outage.c"))]
SIMPLE = [
    name
    for name in NAMES
    if name.startswith("lab4-outage-") and load(name).caught_by[0] in (LOWER, FULL)
]
INCLUDES = [f"-I{ROOT}/labs/include", f"-I{ROOT}/labs/framework", f"-I{ROOT}/tests"]


@dataclass(frozen=True)
class Scores:
    targets: dict[str, float]  # by test
    allowance: float  # by which grading lowers the targets
    percents: list[float]  # by seed
    cost_allowance: float
    costs: list[float]  # by seed


@pytest.fixture(scope="module")
def model(tmp_path_factory: pytest.TempPathFactory) -> Path:
    out = tmp_path_factory.mktemp("outage") / "model.o"
    source = Path(__file__).with_name("outage_seeds.cc")
    command = ["g++", "-std=c++23", "-O1", *INCLUDES, "-c", str(source), "-o", str(out)]
    subprocess.run(command, check=True)
    return out


def score(model: Path, policy: Path, folder: Path) -> Scores:
    program = str(folder / "outage_seeds")
    inputs = [str(path) for path in (model, policy, ROOT / "solution/detector.c")]
    command = ["gcc", "-O1", *INCLUDES, *inputs, "-lstdc++", "-o", program]
    subprocess.run(command, check=True)
    output = subprocess.check_output([program, str(SEEDS)], text=True)
    lower, full, allowance, cost, extra, *rest = map(float, output.split())
    percents, costs = rest[::2], rest[1::2]
    assert len(percents) == SEEDS
    print(f" min {min(percents)}, mean {mean(percents):.2f}, max {max(percents)} ")
    return Scores(
        {LOWER: lower, FULL: full, COST: cost}, allowance, percents, extra, costs
    )


@pytest.mark.parametrize("policy", GOOD, ids=lambda path: path.parent.name)
def test_a_good_policy_always_passes(model: Path, policy: Path, tmp_path: Path) -> None:
    scores = score(model, policy, tmp_path)
    assert min(scores.percents) >= scores.targets[FULL] + MARGIN
    assert max(scores.costs) <= scores.targets[COST]


def test_a_wasteful_policy_always_fails(model: Path, tmp_path: Path) -> None:
    policy = tmp_path / "outage.c"
    policy.write_text(edited(load("lab4-outage-probes-too-often"))["outage.c"])
    scores = score(model, policy, tmp_path)
    assert min(scores.percents) >= scores.targets[FULL]
    assert min(scores.costs) > scores.targets[COST] + scores.cost_allowance


@pytest.mark.parametrize("name", SIMPLE)
def test_a_simple_policy_always_fails(model: Path, name: str, tmp_path: Path) -> None:
    mutant = load(name)
    policy = tmp_path / "outage.c"
    policy.write_text(edited(mutant)["outage.c"])
    scores = score(model, policy, tmp_path)
    assert max(scores.percents) < scores.targets[mutant.caught_by[0]] - scores.allowance


def test_only_grading_lowers_the_target(tmp_path: Path) -> None:
    """Also checks that the report says how the requests were lost."""
    mutant = load("lab4-outage-trusts-late-replies")
    workbench.require_built(mutant.lab)
    (tmp_path / "outage.c").write_text(edited(mutant)["outage.c"])
    (tmp_path / "race").write_text("0x7")
    out = tmp_path / "out"
    status, output = workbench.build(mutant.lab, tmp_path, out)
    assert status == 0, output

    def report(seed: str) -> str:
        workbench.clear_results(out)
        workbench.run_judge(mutant.lab, "public", out, f"--gtest_filter={FULL}", seed)
        return workbench.read_results(out)[FULL].message

    at_home = report("--seed=0x7")
    assert "at least 94 % of requests are answered" in at_home
    assert "Budget used: " in at_home and "a loss during slowdowns" in at_home
    assert f"make test-lab4 T={FULL} SEED=0x7" in at_home
    in_grading = report(f"--race={tmp_path}/race")
    assert "at least 92 % of requests are answered" in in_grading
    assert "0x7" not in in_grading
