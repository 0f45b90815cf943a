"""Reads a roster, which is a gradebook exported from a course platform and possibly
resaved by a spreadsheet, or a hand-made list of students. For example:

    Student,ID,SIS User ID,SIS Login ID,Section,Lab 1: The ring (771001),...
    ,,,,,Manual Posting,...
        Points Possible,,,,,100.00,...
    "Berg, Anna",8801,10001,aberg,CS 451-001,,...

One identifying column is enough. The platform, delimiter and encoding are detected
automatically, and empty rows and titles above the header are skipped.
"""

import csv
import io
import re
from dataclasses import dataclass
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Student, composed
from grader.common.text import one_line
from grader.intake.name_patterns import iso_time
from grader.rosters.identity import normalize_text
from grader.rosters.roster import (
    ACCOUNT,
    EMAIL,
    FIRST,
    GROUP,
    LAST,
    LATE,
    LOGIN,
    NAME,
    PARTICIPANT,
    SECTION,
    SIS,
    STATUS,
    SUBMITTED,
    USER,
    Formats,
    GradebookFormat,
    Roster,
    unwrap,
)
from labs.course.decoding import Decoded, NotText, decode_strictly

# Alternative column titles used by platforms and in hand-made rosters.
_ALIASES = {
    NAME: ("name", "full name", "student name"),
    LAST: ("last name", "last_name", "surname", "family name"),
    FIRST: ("first name", "first_name", "given name"),
    USER: ("canvas id", "canvas user id"),
    SIS: ("sis id", "student id", "sid", "id number", "student number", "OrgDefinedId"),
    LOGIN: ("login", "login id", "user name", "display id"),
    EMAIL: ("e-mail", "email address", "e-mail address", "mail"),
    GROUP: ("group name", "group_name", "team"),
    ACCOUNT: ("github username", "github_username", "github login"),
    SECTION: (),
    PARTICIPANT: (),
    STATUS: (),
    LATE: (),
    SUBMITTED: (),
}
_KNOWN = {normalize_text(n): to for to, more in _ALIASES.items() for n in (to, *more)}
# At least one of these columns is required.
_IDENTIFYING = {NAME, LAST, USER, SIS, LOGIN, EMAIL, ACCOUNT, PARTICIPANT}
# Rosters may have several of these columns. Only the first one is used.
_REPEATABLE = {GROUP, ACCOUNT, PARTICIPANT, STATUS, LATE, SUBMITTED}
HEADER_SEARCH_ROWS = 30  # the number of rows to search for the header
DELIMITERS = ",;\t"
POINTS = normalize_text("Points Possible")
RESAVE = "save it as 'CSV UTF-8' or export the gradebook again"


# ---- Parsing rows ----


def _decoded(data: bytes, path: Path) -> Decoded:
    if data[:4] in (b"PK\x03\x04", b"\xd0\xcf\x11\xe0"):
        raise GraderError(
            f"the roster {path} is a spreadsheet, not a CSV file; save it as 'CSV "
            "UTF-8', or on Moodle, download the assignment's grading worksheet"
        )
    try:
        return decode_strictly(data)
    except NotText as reason:
        raise GraderError(
            f"cannot read the roster {path}: {reason}; {RESAVE}"
        ) from None


@dataclass
class _Table:
    rows: list[tuple[int, list[str]]]  # (first line number, cells)
    bad_line: int = 0  # the line number of a malformed row, or 0
    header: int = -1
    known: int = 0  # the number of recognized columns in the header


def _table(text: str, delimiter: str) -> _Table:
    table = _Table([])
    # A cell may hold a student's text of any length, such as an online submission.
    csv.field_size_limit(max(csv.field_size_limit(), len(text)))
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=delimiter, strict=True)
    line = 1
    try:
        for cells in reader:
            if any(cell.strip() for cell in cells):
                table.rows.append((line, cells))
            line = reader.line_num + 1
    except csv.Error:
        table.bad_line = line
    for i, (_, cells) in enumerate(table.rows[:HEADER_SEARCH_ROWS]):
        known = [_KNOWN.get(normalize_text(cell), "") for cell in cells]
        count = len(set(known) - {""})
        if count > table.known and set(known) & _IDENTIFYING:
            table.header, table.known = i, count
    return table


def _columns(header: list[str], line: int, path: Path) -> dict[str, int]:
    """Returns the index of each recognized column."""
    columns: dict[str, int] = {}
    for i, title in enumerate(header):
        known = _KNOWN.get(normalize_text(title))
        if known is not None and known in columns and known not in _REPEATABLE:
            raise GraderError(
                f"line {line} of the roster {path} has two columns for {known!r}; "
                "remove one of them"
            )
        if known is not None:
            columns.setdefault(known, i)
    return columns


def _header(cells: list[str], formats: Formats) -> tuple[list[str], GradebookFormat]:
    """Returns the column titles, and the first format that recognizes them."""
    titles = [
        re.sub(r"\uff08(\d+|submission)\uff09$", r"(\1)", cell.strip())
        for cell in cells
    ]
    while titles and not titles[-1]:
        titles.pop()
    for each in formats:
        if header := each.recognized(titles):
            return header, each
    return titles, GradebookFormat()


def read(path: Path, formats: Formats) -> Roster:
    """Reads a roster that the instructor specified."""
    try:
        data = path.read_bytes()
    except OSError as error:
        raise GraderError(
            f"cannot read the roster {path}: {error.strerror}; specify the file that "
            "you exported from your course platform"
        ) from None
    roster = parse(data, path, formats)
    for each in () if roster.platform else formats:
        each.check_unrecognized(roster, path)
    return roster


def parse(data: bytes, path: Path, formats: Formats) -> Roster:
    decoded = _decoded(data, path)
    text = decoded.text
    tables = {delimiter: _table(text, delimiter) for delimiter in DELIMITERS}
    delimiter = max(DELIMITERS, key=lambda each: tables[each].known)
    table = tables[delimiter]
    if table.header < 0:
        first = one_line(text.lstrip().partition("\n")[0], 60)
        raise GraderError(
            f"the roster {path} has no column {NAME!r}, {USER!r} or {LOGIN!r} (line "
            f"1 is '{first}'); export the gradebook, or Moodle's grading worksheet, "
            "with column titles in English"
        )
    if table.bad_line:
        raise GraderError(
            f"line {table.bad_line} of the roster {path} has a stray quotation mark; "
            "remove it or escape it by doubling it"
        )
    line, cells = table.rows[table.header]
    header, format_ = _header(cells, formats)
    columns = _columns(header, line, path)
    # Concatenating or merging two exports repeats the header, and possibly rows.
    width = max(columns.values()) + 1
    below = [r for r in table.rows[table.header :] if r[1][:width] != cells[:width]]
    rows = [_pad_row(cells, len(header), line, path) for line, cells in below]
    if len(below) < len(table.rows) - table.header - 1:
        rows = list({tuple(row): row for row in rows}.values())
    roster = Roster(header, rows, {}, None, delimiter)
    roster.format, roster.columns = format_, columns
    roster.bom = text.encode() != data
    _find_students(roster)
    # A row of points indicates an export that has been edited.
    is_export = roster.points is not None or any(f.is_export(header) for f in formats)
    roster.is_hand_made = not (roster.platform or is_export)
    scores = [c for row in rows for i, c in enumerate(row) if i not in columns.values()]
    commas, points = (
        sum(bool(re.fullmatch(rf"-?\d+{mark}\d+", cell.strip())) for cell in scores)
        for mark in (",", r"\.")
    )
    roster.decimal_comma = commas > points
    if not decoded.is_unicode:
        roster.warnings.append(
            "the roster is not UTF-8 and was read as Windows-1252; if names look "
            f"wrong, {RESAVE}"
        )
    return roster


def _pad_row(cells: list[str], width: int, line: int, path: Path) -> list[str]:
    if any(cell.strip() for cell in cells[width:]):
        raise GraderError(
            f"line {line} of the roster {path} has {len(cells)} cells, but the "
            f"header has {width}; put quotation marks around names that contain a "
            "comma"
        )
    return (cells + [""] * width)[:width]


# ---- Finding students ----


def _student(fields: dict[str, str]) -> Student:
    name = fields.get(NAME) or ", ".join(
        part for part in (fields.get(LAST, ""), fields.get(FIRST, "")) if part
    )
    # A hand-made roster may have a single ID column that holds university IDs.
    sis, login = fields.get(SIS, fields.get(USER, "")), fields.get(LOGIN, "")
    # Always strip the prefix #, since an edited export may not be detected.
    sis, login = sis.removeprefix("#"), login.removeprefix("#")
    identifier = fields.get(PARTICIPANT, "")
    return Student(
        composed(name or identifier or fields.get(ACCOUNT, "")),
        "",
        sis,
        login,
        fields.get(EMAIL) or (identifier if "@" in identifier else ""),
        fields.get(USER, ""),
        group=fields.get(GROUP, ""),
    )


def _find_students(roster: Roster) -> None:
    mangled = 0
    for i, row in enumerate(roster.rows):
        fields = {name: unwrap(row[index]) for name, index in roster.columns.items()}
        for name in (USER, SIS):
            if re.fullmatch(
                r"\d([.,]\d+)?E\+?\d+", fields.get(name, ""), re.IGNORECASE
            ):
                fields[name], mangled = "", mangled + 1
        listed = _student(fields)
        student = roster.format.student(listed, fields.get(PARTICIPANT, ""))
        if POINTS in map(normalize_text, (listed.name, *fields.values())):
            roster.points = i
        elif student and any(fields.get(each) for each in _IDENTIFYING):
            roster.students[i] = student
            aliases = [ACCOUNT] if student.participant else [ACCOUNT, PARTICIPANT]
            roster.aliases[i] = [fields[each] for each in aliases if fields.get(each)]
            if not roster.format.has_current_time(roster, i):
                continue
            status = f"{fields.get(STATUS, '')} {fields.get(LATE, '')}"
            if re.search(r"\blate\b", status, re.IGNORECASE):
                roster.late.add(i)
            if time := fields.get(SUBMITTED):  # "Monday, 7 October 2030, 1:00 AM"
                roster.times[i] = iso_time(re.sub(r"^\w+day, |,", "", time).upper())
    if mangled:
        roster.warnings.append(
            f"a spreadsheet converted {mangled} of the IDs in the roster to scientific "
            "notation (such as 1.2E+09); export the gradebook again"
        )
