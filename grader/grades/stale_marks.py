"""Finds marks and typed scores whose basis has changed since they were given.

When the grader first sees a mark or a score, it records what the student had submitted
at that time. The record has one line for each, so that git can merge two copies.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from grader.common.errors import GraderError, StoreError
from grader.common.text import number
from grader.grades import adjustments, class_results, json_lines, marks
from grader.grades.class_results import Entry, LabResults, Row
from grader.results import file_store
from labs.course import questions
from labs.course.lab import Lab

NAME = "marked.jsonl"
SCORE = "score"  # stands in for the name of a table of marks


class Record(NamedTuple):
    student: str
    table: str
    value: float
    work: str  # the hash of the code or, for a written question, of answers.md
    attachments: str = ""  # their hashes
    context: str = ""  # the question's title, or the maximum that a score is out of
    wording: str = ""  # the hash of the question's text


def _identifiers(row: Row) -> list[str]:
    """Returns all of a student's identifiers, since a new roster can add some."""
    s = row.student
    return [each for each in (s.canvas, s.id, s.email, s.login, s.file) if each]


def _current(row: Row, entry: Entry) -> Iterator[Record]:
    who, code = _identifiers(row)[0], entry.result.submission if entry.result else ""
    if (score := entry.adjustment.score) is not None:
        yield Record(who, SCORE, score, code, "", number(score and entry.lab.points))
    attempts = filter(None, (entry.newer, entry.result, *reversed(entry.others)))
    written = next((r for r in attempts if r.answers or r.attachments), None)
    answers = written.answers if written else ""
    attachments = " ".join(sorted(written.attachments.values())) if written else ""
    for mark in entry.marks:
        if mark.value is not None and mark.table == marks.CHECKOFF:
            yield Record(who, mark.table, mark.value, code)
        elif mark.value is not None:
            basis = answers, attachments, *_question(entry.lab, mark.table)
            yield Record(who, mark.table, mark.value, *basis)


def _question(lab: Lab, table: str) -> tuple[str, str]:
    """Returns the title of a table's question, and the hash of its text."""
    for position, question in enumerate(questions.assigned(lab), 1):
        if table == f"{marks.WRITTEN}.{position}":
            return question.title, sha256(question.text.encode()).hexdigest()[:8]
    return "", ""


def load(out: Path) -> set[Record]:
    try:
        return {Record(*each) for each in json_lines.read(out / NAME)}
    except (ValueError, TypeError):
        raise GraderError(
            f"{out / NAME} is damaged; restore it, or delete it to accept all marks"
        ) from None


def add(out: Path, records: Collection[Record]) -> None:
    if records:
        json_lines.write(out / NAME, sorted({*load(out), *records}))


def _with_history(
    lab_results: LabResults, entries: Sequence[tuple[Row, Entry]]
) -> Iterator[tuple[Row, Record, list[Record]]]:
    """Yields each current mark or score with the earlier records of the same value."""
    if not (lab_results.marks or lab_results.adjustments.students):
        return
    known: dict[tuple[str, str, float], list[Record]] = {}
    for each in sorted(load(lab_results.folder)):
        known.setdefault((each.student, each.table, each.value), []).append(each)
    for row, entry in entries:
        for now in _current(row, entry):
            keys = ((who, now.table, now.value) for who in _identifiers(row))
            yield row, now, [each for key in keys for each in known.get(key, [])]


def record(
    lab_results: LabResults,
    entries: Sequence[tuple[Row, Entry]],
    confirmed: Collection[str] = (),
) -> None:
    """Records the basis of new marks and scores, and of all those that belong to the
    students whose file names are in `confirmed`."""
    found = _with_history(lab_results, entries)
    new = [now for row, now, old in found if not old or row.student.file in confirmed]
    if confirmed or os.access(lab_results.folder, os.W_OK):
        add(lab_results.folder, new)


def record_folder(lab: Lab, out: Path) -> None:
    """Like record(), but skips the marks of students who are not known yet."""
    typed = replace(adjustments.load(out), skip_unknown=True)
    if (typed.tables or typed.students) and (out / "results").is_dir():
        lab_results = replace(class_results.read_lab(lab, out), adjustments=typed)
        rows = class_results.everybody([lab_results])
        record(lab_results, [(row, row.entries[0]) for row in rows])


def _answer(lab_results: LabResults, basis: Record) -> object:
    """Returns the text in a stored answers.md that may answer the marked question."""
    with suppress(StoreError):
        text = file_store.load(lab_results.folder, basis.work).decode(errors="replace")
        found = questions.parse_answers(lab_results.lab, text)
        own = (
            each for q, each in found.by_question.items() if q.title == basis.context
        )
        return "".join(own).split(), found.unassigned.split()
    return basis.work


def _change(lab_results: LabResults, old: Record, now: Record) -> str:
    if old.context != now.context:
        what = "maximum" if now.table == SCORE else "question"
        return f"the {what} was {old.context}"
    if old.wording != now.wording:
        return "the question was reworded"
    if now.table in (SCORE, marks.CHECKOFF):
        return "new code" if old.work != now.work else ""
    same = old.work == now.work or _answer(lab_results, old) == _answer(
        lab_results, now
    )
    return "" if same and old.attachments == now.attachments else "new answer"


def find(
    lab_results: LabResults, entries: Sequence[tuple[Row, Entry]]
) -> list[tuple[Row, str]]:
    """Returns the students with an outdated mark or score, each with the reason."""
    found = []
    for row, now, earlier in _with_history(lab_results, entries):
        changes = [_change(lab_results, old, now) for old in earlier]
        if changes and all(changes):
            found.append((row, f"{now.table} = {now.value:g}; {changes[-1]}"))
    return found
