"""Renders sheets and answer keys as self-contained HTML, one printed page each."""

from collections.abc import Iterable, Sequence
from html import escape
from pathlib import Path

from labs.framework.checkoff_questions.sheet import (
    CodeQuestion,
    FlawedRun,
    Question,
    Sheet,
)
from labs.framework.checkoff_questions.tables import table

STYLE = Path(__file__).with_name("page.css")
# Limits on text from students and their code, so that a page does not overflow.
TEXT_MAX, NAME_MAX = 160, 30
INSTRUCTIONS = (
    "Predictions are about your own code. You may read the headers, but not read or "
    "run your code."
)
MARKING = (
    "A boxed answer earns all of its points or none. Notation and the order within a "
    "set do not matter."
)
FOR_A_CORRECT_SOLUTION = "Your code fails here. Answer for a correct solution."


def _printable(text: str) -> str:
    return escape("".join(c if c.isprintable() or c == "\n" else "?" for c in text))


def _short(text: str, limit: int = TEXT_MAX) -> str:
    text = " ".join(text.split())
    return _printable(text if len(text) <= limit else text[:limit] + "…")


def _points(points: float) -> str:
    return f"{points:g} point{'' if points == 1 else 's'}"


def _heading(number: int, title: str, points: float) -> str:
    return f"<h2>{number}. {title} <span>{_points(points)}</span></h2>"


def _ask(question: Question) -> str:
    body = f"<p>{escape(question.prediction.setting)}</p>"
    if question.failure:
        body += f"<p><i>{FOR_A_CORRECT_SOLUTION}</i></p>"
    return f'{body}<p class="ask">{escape(question.prediction.ask)}</p>'


def _answer(question: Question) -> str:
    body = f"<p>{escape(question.prediction.ask)}</p>"
    body += f'<p class="answer">{_short(question.prediction.answer)}</p>'
    if question.reference:
        body += (
            '<p class="reference">Also accept the reference\'s answer: '
            f"{_short(question.reference)}</p>"
        )
    if question.failure:
        body += (
            "<p><i>This is the reference's answer. The student's code failed: "
            f"{_short(question.failure)}</i></p>"
        )
    return f"{body}<p>{escape(question.rule)}</p>"


def _prediction(number: int, question: Question, points: float, is_key: bool) -> str:
    body = _heading(number, escape(question.title), points)
    if is_key:
        return f'<section class="prediction">{body}{_answer(question)}</section>'
    body += _ask(question)
    figure = f"<figure>{question.prediction.figure}</figure>"
    return f'<section class="prediction"><div>{body}</div>{figure}</section>'


def _flawed_run(number: int, run: FlawedRun, points: float, is_key: bool) -> str:
    rows = [
        [*step, *(cell if is_key else "" for cell in state)]
        for step, state in zip(run.steps, run.states)
    ]
    blanks = "".join(
        f"<p>{escape(ask)}: <b>{escape(answer) if is_key else ''}</b></p>"
        for ask, answer in run.blanks.items()
    )
    parts = [
        _heading(number, "A flawed store", points),
        "" if is_key else f"<p>{escape(run.setting)}</p>",
        f"<p><b>The flaw: {escape(run.flaw)}</b></p>",
        table("The steps, and the state after each step", [run.headings, *rows]),
        "<p>The table is for notes. Only the boxes below count, for "
        f"{_points(points / len(run.blanks))} each.</p>",
        f'<div class="blanks">{blanks}</div>',
    ]
    return f'<section class="run">{"".join(parts)}</section>'


def _missing(number: int, code: CodeQuestion, points: float, is_key: bool) -> str:
    half, first = _points(points / 2), code.removed[0]
    if is_key:
        marked = code.removed
        body = (
            f"<p>Give {half} for the effect of the marked code (line {code.line}), "
            f"and {half} for explaining, not restating, this failure.</p>"
            f"<pre>{_printable(code.failure)}</pre>"
        )
    else:
        gap = "return 0; ◀ missing expression" if code.returns else "▶ missing code"
        marked = [first.removesuffix(first.lstrip()) + gap]
        body = (
            f'<p class="story">{_printable(code.story)}</p><p class="ask">What did the '
            f"missing code do, and why does the test fail without it? ({half} each)</p>"
        )
    lines = [
        *map(_printable, code.before),
        *(f"<mark>{_printable(line)}</mark>" for line in marked),
        *map(_printable, code.after),
    ]
    place = f"{_short(code.function, NAME_MAX)} in {_short(code.file, NAME_MAX)}"
    heading = _heading(number, f"What is missing from {place}?", points)
    listing = "\n".join(lines)
    return f'<section class="missing">{heading}<pre>{listing}</pre>{body}</section>'


def _page(sheet: Sheet, kind: str, remark: str, is_key: bool) -> str:
    details = " · ".join(
        f"{label}: {_short(text, 2 * NAME_MAX)}"
        for label, text in (("Login", sheet.login), ("Section", sheet.section))
        if text
    )
    parts = [
        f"<header><h1>{_short(sheet.student)}</h1>"
        f"<span>{kind} · {escape(sheet.lab)} · {sheet.serial}</span></header>",
        f'<p class="notice">{escape(sheet.notice)}</p>' if sheet.notice else "",
        f'<div class="student"><p>{"<br>".join(filter(None, (details, remark)))}</p>'
        f'<p class="total">Total: <span>of {sheet.points:g}</span></p></div>',
    ]
    for number, (item, points) in enumerate(sheet.items, 1):
        if isinstance(item, Question):
            parts.append(_prediction(number, item, points, is_key))
        elif isinstance(item, FlawedRun):
            parts.append(_flawed_run(number, item, points, is_key))
        else:
            parts.append(_missing(number, item, points, is_key))
    return '<article class="page">\n' + "\n".join(filter(None, parts)) + "\n</article>"


def sheet_page(sheet: Sheet, title: str = "Check-off") -> str:
    return _page(sheet, title, "" if sheet.notice else INSTRUCTIONS, is_key=False)


def key_page(sheet: Sheet) -> str:
    return _page(sheet, "ANSWER KEY", MARKING, is_key=True)


def with_notice(page: str, notice: str) -> str:
    """Adds a notice below the header of a rendered page, unless the notice is empty."""
    box = f'\n<p class="notice">{escape(notice)}</p>' if notice else ""
    return page.replace("</header>", f"</header>{box}", 1)


def document(kind: str, subject: str, pages: Iterable[str], style: str = "") -> str:
    """Combines rendered pages. `kind` is "sheets" or "keys". `style` is extra CSS."""
    title = "Answer key" if kind == "keys" else "Questions"
    return "\n".join(
        [
            '<!DOCTYPE html>\n<html lang="en">\n<meta charset="utf-8">',
            '<meta name="viewport" content="width=device-width, initial-scale=1">',
            f"<title>{title} · {_short(subject)}</title>",
            f"<style>\n{STYLE.read_text('utf-8')}{style}</style>",
            f'<body class="{kind}">\n<main>',
            *pages,
            "</main>\n</body>\n</html>\n",
        ]
    )


def render_sheets(sheets: Sequence[Sheet]) -> str:
    pages = (sheet_page(sheet, "Questions") for sheet in sheets)
    return document("sheets", sheets[0].lab, pages)


def render_keys(sheets: Sequence[Sheet]) -> str:
    return document("keys", sheets[0].lab, map(key_page, sheets))
