"""Tests the parser of answers.md on the ways in which students edit that file."""

import re
import textwrap
import time
from collections.abc import Callable
from dataclasses import replace
from random import Random

import pytest

from labs.course import questions
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, lab_of
from labs.course.questions import PROMPT, Answers, blank_file, is_blank, parse_answers

LAB = lab_of("lab2")
ASSIGNED = questions.assigned(LAB)
THREE = ["It took 84 ms.", "No", "W = 1.\n\n    cut 1 from 2\n\nSo R > 2."]


def filled(answers: list[str], lab: Lab = LAB) -> str:
    return questions.filled_file(lab, answers)


def parsed(text: str) -> list[str]:
    """Returns the three answers, and checks that there is no other text."""
    answers = parse_answers(LAB, text)
    assert not answers.unassigned and set(answers.by_question) <= set(ASSIGNED)
    return [answers.by_question.get(question, "") for question in ASSIGNED]


def headings(replacement: str) -> Callable[[str], str]:
    return lambda text: re.sub(r"(?m)^## Question (\d): (.*)", replacement, text)


def each_question(change: Callable[[str], str]) -> Callable[[str], str]:
    def edit(text: str) -> str:
        for question in ASSIGNED:
            text = text.replace(question.text, change(question.text))
        return text

    return edit


def reordered(text: str) -> str:
    top, one, two, three = re.split(r"(?m)^(?=## Question)", text)
    return top + three + one + two


EDITS: dict[str, Callable[[str], str]] = {
    "none": lambda text: text,
    "CRLF and BOM": lambda text: "\ufeff" + text.replace("\n", "\r\n"),
    "CR": lambda text: text.replace("\n", "\r"),
    "level 1": headings(r"# Question \1: \2"),
    "level 4": headings(r"#### Question \1 - \2 ####"),
    "bold": headings(r"**QUESTION \1.** \2"),
    "underlined": headings(r"Question \1: \2\n-------"),
    "title only": headings(r"\2"),
    "number only": headings(r"## Q\1"),
    "wrong numbers": headings(r"## Question 1: \2"),
    "no headings": headings(""),
    "no questions": each_question(lambda _: ""),
    "no prompts": lambda text: text.replace(PROMPT, ""),
    "answer after the prompt": lambda text: text.replace(f"{PROMPT}\n", f"{PROMPT} "),
    "rewrapped": each_question(lambda text: textwrap.fill(text, 60)),
    "one line": each_question(lambda text: " ".join(text.split())),
    "quoted": each_question(lambda text: textwrap.indent(text, "> ")),
    "shortened": each_question(lambda text: text.split("\n\n")[-1]),
    "reordered": reordered,
    "no introduction": lambda text: text[text.index("## Question") :],
}


@pytest.mark.parametrize("edit", EDITS)
def test_edits_outside_the_answers_change_nothing(edit: str) -> None:
    assert parsed(EDITS[edit](filled(THREE))) == THREE
    assert parsed(EDITS[edit](blank_file(LAB))) == ["", "", ""]


@pytest.mark.parametrize(
    "label",
    ["Question {}\n", "## Question {}: ", "Q{}: ", "Answer {})\n", "# {}\n", "{}. "],
)
def test_a_file_written_from_scratch(label: str) -> None:
    text = "\n\n".join(label.format(i + 1) + THREE[i] for i in (1, 0, 2))
    assert parsed(text) == THREE


def test_numbered_answers_after_the_blank_file() -> None:
    added = "".join(f"Question {i}:\n{text}\n" for i, text in enumerate(THREE, 1))
    assert parsed(blank_file(LAB) + added) == THREE


@pytest.mark.parametrize(
    "answer",
    [
        "## Results\n84 ms\n### 2. Second run\n42 ms",
        "1. First\n2. Second\n3. Third",
        "Q1: First\nQ2: Second",
        "Question 2 is related.\nQ = 1024",
        f"```\n## Question 2: {ASSIGNED[1].title}\n# 3\n```",
        f"Mine:\n\n    ## Question 3: {ASSIGNED[2].title}",
        "```\nThis block is never closed.",
        "## Last writer wins\nA put that fails",
        "Answer: 42\n**Answer:** 43",
        ASSIGNED[0].text.splitlines()[1],
        "?",
    ],
)
def test_an_answer_may_look_like_the_structure_of_the_file(answer: str) -> None:
    assert parsed(filled([answer, "", "Three"])) == [answer, "", "Three"]
    assert parsed(filled([answer] * 3)) == [answer] * 3


def test_reworded_text_is_kept() -> None:
    line = ASSIGNED[1].text.splitlines()[1]
    text = filled(THREE).replace(line, f"{line} (my note)")
    text = text.replace(ASSIGNED[2].title, "My title")
    one, two, three = parsed(text)
    assert one == THREE[0]
    assert two.split() == f"{line} (my note) {THREE[1]}".split()
    assert three.split() == f"My title {THREE[2]}".split()


def test_text_without_a_question_is_unassigned() -> None:
    assert parse_answers(LAB, "Just an essay.") == Answers({}, "Just an essay.")
    assert parse_answers(LAB, "By me\n" + filled(THREE)).unassigned == "By me"
    assert parse_answers(LAB, "") == Answers()


def test_a_file_for_other_parts_keeps_its_questions() -> None:
    other = replace(LAB, parts=LAB.parts[:1])
    assert questions.assigned(other)[1:] != ASSIGNED[1:]
    answers = parse_answers(LAB, filled(THREE, other))
    assert answers == Answers(dict(zip(questions.assigned(other), THREE)))


def test_a_file_for_another_lab_is_unassigned() -> None:
    text = filled(THREE, lab_of("lab3"))
    without_title = text.partition("\n")[2]
    for variant in text, without_title, headings(r"Q\1")(text):
        answers = parse_answers(LAB, variant)
        assert not answers.by_question
        assert all(answer in answers.unassigned for answer in THREE)
    assert parse_answers(LAB, text).other_lab == "lab3"
    assert parse_answers(LAB, blank_file(lab_of("lab3"))) == Answers(other_lab="lab3")


def test_a_file_with_two_labs() -> None:
    text = filled(["a", "b", "c"], lab_of("lab1")) + filled(THREE)
    assert parse_answers(LAB, text).by_question == dict(zip(ASSIGNED, THREE))


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_only_an_untouched_file_is_blank(lab: Lab) -> None:
    text = blank_file(lab)
    assert is_blank(text) and is_blank(EDITS["CRLF and BOM"](text))
    assert not is_blank(text + "?") and not is_blank("")
    assert parse_answers(lab, text.partition("\n")[2]) == Answers()


def test_random_edits_lose_no_text() -> None:
    random = Random(1)
    blank = blank_file(LAB).splitlines() + blank_file(lab_of("lab1")).splitlines()[:9]
    prefixes = ["", "## ", "Q2: ", "1. ", "```", "    ", "Answer: ", "## Question 3 "]
    for _ in range(300):
        lines = [line for line in blank if random.random() < 0.8]
        own = [f"own{i}x" for i in range(8)]
        for word in own:
            index = random.randrange(len(lines))
            if random.random() < 0.5:
                lines[index] += f" {word}"
            else:
                lines.insert(index, random.choice(prefixes) + word)
        answers = parse_answers(LAB, "\n".join(lines))
        shown = " ".join([*answers.by_question.values(), answers.unassigned])
        assert [shown.count(word) for word in own] == [1] * len(own)


@pytest.mark.parametrize(
    "reply, hours, other_text",
    [
        ("", None, ""),
        (" 12", 12, ""),
        ("\r\n\r\nAbout 7,5 hours.", 7.5, ""),
        (" ~10-12h (mostly part B)", 11, "(mostly part B)"),
        (" 3 days", None, "3 days"),
        (" 1e999", None, "1e999"),
    ],
)
def test_hours_are_parsed(reply: str, hours: float | None, other_text: str) -> None:
    prompt = questions.HOURS_PROMPT
    answers = parse_answers(LAB, filled(THREE).replace(prompt, prompt + reply))
    assert (answers.hours, answers.unassigned.strip()) == (hours, other_text)
    assert list(answers.by_question.values()) == THREE
    only_hours = blank_file(LAB).replace(prompt, prompt + reply)
    assert is_blank(only_hours) == (not other_text)


def test_a_question_that_names_a_part_by_its_letter_is_recognized() -> None:
    lab = lab_of("lab4")
    text = filled(THREE, lab).replace("PART=outages", "PART=H")
    assert "PART=H" in text
    assert list(parse_answers(lab, text).by_question.values()) == THREE


@pytest.mark.parametrize(
    "piece", ["~", "`", " ", "#", "*", "answer", "## Question 1\n"]
)
def test_a_long_repetition_is_parsed_quickly(piece: str) -> None:
    text = piece * (200_000 // len(piece)) + "` end"
    started = time.process_time()
    found = parse_answers(lab_of("lab1"), text)
    assert time.process_time() - started < 3
    assert "".join([found.unassigned, *found.by_question.values()]).endswith("end")
