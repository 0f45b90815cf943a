"""A student's page with all labs. visibility.py decides what it may show."""

from __future__ import annotations

from dataclasses import dataclass

from markupsafe import Markup

from grader.common.text import number
from grader.grades.class_results import Entry, Row, label
from grader.grades.pages.pieces import layout, piece
from grader.grades.pages.templating import environment
from grader.grades.visibility import FAILED, PASSED, View, reason, view
from grader.results.result import Result

NAMES_MOST = 10  # of failed tests, at the top of a lab


@dataclass
class LabView:
    """One lab on a student's page."""

    card: Markup  # at the top of a page with several labs
    heading: Markup
    result: Result | None = None
    seen: View | None = None
    numbers: Markup = Markup()
    failed: str = ""  # the tests to look at
    refused: str = ""  # why a newer submission was not taken
    details: Markup = Markup()
    rules: Markup = Markup()


def _score(result: Result | None) -> str:
    if result is None:
        return "nothing handed in"
    if not result.counts:
        return "no grade"
    return f"{number(result.score)} of {number(result.max)}"


def _failed(seen: View) -> str:
    names = [test.name for test in seen.others.values() if test.status == FAILED]
    more = f" and {len(names) - NAMES_MOST} more" if len(names) > NAMES_MOST else ""
    return ", ".join(names[:NAMES_MOST]) + more


def _numbers(result: Result, score: str, seen: View, parts: list[Markup]) -> Markup:
    """The cards at the top of a lab."""
    refused = result.status == "refused"
    found = [piece("points_card", score, result.counts, refused)]
    if not refused:
        tests = len(seen.tests)
        others = sum([test.status != PASSED for test in seen.others.values()])
        found += [piece("tests_card", tests - others, tests), *parts]
    return Markup("\n".join(found))


def _lab_view(entry: Entry, several: bool) -> LabView:
    lab, result = entry.lab, entry.result
    score = _score(result)
    about = lab.id, lab.label, score
    shown = LabView(piece("lab_card", *about), piece("lab_heading", *about), result)
    if result is None:
        return shown
    shown.seen = seen = view(result, lab, entry.outcomes)
    built = result.build is None or result.build.status == "ok"
    parts, details = layout(lab).filled(seen, built, f"{lab.id}-" if several else "")
    shown.numbers = _numbers(result, score, seen, parts)
    if result.build is not None and built:
        shown.failed = _failed(seen)
    if entry.newer is not None and entry.newer.status == "refused":
        shown.refused = reason(entry.newer, lab)
    if result.status != "refused":
        shown.details = details
    shown.rules = piece("rules", lab.handout)
    return shown


def student_page(row: Row) -> str:
    several = len(row.entries) > 1
    return (
        environment()
        .get_template("student.html")
        .render(
            title=label([entry.lab for entry in row.entries]),
            row=row,
            labs=[_lab_view(entry, several) for entry in row.entries],
        )
    )
