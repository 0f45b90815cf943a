"""Checks that the instructors' exam questions and answers stay out of the handouts."""

import re

import pytest

from labs.course.lab import Lab, all_labs

LABS = all_labs()
ITEM = re.compile(r"^\d+\. (.*?)(?=^\d+\. |\Z)", re.MULTILINE | re.DOTALL)


@pytest.mark.parametrize("lab", LABS, ids=[lab.id for lab in LABS])
def test_questions_and_answers_are_not_in_the_handout(lab: Lab) -> None:
    answers = lab.root / f"grader/answers/{lab.id}.md"
    if not answers.exists():
        pytest.skip("This lab has no questions.")
    text = answers.read_text("utf-8")
    handout = " ".join((lab.root / lab.handout).read_text("utf-8").split())
    items = [" ".join(item.split()) for item in ITEM.findall(text)]
    assert len(items) >= 5
    for item in items:
        question = re.match(r"\*\*(.+?)\*\* (.*)", item)
        assert question and "?" in question[1], f"not a question: {item[:60]}"
        assert question[1] not in handout
        assert question[2] not in handout
