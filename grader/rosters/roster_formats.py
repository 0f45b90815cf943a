"""Describes each platform's gradebook: how to recognize it, how to read its cells, and
how many points a column is worth."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from grader.common.errors import GraderError
from grader.common.students import Platform
from grader.common.text import parse_number

MOODLE_GRADE, MOODLE_MAX = "Grade", "Maximum Grade"
MOODLE_MODIFIED, MOODLE_UNLOCKED = "Last modified (grade)", "Grade can be changed"
MOODLE_WORKFLOW, MOODLE_RELEASED = "Marking workflow state", "released"
MOODLE_DEFAULT_GROUP = "Default group"
# The first part of a status on Moodle's worksheet, in lower case.
MOODLE_SUBMITTED, MOODLE_NO_SUBMISSION = "submitted for grading", "no submission"
MOODLE_REOPENED = "reopened"
# Suffixes of the status, as current and earlier versions of Moodle write them.
MOODLE_RESUBMITTED = {"resubmitted", "follow up submission received"}
BRIGHTSPACE_LAST = "End-of-Line Indicator"


@dataclass(frozen=True)
class Format:
    header: str  # a regular expression for the column titles, joined by newlines
    export: str  # tells the instructor what to download
    upload: str  # tells the instructor what to do with the file {file}
    feedback: str = ""  # tells the instructor what to do with the zip file {file}
    new_column: str = "{title}"  # the title of a column that an import creates
    excused: str = ""  # the cell of an excused student, if an import can excuse one
    ungraded: tuple[str, ...] = ("",)  # cells that mean "no grade yet", in lower case


FORMATS = {
    Platform.CANVAS: Format(
        header=r"\A(Student|LastName\nFirstName)\nID(\nSIS User ID)?(\nSIS Login ID)?"
        r"(\nIntegration ID)?(\nRoot Account)?\nSection$",
        export="export its gradebook",
        upload="import {file} under Grades",
        feedback="upload {file} with Re-Upload Submissions",
        excused="EX",
    ),
    Platform.MOODLE: Format(
        header=rf"(?is)\A(?=.*^Identifier$)(?=.*^{MOODLE_GRADE}$)(?=.*^{MOODLE_MAX}$)",
        export="download the assignment's grading worksheet",
        upload="upload {file} with Upload grading worksheet",
        feedback="upload {file} with Upload (multiple) feedback files in a zip",
        ungraded=("", "-"),
    ),
    Platform.BRIGHTSPACE: Format(
        header=rf"(?i)^{BRIGHTSPACE_LAST}$",
        export="export its grades as a CSV file with points",
        upload="import {file} under Grades",
        feedback="upload {file} with Add Feedback Files",
        new_column="{title} Points Grade <Numeric MaxPoints:{points}>",
    ),
    Platform.BLACKBOARD: Format(
        header=r"(?is)\ALast ?Name\nFirst ?Name\nUsername$"
        r".*(^Last Access$|^Availability$|\[Total Pts:)",
        export="download its Grade Center with Work Offline",
        upload="upload {file} with Work Offline",
        ungraded=("", "-", "needs grading", "in progress"),
    ),
}
# Used for hand-made rosters.
GENERIC = Format("", "export its gradebook", "import {file}", excused="EX")

_MAXIMUM = re.compile(r"(?:MaxPoints:|\[Total Pts:)\s*(\d+(?:[.,]\d+)?)", re.IGNORECASE)
# Columns that hold a percentage or a letter instead of points.
_NOT_POINTS = re.compile(
    r"\[Total Pts:[\d.,\s]+(Percentage|Letter)|Scheme Symbol$", re.IGNORECASE
)


def format_of(platform: Platform) -> Format:
    return FORMATS.get(platform, GENERIC)


def detect_platform(header: Sequence[str]) -> Platform:
    titles = "\n".join(header)
    for platform, format_ in FORMATS.items():
        if re.search(format_.header, titles, re.MULTILINE):
            return platform
    return Platform.UNKNOWN


def resembles_worksheet(header: Sequence[str], row: Sequence[str]) -> bool:
    """Recognizes a Moodle worksheet in any language, by its "Participant N" and its
    "Last modified (...)" columns."""
    return bool(re.fullmatch(r"\D{3,}\d+", row[0].strip())) and any(
        title.endswith((")", "\uff09")) and re.search(r"^'?-$|\d:\d\d", cell.strip())
        for title, cell in zip(header, row)
    )


def is_moodle_gradebook(header: Sequence[str]) -> bool:
    """Recognizes the export of a Moodle course's grades, which is not a worksheet."""
    starts = "Last downloaded from this course", "Course total ("
    return any(title.startswith(starts) for title in header)


def without_status(cell: str) -> str:
    """Returns the grade in a cell such as "Needs Grading(7.50)", which Blackboard
    exports if a graded student has a new attempt."""
    found = re.fullmatch(r"(?i)\s*(?:needs grading|in progress)\s*\((.*)\)\s*", cell)
    return found[1] if found else cell


def maximum_in_title(title: str) -> float | None:
    """Returns the points that Brightspace or Blackboard states in a column's title."""
    if _NOT_POINTS.search(title):
        raise GraderError(
            f"the column {title!r} does not hold points; set it to display points and "
            "export the gradebook again"
        )
    found = _MAXIMUM.search(title)
    return parse_number(found[1]) if found else None
