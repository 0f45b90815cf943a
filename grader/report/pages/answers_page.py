"""Writes answers.html, which shows a class's written answers question by question, next
to the model answer and the rubric."""

import os
from base64 import b64encode
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from statistics import median
from urllib.parse import unquote

from markdown_it import MarkdownIt
from markupsafe import Markup

from grader.common.errors import StoreError
from grader.common.text import format_names, visible
from grader.common.working_folder import WorkingFolder
from grader.decisions import marks
from grader.intake.answers_file import NOT_KEPT_HASH
from grader.report.pages.marks_table import table_to_paste
from grader.report.pages.page_commands import command
from grader.report.pages.templating import render
from grader.results import file_store
from grader.results.result import Result, write_shared
from grader.scores import stale_marks
from grader.scores.entries import Entry, LabResults, Row
from grader.scores.stored_answers import answer_code, answers_of, inert_name
from labs.course import questions
from labs.course.lab import Lab, Question
from labs.course.questions import Answers

NAME = "answers.html"
ATTACHMENTS = "attachments"  # the folder with the files that the page links to
# Browsers run no scripts and load no resources for an SVG that is a background image.
SVG_VIEWER = (
    b'<!doctype html><html style="height: 100%%; background: white center / contain '
    b'no-repeat url(data:image/svg+xml;base64,%s)"><title>Attachment</title>'
)
PICTURES = ".png", ".jpg", ".jpeg", ".gif", ".webp", ".bmp", ".svg.html"
# Raw HTML, links and images stay as typed, so the output contains no addresses.
MARKDOWN = MarkdownIt("js-default").disable(["link", "autolink", "image", "reference"])
MAX_MARKDOWN = 20_000  # limits the characters and table cells, and thus the parse time


@dataclass(frozen=True)
class AnswersLink:
    """The overview's link to one lab's page."""

    lab: Lab
    link: str  # the page's path, relative to the overview
    hours: Sequence[float] = ()  # the time that each student or group reports

    @property
    def median_hours(self) -> float:
        return median(self.hours)


@dataclass
class Author:
    """A student, or a group that submitted together."""

    rows: list[Row]
    entries: list[Entry]  # each student's entry for the lab
    source: Result | None  # the submission with the written work, if there is one
    answers: Answers = field(default_factory=Answers)
    note: str = ""
    # Whether the file has text that is not shown under the course's three questions.
    has_other_text: bool = False
    links: dict[str, str] = field(default_factory=dict)  # attachments' paths, by name
    problems: list[str] = field(default_factory=list)  # with attachments
    stale: set[str] = field(default_factory=set)  # the tables with an outdated mark

    @property
    def name(self) -> str:
        return "; ".join(row.name for row in self.rows)

    def pictures(self, answer: str) -> dict[str, str]:
        """Returns links to the pictures that `answer` references, and to those that no
        answer references."""
        everything = unquote("\n".join(self.answers.by_question.values()))
        return {
            name: link
            for name, link in self.links.items()
            if link.lower().endswith(PICTURES)
            and (name in unquote(answer) or name not in everything)
        }

    def mark(self, table: str) -> str:
        """Describes the mark so far. A group has several if its members' differ."""
        own = (m for entry in self.entries for m in entry.marks if m.table == table)
        text = "; ".join(dict.fromkeys(replace(m, value=m.typed).text for m in own))
        return f"mark again; was {text}" if table in self.stale else text


@dataclass(frozen=True)
class Section:
    question: Question
    answered: list[Author]
    attached: list[Author]  # their answers may be in their attachments
    unanswered: list[Author]
    table: str  # the name of the question's table of marks
    to_paste: str


def _authors(rows: Sequence[Row], index: int) -> list[Author]:
    """Lists each group once, or once per file if its members submitted different
    answers."""
    teams: dict[str, list[Row]] = {}
    for row in rows:
        if row.entries[index].result is not None:
            teams.setdefault(row.entries[index].team, []).append(row)
    found = []
    for members in teams.values():
        entries = [row.entries[index] for row in members]
        by_hash = {
            (each.answers, *sorted(each.attachments.values())): each
            for each in (entry.written_work for entry in entries)
            if each
        }
        found += [Author(members, entries, source) for source in by_hash.values()]
        if not by_hash:
            found.append(Author(members, entries, None))
    return found


def _publish(folder: Path, name: str, digest: str) -> str:
    """Writes an inert copy of an attachment, unless it already has one. Returns the
    copy's path relative to `folder`."""
    parent = f"{ATTACHMENTS}/{digest[:16]}"
    if existing := next((folder / parent).glob("[!.]*"), None):
        return f"{parent}/{existing.name}"
    data = file_store.load(folder, digest)
    name = inert_name(name, data)
    if name.lower().endswith(".svg.txt"):
        name, data = name.removesuffix(".txt") + ".html", SVG_VIEWER % b64encode(data)
    write_shared(folder / parent / name, data)
    return f"{parent}/{name}"


def _link(author: Author, attachments: dict[str, str], folder: Path) -> None:
    lost = []
    for name, digest in attachments.items():
        if digest == NOT_KEPT_HASH:
            lost.append(name)
            continue
        try:
            author.links[name] = _publish(folder, name, digest)
        except StoreError as error:
            author.problems.append(f"{name}: {error}")
    if lost:
        author.problems.append(f"Not kept: {format_names(lost)}")


def _read(author: Author, lab_results: LabResults) -> None:
    if author.source is None:
        author.note = "no answers.md"
        return
    _link(author, author.source.attachments, lab_results.folder)
    try:
        text = answers_of(lab_results.folder, author.source) or ""
    except StoreError as error:
        author.note = str(error)
        return
    author.answers = answers = questions.parse_answers(lab_results.lab, text)
    others = set(answers.by_question) - set(questions.assigned(lab_results.lab))
    author.has_other_text = bool(others or answers.unassigned)
    if answers.other_lab:
        author.note = f"the file is for {answers.other_lab}"
    elif any(author.source is entry.newer for entry in author.entries):
        author.note = "from a newer submission that has no grade"


def _section(
    number: int, question: Question, authors: list[Author], index: int
) -> Section:
    answered = [each for each in authors if question in each.answers.by_question]
    rest = [each for each in authors if question not in each.answers.by_question]
    attached = [each for each in rest if each.links or each.problems]
    unanswered = [each for each in rest if not (each.links or each.problems)]
    table = f"{marks.WRITTEN}.{number}"
    rows = [row for each in answered + attached + unanswered for row in each.rows]
    codes: dict[str, str] = {}
    for author in authors:
        for row, entry in zip(author.rows, author.entries):
            # The members of a group may have submitted different files, or none.
            if (own := entry.written_work) is None:
                codes[row.student.file] = answer_code(question, Answers(), None)
            elif author.source and own.answers == author.source.answers:
                codes[row.student.file] = answer_code(question, author.answers, own)
    changed = {row.student.file for a in authors if table in a.stale for row in a.rows}
    to_paste = table_to_paste(table, len(question.rubric), rows, index, codes, changed)
    return Section(question, answered, attached, unanswered, table, to_paste)


def _markdown(text: str) -> Markup:
    """Renders untrusted Markdown. Text that is too large is shown as it was typed."""
    text = visible(text)
    if max(len(text), text.count("|") * text.count("\n")) > MAX_MARKDOWN:
        return Markup("<pre>{}</pre>").format(text)
    return Markup(MARKDOWN.render(text))


def write(
    lab_results: LabResults, rows: Sequence[Row], index: int, out: Path
) -> list[AnswersLink]:
    """Writes one lab's page. `index` is the lab's position in each row's entries.
    Returns one item, or none if nobody has submitted written work."""
    path = lab_results.folder / NAME
    authors = _authors(rows, index)
    if not any(author.source for author in authors):
        path.unlink(missing_ok=True)
        return []
    stale: dict[str, set[str]] = {}  # by team
    for mark in stale_marks.find(lab_results, [(r, r.entries[index]) for r in rows]):
        stale.setdefault(mark.row.entries[index].team, set()).add(mark.table)
    for author in authors:
        _read(author, lab_results)
        author.stale = stale.get(author.entries[0].team, set())
    assigned = questions.assigned(lab_results.lab)
    page = render(
        NAME,
        lab=lab_results.lab,
        authors=authors,
        assigned=assigned,
        sections=[
            _section(n, each, authors, index) for n, each in enumerate(assigned, 1)
        ],
        base=WorkingFolder.of(lab_results.course).description,
        report=command(lab_results, "report"),
        collect=command(lab_results, "sync" if lab_results.times else "collect"),
        markdown=_markdown,
    )
    write_shared(path, page.encode("utf-8"))
    files = (author.answers for author in authors)
    hours = [each.hours for each in files if each.hours and not each.other_lab]
    return [AnswersLink(lab_results.lab, os.path.relpath(path, out), hours)]
