"""Renders sheets and answer keys as self-contained HTML, one printed page each."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from html import escape
from pathlib import Path

from labs.framework.checkoff_questions.sheet import (
    CodeQuestion,
    Question,
    Sheet,
    WrongStep,
)

STYLE = Path(__file__).with_name("page.css")
TEXT_MAX = 160  # limits text from a student's code, so that a key fits on its page
INSTRUCTIONS = (
    "Predictions are about your own code. You may read the headers, but not read or "
    "run your code."
)
RUN_RULES = (
    "This store has one bug. The steps list every change to the key. Messages can be "
    "lost, delayed or duplicated, so a missed update or a pending request is no error."
)
DIFFERENCES = (
    "A prediction is right if it matches what the student's code does. If the "
    "reference differs, ask why: the cause is a bug or a choice that the header allows."
)
FOR_A_CORRECT_SOLUTION = "Your code fails here. Answer for a correct solution."


def _printable(text: str) -> str:
    return escape("".join(c if c.isprintable() or c == "\n" else "?" for c in text))


def _short(text: str) -> str:
    text = " ".join(text.split())
    return _printable(text if len(text) <= TEXT_MAX else text[:TEXT_MAX] + "…")


def _question(number: int, question: Question, body: str) -> str:
    return (
        f'<section class="scenario"><figure>{question.prediction.picture}</figure>'
        f"<div><h2>{number}. {escape(question.title)}</h2>{body}</div></section>"
    )


def _ask(number: int, question: Question) -> str:
    prediction = question.prediction
    body = f"<p>{escape(prediction.setting)}</p>"
    if question.failure:
        body += f"<p><i>{FOR_A_CORRECT_SOLUTION}</i></p>"
    body += f'<p class="ask">{escape(prediction.ask)}</p>'
    return _question(number, question, body)


def _answer(number: int, question: Question) -> str:
    prediction = question.prediction
    body = f"<p>{escape(prediction.ask)}</p>"
    body += f'<p class="answer">{_short(prediction.answer)}</p>'
    if question.reference:
        body += f'<p class="reference">Reference: {_short(question.reference)}</p>'
    if question.failure:
        body += (
            "<p><i>This is the reference's answer. The student's code failed: "
            f"{_short(question.failure)}</i></p>"
        )
    return _question(number, question, f"{body}<p>{escape(question.rule)}</p>")


def _marked_lines(code: CodeQuestion) -> str:
    first, last = code.removed[0], code.removed[-1]
    return f"line {first}" if first == last else f"lines {first} to {last}"


def _listing(code: CodeQuestion, is_key: bool) -> str:
    lines = []
    for number, (line, bare) in enumerate(
        zip(code.lines, code.bare_lines), code.first_line
    ):
        text = f"{number:4}  {_printable(line if is_key else bare)}"
        if number not in code.removed:
            lines += [f" {text}"] if bare.strip() else []
        elif is_key:
            lines.append(f"<mark>▶{text}</mark>")
        elif number == code.removed.start:
            lines.append(f"<mark>▶      missing: {_marked_lines(code)}</mark>")
    return "<pre>" + "\n".join(lines) + "</pre>"


def _code_section(number: int, code: CodeQuestion, body: str) -> str:
    return (
        f'<section class="missing"><h2>{number}. What is missing from '
        f"{_short(code.function)} in {_short(code.file)}?</h2>{body}</section>"
    )


def _ask_code(number: int, code: CodeQuestion) -> str:
    body = (
        f'{_listing(code, is_key=False)}<pre class="story">{_printable(code.story)}'
        '</pre><p class="ask">What did the missing code do, and why does this run fail '
        "without it?</p>"
    )
    return _code_section(number, code, body)


def _answer_code(number: int, code: CodeQuestion) -> str:
    body = (
        f"{_listing(code, is_key=True)}<p>Give half for the effect of the marked code, "
        "in any words, and half for linking it to this failure of "
        f"<b>{escape(code.test)}</b>.</p><pre>{_printable(code.failure)}</pre>"
    )
    return _code_section(number, code, body)


def _run_section(number: int, body: str) -> str:
    heading = f"<h2>{number}. Find the first wrong step</h2>"
    return f'<section class="run">{heading}{body}</section>'


def _ask_run(number: int, run: WrongStep) -> str:
    steps = "".join(f"<li>{escape(step)}</li>" for step in run.steps)
    body = (
        f'<p>{escape(run.setting)} {RUN_RULES}</p><ol>{steps}</ol><p class="ask">'
        "Circle the first step that a correct store cannot take. Which guarantee is "
        "broken, and what is the repair?</p>"
    )
    return _run_section(number, body)


def _answer_run(number: int, run: WrongStep) -> str:
    body = (
        f'<p class="answer step">Step {run.wrong}. {escape(run.mistake)}</p>'
        f"<p><i>{escape(run.steps[run.wrong - 1])}</i></p>"
        f"<p><b>Guarantee.</b> {escape(run.guarantee)}</p>"
        f"<p><b>Repair.</b> {escape(run.repair)}</p>"
        "<p>Give a third each for the step, the guarantee and any repair that prevents "
        "this step. A correct description of the violation counts as naming the "
        "guarantee. A later step earns nothing, even if the harm shows there.</p>"
    )
    return _run_section(number, body)


def _page(
    sheet: Sheet,
    kind: str,
    remark: str,
    show_question: Callable[[int, Question], str],
    show_code: Callable[[int, CodeQuestion], str],
    show_run: Callable[[int, WrongStep], str],
) -> str:
    run, number = sheet.wrong_step, len(sheet.questions) + 1
    parts = [
        f"<header><h1>{_short(sheet.student)}</h1>"
        f"<span>{kind} · {escape(sheet.lab)} · {sheet.serial}</span></header>",
        f'<p class="notice">{escape(sheet.notice)}</p>' if sheet.notice else "",
        f"<p>{remark}</p>" if remark else "",
        *(show_question(*numbered) for numbered in enumerate(sheet.questions, 1)),
        show_run(number, run) if run else "",
        show_code(number + bool(run), sheet.code) if sheet.code else "",
    ]
    return "<article>\n" + "\n".join(filter(None, parts)) + "\n</article>"


def sheet_page(sheet: Sheet, title: str = "Check-off") -> str:
    remark = "" if sheet.notice else INSTRUCTIONS
    return _page(sheet, title, remark, _ask, _ask_code, _ask_run)


def key_page(sheet: Sheet) -> str:
    differs = any(question.reference for question in sheet.questions)
    remark = DIFFERENCES if differs else ""
    return _page(sheet, "ANSWER KEY", remark, _answer, _answer_code, _answer_run)


def with_notice(page: str, notice: str) -> str:
    """Adds a notice below the header of a rendered page, unless the notice is empty."""
    box = f'\n<p class="notice">{escape(notice)}</p>' if notice else ""
    return page.replace("</header>", f"</header>{box}", 1)


def document(kind: str, subject: str, pages: Iterable[str]) -> str:
    """Combines rendered pages. `kind` is "sheets" or "keys"."""
    title = "Answer key" if kind == "keys" else "Questions"
    return "\n".join(
        [
            '<!DOCTYPE html>\n<html lang="en">\n<meta charset="utf-8">',
            '<meta name="viewport" content="width=device-width, initial-scale=1">',
            f"<title>{title} · {_short(subject)}</title>",
            f"<style>\n{STYLE.read_text('utf-8')}</style>",
            f'<body class="{kind}">',
            *pages,
            "</body>\n</html>\n",
        ]
    )


def render_sheets(sheets: Sequence[Sheet]) -> str:
    pages = (sheet_page(sheet, "Questions") for sheet in sheets)
    return document("sheets", sheets[0].lab, pages)


def render_keys(sheets: Sequence[Sheet]) -> str:
    return document("keys", sheets[0].lab, map(key_page, sheets))
