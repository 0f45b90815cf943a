"""Tests the question "Find the first wrong step", on real flawed stores."""

import json
from collections import Counter

import pytest

from grader.checkoffs import wrong_step
from grader.checkoffs.schedules import STORES
from grader.checkoffs.wrong_step import choose_flaw, flaws_of, store_runner
from grader.common.errors import GraderError
from labs.course import puzzles
from labs.course.lab import lab_of
from labs.framework.checkoff_questions.questions import PRACTICE_RUNS
from labs.framework.checkoff_questions.sheet import WrongStep

pytestmark = pytest.mark.parametrize("lab", list(map(lab_of, STORES)), ids=list(STORES))


def test_every_flaw_gives_varied_questions(lab, tmp_path, monkeypatch):
    reference = store_runner(lab, None, tmp_path)
    drawn: list[WrongStep] = []
    for flaw in flaws_of(lab.id):
        flawed = store_runner(lab, flaw, tmp_path)
        for _ in range(2):
            drawn.append(wrong_step.draw(flaw, len(drawn), flawed, reference))
    assert drawn[-1] == wrong_step.draw(flaw, len(drawn) - 1, flawed, reference)
    assert len({tuple(each.steps) for each in drawn}) == len(drawn)
    assert len({each.wrong for each in drawn}) >= 4
    assert all(1 < each.wrong < len(each.steps) for each in drawn)
    if lab.id == "lab4":  # a deletion on its own must not give the answer away
        correct = [step for each in drawn for step in each.steps[: each.wrong - 1]]
        assert any("deletes" in step and "handoff" not in step for step in correct)
    monkeypatch.setattr(wrong_step, "ATTEMPTS", 5)
    with pytest.raises(GraderError, match="no run exposes"):
        wrong_step.draw(flaw, 0, reference, reference)


def test_no_flaw_is_on_a_fifth_of_the_sheets(lab):
    assert max(Counter(choose_flaw(lab.id, n) for n in range(300)).values()) <= 60


def test_practice_runs_are_current_and_omit_the_puzzles(lab):
    public = [flaw for flaw in flaws_of(lab.id) if flaw.practice]
    runs = json.loads(PRACTICE_RUNS.read_bytes())[lab.id]
    assert {run["mistake"] for run in runs} == {flaw.mistake for flaw in public}
    secret = {puzzles.load(path).mutant for path in puzzles.paths(lab).values()}
    assert secret.isdisjoint(flaw.mutant for flaw in public)
