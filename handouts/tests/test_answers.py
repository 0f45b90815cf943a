"""Checks the written questions, and that exam questions, model answers and rubrics stay
out of the handouts and packages."""

import html
import re
from dataclasses import replace
from itertools import combinations
from pathlib import Path

import pytest

from handouts.build import self_study_labs
from handouts.tools import package
from handouts.tools.directives import HandoutError
from labs.course import questions, short_path
from labs.course.errors import UserError
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import all_labs, lab_of

LABS = all_labs()
WITH_QUESTIONS = [lab for lab in LABS if questions.pool(lab)]
each_lab = pytest.mark.parametrize("lab", WITH_QUESTIONS, ids=lambda lab: lab.id)
ITEM = re.compile(r"^\d+\. (.*?)(?=^\d+\. |\Z)", re.MULTILINE | re.DOTALL)


@pytest.mark.parametrize("lab", LABS, ids=[lab.id for lab in LABS])
def test_questions_and_answers_are_not_in_the_handout(lab: Lab) -> None:
    answers = lab.root / f"grader/answers/{lab.id}.md"
    if not answers.exists():
        pytest.skip("This lab has no questions.")
    text = answers.read_text("utf-8").partition("\n## Exam questions\n")[2]
    handout = " ".join((lab.root / lab.handout).read_text("utf-8").split())
    items = [" ".join(item.split()) for item in ITEM.findall(text)]
    assert len(items) >= 5
    for item in items:
        question = re.match(r"\*\*(.+?)\*\* (.*)", item)
        assert question and "?" in question[1], f"not a question: {item[:60]}"
        assert question[1] not in handout
        assert question[2] not in handout


@each_lab
def test_every_selection_of_parts_has_three_questions(lab: Lab) -> None:
    for count in range(1, len(lab.parts) + 1):
        for parts in combinations(lab.parts, count):
            found = questions.assigned(replace(lab, parts=parts))
            assert len(found) == 3
            assert all(q.parts <= {part.id for part in parts} for q in found)
            assert re.search(r"make (scenario|figures|measure)", found[0].text)


@each_lab
def test_some_selection_uses_each_question(lab: Lab) -> None:
    for question in questions.pool(lab):
        parts = tuple(part for part in lab.parts if part.id in question.parts)
        assert question in questions.assigned(replace(lab, parts=parts))
        assert len(question.rubric) == 2


@pytest.mark.parametrize("lab", self_study_labs(), ids=lambda lab: lab.id)
def test_a_self_learner_gets_three_questions_about_the_path(lab: Lab) -> None:
    found = questions.assigned(lab)
    needed = {lab.part_name(part) for each in found for part in each.parts}
    assert len(found) == 3 and needed <= set(short_path.PATH[lab.id])


def test_titles_and_first_words_identify_a_question() -> None:
    found = questions.of_all_labs(ROOT)
    titles = {questions.words(each.title) for each in found}
    starts = {
        tuple(questions.words(each.text).split()[: questions.FIRST_WORDS])
        for each in found
    }
    assert len(titles) == len(starts) == len(found) > 0


def test_a_malformed_question_is_reported(tmp_path: Path) -> None:
    path = tmp_path / "grader/answers/lab1.md"
    path.parent.mkdir(parents=True)
    path.write_text("## Written questions\n\n### Why\n\nParts: any\n\nWhy not?\n")
    with pytest.raises(UserError, match="lab1.md: the question 'Why' needs"):
        questions.of_all_labs(tmp_path)


@each_lab
def test_a_leaked_model_answer_or_rubric_is_detected(lab: Lab) -> None:
    question = questions.pool(lab)[0]
    for secret in (question.model_answer, *question.rubric):
        rewrapped = "\n * ".join(secret.split())
        page = re.sub(r"`(.*?)`", r"<code>\1</code>", html.escape(secret))
        for name, text in ("tests/x.h", rewrapped), ("handouts/x.html", page):
            with pytest.raises(HandoutError, match=f"{name} .* grader/answers/"):
                package.check_nothing_leaks(lab_of("lab1"), {name: text.encode()})
