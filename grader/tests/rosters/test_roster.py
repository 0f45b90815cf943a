"""Tests that grades are filled into a Canvas gradebook without losing data, even after
a spreadsheet has reformatted it."""

import csv
import io
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.exports import import_file
from grader.exports.sheet import Choices
from grader.exports.written_cells import WrittenCells
from grader.platforms.registry import PLATFORMS, of_roster
from grader.report import attention
from grader.results.result import Result
from grader.results.settings import StoredOptions
from grader.results.statuses import Status, Verdict
from grader.rosters import roster_file
from grader.scores.entries import LabResults
from grader.tests.support.course import Course
from grader.tests.support.sample_results import graded

HEADER = (
    "Student,ID,SIS User ID,SIS Login ID,Section,Lab 1: The ring (9001),Final Score"
)
TABLE = f"""{HEADER}
,,,,,Manual Posting,
    Points Possible,,,,,70.00,(read only)
"Ferro, Iva",501,00701,iferro,S1,,12.5
"Óskarsdóttir, Lóa",502,00702,loa,S1,EX,
"Tan, Wei",503,00703,wtan,"S1, S2",55.00,80.0
"Student, Test",504,,9f3c,S1,,
"""


def result(course: Course, name: str, score: float = 70, **known: str) -> Result:
    found = graded(course.lab)
    passed = replace(found.tests[0], points=score, max=score)
    failed = replace(found.tests[1], points=0, max=70 - score, verdict=Verdict.FAILED)
    found.tests = [passed, failed]
    return replace(found, student=Student(name, known.pop("file", name), **known))


def with_roster(course: Course, data: str | bytes, *results: Result) -> LabResults:
    path = course.root / "canvas.csv"
    path.write_bytes(data if isinstance(data, bytes) else data.encode())
    return LabResults(
        course.lab,
        [(each, None) for each in results],
        roster_file.read(path, PLATFORMS),
    )


def filled(course: Course, data: str | bytes, *results: Result, **choices: Any) -> Any:
    lab = with_roster(course, data, *results)
    assert lab.roster is not None
    column = [choices.pop("column")] if "column" in choices else []
    stored = StoredOptions(column=column, no_scale=not choices.pop("scale", True))
    options = Choices(dict(lab1=stored), **choices)
    platform, written = of_roster(lab.roster), {course.lab.id: WrittenCells()}
    sheet, _, (file,) = import_file.fill(lab.roster, platform, [lab], options, written)
    return SimpleNamespace(**vars(sheet), text=file.text, written=file.grades)


def cells(text: str, delimiter: str = ",") -> list[list[str]]:
    return list(csv.reader(io.StringIO(text, newline=""), delimiter=delimiter))


def imported_cells(line: int = 0, cell: str = "") -> list[list[str]]:
    """Returns the import file that changes one row of TABLE, or none."""
    table = [row[:-1] for row in cells(TABLE)]
    return table[:3] + [[*table[line][:-1], cell]] * bool(line)


def test_only_cells_with_a_grade_change(course: Course) -> None:
    refused = replace(result(course, "wtan"), status=Status.REFUSED, tests=[])
    done = filled(course, TABLE, result(course, "iferro", 61.5), refused)
    assert cells(done.text) == imported_cells(3, "61.50")
    assert (done.written, done.warnings) == (1, [])
    # A value that the grader did not write is replaced only on request.
    several = [result(course, "loa"), result(course, "wtan", 55)]
    done = filled(course, TABLE, *several)
    assert cells(done.text) == imported_cells()
    kept = [each.detail for each in done.skipped.values() if each.title == "kept"]
    assert kept == ["kept EX, graded 70"]  # 55.00 equals the new grade
    want = imported_cells(4, "70")
    for who in ("loa", "502", "all"):
        assert cells(filled(course, TABLE, *several, overwrite=[who]).text) == want
    assert cells(filled(course, TABLE, *several, overwrite=["wtan"]).text) != want
    with pytest.raises(GraderError, match="--overwrite zoe: no student matches"):
        filled(course, TABLE, *several, overwrite=["zoe"])


FORMS = {
    "as exported": TABLE.encode(),
    "marked": TABLE.encode("utf-8-sig"),
    "utf-16": TABLE.encode("utf-16"),
    "windows": TABLE.replace("\n", "\r\n").encode("cp1252"),
    "old mac": TABLE.replace("\n", "\r").encode(),
    "titled": ("Grades of spring,,,,,,\n\nsep=,\n" + TABLE).encode(),
    "empty rows": TABLE.replace("\n", "\n,,,,,,\n\n").encode(),
    "wide": TABLE.replace("\n", ",,,\n").encode(),
    "spelled": TABLE.replace("SIS User ID", " sis user id ").encode(),
}


@pytest.mark.parametrize("form", FORMS)
def test_every_csv_variant_gives_the_same_table(course: Course, form: str) -> None:
    done = filled(course, FORMS[form], result(course, "iferro"))
    assert cells(done.text.removeprefix("\ufeff")) == imported_cells(3, "70")


@pytest.mark.parametrize("delimiter, written", [(";", ";"), ("\t", ";")])
def test_decimal_commas(course: Course, delimiter: str, written: str) -> None:
    text = io.StringIO()
    writer = csv.writer(text, delimiter=delimiter)
    writer.writerows([c.replace(".", ",") for c in row] for row in cells(TABLE))
    results = result(course, "iferro", 61.5), result(course, "wtan", 54.5)
    done = filled(course, text.getvalue(), *results, overwrite=["wtan"])
    table = cells(done.text, written)  # Canvas does not accept tabs
    assert table[0][5] == "Lab 1: The ring (9001)" and table[3][5] == "61,50"
    assert table[4] == ["Tan, Wei", "503", "00703", "wtan", "S1, S2", "54,50"]


def test_separate_last_and_first_name_columns(course: Course) -> None:
    text = (
        "\ufeffLastName,FirstName,ID,SIS Login ID,Section,Lab 1\nFerro,Iva,501,if,S1,\n"
    )
    done = filled(course, text, result(course, "ferroiva", canvas="501"), scale=False)
    # Canvas does not recognize these columns after a byte order mark.
    assert done.text.startswith("LastName,FirstName,ID")
    assert cells(done.text)[1] == ["Ferro", "Iva", "501", "if", "S1", "70"]


def test_classroom_50_names_are_read() -> None:
    data = b"username,first_name,last_name,github_id\nocto,Iva,Ferro,7\n"
    assert roster_file.parse(data, Path(), PLATFORMS).students[0].name == "Ferro, Iva"


def test_one_column_is_enough(course: Course) -> None:
    for title, value in (
        ("Student", "Ferro, Iva"),
        ("SIS Login ID", "iferro"),
        ("SIS User ID", "00701"),
        ("Email", "iferro@uni.example"),
    ):
        student = result(
            course, "Iva Ferro", id="00701", login="iferro", email="iferro@uni.example"
        )
        text = f'{title},Lab 1\n"{value}",\n'
        done = filled(course, text, student)
        assert cells(done.text) == [[title, "Lab 1"], [value, "70"]]


def test_ids_reformatted_by_a_spreadsheet(course: Course) -> None:
    table = TABLE.replace(",501,00701,iferro,", ',501.0,"=""00701""",,')
    done = filled(course, table, result(course, "x", canvas="501"))
    assert cells(done.text)[3][5] == "70"
    done = filled(course, table, result(course, "x", id="00701"))
    assert cells(done.text)[3][5] == "70"
    done = filled(course, table.replace("501.0", "5.01E+09"), result(course, "iva"))
    assert "converted 1 of the IDs" in done.warnings[0]


def test_unlisted_students_get_a_warning_and_no_row(course: Course) -> None:
    """Canvas could match an extra row to another student with the same name."""
    results = [
        result(course, "iferro"),
        result(course, "Iva Ferro", 10),
        result(course, "=1+1", 20),
    ]
    assert cells(filled(course, TABLE, *results).text) == imported_cells(3, "70")
    ambiguous, left, absent = attention.findings([with_roster(course, TABLE, *results)])
    assert "Iva Ferro" in ambiguous.text and "to Ferro, Iva (iferro)" in ambiguous.text
    assert left.text.startswith("Not on the roster: =1+1 (score 20).")
    assert absent.text == "No submission: Tan, Wei; Óskarsdóttir, Lóa."


@pytest.mark.parametrize(
    "title, found",
    [
        ("Lab 1: The ring", True),
        ("lab 1: the  ring (771)", True),
        ("The Ring (771)", True),
        ("Lab 1 (771)", True),
        ("lab1", True),
        ("Lab 01 - Consistent hashing (771)", True),
        ("Lab 10: Sockets (771)", False),
        ("Lab 1 quiz (771)", False),
    ],
)
def test_the_labs_column_is_found(course: Course, title: str, found: bool) -> None:
    text = f"Student,ID,SIS Login ID,Section,{title}\nIva,1,iferro,S1,\n"
    done = filled(course, text, result(course, "iferro"), scale=False)
    table = cells(done.text)
    if found:
        assert table == [*cells(text)[:1], ["Iva", "1", "iferro", "S1", "70"]]
    else:
        assert table[0][4:] == ["Lab 1: The ring"] and table[1][4:] == ["70"]
        assert "no column 'Lab 1" in done.warnings[0]


def test_ambiguous_columns_are_rejected(course: Course) -> None:
    text = "Student,ID,Section,Lab 1 (7),lab1 (8)\nIva,1,S1,,\n"
    with pytest.raises(GraderError, match=r"'Lab 1 \(7\)' or 'lab1 \(8\)'; choose one"):
        filled(course, text)


@pytest.mark.parametrize(
    "maximum, score, cell",
    [
        ("20.00", 70, "20"),
        ("20", 65.1, "18.60"),
        ("100", 1, "1.43"),
        ("7", 0.05, "0.01"),
    ],
)
def test_scores_are_scaled_to_the_column(
    course: Course, maximum: str, score: float, cell: str
) -> None:
    table, student = TABLE.replace("70.00", maximum), result(course, "iferro", score)
    done = filled(course, table, student)
    assert [row[5] for row in cells(done.text)[2:4]] == [maximum, cell]
    assert done.notes[-1].endswith("The scores were scaled.") and not done.warnings
    unscaled = filled(course, table, student, scale=False)
    assert float(cells(unscaled.text)[3][5]) == score


def test_names_stay_text_in_spreadsheets(course: Course) -> None:
    table = TABLE.replace("Ferro, Iva", "=SUM(1), Eve")
    for _ in range(2):  # the output is a valid input, and is not escaped twice
        table = filled(course, table, result(course, "Eve =SUM(1)")).text
        assert cells(table)[3] == ["'=SUM(1), Eve", *cells(TABLE)[3][1:5], "70"]
        table = table.replace("S1,70", "S1,")


BRIGHTSPACE = """OrgDefinedId,Username,Last Name,First Name,{}End-of-Line Indicator
#00701,#iferro,Ferro,Iva,{}#
"""
BLACKBOARD = """Last Name\tFirst Name\tUsername\tAvailability\t{}
Ferro\tIva\tiferro\tYes\tNeeds Grading
"""


def test_a_new_brightspace_column_precedes_the_end_marker(course: Course) -> None:
    done = filled(course, BRIGHTSPACE.format("", ""), result(course, "iferro"))
    title = "Lab 1: The ring Points Grade <Numeric MaxPoints:70>"
    assert cells(done.text) == [  # Brightspace's help says not to import names
        ["OrgDefinedId", "Username", title, "End-of-Line Indicator"],
        ["#00701", "#iferro", "70", "#"],
    ]


def test_blackboard_gets_tabs_only_in_an_xls_file(course: Course) -> None:
    text = BLACKBOARD.format("Lab 1 [Total Pts: 7 Score] |55")
    want = cells(text.replace("Needs Grading", "7"), "\t")
    want = [row[:3] + row[4:] for row in want]  # without the column Availability
    for tabs, delimiter in ((True, "\t"), (False, ",")):
        done = filled(
            course, text.encode("utf-16"), result(course, "iferro"), is_xls=tabs
        )
        assert cells(done.text.removeprefix("\ufeff"), delimiter) == want
        assert done.text.endswith(f'"iferro"{delimiter}"7"\r\n')
    with pytest.raises(GraderError, match="does not hold points"):
        filled(course, text.replace("Score", "Percentage"))
    with pytest.raises(GraderError, match="Create the column there"):
        filled(course, text.replace("Lab 1", "Quiz"), result(course, "iferro"))


@pytest.mark.parametrize(
    "data, words",
    [
        ("", "no column 'Student'"),
        ("a,b\n1,2\n", "line 1 is 'a,b'.*export the gradebook"),
        (TABLE.replace('"Ferro, Iva"', "Ferro, Iva"), "line 4 .*8 cells.*quotation"),
        (TABLE.replace('"Tan, Wei"', '"Tan, Wei'), "line 6 .*quotation mark"),
        (TABLE.replace("Section", "ID"), "line 1 .*two columns for 'ID'"),
        (b"PK\x03\x04....", "a spreadsheet, not a CSV file; save it as 'CSV UTF-8'"),
        (TABLE.encode() + b"\xe9\n", "line 8 is not valid UTF-8; save it as"),
        (TABLE.encode("cp1252") + b"\x81\n", "is not valid UTF-8; save it as"),
        (TABLE.encode("utf-16-le"), "NUL bytes; save it as"),
    ],
)
def test_an_unreadable_roster_gives_a_one_line_error(
    course: Course, data: str | bytes, words: str
) -> None:
    with pytest.raises(GraderError, match=words) as error:
        filled(course, data)
    assert "\n" not in str(error.value)


def test_a_missing_roster() -> None:
    with pytest.raises(GraderError, match="cannot read the roster nowhere.csv"):
        roster_file.read(Path("nowhere.csv"), PLATFORMS)
