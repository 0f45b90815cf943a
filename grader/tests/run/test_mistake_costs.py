"""Grades real submissions with one or two mistakes, and checks what they cost.

Only a few of the register's tests run, unless THOROUGH is set.
"""

import re
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import cache
from itertools import combinations

import pytest

from grader.common.options import Options
from grader.intake.find_submissions import find_submissions
from grader.platforms.registry import PLATFORMS
from grader.run import scheduler
from grader.run.plan import Plan
from grader.tests.support.real_backend import NeverBusyBackend
from grader.tests.support.real_submissions import files_with
from labs.course.lab_loader import all_labs, lab_of
from labs.course.starter import to_write
from labs.course.syllabus import Syllabus, chosen
from tests.support import write_files
from tests.thorough import is_thorough

pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("mistake-costs")]

QUICK = "Quorum.* *.GetReturns* *.GetSelects* *.Retries* *.PutReaches* Real*.OnlyThe*"
LAB = chosen(lab_of("lab2"), Syllabus("core", ("A", "B")))
if not is_thorough():
    selected = (
        t for t in LAB.tests if any(fnmatchcase(t.name, p) for p in QUICK.split())
    )
    LAB = LAB.with_tests(selected).with_divided_points()


@pytest.fixture(scope="module")
def grade(tmp_path_factory):
    @cache
    def run(*mistakes, lab=LAB, backend=NeverBusyBackend()):
        folder = tmp_path_factory.mktemp("mistakes")
        write_files(folder / "in/ada", files_with(lab, mistakes))
        lab = replace(lab, limits=replace(lab.limits, shrink_s=0))
        options = Options(seed="0x0000000000000001")
        plan = Plan(lab, folder / "in", folder / "out", options, backend=backend)
        result = scheduler.grade(
            plan, find_submissions(folder / "in", PLATFORMS).sources
        ).results["ada"]
        assert result.counts and result.build and result.build.status == "ok", result
        return result

    return run


def lost(result, part):
    return sum(t.max for t in result.tests if t.part == part and not t.passed)


def wrong(result):
    """Returns the deterministic tests that fail because of their own part's code."""
    outcomes = (each.with_reference(LAB.files) for each in result.outcomes)
    return {
        o.name
        for o in outcomes
        if not (o.passed or o.minor or o.name.startswith("Real"))
    }


# A wrong register may or may not fail a test on real processes.
SIMULATED = LAB.with_tests(
    t for t in LAB.tests if not t.name.startswith("Real")
).with_divided_points()


def test_minor_errors_together_cost_5_points(grade):
    result = grade("leak", "undefined")
    assert result.score == 95 and lost(result, "B") > 50
    assert any(t.minor and t.name.startswith("Real") for t in result.tests)


@pytest.mark.parametrize("mistake", ["off-by-one", "quorum.c"])
def test_a_file_costs_its_own_tests_and_10_points(grade, mistake):
    result = grade(mistake, lab=SIMULATED)
    assert lost(result, "A") > 5 and lost(result, "B") > 10
    assert result.score == pytest.approx(100 - lost(result, "A") - 10)


PAIRS = [("leak", "no-tie-break"), ("quorum.c", "no-tie-break")]
if is_thorough():
    PAIRS += combinations(("undefined", "off-by-one", "no-tie-break", "register.c"), 2)


@pytest.mark.parametrize("pair", PAIRS, ids="+".join)
def test_a_second_mistake_hides_nothing_and_never_raises_the_score(grade, pair):
    both = grade(*pair, lab=SIMULATED)
    for single in (grade(mistake, lab=SIMULATED) for mistake in pair):
        assert both.score <= single.score
        # Waiting for an extra reply masks the tie-break in a few random runs.
        assert pair == ("off-by-one", "no-tie-break") or wrong(both) >= wrong(single)


@pytest.mark.parametrize(
    "lab", all_labs()[1:] if is_thorough() else [SIMULATED], ids=lambda lab: lab.id
)
def test_reference_code_earns_nothing_for_unwritten_parts(grade, lab):
    """One file is solved, because the unmodified starter is never rerun."""
    solved, *unwritten = lab.files
    worth = sum(lab.points_of(part=p.id) for p in lab.parts if solved in p.files)
    # Lab 4's strict store needs only the student's detector and coordinator.
    worth += sum(t.points for t in lab.tests if t.name.startswith("StrictStore."))
    assert grade(*unwritten, lab=lab).score == pytest.approx(worth)


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_a_part_lists_every_file_with_its_code(lab):
    for part in lab.parts:
        written = {name for name in lab.files if part.id in to_write(lab, name)}
        assert written <= set(part.files or lab.files), part.name


def standalone_parts():
    return [(lab, part) for lab in all_labs() for part in lab.parts if part.standalone]


@pytest.mark.parametrize("lab, part", standalone_parts(), ids=lambda each: each.id)
def test_a_standalone_part_reaches_no_stub_of_another_file(grade, lab, part):
    tests = lab.of(part=part.id)
    if not is_thorough():  # these replay whole sales days
        tests = [t for t in tests if not re.search("Goal|Blackout|LossOfDisks", t.name)]
    lab = lab.with_tests(tests)
    result = grade(*(name for name in lab.files if name not in part.files), lab=lab)
    assert len(result.tests) == len(tests) and all(t.passed for t in result.tests)


class RefusesVariants(NeverBusyBackend):
    """Makes grading fail if a host is linked with the reference version of hedge.c."""

    def build(self, slot, kit, lab_id, names, *rest, **options):
        assert "hedge.o" not in names
        return super().build(slot, kit, lab_id, names, *rest, **options)


def test_a_failed_shop_is_not_rerun_without_files_that_it_never_calls(grade):
    lab = chosen(lab_of("lab5"), Syllabus("core", ("A", "D", "I")))
    lab = lab.with_tests([lab.by_name["Shop.TriesOtherNodesAfterTheReplicas"]])
    assert grade("shop.c", lab=lab, backend=RefusesVariants()).score == 0
