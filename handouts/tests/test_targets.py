"""Tests who sees the shop's cost targets, and when a run reaches one."""

import re

import pytest

from handouts.build import self_study_labs
from handouts.tests.course_packages import recommended
from handouts.tools import directives, model_answers, package
from labs.course import questions
from labs.course.short_path import COST_TARGETS, SPOILERS
from labs.experiments.lab5_targets import describe, has_passed_tests

LAB = self_study_labs()[4]
CLASSES = {name: lab for name, lab in recommended().items() if lab.id == LAB.id}


def card(cost, **changes):
    run = {"day": "full", "seed": "0x1", "real": False, "meets_goal": True}
    return run | {"figures": {"cost_ms": cost}} | changes


def unfolded(markdown):
    pattern = r"(?s)<details>(?:(?!<details>).)*?</details>"
    while (shorter := re.sub(pattern, "", markdown)) != markdown:
        markdown = shorter
    return " ".join(markdown.split())


@pytest.mark.parametrize(
    ("cost", "text"),
    [
        (5.01, "The first optional target is a cost of at most 5.0 ms."),
        (5.004, "The shop has reached target 1 of 3 (5.0 ms). The next target is 3.0"),
        (2.01, "The shop has reached target 2 of 3 (3.0 ms). The next target is 2.0"),
        (1.5, "The shop has reached target 3 of 3 (2.0 ms)."),
    ],
)
def test_the_best_target_is_named(cost, text):
    assert describe(card(cost), COST_TARGETS, is_tested=True).startswith(text)
    assert "reached" not in describe(card(cost), COST_TARGETS, is_tested=False)


@pytest.mark.parametrize(
    "change",
    [{"day": "crashes"}, {"seed": "0x2"}, {"real": True}, {"meets_goal": False}],
)
def test_only_the_default_day_counts(change):
    assert describe(card(1.5, **change), COST_TARGETS, is_tested=True) == ""


def test_only_the_files_that_were_tested_count(tmp_path):
    sums, passed = tmp_path / "lab5/sums", tmp_path / "finished/lab5-test"
    for path in (sums, passed):
        path.parent.mkdir()
    sums.write_text("1 10 starter/shop.c\n")
    assert not has_passed_tests(tmp_path)
    passed.write_text(sums.read_text())
    sums.write_text("1 10 starter/shop.c\n3 30 build/reference/cart.o\n")
    assert has_passed_tests(tmp_path)
    for text in ("2 10 starter/shop.c", "1 10 starter/shop.c\n4 9 starter/shop_a.h"):
        sums.write_text(text)
        assert not has_passed_tests(tmp_path)


@pytest.mark.parametrize("name", CLASSES)
def test_a_class_has_no_targets(name):
    lab = CLASSES[name]
    assert "cost_targets_lab5 :=\n" in package.public_variables(lab)
    assert not re.search("#targets|target \\d|first evening", directives.expand(lab))
    assert "#targets" not in questions.blank_file(lab)
    assert describe(card(1.5), (), is_tested=True) == ""


def test_a_self_learner_sees_the_numbers_but_no_hints():
    handout = directives.expand(LAB)
    assert all(f"at most {ms} ms" in unfolded(handout) for ms in COST_TARGETS)
    spoilers = [each for each in questions.assigned(LAB) if each.title in SPOILERS]
    assert len(spoilers) == len(SPOILERS)
    assert all(each.text in handout for each in spoilers)
    for text in handout, model_answers.markdown(LAB), questions.blank_file(LAB):
        assert not re.search("N ?= ?2|share calls|shop_read_replicas", unfolded(text))
