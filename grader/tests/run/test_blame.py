"""Grades independent correct designs together with one or two mutants, and checks that
only the mutants' files are blamed. A different design leads to different schedules, so
replacing a correct file can make a test miss a bug."""

from dataclasses import replace

import pytest

from grader.common.options import Options
from grader.intake.find_submissions import find_submissions
from grader.run import scheduler
from grader.tests.support.real_backend import NeverBusyBackend
from labs.course import course_file
from tests.support import write_files
from tests.thorough import is_thorough, sampled
from tests.verdicts.mutants import mutant
from tests.verdicts.workbench import SOLUTIONS

pytestmark = pytest.mark.thorough

LABS = {lab.id: lab for lab in course_file.recommended()["six-weeks"].chosen_labs()}
DESIGNS = "lab1-tree", "lab2-list", "lab3-lists", "lab4-deep", "lab4-ordered"
# The lab to grade, followed by the mutants, which may belong to earlier labs.
SUBMISSIONS = """\
lab2 lab2-register-answers-before-storing
lab2 lab2-votes-counted-twice
lab2 lab2-register-asks-again-once
lab2 lab2-votes-one-too-many lab2-register-chooses-the-first
lab2 lab1-close-leaks lab2-register-agreeing-quorum-skips-write-back
lab3 lab3-coordinator-answers-before-merging
lab3 lab3-clock-compare-ignores-missing
lab3 lab3-siblings-drop-skips-next
lab3 lab3-dotted-merge-resurrects
lab3 lab3-clock-close-leaks lab3-coordinator-first-sibling-only
lab3 lab3-siblings-context-of-first lab3-cart-reconcile-takes-the-first
lab3 lab2-votes-one-too-many lab3-dvv-put-drops-all
lab3 lab3-coordinator-believes-itself lab3-cart-merge-adds-counts
lab4 lab4-handoff-drops-what-it-sends
lab4 lab4-handoff-drops-whatever-was-merged
lab4 lab4-handoff-believes-anybody lab3-clock-close-leaks
lab4 lab4-sloppy-farthest-first
lab4 lab4-detector-never-forgives lab4-merkle-compare-omits-last-key
lab4 lab4-sync-never-descends
lab4 lab3-dotted-merge-resurrects lab4-outage-never-probes
""".splitlines()


def independent_files(lab):
    """Returns a correct solution that shares no file with the reference."""
    paths = (
        p for each in DESIGNS for p in (SOLUTIONS / "alternatives" / each).iterdir()
    )
    texts = {path.name: path.read_text() for path in paths if path.suffix == ".c"}
    return {name: texts[name] for name in lab.sources if name not in lab.given}


def grade(folder, lab, texts, total_s=None):
    write_files(folder / "in/ada", {n: text.encode() for n, text in texts.items()})
    lab = replace(lab, limits=replace(lab.limits, shrink_s=0))
    options = Options(seed="0x0000000000000001", total_s=total_s)
    out = folder / f"out{total_s}"
    plan = scheduler.Plan(lab, folder / "in", out, options, backend=NeverBusyBackend())
    result = scheduler.grade(plan, find_submissions(folder / "in").sources).results[
        "ada"
    ]
    assert result.counts and result.build and result.build.status == "ok", result
    return result


def without_real_clusters(lab):
    """A flawed store may or may not fail a test on real processes."""
    tests = (test for test in lab.tests if not test.name.startswith("Real"))
    return lab.with_tests(tests).with_divided_points()


@pytest.mark.parametrize("line", sampled(SUBMISSIONS, SUBMISSIONS[4], SUBMISSIONS[8]))
def test_no_correct_file_is_blamed(tmp_path, line):
    lab_id, *names = line.split()
    lab = without_real_clusters(LABS[lab_id])
    flawed: dict[str, str] = {}
    for name in names:
        flawed |= mutant.without_assertions(mutant.load(name))
    assert flawed.keys() <= set(lab.sources)
    texts = independent_files(lab) | flawed
    result = grade(tmp_path, lab, texts)
    blamed = {name for test in result.tests if test.rerun for name in test.rerun.files}
    assert not any(need.log for need in result.needs)
    assert blamed <= flawed.keys() and result.score < 100 and not result.out_of_time
    if is_thorough():
        hurried = grade(tmp_path, lab, texts, lab.limits.total_s // 10)
        assert hurried.score == result.score or hurried.out_of_time
