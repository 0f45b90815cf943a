"""Reaches each of the shop's optional targets in a fresh self-study folder."""

import shutil

import pytest

from labs.course.short_path import COST_TARGETS
from tests.builds import copy_objects
from tests.kit.journeys.clone import Shell
from tests.support import PYTHON, ROOT
from tests.verdicts.shops import designs

pytestmark = [pytest.mark.thorough(only=True), pytest.mark.xdist_group("targets")]
DESIGNS = {design.target: design for design in designs.ladder() if design.target}


@pytest.fixture(scope="module")
def learner(tmp_path_factory):
    shell = Shell(tmp_path_factory.mktemp("targets"), ROOT)
    shell(f"{PYTHON} -m handouts.start --folder=~/my-labs && cd ~/my-labs")
    copy_objects(shell.folder, judges=True)
    yield shell
    shutil.rmtree(shell.folder)


def write_shop(learner, design):
    assert list(design.files) == ["shop.c"]
    (learner.folder / "starter/shop.c").write_text(design.files["shop.c"])


def make_shop(learner):
    return " ".join(learner("make shop").split())


@pytest.mark.parametrize("number", range(1, len(COST_TARGETS) + 1))
def test_a_target_can_be_reached(learner, number):
    write_shop(learner, DESIGNS[number])
    learner("make test-lab5 PART=shop")
    claim = f"The shop has reached target {number} of 3 ({COST_TARGETS[number - 1]} ms)"
    assert claim in make_shop(learner)
    assert claim in (learner.folder / "build/shop/scorecard.html").read_text()


def test_a_cheap_shop_that_fails_a_test_reaches_no_target(learner):
    """When this runs after the test above, an earlier shop has passed its tests."""
    write_shop(learner, next(d for d in designs.ladder() if d.name == "N=2 R=1 W=2"))
    output = make_shop(learner)
    assert "low enough for target 1" in output and "has reached" not in output
    stalls = "make test-lab5 T=Shop.MeetsTheGoalWhileNodesStall"
    assert "FAIL" in learner(stalls, status=2)
