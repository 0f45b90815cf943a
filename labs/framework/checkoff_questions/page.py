"""Renders sheets and answer keys as self-contained HTML, one printed page each."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from html import escape
from pathlib import Path

from labs.framework.checkoff_questions.sheet import CodeQuestion, Question, Sheet

STYLE = Path(__file__).with_name("page.css")
TEXT_MAX = 160  # limits text from a student's code, so that a key fits on its page
INSTRUCTIONS = (
    "Predict what your own code does, and explain why. You may read it and the "
    "headers, but not run anything."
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


def _listing(code: CodeQuestion, context: bool) -> str:
    lines = []
    for number, line in enumerate(code.lines, code.first_line):
        text = f"{number:4}  {_printable(line.expandtabs(4))}"
        if number in code.removed:
            lines.append(f"<mark>▶{text}</mark>")
        elif context:
            lines.append(f" {text}")
    return "<pre>" + "\n".join(lines) + "</pre>"


def _code_heading(number: int, code: CodeQuestion) -> str:
    return f"<h2>{number}. {_short(code.function)} in {_short(code.file)}</h2>"


def _ask_code(number: int, code: CodeQuestion) -> str:
    return (
        f'<section class="code">{_code_heading(number, code)}<p class="ask">What would '
        f"go wrong without {_marked_lines(code)}? Describe a situation that shows it."
        f"</p>{_listing(code, context=True)}</section>"
    )


def _answer_code(number: int, code: CodeQuestion) -> str:
    return (
        f'<section class="code">{_code_heading(number, code)}'
        f"{_listing(code, context=False)}<p>Without {_marked_lines(code)}, "
        f"<b>{escape(code.test)}</b> fails. Accept any other real consequence too.</p>"
        f"<pre>{_printable(code.failure)}</pre></section>"
    )


def _page(
    sheet: Sheet,
    kind: str,
    remark: str,
    show_question: Callable[[int, Question], str],
    show_code: Callable[[int, CodeQuestion], str],
) -> str:
    parts = [
        f"<header><h1>{_short(sheet.student)}</h1>"
        f"<span>{kind} · {escape(sheet.lab)} · {sheet.serial}</span></header>",
        f'<p class="notice">{escape(sheet.notice)}</p>' if sheet.notice else "",
        f"<p>{remark}</p>" if remark else "",
        *(show_question(*numbered) for numbered in enumerate(sheet.questions, 1)),
        show_code(len(sheet.questions) + 1, sheet.code) if sheet.code else "",
    ]
    return "<article>\n" + "\n".join(filter(None, parts)) + "\n</article>"


def sheet_page(sheet: Sheet, title: str = "Check-off") -> str:
    remark = "" if sheet.notice else INSTRUCTIONS
    return _page(sheet, title, remark, _ask, _ask_code)


def key_page(sheet: Sheet) -> str:
    differs = any(question.reference for question in sheet.questions)
    remark = DIFFERENCES if differs else ""
    return _page(sheet, "ANSWER KEY", remark, _answer, _answer_code)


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
