"""Grades independent correct designs together with one or two mutants, and checks that
only the mutants' files are blamed. A different design leads to different schedules, so
replacing a correct file can make a test miss a bug."""

import pytest

from grader.tests.support.real_submissions import (
    LABS,
    grade,
    independent_files,
    without_real_clusters,
)
from tests.thorough import is_thorough, sampled
from tests.verdicts.mutants import mutant

pytestmark = pytest.mark.thorough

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


@pytest.mark.parametrize("line", sampled(SUBMISSIONS, SUBMISSIONS[4]))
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
