"""Writes gradebook.csv, the table of all scores in the labs' own points.

The columns are Name, User ID, Student ID, Login, Section and one column per lab.
With several labs, a column named "Final Points" holds the total. A lab with marks then
has a column for its code and one for each mark. If any score includes a deduction or an
adjustment, one more column explains it. The header is followed by a "Points Possible"
row and one row per student.

A student gets an empty cell, never a zero, if they have no grade or did not submit a
lab, or if the time limit cut their tests short. import_file.py writes the file that is
imported into a platform.
"""

import csv
import io
from collections.abc import Sequence

from grader.common.text import cell, number
from grader.results import settings
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults, Row
from labs.course.lab import total

# These titles differ from a platform's, so that importing the file by mistake fails.
COLUMNS = ("Name", "User ID", "Student ID", "Login", "Section")
OLD_COLUMNS = ("Student", "ID", "SIS User ID", "SIS Login ID", "Section")  # until 3.0.0
TOTAL_COLUMN = "Final Points"
NOTES_COLUMN = "Final Points Notes"


def score_cell(entry: Entry) -> str:
    if entry.adjustment.excused:
        return "EX"
    return "" if entry.final_score is None else number(entry.final_score)


def scores(row: Row) -> list[str]:
    """Returns a student's score cells: one per lab, and the total if there are several
    labs."""
    cells = list(map(score_cell, row.entries))
    if len(cells) > 1:
        cells.append(number(row.score) if row.is_final else "")
    return cells


def _mark_cells(entry: Entry) -> list[str]:
    """Returns the cells that a lab's score is the sum of, if the lab has marks."""
    if not entry.marks:
        return []
    marks = (None if mark.upcoming else mark.value for mark in entry.marks)
    values = [entry.final_code_score, *marks]
    if entry.adjustment.excused:
        return ["EX"] * len(values)
    empty = ["", *(mark.text for mark in entry.marks)]
    return [text if v is None else number(v) for v, text in zip(values, empty)]


def notes(row: Row) -> str:
    """Explains a student's deductions, allowances and adjustments."""
    found = []
    for entry in row.entries:
        text = " ".join((*entry.breakdown.reasons, *entry.adjustment_notes))
        if entry.is_cut_short:
            text = f"Held back, because the tests ran out of time. {text}".strip()
        if text:
            found.append(f"{entry.lab.id}: {text}" if len(row.entries) > 1 else text)
    return " ".join(found)


def rows(course_results: Sequence[LabResults]) -> list[list[str]]:
    table = []
    students = class_results.rows(course_results)
    with_notes = any(map(notes, students))
    for row in students:
        student = row.student
        # Fall back to the name, because a folder name is usually a login. This does not
        # apply to names that come with a user ID.
        login = student.login or student.email
        login = login or ("" if student.user else student.name)
        name = row.name if student.participant else student.name
        known = [name, student.user, student.id, login, ""]
        marks = [text for entry in row.entries for text in _mark_cells(entry)]
        table.append(known + scores(row) + marks + [notes(row)] * with_notes)
    return table


def to_csv(course_results: Sequence[LabResults], column: str | None = None) -> str:
    text = io.StringIO(newline="")
    writer = csv.writer(text, lineterminator="\r\n")
    if column is None and len(course_results) == 1:
        stored = settings.load(course_results[0].folder).options
        column = stored.column[0] if stored and stored.column else None
    titles = [column or lab_results.lab.label for lab_results in course_results]
    possible = [lab_results.points for lab_results in course_results]
    if len(course_results) > 1:
        titles.append(TOTAL_COLUMN)
        possible.append(total(possible))
    for each in (each for each in course_results if each.marks):
        names = ["Code", *(mark.title for mark in each.marks)]
        titles += [f"{name} ({each.lab.id})" for name in names]
        possible += [each.scheme.max, *(mark.max for mark in each.marks)]
    with_notes = any(map(notes, class_results.rows(course_results)))
    writer.writerow([*COLUMNS, *map(cell, titles), *[NOTES_COLUMN] * with_notes])
    blank = [""] * (len(COLUMNS) - 1)
    writer.writerow(
        ["    Points Possible", *blank, *map(number, possible), *[""] * with_notes]
    )
    for row in rows(course_results):
        writer.writerow([cell(value) for value in row])
    return text.getvalue()


def is_gradebook(data: bytes, course_results: Sequence[LabResults]) -> bool:
    """Returns whether a file has the column titles that to_csv() writes by default."""
    start = data[: csv.field_size_limit()].replace(b"\0", b" ")
    header = start.decode("utf-8", "replace").splitlines()[:1]
    labs = [cell(each.lab.label) for each in course_results]
    known = [*COLUMNS, *labs], [*OLD_COLUMNS, *labs]
    return any(row[: len(known[0])] in known for row in csv.reader(header))
