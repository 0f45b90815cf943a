"""Reads a roster, which is a gradebook exported from a course platform and possibly
resaved by a spreadsheet, or a hand-made list of students. Canvas's looks like this:

    Student,ID,SIS User ID,SIS Login ID,Section,Lab 1: The ring (771001),...
    ,,,,,Manual Posting,...
        Points Possible,,,,,100.00,...
    "Berg, Anna",8801,10001,aberg,CS 451-001,,...

One identifying column is enough. The platform, delimiter and encoding are detected
automatically, and empty rows and titles above the header are skipped.
"""

from __future__ import annotations

import csv
import io
import re
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Platform, Student, composed
from grader.common.text import FORMULA_STARTS, one_line, parse_number
from grader.intake.name_patterns import iso_time
from grader.rosters.identity import normalize_text
from grader.rosters.roster_formats import (
    MOODLE_MAX,
    MOODLE_REOPENED,
    detect_platform,
    is_moodle_gradebook,
    maximum_in_title,
    resembles_worksheet,
)
from labs.course.decoding import Decoded, NotText, decode_strictly

NAME, LAST, FIRST = "Student", "LastName", "FirstName"
CANVAS, SIS, LOGIN, SECTION = "ID", "SIS User ID", "SIS Login ID", "Section"
EMAIL, GROUP, GITHUB, PARTICIPANT = "Email", "Group", "GitHub", "Identifier"
STATUS, LATE, SUBMITTED = "Status", "Late submission", "Last modified (submission)"
# Alternative column titles used by other platforms and in hand-made rosters.
_ALIASES = {
    NAME: ("name", "full name", "student name"),
    LAST: ("last name", "last_name", "surname", "family name"),
    FIRST: ("first name", "first_name", "given name"),
    CANVAS: ("canvas id", "canvas user id"),
    SIS: ("sis id", "student id", "sid", "id number", "student number", "OrgDefinedId"),
    LOGIN: ("login", "login id", "user name", "display id"),
    EMAIL: ("e-mail", "email address", "e-mail address", "mail"),
    GROUP: ("group name", "group_name", "team"),
    GITHUB: ("github username", "github_username", "github login"),
    SECTION: (),
    PARTICIPANT: (),
    STATUS: (),
    LATE: (),
    SUBMITTED: (),
}
_KNOWN = {normalize_text(n): to for to, more in _ALIASES.items() for n in (to, *more)}
# At least one of these columns is required.
_IDENTIFYING = {NAME, LAST, CANVAS, SIS, LOGIN, EMAIL, GITHUB, PARTICIPANT}
# Canvas recognizes these columns only in exactly this spelling.
_CANVAS_COLUMNS = {NAME, LAST, FIRST, CANVAS, SIS, LOGIN, SECTION}
# Rosters may have several of these columns. Only the first one is used.
_REPEATABLE = {GROUP, GITHUB, PARTICIPANT, STATUS, LATE, SUBMITTED}
TEST_STUDENT = "Student, Test"  # Canvas adds this row for its Student View
HEADER_SEARCH_ROWS = 30  # the number of rows to search for the header
DELIMITERS = ",;\t"
POINTS = normalize_text("Points Possible")
RESAVE = "save it as 'CSV UTF-8' or export the gradebook again"


@dataclass
class Roster:
    header: list[str]
    rows: list[list[str]]  # padded to the length of the header
    students: dict[int, Student]  # by row index; not every row is a student
    points: int | None  # the index of the "Points Possible" row
    delimiter: str = ","
    bom: bool = False  # whether to write a byte order mark, which spreadsheets need
    decimal_comma: bool = False
    warnings: list[str] = field(default_factory=list)
    platform: Platform = Platform.UNKNOWN
    columns: dict[str, int] = field(default_factory=dict)  # the recognized columns
    late: set[int] = field(default_factory=set)  # rows that the platform marks as late
    times: dict[int, str] = field(default_factory=dict)  # of submission, in ISO 8601
    # The rows whose team in the file was not applied, each with that team's name.
    new_teams: dict[int, str] = field(default_factory=dict)
    # GitHub logins, and former identifiers and names, by row index.
    aliases: dict[int, list[str]] = field(default_factory=dict)
    former: list[Student] = field(default_factory=list)  # only on earlier rosters
    # The rosters of the class's other sections, and the rows that were added for them.
    sections: list[Roster] = field(default_factory=list)
    added: set[int] = field(default_factory=set)

    @property
    def is_hand_made(self) -> bool:
        """Whether this is the instructor's own list, which no platform imports. A row
        of points indicates an edited export from Canvas."""
        is_export = self.platform or self.points is not None
        return not (is_export or is_moodle_gradebook(self.header))

    def number(self, text: str) -> str:
        # Always write a decimal point for Moodle. It accepts one in every locale,
        # whereas its English locale truncates a number at a decimal comma.
        comma = self.decimal_comma and self.platform != Platform.MOODLE
        return text.replace(".", ",") if comma else text

    def cell(self, line: int, title: str) -> str:
        """Returns a row's cell in the named column, or "" if there is none."""
        titles, title = list(map(normalize_text, self.header)), normalize_text(title)
        return _unwrap(self.rows[line][titles.index(title)]) if title in titles else ""

    def status(self, line: int) -> str:
        """Returns the first part of Moodle's status in lower case, such as "reopened".
        Returns "" if the row is not from this assignment's worksheet."""
        if not self.students[line].participant:
            return ""
        return f" {self.cell(line, STATUS)} ".partition(" - ")[0].strip().lower()

    def current_team(self, line: int) -> str:
        """Returns the team in the latest export, even if the lab has frozen another."""
        return self.new_teams.get(line, self.students[line].group)

    def maximum(self, index: int) -> float | None:
        """Returns the points that a column is worth, if the roster states them."""
        if self.platform == Platform.MOODLE:
            cells = (self.cell(line, MOODLE_MAX) for line in self.students)
            return next(filter(None, map(parse_number, cells)), None)
        if self.points is not None:
            return parse_number(self.rows[self.points][index])
        return maximum_in_title(self.header[index])

    @cached_property
    def without_grades(self) -> bytes:
        """A CSV file with the header and the cells that describe the students."""
        kept, text = set(self.columns.values()), io.StringIO(newline="")
        writer = csv.writer(text)
        writer.writerow(self.header)
        for line in sorted(self.students.keys() - self.added):
            cells = enumerate(self.rows[line])
            writer.writerow(cell if i in kept else "" for i, cell in cells)
        return text.getvalue().encode()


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
    # A cell may hold a student's text of any length, such as Moodle's "Online text".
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


def _header(cells: list[str]) -> tuple[list[str], Platform]:
    """Returns the column titles and the platform. Restores Canvas's spelling, unless
    the roster is from another platform."""
    titles = [
        re.sub(r"\uff08(\d+|submission)\uff09$", r"(\1)", cell.strip())
        for cell in cells
    ]
    while titles and not titles[-1]:
        titles.pop()
    spelling = {normalize_text(title): title for title in _CANVAS_COLUMNS}
    for_canvas = [spelling.get(normalize_text(title), title) for title in titles]
    if detect_platform(for_canvas) == Platform.CANVAS:
        return for_canvas, Platform.CANVAS
    return titles, detect_platform(titles)


def read(path: Path) -> Roster:
    """Reads a roster that the instructor specified."""
    try:
        data = path.read_bytes()
    except OSError as error:
        raise GraderError(
            f"cannot read the roster {path}: {error.strerror}; specify the file that "
            "you exported from your course platform"
        ) from None
    roster = parse(data, path)
    first = next((roster.rows[line] for line in roster.students), None)
    if first and not roster.platform and resembles_worksheet(roster.header, first):
        raise GraderError(
            f"the Moodle worksheet {path} has no columns 'Grade' and 'Maximum Grade'; "
            "switch Moodle's language to English, check that the assignment's grade "
            "type is Point, and download the worksheet again"
        )
    return roster


def parse(data: bytes, path: Path) -> Roster:
    decoded = _decoded(data, path)
    text = decoded.text
    tables = {delimiter: _table(text, delimiter) for delimiter in DELIMITERS}
    delimiter = max(DELIMITERS, key=lambda each: tables[each].known)
    table = tables[delimiter]
    if table.header < 0:
        first = one_line(text.lstrip().partition("\n")[0], 60)
        raise GraderError(
            f"the roster {path} has no column {NAME!r}, {CANVAS!r} or {LOGIN!r} (line "
            f"1 is '{first}'); export the gradebook, or Moodle's grading worksheet, "
            "with column titles in English"
        )
    if table.bad_line:
        raise GraderError(
            f"line {table.bad_line} of the roster {path} has a stray quotation mark; "
            "remove it or escape it by doubling it"
        )
    line, cells = table.rows[table.header]
    header, platform = _header(cells)
    columns = _columns(header, line, path)
    # Concatenating or merging two exports repeats the header, and possibly rows.
    width = max(columns.values()) + 1
    below = [r for r in table.rows[table.header :] if r[1][:width] != cells[:width]]
    rows = [_pad_row(cells, len(header), line, path) for line, cells in below]
    if len(below) < len(table.rows) - table.header - 1:
        rows = list({tuple(row): row for row in rows}.values())
    roster = Roster(header, rows, {}, None, delimiter)
    roster.platform, roster.columns = platform, columns
    roster.bom = text.encode() != data
    _find_students(roster)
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


def _unwrap(cell: str) -> str:
    """Removes the markup that stops spreadsheets from interpreting a cell, which is
    either an ="..." wrapper or an apostrophe before a formula."""
    quoted = re.fullmatch(r'\s*="(.*)"\s*', cell, re.DOTALL)
    if quoted:
        return quoted[1].replace('""', '"').strip()
    escaped = cell.startswith("'") and cell[1:].startswith(FORMULA_STARTS)
    return (cell[1:] if escaped else cell).strip()


def _student(fields: dict[str, str], platform: Platform) -> Student:
    name = fields.get(NAME) or ", ".join(
        part for part in (fields.get(LAST, ""), fields.get(FIRST, "")) if part
    )
    # A hand-made roster may have a single ID column that holds university IDs.
    sis, login = fields.get(SIS, fields.get(CANVAS, "")), fields.get(LOGIN, "")
    # Always strip Brightspace's prefix, since an edited export may not be detected.
    sis, login = sis.removeprefix("#"), login.removeprefix("#")
    email, identifier = fields.get(EMAIL, ""), fields.get(PARTICIPANT, "")
    participant = ""
    if platform == Platform.MOODLE:
        participant = re.sub(r"\D", "", identifier)
    elif "@" in identifier:  # GitHub Classroom's roster
        email = email or identifier
    return Student(
        composed(name or identifier or fields.get(GITHUB, "")),
        "",
        sis,
        login,
        email,
        fields.get(CANVAS, ""),
        participant,
        fields.get(GROUP, ""),
    )


def _find_students(roster: Roster) -> None:
    mangled = 0
    for i, row in enumerate(roster.rows):
        fields = {name: _unwrap(row[index]) for name, index in roster.columns.items()}
        for name in (CANVAS, SIS):
            if re.fullmatch(
                r"\d([.,]\d+)?E\+?\d+", fields.get(name, ""), re.IGNORECASE
            ):
                fields[name], mangled = "", mangled + 1
        student = _student(fields, roster.platform)
        if POINTS in map(normalize_text, (student.name, *fields.values())):
            roster.points = i
        elif roster.platform == Platform.MOODLE and not student.participant:
            continue  # for example, a row of totals
        elif any(fields.get(each) for each in _IDENTIFYING):
            roster.students[i] = student
            aliases = [GITHUB] if student.participant else [GITHUB, PARTICIPANT]
            roster.aliases[i] = [fields[each] for each in aliases if fields.get(each)]
            if roster.status(i) == MOODLE_REOPENED:
                continue  # Moodle's timestamp and late flag refer to the reopening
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
