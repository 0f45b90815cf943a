"""Describes each platform's gradebook: how to recognize it, which column holds a lab's
grades, and how many points that column is worth."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from math import isfinite

from grader.common.errors import GraderError
from grader.common.students import Platform
from grader.report.identity import normalize_text
from labs.course.lab import Lab

MOODLE_GRADE, MOODLE_MAX = "Grade", "Maximum Grade"
MOODLE_MODIFIED, MOODLE_UNLOCKED = "Last modified (grade)", "Grade can be changed"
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
        feedback="upload {file} with Upload multiple feedback files in a zip",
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

# The text that platforms append to an assignment's title.
_DECORATION = re.compile(
    r"\s*(\(\d+\)|Points Grade( <.*>)?|\[Total Pts:.*\]\s*(\|\d+)?)\s*$", re.IGNORECASE
)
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


def value(text: str) -> float | None:
    """Parses a number with a decimal point or comma. Returns None if it is invalid."""
    try:
        parsed = float(text.strip().replace(",", "."))
    except ValueError:
        return None
    return parsed if isfinite(parsed) else None


def maximum_in_title(title: str) -> float | None:
    """Returns the points that Brightspace or Blackboard states in a column's title."""
    if _NOT_POINTS.search(title):
        raise GraderError(
            f"the column {title!r} does not hold points; set it to display points and "
            "export the gradebook again"
        )
    found = _MAXIMUM.search(title)
    return value(found[1]) if found else None


def find_column(header: Sequence[str], lab: Lab, wanted: str | None) -> int | None:
    """Returns the index of the lab's column, or None. Looks for `wanted` if it is
    given, and otherwise for the lab's title or number."""
    titles = {i: title for i, title in enumerate(header) if title}
    number = lab.id.removeprefix("lab")
    short = set(map(normalize_text, (lab.title, lab.id, lab.slug)))

    def bare(title: str) -> str:
        return normalize_text(_DECORATION.sub("", title))

    steps: list[Callable[[str], bool]] = [
        lambda title: title == (wanted or lab.label),
        lambda title: bare(title) == normalize_text(wanted or lab.label),
    ]
    if wanted is None:
        steps += [
            lambda title: bare(title) in short,
            lambda title: bool(
                number.isdigit()
                and re.match(rf"lab\s*0*{number}\s*[:\u2013\u2014-]", title.casefold())
                and not title.endswith("Scheme Symbol")
            ),
        ]
    for matches in steps:
        found = [i for i, title in titles.items() if matches(title)]
        if len(found) > 1:
            names = " or ".join(repr(titles[i]) for i in found)
            raise GraderError(
                f"the roster has several columns for {lab.label}: {names}; choose "
                f"one with --lab {lab.id} --column"
            )
        if found:
            return found[0]
    return None
