"""Tests that seeds defeat hard-coded answers and keep grading reproducible."""

from pathlib import Path

import pytest

from grader.report.pages import leaderboard
from grader.results import seeds
from grader.results.result import Measure
from grader.scores.class_results import row
from grader.tests.support.course import Course

GIVEN = "0x0000000000000007"


@pytest.mark.parametrize("given", [None, GIVEN])
def test_hard_coded_answers_for_a_known_seed_gain_nothing(
    course: Course, given: str | None
) -> None:
    """Hard-coding the answers changes the file, and therefore the inputs. This also
    holds on Gradescope, where the package may contain a seed (`given`)."""
    if given is not None:
        seeds.save(course.out, seeds.Seeds(given, "key"))
    course.add_submission("ada", "Ring.Finds fail")
    course.grade()
    shown = course.result("ada").seed
    # The student resubmits twice, each time hard-coding the seed from the last report.
    for _ in range(2):
        course.add_submission("ada", f"Ring.Finds knows {shown}")
        course.grade()
        ada = course.result("ada")
        assert (ada.score, ada.seed == shown, ada.seed == given) == (60, False, False)
        shown = ada.seed
    course.add_submission("bob", f"Ring.Finds knows {shown}")
    course.add_submission("cyd", "Ring.Opens fail")
    course.grade()
    assert course.result("bob").score == 60
    assert len({course.result(name).seed for name in ("ada", "bob", "cyd")}) == 3


def test_regrading_a_submission_reuses_its_seed(course: Course) -> None:
    course.add_submission("ada")
    course.grade()
    before = course.result("ada").seed
    course.grade(again=True)
    assert course.result("ada").seed == before


def test_students_keep_their_inputs_when_tests_change(course: Course) -> None:
    """Late submissions also run the same race as earlier ones."""
    for name in ("bob", "cyd"):
        course.add_submission(name, f"Ring.Finds race\n# {name}")
    course.grade()
    before = [course.result(name).seed for name in ("bob", "cyd")]
    race = course.result("bob").tests[1].message
    assert race.startswith("race 0x")
    for change in ("kit/allowed-symbols.txt", "judge/lab1-hidden"):
        with (course.root / change).open("a") as text:
            text.write("# a reworded message\n")
        course.add_submission("ada", f"Ring.Finds race\n# {change}")
        assert course.grade().skipped == 0
        assert [course.result(name).seed for name in ("bob", "cyd")] == before
        assert {course.result(n).tests[1].message for n in ("ada", "bob")} == {race}
        assert course.grade().skipped == 3
    course.grade(seed=GIVEN)
    assert course.result("ada").seed == GIVEN
    course.grade()
    assert course.result("ada").seed != GIVEN


def test_an_explicit_seed_applies_to_all_submissions(course: Course) -> None:
    for name in ("ada", "bob"):
        course.add_submission(
            name, f"Ring.Finds knows {GIVEN}\nRing.Opens slow 0\n# {name}"
        )
    course.grade(seed=GIVEN)
    for name in ("ada", "bob"):
        assert (course.result(name).seed, course.result(name).score) == (GIVEN, 70)


def test_the_plugin_and_the_scheduler_use_the_same_seed(course: Course) -> None:
    folder = course.add_submission("ada")
    course.grade()
    output = course.pytest(f"--submission={folder}").stdout
    assert f"seed: {course.result('ada').seed} " in output


def test_all_submissions_run_the_same_race(course: Course) -> None:
    """Rankings require a common race. A different seed produces a different race."""

    def race(name: str) -> str:
        test = course.result(name).test("Ring.Finds")
        assert test is not None and test.message.startswith("race 0x")
        return test.message

    course.add_submission("ada", "Ring.Finds race")
    course.add_submission("bob", "Ring.Finds race\nRing.Opens fail")
    course.grade()
    first = race("ada")
    assert race("bob") == first and course.result("ada").seed not in first
    course.grade(seed=GIVEN)
    assert race("ada") == race("bob") != first


def test_submissions_with_one_grading_seed_share_a_leaderboard(
    course: Course, tmp_path: Path
) -> None:
    measure = Measure("Time", "ms", 5, "least")
    rows = []
    for name in ("ada", "bob"):
        course.add_submission(name, f"Ring.Opens slow 0\n# {name}")
    course.grade()
    for name in ("ada", "bob"):
        result = course.result(name)
        result.tests[0].measures = (measure,)
        rows.append(row(course.lab, result))
    (board,) = leaderboard.rank(rows)
    assert [path.who for path in board.places] == ["ada", "bob"]
    # A result that used the default grading seed directly is ranked on the same board.
    rows[0].results[0].seed = rows[0].results[0].grading_seed
    assert len(leaderboard.rank(rows)) == 1
    # A design that has lost writes is not ranked.
    rows[0].results[0].tests[1].harm = "lost write"
    assert [place.who for place in leaderboard.rank(rows)[0].places] == ["bob"]
