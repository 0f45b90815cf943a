"""Finds marks and typed scores whose basis has changed since they were given.

A line from answers.html names the answer that it judges. For any other mark or score,
the grader records what the student had submitted when it first saw that line. It also
records confirmations. Each batch of records gets a new file, so that two copies of a
course never conflict.
"""

import os
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from grader.common.errors import GraderError, StoreError
from grader.common.text import number
from grader.decisions import adjustments, marks
from grader.results import attempts, file_store, json_lines
from grader.rosters.roster import Formats
from grader.scores import class_results
from grader.scores.class_results import CourseResults
from grader.scores.entries import Entry, LabResults, Row
from labs.course import questions
from labs.course.course_file import Course
from labs.course.lab import Lab

FOLDER, LEGACY_NAME = ".marked", "marked.jsonl"
UNKNOWN = "unknown"  # the work of a mark that may be for any of several answers
NEW_ANSWER, OTHER_CODE = "new answer", "new answer or question"
SCORE, TOTAL = "score", "total"  # these stand in for the name of a table of marks


class Record(NamedTuple):
    student: str
    table: str
    value: float
    work: str  # the hash of the code or, for a written question, of answers.md
    attachments: str = ""  # their hashes
    context: str = ""  # the question's title, or the maximum that a score is out of
    wording: str = ""  # the hash of the question's text


class Stale(NamedTuple):
    row: Row
    table: str
    value: float
    change: str

    @property
    def text(self) -> str:
        return f"{self.table} = {self.value:g}; {self.change}"

    @property
    def is_withheld(self) -> bool:
        """Whether the mark is known to be for an answer that no longer counts."""
        return self.change in (NEW_ANSWER, OTHER_CODE)


def _identifiers(row: Row) -> list[str]:
    """Returns all of a student's identifiers, since a new roster can add some."""
    s = row.student
    return [each for each in (s.user, s.id, s.email, s.login, s.file) if each]


def _current(row: Row, entry: Entry) -> Iterator[Record]:
    who, code = _identifiers(row)[0], entry.result.submission if entry.result else ""
    if (score := entry.adjustment.score) is not None:
        yield Record(who, SCORE, score, code, "", number(score and entry.lab.points))
    if (total := entry.adjustment.total) is not None:
        points = entry.lab.points + sum(mark.max for mark in entry.marks)
        yield Record(who, TOTAL, total, code, "", number(total and points))
    written = entry.written_work
    answers = written.answers if written else ""
    attachments = " ".join(sorted(written.attachments.values())) if written else ""
    for mark in entry.marks:
        if mark.typed is not None and mark.table == marks.CHECKOFF:
            yield Record(who, mark.table, mark.typed, code)
        elif mark.typed is not None:
            basis = answers, attachments, *_question(entry.lab, mark.table)
            yield Record(who, mark.table, mark.typed, *basis)


def _question(lab: Lab, table: str) -> tuple[str, str]:
    """Returns the title of a table's question, and the hash of its text."""
    for position, question in enumerate(questions.assigned(lab), 1):
        if table == f"{marks.WRITTEN}.{position}":
            return question.title, sha256(question.text.encode()).hexdigest()[:8]
    return "", ""


def load(out: Path) -> set[Record]:
    found: set[Record] = set()
    for path in (out / LEGACY_NAME, *(out / FOLDER).glob("[!.]*.jsonl")):
        try:
            found.update(Record(*each) for each in json_lines.read(path))
        except (ValueError, TypeError):
            raise GraderError(
                f"{path} is damaged; restore it, or delete it to accept its marks"
            ) from None
    return found


def add(out: Path, records: Collection[Record]) -> None:
    if records and (new := sorted(set(records) - load(out))):
        name = sha256(ascii(new).encode()).hexdigest()[:12]
        json_lines.write(out / FOLDER / f"{name}.jsonl", new)


def _with_history(
    lab_results: LabResults, entries: Sequence[tuple[Row, Entry]]
) -> Iterator[tuple[Row, Entry, Record, list[Record]]]:
    """Yields each mark or score with the student's earlier records for its table. Skips
    the marks whose lines name the current answer."""
    if not (lab_results.marks or lab_results.adjustments.students):
        return
    known: dict[tuple[str, str], list[Record]] = {}
    for each in sorted(load(lab_results.folder)):
        known.setdefault((each.student, each.table), []).append(each)
    aliases = lab_results.roster.aliases if lab_results.roster else {}
    for row, entry in entries:
        current = {mark.table for mark in entry.marks if mark.answer and not mark.stale}
        names = _identifiers(row) + [a for i in entry.lines for a in aliases.get(i, ())]
        for now in _current(row, entry):
            if now.table not in current:
                old = [r for who in names for r in known.get((who, now.table), [])]
                yield row, entry, now, old


def _names_other_answer(entry: Entry, table: str) -> bool:
    return any(mark.stale and mark.table == table for mark in entry.marks)


def record(
    lab_results: LabResults,
    entries: Sequence[tuple[Row, Entry]],
    confirmed: Collection[str] = (),
) -> None:
    """Records the basis of new marks and scores that do not state it, and of all those
    that belong to the students whose file names are in `confirmed`."""
    teams = {entry.team for row, entry in entries if row.student.file in confirmed}
    new = []
    for row, entry, now, old in _with_history(lab_results, entries):
        work = entry.written_work if now.table.startswith(marks.WRITTEN) else None
        if row.student.file in confirmed or work and entry.team in teams:
            new.append(now)
        elif _names_other_answer(entry, now.table):
            continue
        elif not old and work and attempts.has_several_answers(work):
            new.append(now._replace(work=UNKNOWN))
        elif all(each.value != now.value for each in old):
            new.append(now)
    if confirmed or os.access(lab_results.folder, os.W_OK):
        add(lab_results.folder, new)


def record_folder(course: Course, lab: Lab, out: Path, formats: Formats) -> None:
    """Like record(), but skips the marks of students who are not known yet."""
    typed = adjustments.load(course, out)
    if (typed.tables or typed.students) and (out / "results").is_dir():
        found = class_results.read_leniently(course, lab, out, formats)
        record(found[0], [(row, row.entries[0]) for row in found.everybody])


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
        what = "maximum" if now.table in (SCORE, TOTAL) else "question"
        return f"the {what} was {old.context}"
    if old.wording != now.wording:
        return "the question was reworded"
    if now.table in (SCORE, TOTAL, marks.CHECKOFF):
        return "new code" if old.work != now.work else ""
    if old.work == UNKNOWN:
        return "resubmitted, and the line does not say which answer was marked"
    same = old.work == now.work or _answer(lab_results, old) == _answer(
        lab_results, now
    )
    return "" if same and old.attachments == now.attachments else NEW_ANSWER


def find(lab_results: LabResults, entries: Sequence[tuple[Row, Entry]]) -> list[Stale]:
    """Returns the outdated marks and scores."""
    found = []
    for row, entry, now, earlier in _with_history(lab_results, entries):
        changes = [
            _change(lab_results, r, now) for r in earlier if r.value == now.value
        ]
        changes += [OTHER_CODE] if _names_other_answer(entry, now.table) else []
        if changes and all(changes):
            change = NEW_ANSWER if NEW_ANSWER in changes else changes[-1]
            found.append(Stale(row, now.table, now.value, change))
    return found


def withhold(course_results: CourseResults) -> CourseResults:
    """Returns results in which the marks for replaced answers count as missing, so that
    no gradebook, export or report has a total that includes them."""
    labs = []
    for index, each in enumerate(course_results):
        entries = [(row, row.entries[index]) for row in course_results.everybody]
        stale = (mark for mark in find(each, entries) if mark.is_withheld)
        keys = frozenset((mark.row.entries[index].key, mark.table) for mark in stale)
        labs.append(replace(each, withheld=keys))
    # Keep the cached rows if nothing changes.
    return CourseResults(labs) if any(e.withheld for e in labs) else course_results
