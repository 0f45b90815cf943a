"""Assembles a self-learner's page of model answers from the instructors' keys.

The page omits the rubrics and the exam questions.
"""

import re

from handouts.tools import directives
from labs.course import questions
from labs.course.lab import Lab, Question

INTRODUCTION = """\
---
title: "{label}"
subtitle: "Model answers"
---

Work through [the lab]({id}.html) before you read this page. The numbers come from the
reference solution in `labs/solution/`, so yours may differ slightly."""
SECTION = re.compile(r"(?ms)^## ([^\n]+)\n(.*?)(?=^## |\Z)")
FIGURE_KEY = re.compile(r"(?ms)^\*\*(\d+\.\d+) (.*?)(?=^\*\*\d+\.\d+ |^#|\Z)")


def keys(lab: Lab, name: str) -> str:
    path = lab.root / questions.FOLDER / f"{name}.md"
    return directives.fill_file(lab, path) if path.is_file() else ""


def figure_keys(lab: Lab) -> list[str]:
    """Returns the keys of the exercises that are on the lab's figure page."""
    page = lab.root / f"labs/experiments/{lab.id}-page.html"
    text = directives.fill_file(lab, page) if page.is_file() else ""
    return [
        key[0]
        for key in FIGURE_KEY.finditer(keys(lab, "figures"))
        if f"Exercise&nbsp;{key[1]}." in text
    ]


def answered(lab: Lab, question: Question) -> str:
    text = f"{question.text}\n\n**Model answer.** {question.model_answer}"
    if questions.is_folded(lab, question):
        text = directives.folded("This contains hints for the optional targets", text)
    return f"## {question.title}\n\n{text}"


def markdown(lab: Lab) -> str:
    sections = dict(SECTION.findall(keys(lab, lab.id)))
    sections.pop("Exam questions", None)
    sections["Written questions"] = "\n\n".join(
        answered(lab, each) for each in questions.assigned(lab)
    )
    sections["Exercises on the figure page"] = "\n\n".join(figure_keys(lab))
    blocks = [f"# {title}\n\n{text}" for title, text in sections.items() if text]
    return "\n\n".join([INTRODUCTION.format(label=lab.label, id=lab.id), *blocks])
